package view

import (
	"maps"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
)

// State is the engine's latest result, and what the exporter counts about itself. Once published it is never
// modified, only replaced, so a scrape sees a single poll and needs no lock.
type State struct {
	engine.Result
	Failures map[model.Stage]int64 // polls in which a stage had a problem
	Requests map[string]int64      // since the start, by API

	// Each is unknown without its file.
	StateFileFailing, OverridesFailing model.Maybe[bool]
	// SetupNotes are the likely mistakes in how the exporter is set up.
	SetupNotes []string
	Info       Info

	maxPairs  int
	overLimit []bool // see pairsOverLimit
}

// Info is what the alert rules need to know about an exporter's settings. It is known before the first poll.
type Info struct {
	URL        string // This is empty if the exporter has no address.
	FilterHash string
	// Name is the value of --cluster.name. No metric has it.
	Name string
}

// knownAPIs lists the APIs whose request counters start at 0.
func knownAPIs() []string {
	return []string{
		"ApiVersions", "ConsumerGroupDescribe", "DescribeConfigs", "DescribeGroups", "DescribeLogDirs",
		"FindCoordinator", "ListGroups", "ListOffsets", "Metadata", "OffsetFetch",
	}
}

// NewState returns the state before the first poll, with all counters at 0. maxPairs is --metrics.max-pairs.
func NewState(maxPairs int) *State {
	s := &State{Failures: map[model.Stage]int64{}, Requests: map[string]int64{}, maxPairs: maxPairs}
	for _, stage := range model.Stages() {
		s.Failures[stage] = 0
	}
	for _, api := range knownAPIs() {
		s.Requests[api] = 0
	}
	return s
}

// After returns the state with the result of one more poll, and the number of requests so far.
func (s *State) After(r *engine.Result, requests map[string]int64) *State {
	next := s.With(r)
	next.Failures, next.Requests = maps.Clone(s.Failures), maps.Clone(s.Requests)
	for stage := range failedStages(r.Snapshot.Problems) {
		next.Failures[stage]++
	}
	maps.Copy(next.Requests, requests)
	return next
}

// With returns the state with a result that was revised between polls.
func (s *State) With(r *engine.Result) *State {
	next := *s
	next.Result, next.overLimit = *r, pairsOverLimit(r.Report, s.maxPairs)
	return &next
}

// failedStages returns the stages that had at least one problem.
func failedStages(problems []model.Problem) map[model.Stage]bool {
	failed := map[model.Stage]bool{}
	for _, p := range problems {
		failed[p.Stage] = true
	}
	return failed
}
