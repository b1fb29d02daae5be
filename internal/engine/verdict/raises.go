package verdict

import (
	"math"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// raise is a suggestion to keep a topic's records for longer. The zero value suggests nothing.
type raise struct {
	topicconfig.Command
	limits topicconfig.Limits
	words  string // words describes the new limits, such as "13 days (about 40 GiB more disk)".
	// addedBytes is the amount by which the suggestion raises retention.bytes.
	addedBytes model.Bytes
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
	needs     map[string]topicNeed // needs has an entry for each topic in the report.
	suggested map[string]raise     // suggested caches the results of forTopic.
	// statedDisk has the extra disk space that the messages of this report quote for each suggested retention.
	// previousStatedDisk has the same for the report before.
	statedDisk, previousStatedDisk map[topicLimits]model.Bytes
}

// topicLimits identifies a suggestion by its topic and its new limits.
type topicLimits struct {
	topic  string
	limits topicconfig.Limits
}

// topicNeed sums up how much retention the groups that must read a topic need.
type topicNeed struct {
	// limits are the lowest retention.ms and retention.bytes that apply to any partition of the topic at present.
	limits topicconfig.Limits
	// used is the highest ratio of lag to retention among the groups that must read the topic, and at least 1. If a
	// group is set to warn at a lower ratio than the default, its ratio is scaled up, so that the suggested retention
	// also ends that group's warning.
	used float64
	// oldestUnread is the age of the oldest record that is still unread by a group that must read the topic.
	oldestUnread model.Millis
}

// forTopic returns the suggested raise for a topic. It returns the zero value if the topic has no known limit.
func (r *retentionRaises) forTopic(name string) raise {
	if r.needs == nil {
		r.collectNeeds()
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

// raiseToMeet returns a higher retention that is enough for the groups that must read a topic, or the zero value if
// there is no limit to raise. It normally raises both retention.ms and retention.bytes. During a surge of traffic, it
// leaves one of them alone if the other would delete the records first anyway.
func (r *retentionRaises) raiseToMeet(name string, need topicNeed) raise {
	topic := r.snapshot.Topics[name]
	// Brokers may have different defaults. The suggestion must not be below the limits of any of them.
	longest, _ := topicconfig.LongestOf(topic)
	limits := need.limits.Raised(need.used, longest)
	if byteRate := r.surgeRate(name); byteRate > 0 {
		limits = need.limits.WithoutNeedlessRaise(limits, byteRate, need.oldestUnread)
	}
	if limits == (topicconfig.Limits{}) {
		return raise{}
	}
	presentSize := max(0, need.limits.Size) // An unlimited size is negative.
	return raise{
		Command:    topicconfig.SetLimits(name, topic, limits.Entries()...),
		limits:     limits,
		words:      r.describe(name, limits),
		addedBytes: max(0, limits.Size-presentSize),
	}
}

// surgeRate returns the highest produce rate, in bytes per second, among the partitions of a topic whose traffic is far
// above the usual. It returns 0 if there is no such partition.
func (r *retentionRaises) surgeRate(topic string) (highest float64) {
	for n := range r.snapshot.Topics[topic].Partitions {
		outlook, _ := r.report.Outlook(model.PartitionKey{Topic: topic, Partition: n})
		highest = max(highest, outlook.Surge.Or(predictor.Surge{}).ByteRate)
	}
	return highest
}

// describe puts the raised limits and the extra disk space that they need into words, and records that disk space for
// the next report. It repeats the last report's figure while the estimate is close to it, so that the message does not
// change.
func (r *retentionRaises) describe(topic string, raised topicconfig.Limits) string {
	suggestion := topicLimits{topic, raised}
	extra := r.extraDisk(topic, raised)
	previous := r.previousStatedDisk[suggestion]
	if math.Abs(float64(extra-previous)) <= diskTolerance*float64(previous) {
		extra = previous
	}
	r.statedDisk[suggestion] = extra
	return raised.Words(extra)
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

// collectNeeds creates the maps of r, and fills r.needs with how much retention each topic needs for the groups that
// must read it.
func (r *retentionRaises) collectNeeds() {
	r.needs = map[string]topicNeed{}
	r.suggested = map[string]raise{}
	r.statedDisk = map[topicLimits]model.Bytes{}
	lowestThreshold := r.settings.LowestUsed()
	for _, f := range r.report.All() {
		need, seen := r.needs[f.Key.Topic]
		if !seen {
			// used will be the highest ratio of lag to retention on the topic, and at least 1.
			need = topicNeed{limits: limitsOf(f), used: 1}
		}
		need.limits = need.limits.Shortest(limitsOf(f))
		requirement := r.readers.Of(r.snapshot, f.Key.Group, f.Key.Topic)
		if requirement.MustRead(StatusOf(f).Expected()) {
			used := f.Used.Or(0)
			need.used = max(need.used, used)
			// NextStamp is the timestamp by which retention judges the next unread record.
			need.oldestUnread = max(need.oldestUnread, r.now.Sub(f.NextStamp.Or(r.now)))
			// If a group is set to warn at a lower ratio of lag to retention than the default, it takes a larger raise
			// to end its warning.
			mayWarnEarlier := lowestThreshold < threshold.WarnUsed && used > usedMargin*lowestThreshold
			if mayWarnEarlier {
				groupThreshold := r.settings.For(f.Key.Group, f.Key.Topic).Used
				need.used = max(need.used, used*threshold.WarnUsed/groupThreshold)
			}
		}
		r.needs[f.Key.Topic] = need
	}
}

// limitsOf returns the retention.ms and retention.bytes of a pair. A limit that does not apply is unlimited.
func limitsOf(f *predictor.Forecast) topicconfig.Limits {
	return topicconfig.Limits{Age: f.Inputs.RetentionMs.Or(topicconfig.Unlimited), Size: f.Inputs.RetentionBytes.Or(topicconfig.Unlimited)}
}
