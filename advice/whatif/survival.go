package whatif

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Survival is the outage that a topic's readers survive with their usual or present lag, before and after a change. It may be
// model.UnlimitedAge.
type Survival struct {
	HasReaders    bool
	Before, After model.Maybe[model.Millis]
	// OffsetsLast is the outage after which the first reader's offsets expire. Before and After are no longer.
	OffsetsLast model.Millis
}

func (s Survival) isShortened() bool { return s.After.Or(model.UnlimitedAge) < s.Before.Or(0) }

// survivalOf leaves out the groups whose loss is accepted.
func survivalOf(t readers.Topic, logs []changedLog, report *forecast.Report, accepted []string) Survival {
	out := Survival{OffsetsLast: model.UnlimitedAge}
	var usual topicconfig.Limits
	for _, r := range t.Readers {
		if r.Standing.IsExpected() && !slices.Contains(accepted, r.Group) {
			out.HasReaders, usual = true, usual.Longest(capacity.LagBeforeOutage(r))
			out.OffsetsLast = min(out.OffsetsLast, capacity.OffsetsLast(t, r, report).Or(model.UnlimitedAge))
		}
	}
	under := func(settingsOf func(changedLog) model.Settings) model.Maybe[model.Millis] {
		limits, isKnown := advice.ActiveLimits(settingsOf(logs[0])), out.HasReaders
		for _, l := range logs {
			own := advice.ActiveLimits(settingsOf(l))
			limits, isKnown = limits.Shortest(own), isKnown && (own.Size < 0 || l.ByteRate.IsKnown())
		}
		survives, _ := capacity.SurvivedOutage(t, limits, settingsOf(logs[0]), usual)
		return model.MaybeOf(min(survives, out.OffsetsLast), isKnown)
	}
	out.Before = under(func(l changedLog) model.Settings { return l.Settings })
	out.After = under(func(l changedLog) model.Settings { return l.proposed })
	return out
}
