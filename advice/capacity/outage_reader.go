package capacity

// This file says for how long readers may be down without a loss.

import (
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// ByOffsetsExpiry is the value of ReaderFit.LimitedBy for a group whose offsets expire before it loses a record.
const ByOffsetsExpiry = "offsets.retention.minutes"

// ReaderFit is one reader of a TopicFit.
type ReaderFit struct {
	readers.Behavior
	// Survives is the longest outage that may follow its usual lag, or its backlog if that is larger. It may be model.UnlimitedAge.
	Survives model.Maybe[model.Millis]
	// LimitedBy is the config that ends that time.
	LimitedBy string
}

// SurvivedOutage returns the outage after which a reader with some lag misses records or tombstones, and the config that ends it.
func SurvivedOutage(t readers.Topic, limits topicconfig.Limits, s model.Settings, lag topicconfig.Limits) (_ model.Millis, limitedBy string) {
	records, rule := t.Survives(limits, lag)
	if kept, compacts := s.TombstonesKept().Get(); compacts && kept-lag.Age < records {
		return max(0, kept-lag.Age), "delete.retention.ms"
	}
	if rule == model.RuleSize {
		return records, string(topicconfig.RetentionBytes)
	}
	return records, string(topicconfig.RetentionMs)
}

// LagBeforeOutage returns a reader's usual lag, or its backlog if that is larger.
func LagBeforeOutage(r readers.Behavior) topicconfig.Limits {
	if r.Usual().Age+r.Backlog.Age == 0 {
		return r.Usual()
	}
	return r.Usual().Longest(r.Backlog)
}

// byReader returns TopicFit.ByReader. Without knowsLimits, it has only the readers' habits.
func (z *sizing) byReader(report *forecast.Report, knowsLimits bool) []ReaderFit {
	settings, _ := z.topic.Config()
	fits := make([]ReaderFit, len(z.known.Readers))
	byLag := map[topicconfig.Limits]ReaderFit{} // Most readers have the same lag, and the search under retention.bytes is slow.
	for i, r := range z.known.Readers {
		lag := LagBeforeOutage(r)
		fit, isKnown := byLag[lag]
		if !isKnown && knowsLimits {
			survives, limitedBy := SurvivedOutage(z.known, z.present, settings, lag)
			fit = ReaderFit{Survives: model.Known(survives), LimitedBy: limitedBy}
			byLag[lag] = fit
		}
		if lasts, expire := OffsetsLast(z.known, r, report).Get(); expire && lasts < fit.Survives.Or(0) {
			fit.Survives, fit.LimitedBy = model.Known(lasts), ByOffsetsExpiry
		}
		fit.Behavior = r
		fits[i] = fit
	}
	return fits
}

// OffsetsLast returns for how long a reader's committed offsets last after its usual pause, if they can expire.
func OffsetsLast(t readers.Topic, r readers.Behavior, report *forecast.Report) model.Maybe[model.Millis] {
	lasts, pause := report.Groups[r.Group].OffsetsRetention, r.Time.Usual-t.Delay
	return model.MaybeOf(max(0, lasts-pause), lasts > 0)
}

// groupsThatExpire returns the readers whose committed offsets do not last for their period and the outage.
func (z *sizing) groupsThatExpire(report *forecast.Report) (groups []string) {
	for _, r := range z.known.Readers {
		if r.Standing.IsExpected() && OffsetsLast(z.known, r, report).Or(z.Outage) < z.Outage {
			groups = append(groups, r.Group)
		}
	}
	return groups
}
