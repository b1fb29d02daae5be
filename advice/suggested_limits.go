package advice

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
)

// readOrNot ends the comment of a command that deletes records which the present config keeps. That
// comment must name the records.
const readOrNot = ", read or not: run whatif first"

// tooShort reports whether a limit loses records if a group falls twice as far behind as a lag.
func tooShort(s model.Settings, k topicconfig.Key, lag Lag) bool {
	limit := activeLimits(s).Get(k)
	return limit != topicconfig.Unlimited && limit/2 < topicconfig.Limits{Age: lag.Time, Size: lag.Bytes}.Get(k)
}

// suggestedLimits returns the limits that every fix for the topic sets, so that one fix never undoes
// another, or the command of an alert. They are no lower than any broker's, and cover lagging groups
// and backdated records. ok is false if no broker returned the topic's config.
func (t *topic) suggestedLimits(w clusterView) (l topicconfig.Limits, ok bool) {
	l, ok = topicconfig.LongestOf(t.Topic)
	s, _ := t.settings()
	lag := w.lags[t.name]
	if tooShort(s, topicconfig.RetentionMs, lag) {
		l.Age = topicconfig.Longest(l.Age, topicconfig.AgeFor(lag.Time))
	}
	if tooShort(s, topicconfig.RetentionBytes, lag) {
		l.Size = topicconfig.Longest(l.Size, topicconfig.SizeFor(lag.Bytes))
	}
	if b, found := t.backdated(w.now); found {
		l.Age = topicconfig.Longest(l.Age, topicconfig.RoundAge(b.limit+2*b.age))
	}
	if suggested, alerts := w.raised[t.name]; alerts { // an alert may have no command, as after a loss
		l = l.Longest(suggested).Longest(activeLimits(s).Raised(1, l))
	}
	return l, ok
}

// setLimits returns the command that sets some of the topic's limits.
func (t *topic) setLimits(l topicconfig.Limits, keys ...topicconfig.Key) topicconfig.Command {
	entries := make([]topicconfig.Entry, len(keys))
	for i, key := range keys {
		entries[i] = key.Entry(l.Get(key))
	}
	return topicconfig.SetLimits(t.name, t.Topic, entries...)
}

// setSuggested returns the command that sets some of the topic's limits to the suggested values.
func (t *topic) setSuggested(w clusterView, keys ...topicconfig.Key) topicconfig.Command {
	return t.cureBySuggested(w, keys...)()[0]
}

// cureBySuggested returns the cure that has only the command of setSuggested. It stays valid after the review.
func (t *topic) cureBySuggested(w clusterView, keys ...topicconfig.Key) Cure {
	limits, _ := t.suggestedLimits(w)
	var raised topicconfig.Limits
	for _, key := range keys {
		raised = raised.With(key, limits.Get(key))
	}
	present := topicconfig.Limits{Age: topicconfig.Unlimited, Size: topicconfig.Unlimited}
	for _, p := range t.partitions {
		if p.configKnown {
			present = present.Shortest(activeLimits(p.settings))
		}
	}
	var extra model.Bytes
	if changesLimits := present.After(raised) != present; changesLimits {
		extra = disks.Budget{}.Topic(w.Snapshot, w.report, t.name, present).StatedExtra(raised)
	}
	kept := topic{Topic: t.Topic, name: t.name} // The review reuses the partitions of t.
	return func() []topicconfig.Command {
		return []topicconfig.Command{kept.setLimits(limits, keys...).Commented("keeps " + raised.Words(extra))}
	}
}
