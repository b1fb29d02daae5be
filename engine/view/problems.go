package view

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// Causes for which there is nothing to monitor although no request failed.
const (
	noGroupsVisible = "no_groups_visible"
	noGroupsWatched = "no_groups_watched"
	noTopicsWatched = "no_topics_watched"
)

// PairLimit means that some pairs exceed --metrics.max-pairs.
const PairLimit = "pair_limit"

// maxExamples limits the topics that a summary names.
const maxExamples = 5

// ProblemSummary aggregates the problems of one poll that have the same cause.
type ProblemSummary struct {
	Stages  []string
	Brokers []model.BrokerID
	Count   int
	Detail  string // the first error message
	text    string // set if the cause is not a failed request
}

// Message returns a one-line description.
func (f ProblemSummary) Message() string { return cmp.Or(f.text, "Poll incomplete") }

// ProblemsByCause groups the problems of the last poll by cause. Snapshot must not be nil.
func (s *State) ProblemsByCause() map[string]ProblemSummary {
	found := map[string]ProblemSummary{}
	for _, p := range s.Snapshot.Problems {
		f := found[p.Cause]
		f.Stages = insertSorted(f.Stages, string(p.Stage))
		if p.HasBroker {
			f.Brokers = insertSorted(f.Brokers, p.Broker)
		}
		f.Count += max(1, p.Count)
		f.Detail = cmp.Or(f.Detail, p.Detail)
		found[p.Cause] = f
	}
	if cause, text := s.NothingToMonitor(); cause != "" {
		found[cause] = ProblemSummary{Count: s.Snapshot.GroupsSeen, text: text}
	}
	if topics := visibility.UnknownPartitions(s.Snapshot); len(topics) > 0 {
		found[verdict.UnknownPartition] = ProblemSummary{
			Stages: []string{string(model.StageOffsets)}, Count: len(topics),
			Detail: strings.Join(topics[:min(len(topics), maxExamples)], "; "), text: "External offsets list unknown partitions",
		}
	}
	if s.overLimit != nil {
		found[PairLimit] = ProblemSummary{Count: len(s.overLimit) - s.maxPairs, text: "Some pairs have no series: --metrics.max-pairs exceeded"}
	}
	return found
}

// NothingToMonitor explains why no group or no topic is monitored although the requests succeeded;
// cause is empty otherwise. This needs reporting because a missing ACL also yields empty lists.
func (s *State) NothingToMonitor() (cause, text string) {
	failed := failedStages(s.Snapshot.Problems)
	switch why, _ := visibility.NothingWatched(s.Snapshot); {
	case !s.Snapshot.Reached:
		return "", ""
	case why == visibility.NoGroupsVisible && !failed[model.StageGroups]:
		return noGroupsVisible, "0 groups visible: none exist, or the Describe ACL on groups or the cluster is missing"
	case why == visibility.NoGroupsWatched && !failed[model.StageGroups]:
		return noGroupsWatched, "0 groups watched: none match the group filters"
	case why == visibility.NoTopicsWatched && !failed[model.StageMetadata]:
		return noTopicsWatched, "0 topics watched: none exist, none match the topic filters, or the Describe ACL on topics is missing"
	}
	return "", ""
}

func insertSorted[T cmp.Ordered](list []T, v T) []T {
	at, found := slices.BinarySearch(list, v)
	if found {
		return list
	}
	return slices.Insert(list, at, v)
}
