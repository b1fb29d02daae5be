package advice

import (
	"cmp"
	"fmt"
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/unread"
)

// Question is the input of WhatIf: a topic and the proposed config changes.
type Question struct {
	Topic   string
	Changes []Change
	// Factor is the multiple of the largest lag that Outcome.Smallest covers.
	Factor float64
	// Seen is the largest lag seen earlier, if any.
	Seen Lag
	// Replicas is the replica count of each partition; see ReplicasOf.
	Replicas map[model.PartitionKey]int
	// Poll is the latest one. It is nil if none has reached a broker.
	Poll *lowering.Poll
	// AcceptLoss has the groups whose unread records the operator gives up.
	AcceptLoss []string
	// Unsure lists the lookups that have failed.
	Unsure []string
	// Release is each broker's Kafka release; see ReleasesOf.
	Release map[model.BrokerID]model.Release
	// Consumed is set if a group reads the topic, even one without a committed offset; see Consumed.
	Consumed bool
	// NotFound is set if the brokers say that the topic does not exist.
	NotFound bool
	// Usage has the readers' habits, and WithoutMembers the groups that have no members now.
	Usage          readers.Topic
	WithoutMembers map[string]bool
}

// Outcome is the predicted effect of config changes on one topic.
type Outcome struct {
	Topic      string
	Changes    []Change
	Partitions []RetentionCheck
	Losing     []Loss   // sorted by group and partition; a loss of a group that only may read comes with an entry in Unsure
	Safe       []string // groups with a committed offset and no predicted or possible loss, sorted
	// Pending are the losses that follow unless a group reads on, but do not count against the change: they
	// lie beyond WhatIfHorizon, or the consumption rate is unknown and the lag is within the limits.
	Pending  []Loss
	Smallest Smallest
	Survival Survival
	Unsure   []string // missing information; unless empty, Safe is not reliable
	// Empties is set if the changes delete every record at the next retention check, or keep new ones
	// for less than a second.
	Empties bool
	// Notes name the earlier lags that exceed the new limits, and what was assumed.
	Notes []string
	// NotFound is set if the brokers say that the topic does not exist. Unsure then says only that.
	NotFound bool
}

// RetentionCheck is the predicted effect of the next retention check on one partition.
type RetentionCheck struct {
	Key          model.PartitionKey
	At           model.Instant              // expected time of the check
	Latest       model.Instant              // latest possible time of the check
	Segments     int                        // number of segments deleted; 0 under nominal retention
	Start, After model.Offset               // log start before and after
	Furthest     model.Offset               // log start afterwards if the check runs at Latest
	Bytes        model.Bytes                // bytes deleted on one replica
	BytesAnyway  model.Bytes                // the part of Bytes that the current config deletes too
	AllReplicas  model.Bytes                // Bytes times the replica count
	DiskBack     model.Instant              // when the space is freed: At + file.delete.delay.ms
	UpTo         model.Maybe[model.Instant] // largest timestamp deleted
	Rules        []model.Rule               // the rules that delete, in the order they run
	BytesUnknown bool                       // the size of the log is not known: all byte counts are 0
	maxBytes     model.Bytes                // Bytes if the check runs at Latest
}

// inputCaveats returns a caveat for each partition missing from logs, followed by q.Unsure.
func (q Question) inputCaveats(logs []forecast.Log) []string {
	present := map[model.PartitionKey]bool{}
	for _, l := range logs {
		present[l.Key] = true
	}
	var out []string
	for key := range q.Replicas {
		if !present[key] && len(logs) > 0 {
			out = append(out, fmt.Sprintf("%s/%d: its log start, end or settings were never read", key.Topic, key.Partition))
		}
	}
	slices.Sort(out)
	if len(logs) > 0 {
		out = append(q.localRejections(logs[0].Settings), out...)
	}
	return slices.Concat(q.rejections(), out, q.Unsure)
}

// unknownOffsets returns a reason for each pair whose committed offset cannot be relied on. It leaves out the pairs that need
// not read, or whose missing offset has an objection of its own.
func unknownOffsets(forecasts *forecast.TopicReport, n needs) (out []string) {
	for i := range forecasts.Pairs {
		f := &forecasts.Pairs[i]
		if why := unknownOffset(f); why != "" && dependsOnOffset(n[f.Key].Reason) {
			out = append(out, why)
		}
	}
	return out
}

// dependsOnOffset reports whether the answer about a pair needs its committed offset.
func dependsOnOffset(reason unread.Reason) bool {
	return reason == unread.InUse || reason == unread.Visitor || reason == unread.MayBeMarkers
}

// unknownOffset says why a pair's committed offset cannot be relied on, or returns "".
func unknownOffset(f *forecast.Pair) string {
	switch reason, unknown := f.Quality.Reason.Get(); {
	case f.Status == forecast.StatusNeverCommitted, f.HasUncommittedBacklog():
	case f.Quality.StaleAge.IsKnown():
		return fmt.Sprintf("group %s: its offset on %s/%d is %s old (stale)", f.Key.Group, f.Key.Topic, f.Key.Partition, human.Duration(f.Quality.StaleAge.Or(0)))
	case unknown && !f.Position.IsCommitted():
		return fmt.Sprintf("group %s: its committed offset on %s/%d is unknown (%s)", f.Key.Group, f.Key.Topic, f.Key.Partition, reason)
	}
	return ""
}

// Loss is what one group would lose on one partition.
type Loss struct {
	Group    string
	Key      model.PartitionKey
	From, To model.Offset // the unread offsets [From, To) are deleted
	Bytes    model.Bytes
	// UpTo is the largest timestamp deleted.
	UpTo         model.Maybe[model.Instant]
	Reason       unread.Reason // Reason is unread.InUse unless the group only may read the records.
	Cause        LossCause
	At           model.Maybe[model.Instant] // time of the deletion; unknown for compaction
	BytesUnknown bool
}

// Records returns an upper bound on the records lost. It includes transaction markers and compacted
// offsets.
func (l Loss) Records() model.Offset { return l.To - l.From }

// Smallest is the smallest retention that covers the lag of every known group, times
// Question.Factor. It is unknown if no group lags.
type Smallest struct {
	RetentionMs    model.Maybe[model.Millis]
	RetentionBytes model.Maybe[model.Bytes]
	Lag            Lag
	// Reasons has a sentence for each limit that is more than the factor times Lag.
	Reasons []string
}

// WhatIf predicts what the next retention check would delete if the config were changed now, and
// what each group would lose then or later.
func WhatIf(q Question, logs []forecast.Log, now model.Instant) Outcome {
	out := Outcome{Topic: q.Topic, Changes: q.Changes}
	if q.NotFound {
		out.NotFound, out.Unsure = true, []string{"no such topic exists"}
		return out
	}
	if len(logs) == 0 {
		out.Unsure = slices.Concat([]string{"no such topic is known, or its offsets or config could not be read"}, q.inputCaveats(nil))
		return out
	}
	forecasts := q.Poll.AsItIs(q.Topic)
	needs := needsOf(q.Poll, q.Topic, forecasts)
	out.Unsure = slices.Concat(q.inputCaveats(logs), unknownOffsets(forecasts, needs))
	isUnsafe := map[string]bool{}
	var changed []changedLog
	for _, l := range logs {
		counted, others := needs.divide(l, q.AcceptLoss)
		l.Readers = counted
		proposed := changedLog{l, applyChanges(l.Settings, q.Changes), q.nextCheck(l, now), now}
		changed = append(changed, proposed)
		out.addLog(proposed, others, isUnsafe)
	}
	topic := q.readersOf(changed)
	question := loweringOf(q.Topic, changed, topic, forecasts)
	for i := range out.Losing {
		l := &out.Losing[i]
		if l.Reason = needs.reasonOf(*l); l.Reason == unread.InUse {
			question.Found.Add(objection.Loses, l.Group)
		}
	}
	question.Remarks = out.addHabits(topic, changed, question.Lower, isUnsafe)
	out.Empties = empties(changed)
	if len(isUnsafe) == 0 && !q.Consumed && slices.ContainsFunc(changed, changedLog.keepsLess) {
		out.addNoConsumer()
	}
	for name, loses := range isUnsafe {
		if !loses && !slices.Contains(q.AcceptLoss, name) {
			out.Safe = append(out.Safe, name)
		}
	}
	slices.Sort(out.Safe)
	question.Found.AddDetails(objection.Unseen, out.Unsure...)
	out.Unsure = nil
	out.decide(lowering.Judge(q.Poll, question), q.AcceptLoss)
	slices.SortFunc(out.Losing, func(a, b Loss) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Key.Partition, b.Key.Partition))
	})
	out.Smallest, out.Survival = q.smallest(question, changed), survivalOf(topic, changed, q.Poll.Report)
	out.Notes = append(out.Notes, q.assumptions(changed, out.Safe)...)
	return out
}

// addLog adds what a change deletes of one log, and marks the groups that are not safe there. others are the readers that the log
// leaves out. Only their losses count, and not what is unknown of them.
func (out *Outcome) addLog(l changedLog, others []forecast.GroupOnLog, isUnsafe map[string]bool) {
	out.Partitions = append(out.Partitions, l.next)
	out.Unsure = append(out.Unsure, l.caveats()...)
	for _, r := range l.Readers {
		isUnsafe[r.Group] = !l.evaluate(r, out) || isUnsafe[r.Group]
	}
	var ofOthers Outcome
	for _, r := range others {
		isUnsafe[r.Group] = !l.evaluate(r, &ofOthers) || isUnsafe[r.Group]
	}
	out.Losing = append(out.Losing, ofOthers.Losing...)
}

func (out *Outcome) addNoConsumer() {
	effect := "keeps fewer records"
	if out.Empties {
		effect = "empties the topic"
	}
	out.Unsure = append(out.Unsure, "topic "+out.Topic+": no consumer is known, and the change "+effect)
}

// minUsefulAge is the retention.ms below which a topic counts as empty. Such a value was usually meant
// in another unit.
const minUsefulAge = model.Millis(1000)

// empties computes Outcome.Empties.
func empties(logs []changedLog) bool {
	deletes, keeps := false, false
	for _, l := range logs {
		age, timed := l.proposed.TimeLimit()
		size, sized := l.proposed.SizeLimit()
		if l.tightened() && (timed && age < minUsefulAge || sized && size == 0) {
			return true
		}
		deletes = deletes || l.tightened() && l.next.After > l.next.Start
		keeps = keeps || l.next.After < l.Marks.End || l.Arriving > 0 || l.proposed.Tiered
	}
	return deletes && !keeps
}

// Consumed reports whether a watched group has a committed offset, an assignment or a subscription on
// a topic.
func Consumed(s *model.Snapshot, topic string) bool {
	topics := map[string]bool{}
	for _, g := range s.Groups {
		forEachTopicOf(&g, func(topic string) { topics[topic] = true })
	}
	return topics[topic]
}
