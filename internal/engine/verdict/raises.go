package verdict

import (
	"math"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// raise is a suggestion to keep a topic's records for longer. The zero value suggests nothing.
type raise struct {
	topicconfig.Command
	// limits are the suggested limits, with 0 for one that stays. from are the topic's present limits.
	limits, from topicconfig.Limits
	extraDisk    model.Bytes
	words        string // words describes the new limits, such as "13 days (about 40 GiB more disk)".
	// undoesLowering is set if the limits are those from before they were lowered.
	undoesLowering bool
	// outlastsSurge is set if the limits buy at least surgeReserve, even if the present traffic lasts.
	outlastsSurge bool
}

// Lowering says that a retention limit of a topic was lowered from some value, and when a poll first showed that.
type Lowering struct {
	Key  topicconfig.Key
	From int64
	At   model.Instant
}

// setCommands sets the commands of t: first the command that raises the retention, and then the further steps. Either
// may be empty.
func (t *Text) setCommands(suggestion raise, further Steps) {
	t.Command = suggestion.Shell
	t.Strimzi = suggestion.Strimzi
	t.Raise = suggestion.limits
	t.RaiseWords = suggestion.words
	if len(further) == 0 {
		return
	}
	var steps Steps
	if suggestion.Shell != "" {
		steps = Steps{{suggestion.Shell, "This raises the retention to " + suggestion.words + "."}}
	}
	steps = append(steps, further...)
	t.Command = steps.Commands()
	t.Notes = steps.Notes()
}

// SuggestedLimits returns, for each topic with an alert that a higher retention would postpone, the highest limits that
// the commands in its alerts set. A limit that no command sets is 0.
func SuggestedLimits(verdicts []Verdict) map[string]topicconfig.Limits {
	byTopic := map[string]topicconfig.Limits{}
	for i := range verdicts {
		v := &verdicts[i]
		for j := range v.Alerts {
			a := &v.Alerts[j]
			suggestsRaise := a.Text.Raise != topicconfig.Limits{}
			if a.concernsRetention() || suggestsRaise {
				byTopic[v.Topic] = a.Text.Raise.Longest(byTopic[v.Topic])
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
	suggested, previous map[string]raise
}

// forTopic returns the suggested raise for a topic. It returns the zero value if the topic has no known limit.
func (r *retentionRaises) forTopic(name string) raise {
	if r.needs == nil {
		r.needs, r.suggested = r.topicNeeds(), map[string]raise{}
	}
	if suggestion, cached := r.suggested[name]; cached {
		return suggestion
	}
	need, inReport := r.needs[name]
	if !inReport {
		return raise{}
	}
	suggestion := r.raiseToMeet(name, need)
	r.suggested[name] = suggestion
	return suggestion
}

// raiseToMeet returns a higher retention that is enough for the groups that must read a topic, or the zero value if there
// is no limit to raise. It repeats the last report's values while they are close, so that the message does not change.
func (r *retentionRaises) raiseToMeet(name string, need topicNeed) raise {
	topic := r.snapshot.Topics[name]
	previous := r.previous[name]
	if previous.from != need.limits {
		previous = raise{}
	}
	limits, undoes := need.limitsBefore(r.lowered[name])
	if !undoes {
		need = need.withLogForSmallLag()
		limits = need.keepIfEnough(previous.limits, need.raisedLimits(r.roomPerReplica(name)))
	}
	if limits == (topicconfig.Limits{}) {
		return raise{}
	}
	// Brokers may have different defaults. The suggestion must not be below the limits of any of them.
	longest, _ := topicconfig.LongestOf(topic)
	for _, k := range topicconfig.Keys() {
		if limits.Get(k) != 0 {
			limits = limits.With(k, topicconfig.Longest(limits.Get(k), longest.Get(k)))
		}
	}
	extra := r.extraDisk(name, limits)
	if limits == previous.limits && math.Abs(float64(extra-previous.extraDisk)) <= diskTolerance*float64(previous.extraDisk) {
		extra = previous.extraDisk
	}
	return raise{
		Command: topicconfig.SetLimits(name, topic, limits.Entries()...), limits: limits, from: need.limits,
		extraDisk: extra, words: limits.Words(extra), undoesLowering: undoes, outlastsSurge: need.surgeFitsInto(limits),
	}
}

// roomPerReplica returns by how many bytes each replica of a topic can grow before a log dir runs short of space. It is
// unknown if no broker reports its free space.
func (r *retentionRaises) roomPerReplica(topic string) (room model.Maybe[model.Bytes]) {
	if r.needs[topic].surgeGrowth == 0 {
		return room // Only a surge needs the answer.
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
func limitsOf(f *predictor.Forecast) topicconfig.Limits {
	return topicconfig.Limits{Age: f.Inputs.RetentionMs.Or(topicconfig.Unlimited), Size: f.Inputs.RetentionBytes.Or(topicconfig.Unlimited)}
}
