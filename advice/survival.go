package advice

// This file says for how long readers may be down without a loss.

import (
	"slices"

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

// survivedOutage returns the outage after which a reader with some lag misses records or tombstones, and the config that ends it.
func survivedOutage(t readers.Topic, limits topicconfig.Limits, s model.Settings, lag topicconfig.Limits) (_ model.Millis, limitedBy string) {
	records, rule := t.Survives(limits, lag)
	if kept, compacts := s.TombstonesKept().Get(); compacts && kept-lag.Age < records {
		return max(0, kept-lag.Age), "delete.retention.ms"
	}
	if rule == model.RuleSize {
		return records, string(topicconfig.RetentionBytes)
	}
	return records, string(topicconfig.RetentionMs)
}

// lagBeforeOutage returns a reader's usual lag, or its backlog if that is larger.
func lagBeforeOutage(r readers.Behavior) topicconfig.Limits {
	if r.Usual().Age+r.Backlog.Age == 0 {
		return r.Usual()
	}
	return r.Usual().Longest(r.Backlog)
}

// byReader returns TopicFit.ByReader. Without knowsLimits, it has only the readers' habits.
func (z *sizing) byReader(report *forecast.Report, knowsLimits bool) []ReaderFit {
	settings, _ := z.topic.settings()
	fits := make([]ReaderFit, len(z.known.Readers))
	byLag := map[topicconfig.Limits]ReaderFit{} // Most readers have the same lag, and the search under retention.bytes is slow.
	for i, r := range z.known.Readers {
		lag := lagBeforeOutage(r)
		fit, isKnown := byLag[lag]
		if !isKnown && knowsLimits {
			survives, limitedBy := survivedOutage(z.known, z.present, settings, lag)
			fit = ReaderFit{Survives: model.Known(survives), LimitedBy: limitedBy}
			byLag[lag] = fit
		}
		if lasts, expire := offsetsLast(z.known, r, report).Get(); expire && lasts < fit.Survives.Or(0) {
			fit.Survives, fit.LimitedBy = model.Known(lasts), ByOffsetsExpiry
		}
		fit.Behavior = r
		fits[i] = fit
	}
	return fits
}

// offsetsLast returns for how long a reader's committed offsets last after its usual pause, if they can expire.
func offsetsLast(t readers.Topic, r readers.Behavior, report *forecast.Report) model.Maybe[model.Millis] {
	lasts, pause := report.Groups[r.Group].OffsetsRetention, r.Time.Usual-t.Delay
	return model.MaybeOf(max(0, lasts-pause), lasts > 0)
}

// groupsThatExpire returns the readers whose committed offsets do not last for their period and the outage.
func (z *sizing) groupsThatExpire(report *forecast.Report) (groups []string) {
	for _, r := range z.known.Readers {
		if r.Standing.IsExpected() && offsetsLast(z.known, r, report).Or(z.Outage) < z.Outage {
			groups = append(groups, r.Group)
		}
	}
	return groups
}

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
			out.HasReaders, usual = true, usual.Longest(lagBeforeOutage(r))
			out.OffsetsLast = min(out.OffsetsLast, offsetsLast(t, r, report).Or(model.UnlimitedAge))
		}
	}
	under := func(settingsOf func(changedLog) model.Settings) model.Maybe[model.Millis] {
		limits, isKnown := activeLimits(settingsOf(logs[0])), out.HasReaders
		for _, l := range logs {
			own := activeLimits(settingsOf(l))
			limits, isKnown = limits.Shortest(own), isKnown && (own.Size < 0 || l.ByteRate.IsKnown())
		}
		survives, _ := survivedOutage(t, limits, settingsOf(logs[0]), usual)
		return model.MaybeOf(min(survives, out.OffsetsLast), isKnown)
	}
	out.Before = under(func(l changedLog) model.Settings { return l.Settings })
	out.After = under(func(l changedLog) model.Settings { return l.proposed })
	return out
}
