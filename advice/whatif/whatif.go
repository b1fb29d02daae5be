package whatif

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/advice"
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
	Proposal
	// FromFile is set if only the effect of the change counts, and not whether its values suffice.
	FromFile bool
	// Factor is the multiple of the largest lag that Outcome.Smallest covers.
	Factor float64
	// Seen is the largest lag seen earlier, if any.
	Seen advice.Lag
	// Replicas is the replica count of each partition; see ReplicasOf.
	Replicas map[model.PartitionKey]int
	// Poll is the latest one. It is nil if none has reached a broker.
	Poll *lowering.Poll
	// AcceptLoss has the groups whose unread records the operator gives up.
	AcceptLoss []string
	// AcceptsNoReader is set if the operator says that the topic needs no known reader.
	AcceptsNoReader bool
	// Unsure lists the lookups that have failed.
	Unsure []Caveat
	// Release is each broker's Kafka release; see ReleasesOf.
	Release map[model.BrokerID]model.Release
	// NotFound is set if the brokers say that the topic does not exist.
	NotFound bool
	// Usage has the readers' habits, and WithoutMembers the groups that have no members now.
	Usage          readers.Topic
	WithoutMembers map[string]bool
}

// Outcome is the predicted effect of config changes on one topic.
type Outcome struct {
	Topic   string
	Changes []advice.Change
	Deletes bool
	// IsUnchanged is set if a file leaves the topic as it is. No other field is then set.
	IsUnchanged bool
	// IsHarmless is set if the change deletes no record sooner, and does not shorten the outage that the readers survive.
	IsHarmless bool
	Partitions []RetentionCheck
	Losing     []Loss   // sorted by group and partition; a loss of a group that only may read comes with an entry in Unsure
	Safe       []string // groups with a committed offset and no predicted or possible loss, sorted
	// Pending are the losses that follow unless a group reads on, but do not count against the change: they
	// lie beyond WhatIfHorizon, or the consumption rate is unknown and the lag is within the limits.
	Pending  []Loss
	Smallest Smallest
	Survival Survival
	Unsure   []Caveat // missing information; unless empty, Safe is not reliable
	// Empties is set if the changes delete every record at the next retention check, or keep new ones
	// for less than a second.
	Empties bool
	// Notes name the earlier lags that exceed the new limits, and what was assumed.
	Notes []Caveat
	// Accepted has the groups that would have objected, and GivenUp their losses, as far as those can be counted.
	Accepted []string
	GivenUp  []Loss
	// AcceptedNoReader is set if only the operator's word has cleared the doubt that no reader is known.
	AcceptedNoReader bool
	// NotFound is set if the brokers say that the topic does not exist. Unsure then says only that, or nothing for a new topic in a file.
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
func (q Question) inputCaveats(logs []forecast.Log) []Caveat {
	present := map[model.PartitionKey]bool{}
	for _, l := range logs {
		present[l.Key] = true
	}
	all := caveatsOf(kindRejected, slices.Concat(q.rejections(), q.localRejections(logs[0].Settings))...)
	for _, key := range slices.SortedFunc(maps.Keys(q.Replicas), model.PartitionKey.Compare) {
		if !present[key] {
			all = append(all, partitionCaveat("partition_unread", key, "its log start, end or settings were never read"))
		}
	}
	return append(all, q.Unsure...)
}

// unknownOffsets returns a caveat for each pair whose committed offset cannot be relied on. It leaves out the pairs that need
// not read, or whose missing offset has an objection of its own.
func unknownOffsets(forecasts *forecast.TopicReport, n needs) (out []Caveat) {
	for i := range forecasts.Pairs {
		f := &forecasts.Pairs[i]
		// A group whose offset has expired has an objection of its own, which the operator can accept.
		if kind, text := advice.UnknownOffset(f); kind != "" && !f.Position.HasExpired() && advice.DependsOnOffset(n[f.Key].Reason) {
			out = append(out, Caveat{Kind: kind, Subject: f.Key.Group, Text: text})
		}
	}
	return out
}

// Loss is what one group would lose on one partition.
type Loss struct {
	Group    string
	Key      model.PartitionKey
	From, To model.Offset // the unread offsets [From, To) are deleted, as far as the estimated segments show
	Unread   model.Offset // all offsets in the log that the group has not read
	Bytes    model.Bytes
	// UpTo is the largest timestamp deleted.
	UpTo         model.Maybe[model.Instant]
	Reason       unread.Reason // Reason is unread.InUse unless the group only may read the records.
	Cause        LossCause
	At           model.Maybe[model.Instant] // time of the deletion; unknown for compaction
	ByAge        model.Maybe[model.Instant] // known if the records are too old before At, which then is only an estimate
	BytesUnknown bool
}

// Records estimates the records lost. It includes transaction markers and compacted offsets.
func (l Loss) Records() model.Offset { return l.To - l.From }

// Smallest is the smallest retention that covers the lag of every known group, times
// Question.Factor. It is unknown if no group lags.
type Smallest struct {
	RetentionMs    model.Maybe[model.Millis]
	RetentionBytes model.Maybe[model.Bytes]
	Lag            advice.Lag
	// Reasons has a sentence for each limit that is more than the factor times Lag.
	Reasons []string
}

// WhatIf predicts what the next retention check would delete if the config were changed now, and
// what each group would lose then or later.
func WhatIf(q Question, logs []forecast.Log, now model.Instant) Outcome {
	out := Outcome{Topic: q.Topic, Changes: q.Changes, Deletes: q.Deletes, NotFound: q.NotFound}
	switch {
	case q.NotFound && q.Resource != "":
		text := q.Resource + " changes a topic that this cluster lacks, so the plan may be for another cluster"
		out.Unsure = []Caveat{{Kind: "other_cluster", Subject: q.Topic, Text: text}}
	case q.NotFound && q.FromFile: // A topic that is yet to be created has no records to lose, and nor has one that is gone already.
		out.IsUnchanged = q.Deletes
	case q.NotFound:
		out.Unsure = []Caveat{{Kind: "not_found", Subject: q.Topic, Text: "no such topic exists"}}
	case q.Deletes && q.Poll != nil:
		out.addDeletion(q, now)
	case len(logs) == 0:
		unknown := Caveat{Kind: "topic_unknown", Subject: q.Topic, Text: "no such topic is known, or its offsets or config could not be read"}
		out.Unsure = append([]Caveat{unknown}, q.Unsure...)
	case slices.ContainsFunc(q.Unsure, func(c Caveat) bool { return c.Kind == kindDefaultUnknown }):
		out.Unsure = q.Unsure // Any figure would be for a smaller change.
	default:
		out.addChanges(q, logs, now)
	}
	return out
}

// addChanges judges the changes on each log of the topic. logs must not be empty.
func (out *Outcome) addChanges(q Question, logs []forecast.Log, now model.Instant) {
	forecasts := q.Poll.AsItIs(q.Topic)
	needs := needsOf(q.Poll, q.Topic, forecasts)
	var changed []changedLog
	for _, l := range logs {
		counted, others := needs.divide(l, q.AcceptLoss)
		l.Readers = counted
		l.ByteRate = cmp.Or(q.Usage.Rates.Of(l.Key.Partition).Planned, l.ByteRate)
		changed = append(changed, changedLog{l, others, advice.ApplyChanges(l.Settings, q.Changes), q.nextCheck(l, now), now})
	}
	topic := q.readersOf(changed)
	out.Empties = empties(changed)
	isRead := out.addSurvival(q)
	question := loweringOf(q.Topic, changed, topic, forecasts)
	question.OtherwiseSooner = question.OtherwiseSooner || out.Empties || out.Survival.isShortened()
	out.IsHarmless = !lowering.MayDeleteSooner(q.Poll, question)

	out.Unsure = slices.Concat(q.inputCaveats(logs), unknownOffsets(forecasts, needs))
	isUnsafe := map[string]bool{}
	for _, l := range changed {
		out.addLog(l, isUnsafe)
		if !q.FromFile || l.expiresSooner() { // A file that leaves the limits alone does not answer for them.
			out.Unsure = append(out.Unsure, l.caveats()...)
		}
	}
	for i := range out.Losing {
		l := &out.Losing[i]
		if l.Reason = needs.reasonOf(*l); l.Reason == unread.InUse {
			question.Found.Add(objection.Loses, l.Group)
		}
	}
	question.Remarks = out.addHabits(topic, changed, question.Lower, isUnsafe)
	if len(isUnsafe) == 0 && !isRead && !out.IsHarmless {
		out.addNoReader(q, out.effect())
	}
	for name, loses := range isUnsafe {
		if !loses && !slices.Contains(q.AcceptLoss, name) {
			out.Safe = append(out.Safe, name)
		}
	}
	slices.Sort(out.Safe)
	out.decide(lowering.Judge(q.Poll, question), q.AcceptLoss)
	if out.IsHarmless {
		out.dropDoubts(q)
	} else {
		out.addAccepted(q.AcceptLoss, isUnsafe)
	}
	out.Smallest = q.smallest(question, changed)
	out.Notes = append(out.Notes, out.assumptions(q, changed)...)
}

// addAccepted adds the accepted groups that read the topic. Nothing has shown that those are safe, even without an objection.
func (out *Outcome) addAccepted(accepted []string, readers map[string]bool) {
	for _, group := range accepted {
		if _, reads := readers[group]; reads && !slices.Contains(out.Accepted, group) {
			out.Accepted = append(out.Accepted, group)
		}
	}
}

// dropDoubts deletes the doubts that do not count against a harmless change. Whether a value suffices is still unknown after
// a failed reading. A file does not ask that, so only a rejection by the brokers counts against it.
func (out *Outcome) dropDoubts(q Question) {
	out.Unsure = slices.DeleteFunc(out.Unsure, func(c Caveat) bool { return c.canBeAccepted || q.FromFile && c.Kind != kindRejected })
}

// addLog adds what a change deletes of one log, and marks the groups that are not safe there.
func (out *Outcome) addLog(l changedLog, isUnsafe map[string]bool) {
	out.Partitions = append(out.Partitions, l.next)
	for _, r := range l.Readers {
		isUnsafe[r.Group] = !l.evaluate(r, out) || isUnsafe[r.Group]
	}
	var ofOthers Outcome
	for _, r := range l.others {
		isUnsafe[r.Group] = !l.evaluate(r, &ofOthers) || isUnsafe[r.Group]
	}
	out.Losing = append(out.Losing, ofOthers.Losing...)
}

func (out *Outcome) effect() string {
	if out.Empties {
		return "empties the topic"
	}
	return "keeps fewer records"
}

// addNoReader adds the doubt that a topic without a known reader may have an unknown one, unless the operator has ruled that out.
func (out *Outcome) addNoReader(q Question, effect string) {
	if q.AcceptsNoReader {
		out.AcceptedNoReader = true
		return
	}
	text := "topic " + q.Topic + ": no consumer is known, and the change " + effect +
		". If nobody needs its records, add --accept-no-reader=" + human.ShellWord(q.Topic) + " to whatif"
	out.Unsure = append(out.Unsure, Caveat{Kind: "no_reader", Subject: q.Topic, Text: text})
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

// ReplicasOf returns the replica count of each partition of a topic.
func ReplicasOf(s *model.Snapshot, topic string) map[model.PartitionKey]int {
	out := map[model.PartitionKey]int{}
	for key, p := range s.Partitions.All {
		if key.Topic == topic {
			out[key] = len(p.Replicas)
		}
	}
	return out
}

// ReleasesOf returns each broker's Kafka release, which is zero if unknown.
func ReleasesOf(s *model.Snapshot) map[model.BrokerID]model.Release {
	out := map[model.BrokerID]model.Release{}
	for id, b := range s.Brokers {
		out[id] = b.Release()
	}
	return out
}
