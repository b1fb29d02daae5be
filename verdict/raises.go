package verdict

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Raise is a suggestion to keep a topic's records for longer.
type Raise struct {
	Change topicconfig.Change
	// Limits are the suggested limits, with 0 for one that stays. From are the topic's present limits.
	Limits, From topicconfig.Limits
	ExtraDisk    model.Bytes // ExtraDisk is what all replicas then need in addition, or 0 if that is unknown.
	// DiskKnown is set if all brokers with a replica report their free space. Shrunk is set if the limits are lower than the
	// topic needs, because no more fits there.
	DiskKnown, Shrunk bool
	// UndoesLowering is set if the limits are those from before they were lowered.
	UndoesLowering bool
	// BuysInSurge is how much time the limits buy at least if the present surge lasts, or 0 if that is little.
	BuysInSurge model.Millis
}

// Lowering says that a retention limit of a topic was lowered from some value, and when a poll first showed that.
type Lowering struct {
	Key  topicconfig.Key
	From int64
	At   model.Instant
}

// SuggestedLimits returns the retention limits that a decision suggests, with 0 for a limit that stays.
func (d *Decision) SuggestedLimits() topicconfig.Limits {
	switch {
	case d.Saved != nil:
		return d.Saved.Raise
	case d.Plan.Raise != nil:
		return d.Plan.Raise.Limits
	}
	return topicconfig.Limits{}
}

// SuggestedLimits returns, for each topic with an alert that a higher retention would postpone, the highest limits that
// the commands in its alerts set. A limit that no command sets is 0.
func SuggestedLimits(verdicts []Verdict) map[string]topicconfig.Limits {
	byTopic := map[string]topicconfig.Limits{}
	for i := range verdicts {
		v := &verdicts[i]
		for j := range v.Alerts {
			a := &v.Alerts[j]
			limits := a.Decision.SuggestedLimits()
			if a.concernsRetention() || limits != (topicconfig.Limits{}) {
				byTopic[v.Topic] = limits.Longest(byTopic[v.Topic])
			}
		}
	}
	return byTopic
}

// retentionRaises suggests a single higher retention for each topic in one report, so that the command in one group's
// alert does not undo the command in another's. Its maps are nil until an alert first asks for a suggestion.
type retentionRaises struct {
	*evaluation
	needs map[string]topicNeed // needs has an entry for each topic in the report.
	// suggested has the results of forTopic, and previous those for the report before.
	suggested, previous map[string]*Raise
}

// forTopic returns the suggested raise for a topic. It returns nil if the topic has no known limit.
func (r *retentionRaises) forTopic(name string) *Raise {
	if r.needs == nil {
		r.needs, r.suggested = r.topicNeeds(), map[string]*Raise{}
	}
	if suggestion, cached := r.suggested[name]; cached {
		return suggestion
	}
	need, inReport := r.needs[name]
	if !inReport {
		return nil
	}
	suggestion := r.raiseToMeet(name, need)
	r.suggested[name] = suggestion
	return suggestion
}

// raiseToMeet returns a higher retention that is enough for the groups that must read a topic, or nil if there
// is no limit to raise. It repeats the last report's values while they are close, so that the message does not change.
func (r *retentionRaises) raiseToMeet(name string, need topicNeed) *Raise {
	topic := r.snapshot.Topics[name]
	previous := r.previous[name]
	if previous == nil || previous.From != need.limits {
		previous = &Raise{}
	}
	// A limit may have been lowered to free a disk. If its earlier value does not fit, only a smaller raise is suggested.
	earlier, earlierSuffices := need.limitsBefore(r.lowered[name])
	limits, undoes := earlier, earlierSuffices && r.fitsOnDisk(name, earlier)
	if !undoes {
		need = need.withLogForSmallLag()
		limits = need.keepIfEnough(previous.Limits, need.raisedLimits(r.roomPerReplica(name)))
	}
	fillsDisk := earlierSuffices && !undoes && !r.fitsOnDisk(name, limits)
	if fillsDisk || limits == (topicconfig.Limits{}) {
		return nil
	}
	// Brokers may have different defaults. The suggestion must not be below the limits of any of them.
	longest, _ := topicconfig.LongestOf(topic)
	for _, k := range topicconfig.Keys() {
		if limits.Get(k) != 0 {
			limits = limits.With(k, topicconfig.Longest(limits.Get(k), longest.Get(k)))
		}
	}
	var extra model.Bytes
	if needsRate := limits.Age != 0; !needsRate || r.hasSeenTraffic(name) {
		extra = r.extraDisk(name, limits)
	}
	if limits == previous.Limits && math.Abs(float64(extra-previous.ExtraDisk)) <= diskTolerance*float64(previous.ExtraDisk) {
		extra = previous.ExtraDisk
	}
	raise := &Raise{Change: topicconfig.LimitsChange(name, topic, limits.Entries()...), Limits: limits, From: need.limits, ExtraDisk: extra, UndoesLowering: undoes}
	if need.surgeFitsInto(limits) {
		raise.BuysInSurge = surgeReserve
	}
	return raise
}

// hasSeenTraffic reports whether polls have seen records arrive on a topic. Until then its rate is only a guess, which old
// timestamps or a purge can make wrong a hundredfold.
func (r *retentionRaises) hasSeenTraffic(topic string) bool {
	for n := range r.snapshot.Topics[topic].Partitions {
		if outlook, _ := r.report.Outlook(model.PartitionKey{Topic: topic, Partition: n}); outlook.Rose.IsKnown() {
			return true
		}
	}
	return false
}

// fitsOnDisk reports whether the brokers have room for a topic under raised limits, or do not say how much they have.
func (r *retentionRaises) fitsOnDisk(topic string, raised topicconfig.Limits) bool {
	var replicas int
	for n := range r.snapshot.Topics[topic].Partitions {
		replicas += len(r.snapshot.Partitions[model.PartitionKey{Topic: topic, Partition: n}].Replicas)
	}
	room, known := r.roomPerReplica(topic).Get()
	return !known || r.extraDisk(topic, raised)/model.Bytes(max(1, replicas)) <= room
}

// roomPerReplica returns by how many bytes each replica of a topic can grow before a log dir runs short of space. It is
// unknown if no broker reports its free space.
func (r *retentionRaises) roomPerReplica(topic string) (room model.Maybe[model.Bytes]) {
	if r.needs[topic].surgeGrowth == 0 && len(r.lowered[topic]) == 0 {
		return room // Only a surge and a lowered limit need the answer.
	}
	for _, broker := range r.snapshot.Brokers {
		for _, dir := range broker.Dirs {
			var replicas float64
			for n := range r.snapshot.Topics[topic].Partitions {
				if _, hosted := dir.Replicas[model.PartitionKey{Topic: topic, Partition: n}]; hosted {
					replicas++
				}
			}
			if usable, known := dir.Usable.Get(); known && replicas > 0 {
				each := model.Bytes(diskShare * float64(usable) / replicas)
				room = model.Known(min(each, room.Or(each)))
			}
		}
	}
	return room
}

// extraDisk estimates how many more bytes all replicas of a topic hold once a raise has taken its full effect. It
// returns 0 if that is unknown.
func (r *retentionRaises) extraDisk(topic string, raised topicconfig.Limits) (extra model.Bytes) {
	for n := range r.snapshot.Topics[topic].Partitions {
		key := model.PartitionKey{Topic: topic, Partition: n}
		p := r.snapshot.Partitions[key]
		outlook, _ := r.report.Outlook(key)
		byteRate := outlook.ByteRate
		if surge, surges := outlook.Surge.Get(); surges {
			byteRate = model.Known(surge.ByteRate)
		}
		if settings, known := r.snapshot.Topics[topic].Settings[p.Leader].Get(); known {
			extra = model.Sum(extra, raised.ExtraDisk(&p, settings, byteRate))
		}
	}
	return extra
}

// limitsOf returns the retention.ms and retention.bytes of a pair. A limit that does not apply is unlimited.
func limitsOf(f *forecast.Forecast) topicconfig.Limits {
	return topicconfig.Limits{Age: f.Inputs.RetentionMs.Or(topicconfig.Unlimited), Size: f.Inputs.RetentionBytes.Or(topicconfig.Unlimited)}
}
