package view

import (
	"encoding/json"
	"maps"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// State is the result of the polls so far. Once published it is never modified, only replaced, so a
// scrape sees a single poll and needs no lock.
type State struct {
	Snapshot *model.Snapshot   // of the last poll, even a failed one; nil before the first
	Report   *predictor.Report // of the last successful poll; nil before the first
	Problems []model.Problem   // of the last poll, including its timestamp lookups
	// LastSuccess is the end of the last successful poll, which is one that reached a broker.
	LastSuccess model.Read[struct{}]
	Polls       int64
	Lags        advice.Lags // the largest since startup
	// Protection is of the last successful poll. It is nil before that, and unless the command is protect.
	Protection *protect.Status
	// findings and volumes come from the last successful poll.
	findings  []advice.Finding
	volumes   []advice.Volume
	judge     *verdict.Judge // only the poll loop uses it
	verdicts  []verdict.Verdict
	raises    []rollback.Raise
	maxPairs  int
	overLimit []bool // see pairsOverLimit
	totals    lossTotals
	Failures  map[model.Stage]int64
	Requests  map[string]int64

	StateFileFailing model.Maybe[bool] // unknown without a state file
	Alerting
}

// knownAPIs lists the APIs whose request counters start at 0.
func knownAPIs() []string {
	return []string{
		"ApiVersions", "ConsumerGroupDescribe", "DescribeConfigs", "DescribeGroups", "DescribeLogDirs",
		"FindCoordinator", "ListGroups", "ListOffsets", "Metadata", "OffsetFetch",
	}
}

// NewState returns the state before the first poll, with all counters at 0.
func NewState() *State {
	s := &State{judge: &verdict.Judge{}, Failures: map[model.Stage]int64{}, Requests: map[string]int64{}}
	for _, stage := range model.Stages() {
		s.Failures[stage] = 0
	}
	for _, api := range knownAPIs() {
		s.Requests[api] = 0
	}
	return s
}

// Poll is the outcome of one poll.
type Poll struct {
	Snapshot         *model.Snapshot
	Report           *predictor.Report // nil unless Snapshot.Reached
	Protection       *protect.Status
	Raises           []rollback.Raise
	LookupProblems   []model.Problem
	End              model.Instant
	Requests         map[string]int64 // since startup, by API
	StateFileFailing model.Maybe[bool]
	Alerting
	// Saved are the verdicts from before a restart. They count only for the first report.
	Saved []json.RawMessage
}

// Next returns the state after one more poll. A poll that reached no broker keeps the previous
// report, because it does not show that any topic or group is gone.
func (s *State) Next(p Poll, maxPairs int) *State {
	next := *s
	next.Polls++
	next.Snapshot, next.StateFileFailing = p.Snapshot, p.StateFileFailing
	next.Alerting = p.Alerting
	next.Problems = append(problemsOf(p.Snapshot), p.LookupProblems...)
	if p.Snapshot.Reached {
		next.Report, next.LastSuccess = p.Report, model.ReadAt(struct{}{}, p.End)
		next.Lags, next.overLimit = s.Lags.With(p.Snapshot, p.Report), pairsOverLimit(p.Report, maxPairs)
		next.totals, next.maxPairs = s.totals.with(p.Report), maxPairs
		next.Protection, next.raises = p.Protection, p.Raises
		if s.Report == nil {
			s.judge.Restore(p.Saved)
		}
		next.evaluate()
		next.findings = advice.Findings(p.Snapshot, p.Report, next.Lags, p.Report.At)
		next.volumes = advice.Volumes(p.Snapshot, p.Report, p.Report.At)
	}
	next.Failures, next.Requests = maps.Clone(s.Failures), maps.Clone(s.Requests)
	for stage := range failedStages(next.Problems) {
		next.Failures[stage]++
	}
	maps.Copy(next.Requests, p.Requests)
	return &next
}

// WithReport returns the state with a report that was revised between polls.
func (s *State) WithReport(report *predictor.Report) *State {
	next := *s
	next.Report, next.totals = report, s.totals.with(report)
	next.overLimit = pairsOverLimit(report, s.maxPairs)
	next.evaluate()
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

// problemsOf returns a snapshot's problems. If no broker was reached, they always include a
// metadata failure.
func problemsOf(snap *model.Snapshot) []model.Problem {
	if snap.Reached || failedStages(snap.Problems)[model.StageMetadata] {
		return slices.Clip(snap.Problems)
	}
	return append(slices.Clip(snap.Problems), model.Problem{Stage: model.StageMetadata, Cause: "unreachable", Count: 1})
}
