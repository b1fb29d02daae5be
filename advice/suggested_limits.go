package advice

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Retention should be at least minLagFactor times the largest lag. The suggested value is higher,
// because a stopped group's lag keeps growing.
const (
	minLagFactor       = 2
	suggestedLagFactor = 3
)

// tooShort reports whether a limit is below minLagFactor times a lag.
func tooShort[T ~int64](limit, lag T) bool { return limit/minLagFactor < lag }

// usedAtRisk returns the highest used ratio of each topic on which a group raises an alert.
func usedAtRisk(report *predictor.Report, now model.Instant) map[string]float64 {
	out := map[string]float64{}
	for _, f := range report.All() {
		if f.Status.Expected() && f.Assess(now).Urgency <= predictor.UrgencyWarning {
			out[f.Key.Topic] = max(out[f.Key.Topic], f.Used.Or(0))
		}
	}
	return out
}

// suggestedLimits returns the limits that every fix for the topic sets, so that one fix never undoes
// another, or the command of an alert. They are no lower than any broker's, and cover lagging groups
// and backdated records. ok is false if no broker returned the topic's config.
func (t *topic) suggestedLimits(w clusterView) (k Keeps, ok bool) {
	k, ok = KeepsOf(t.Topic)
	s, _ := t.settings()
	age, timed := s.TimeLimit()
	size, sized := s.SizeLimit()
	lag := w.lags[t.name]
	if timed && tooShort(age, lag.Time) {
		k.Age = longest(k.Age, roundAge(raiseLimit(lag.Time, 1)))
	}
	if sized && tooShort(size, lag.Bytes) {
		k.Size = longest(k.Size, roundSize(raiseLimit(lag.Bytes, 1)))
	}
	if b, found := t.backdated(w.now); found {
		k.Age = longest(k.Age, roundAge(b.limit+2*b.age))
	}
	if used, atRisk := w.usedAtRisk()[t.name]; atRisk {
		room, _ := MoreTime(t.name, model.MaybeOf(age, timed), model.MaybeOf(size, sized), model.Known(used), k)
		k.Age, k.Size = room.Age.Or(k.Age), room.Size.Or(k.Size)
	}
	return k, ok
}

// ageCommand returns the command that sets retention.ms to k.Age.
func (k Keeps) ageCommand(topic string) string {
	return k.command(topic, fmt.Sprintf("retention.ms=%d", k.Age))
}
