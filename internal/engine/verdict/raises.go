package verdict

import (
	"math"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// raise is a suggestion to keep a topic's records for longer. The zero value is none.
type raise struct {
	topicconfig.Command
	limits topicconfig.Limits
	words  string // such as "13 days (about 40 GiB more disk)"
	// addedBytes is by how much it raises retention.bytes.
	addedBytes model.Bytes
}

// suggest sets the command of t to a raise, which may be empty, and the steps that follow it.
func (t *Text) suggest(r raise, then Steps) {
	t.Command, t.Strimzi, t.Raise, t.RaiseWords = r.Shell, r.Strimzi, r.limits, r.words
	if len(then) == 0 {
		return
	}
	var steps Steps
	if r.Shell != "" {
		steps = Steps{{r.Shell, "This raises the retention to " + r.words + "."}}
	}
	steps = append(steps, then...)
	t.Command, t.Notes = steps.Commands(), steps.Notes()
}

// SuggestedLimits has an entry for each topic with an alert that a higher retention would postpone: the limits that
// the alerts' commands set, or 0.
func SuggestedLimits(verdicts []Verdict) map[string]topicconfig.Limits {
	byTopic := map[string]topicconfig.Limits{}
	for i := range verdicts {
		v := &verdicts[i]
		for j := range v.Alerts {
			if a := &v.Alerts[j]; a.concernsRetention() || a.Text.Raise != (topicconfig.Limits{}) {
				byTopic[v.Topic] = a.Text.Raise.Longest(byTopic[v.Topic])
			}
		}
	}
	return byTopic
}

// retentionRaises suggests one retention for each topic, so that one alert's command does not undo another's.
type retentionRaises struct {
	*evaluation
	needs     map[string]topicNeed // built at the first use
	suggested map[string]raise
	// said has the disk space in the suggestions, and saidBefore that of the report before.
	said, saidBefore map[topicLimits]model.Bytes
}

type topicLimits struct {
	topic  string
	limits topicconfig.Limits
}

// topicNeed is a topic's shortest limits, and the used ratio to cover, in terms of the default threshold.
type topicNeed struct {
	limits topicconfig.Limits
	used   float64
	// oldestUnread is the age of the oldest record that a group has yet to read.
	oldestUnread model.Millis
}

// of returns the zero value if the topic has no known limit.
func (r *retentionRaises) of(name string) raise {
	if r.needs == nil {
		r.collect()
	}
	suggestion, done := r.suggested[name]
	if need, watched := r.needs[name]; watched && !done {
		topic := r.snapshot.Topics[name]
		longest, _ := topicconfig.LongestOf(topic)
		limits := need.limits.Raised(need.used, longest)
		if byteRate := r.surgeRate(name); byteRate > 0 {
			limits = need.limits.OnlyNear(limits, byteRate, need.oldestUnread)
		}
		if limits != (topicconfig.Limits{}) {
			suggestion = raise{
				Command: topicconfig.SetLimits(name, topic, limits.Entries()...), limits: limits, words: r.describe(name, limits),
				addedBytes: max(0, limits.Size-max(0, need.limits.Size)),
			}
		}
		r.suggested[name] = suggestion
	}
	return suggestion
}

// surgeRate returns the bytes per second on the partition of a topic that surges most, or 0 if none does.
func (r *retentionRaises) surgeRate(topic string) (highest float64) {
	for n := range r.snapshot.Topics[topic].Partitions {
		outlook, _ := r.report.Outlook(model.PartitionKey{Topic: topic, Partition: n})
		highest = max(highest, outlook.Surge.Or(predictor.Surge{}).ByteRate)
	}
	return highest
}

// describe puts a raise into words. The disk space keeps its last figure while that is close, so that the text is stable.
func (r *retentionRaises) describe(topic string, raised topicconfig.Limits) string {
	extra := r.extraDisk(topic, raised)
	if last := r.saidBefore[topicLimits{topic, raised}]; math.Abs(float64(extra-last)) <= diskTolerance*float64(last) {
		extra = last
	}
	r.said[topicLimits{topic, raised}] = extra
	return raised.Words(extra)
}

// extraDisk estimates how much more all replicas of a topic hold once a raise has taken its full effect; 0 if unknown.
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

func (r *retentionRaises) collect() {
	r.needs, r.suggested, r.said = map[string]topicNeed{}, map[string]raise{}, map[topicLimits]model.Bytes{}
	lowest := r.settings.LowestUsed()
	for _, f := range r.report.All() {
		need, seen := r.needs[f.Key.Topic]
		if !seen {
			need = topicNeed{limits: limitsOf(f), used: 1}
		}
		need.limits = need.limits.Shortest(limitsOf(f))
		answer := r.readers.Of(r.snapshot, f.Key.Group, f.Key.Topic)
		if used := f.Used.Or(0); answer.Required() || !answer.Exempt() && StatusOf(f).Expected() {
			need.used = max(need.used, used)
			need.oldestUnread = max(need.oldestUnread, r.now.Sub(f.NextStamp.Or(r.now)))
			if lowest < threshold.WarnUsed && used > usedMargin*lowest {
				need.used = max(need.used, used*threshold.WarnUsed/r.settings.For(f.Key.Group, f.Key.Topic).Used)
			}
		}
		r.needs[f.Key.Topic] = need
	}
}

// limitsOf returns the limits that delete a pair's records.
func limitsOf(f *predictor.Forecast) topicconfig.Limits {
	return topicconfig.Limits{Age: f.Inputs.RetentionMs.Or(topicconfig.Unlimited), Size: f.Inputs.RetentionBytes.Or(topicconfig.Unlimited)}
}
