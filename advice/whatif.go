package advice

import (
	"cmp"
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Question is a topic with the settings to try on it.
type Question struct {
	Topic   string
	Changes []Change
	// Factor is the safety factor of the smallest safe retention: how many times the largest lag.
	Factor float64
	// Seen is the largest lag seen earlier, if any.
	Seen Lag
	// Replicas is how many copies of each partition there are.
	Replicas map[model.PartitionKey]int
	// Unsure is what is not known of who reads the topic.
	Unsure []string
	// Release is each broker's, for the rules that it follows.
	Release map[model.BrokerID]model.Release
}

// Outcome is what would follow from a change.
type Outcome struct {
	Topic      string
	Changes    []Change
	Partitions []Pass
	Losing     []Loss   // by group and partition
	Safe       []string // groups with a committed offset here and no loss in sight, by name
	// Pending are the losses that follow unless a group reads on, but do not count against the change: they
	// lie beyond WhatIfHorizon, or the consumption rate is unknown and the lag is within the limits.
	Pending  []Loss
	Smallest Smallest
	Unsure   []string // what could not be told; where there is anything, Safe proves nothing
}

// Pass is what the next pass over one partition would do.
type Pass struct {
	Key          model.PartitionKey
	At           model.Instant              // the next pass, as nearly as it is known
	Latest       model.Instant              // it comes no later than this
	Segments     int                        // that go
	Start, After model.Offset               // log start before and after
	Furthest     model.Offset               // log start after it if it comes at the latest
	Bytes        model.Bytes                // that go on one replica
	BytesAnyway  model.Bytes                // of these, what goes without the change as well
	AllReplicas  model.Bytes                // Bytes on all replicas, each of which deletes for itself
	DiskBack     model.Instant              // when the files are unlinked: the pass and file.delete.delay.ms
	UpTo         model.Maybe[model.Instant] // newest record time among what goes
	Rules        []model.Rule               // that take it, in the order in which they run
	BytesUnknown bool                       // the size of the log is not known: all byte counts are 0
	atMost       model.Bytes                // as Bytes, if it comes at the latest
}

// unanswered are the partitions of which nothing was read, and what is not known of who reads.
func (q Question) unanswered(logs []predictor.Log) []string {
	told := map[model.PartitionKey]bool{}
	for _, l := range logs {
		told[l.Key] = true
	}
	var out []string
	for key := range q.Replicas {
		if !told[key] && len(logs) > 0 {
			out = append(out, fmt.Sprintf("%s/%d: its log start, end or settings were never read", key.Topic, key.Partition))
		}
	}
	slices.Sort(out)
	return append(out, q.Unsure...)
}

// Blind names the groups that may read a topic, and whose positions there are not known, where not all were listed,
// what is left to other exporters, and brokers that have rules of their own.
func Blind(s *model.Snapshot, report *predictor.Report, topic string) []string {
	out := slices.Concat(LeftToOthers(s, topic), Unlisted(s), ownRules(s, topic))
	for _, f := range report.Pairs {
		if reason, ok := f.Reason.Get(); f.Key.Topic == topic && ok && !f.Position.IsKnown() && f.Status != predictor.StatusNeverCommitted {
			out = append(out, fmt.Sprintf("group %s: where it stands on %s/%d is not known (%s)", f.Key.Group, topic, f.Key.Partition, reason))
		}
	}
	for _, group := range report.UnreadableGroups() {
		out = append(out, fmt.Sprintf("group %s: what it reads is not known (%s)", group, report.UnknownGroups[group]))
	}
	return out
}

// ownRules are the leaders of a topic whose retention is not known to be Apache Kafka's code, which is what is asked here.
func ownRules(s *model.Snapshot, topic string) (out []string) {
	for key, p := range s.Partitions {
		if sign := s.Brokers[p.Leader].Unverified; key.Topic == topic && sign != "" {
			out = append(out, fmt.Sprintf("broker %d: its retention is not known to follow the rules of Apache Kafka (%s)", p.Leader, sign))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Loss is what one group would lose on one partition.
type Loss struct {
	Group    string
	Key      model.PartitionKey
	From, To model.Offset // unread offsets [From, To) go
	Bytes    model.Bytes
	// UpTo is the newest record time among what goes.
	UpTo         model.Maybe[model.Instant]
	Status       predictor.Status
	Cause        LossCause
	At           model.Maybe[model.Instant] // when they go; unknown for compaction
	BytesUnknown bool
}

// Records is an upper bound: offsets of transaction markers and compacted records count.
func (l Loss) Records() model.Offset { return l.To - l.From }

// Smallest is the least retention under which every group that is known stays whole, with the
// safety factor; unknown where no group has a lag.
type Smallest struct {
	RetentionMs    model.Maybe[model.Millis]
	RetentionBytes model.Maybe[model.Bytes]
	Lag            Lag
}

// WhatIf tells what the next pass would delete if the settings were changed now, and what each group would lose
// then or later.
func WhatIf(q Question, logs []predictor.Log, now model.Instant) Outcome {
	out := Outcome{Topic: q.Topic, Changes: q.Changes}
	if len(logs) == 0 {
		out.Unsure = append(out.Unsure, "no such topic is known, or not its log start, end or settings")
	}
	groups := map[string]bool{}
	out.Unsure = append(out.Unsure, q.unanswered(logs)...)
	for _, l := range logs {
		pass := q.pass(l, now)
		out.Partitions = append(out.Partitions, pass)
		out.Unsure = append(out.Unsure, q.unsure(l)...)
		tried := changedLog{l, changed(l.Settings, q.Changes), pass, now}
		for _, r := range l.Readers {
			safe := tried.judge(r, &out)
			groups[r.Group] = groups[r.Group] || !safe
		}
	}
	for name, loses := range groups {
		if !loses {
			out.Safe = append(out.Safe, name)
		}
	}
	slices.Sort(out.Safe)
	slices.SortFunc(out.Losing, func(a, b Loss) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Key.Partition, b.Key.Partition))
	})
	out.Smallest = q.smallest(logs)
	return out
}
