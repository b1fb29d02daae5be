package findings

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
)

// readOrNot ends the comment of a command that deletes records which the present config keeps. That
// comment must name the records.
const readOrNot = ", read or not: run whatif first"

// tooShort reports whether a limit loses records if a group falls twice as far behind as a lag.
func tooShort(s model.Settings, k topicconfig.Key, lag advice.Lag) bool {
	limit := advice.ActiveLimits(s).Get(k)
	return limit != topicconfig.Unlimited && limit/2 < topicconfig.Limits{Age: lag.Time, Size: lag.Bytes}.Get(k)
}

// suggestedLimits returns the limits that every fix for the topic sets, so that one fix never undoes
// another, or the command of an alert. They are no lower than any broker's, and cover lagging groups
// and backdated records. ok is false if no broker returned the topic's config.
func suggestedLimits(t *advice.Topic, w clusterView) (l topicconfig.Limits, ok bool) {
	l, ok = topicconfig.LongestOf(t.Topic)
	s, _ := t.Config()
	lag := w.lags[t.Name]
	if tooShort(s, topicconfig.RetentionMs, lag) {
		l.Age = topicconfig.Longest(l.Age, topicconfig.AgeFor(lag.Time))
	}
	if tooShort(s, topicconfig.RetentionBytes, lag) {
		l.Size = topicconfig.Longest(l.Size, topicconfig.SizeFor(lag.Bytes))
	}
	if b, found := backdated(t, w.now); found {
		l.Age = topicconfig.Longest(l.Age, topicconfig.RoundAge(b.limit+2*b.age))
	}
	if suggested, alerts := w.raised[t.Name]; alerts { // an alert may have no command, as after a loss
		l = l.Longest(suggested).Longest(advice.ActiveLimits(s).Raised(1, l))
	}
	return l, ok
}

// setLimits returns the command that sets some of the topic's limits.
func setLimits(t *advice.Topic, l topicconfig.Limits, keys ...topicconfig.Key) topicconfig.Command {
	entries := make([]topicconfig.Entry, len(keys))
	for i, key := range keys {
		entries[i] = key.Entry(l.Get(key))
	}
	return topicconfig.SetLimits(t.Name, t.Topic, entries...)
}

// setSuggested returns the command that sets some of the topic's limits to the suggested values.
func setSuggested(t *advice.Topic, w clusterView, keys ...topicconfig.Key) topicconfig.Command {
	return cureBySuggested(t, w, keys...)()[0]
}

// cureBySuggested returns the cure that has only the command of setSuggested. It stays valid after the review.
func cureBySuggested(t *advice.Topic, w clusterView, keys ...topicconfig.Key) Cure {
	limits, _ := suggestedLimits(t, w)
	var raised topicconfig.Limits
	for _, key := range keys {
		raised = raised.With(key, limits.Get(key))
	}
	present := topicconfig.Limits{Age: topicconfig.Unlimited, Size: topicconfig.Unlimited}
	for _, p := range t.Watched {
		if p.ConfigKnown {
			present = present.Shortest(advice.ActiveLimits(p.Config))
		}
	}
	var extra model.Bytes
	if changesLimits := present.After(raised) != present; changesLimits {
		extra = disks.Budget{}.Topic(w.Snapshot, w.report, w.traffic, t.Name, present).StatedExtra(raised)
	}
	kept := advice.Topic{Topic: t.Topic, Name: t.Name} // The review reuses the partitions of t.
	return func() []topicconfig.Command {
		return []topicconfig.Command{setLimits(&kept, limits, keys...).Commented("keeps " + raised.Words(extra))}
	}
}
