package verdict

import (
	"cmp"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// thresholds gives conditions their severity, by the settings that the operator has chosen for one group and topic.
type thresholds struct {
	alertconfig.Match
	now model.Instant
}

// thresholdMode selects between the thresholds that start an alert and the wider thresholds that keep it from flapping.
type thresholdMode uint8

const (
	toRaise thresholdMode = iota // toRaise uses the thresholds as configured, to start an alert.
	toKeep                       // toKeep widens them, so that a firing alert does not flap.
)

// severity returns the severity of a condition under the group's thresholds, or "" if the condition reaches none. The
// mode toKeep widens the thresholds a little, so that a firing alert does not flap. Besides a near deadline, a lag
// that takes up too large a share of the retention (c.used) or exceeds max_lag (c.waited) warns too.
func (t *thresholds) severity(c *condition, mode thresholdMode) Severity {
	timeFactor, usedFactor, waitFactor, deadline := 1.0, 1.0, 1.0, cmp.Or(c.expected, c.deadline)
	if mode == toKeep {
		timeFactor, usedFactor, waitFactor, deadline = timeMargin, usedMargin, waitMargin, c.deadline
	}
	isWithin := func(horizon model.Millis, deadline model.Instant) bool {
		return horizon > 0 && deadline != model.Forever && float64(deadline.Sub(t.now)) <= timeFactor*float64(horizon)
	}
	warnBy, pageBy := deadline.Or(model.Forever), deadline.Or(model.Forever)
	if c.risk == Retention && !t.lossHasShortenedBacklog(c) {
		pageBy = t.deadlineAtGate(c.pair, pageBy, usedFactor*t.pageGate(c.pair))
		warnBy = t.deadlineAtGate(c.pair, warnBy, usedFactor*t.warnGate())
	}
	switch {
	case c.minSeverity == alertconfig.Critical, isWithin(t.pageHorizon(c), pageBy):
		return alertconfig.Critical
	case isWithin(t.warnHorizon(c), warnBy), c.used > usedFactor*t.Used, c.waited > waitFactor:
		return alertconfig.Warning
	}
	return c.minSeverity
}

// supportsAlert reports whether a condition is urgent enough to raise a warning or a page, or to keep one from ending.
func (t *thresholds) supportsAlert(c *condition) bool { return t.severity(c, toKeep) != "" }

// severityOfDeadline returns the severity that a loss at that deadline would have on the partition of f. It uses the
// slightly wider thresholds that keep a firing alert from flapping.
func (t *thresholds) severityOfDeadline(deadline model.Maybe[model.Instant], f *forecast.Pair) Severity {
	c := condition{deadline: deadline}
	c.alertForDeletion(f)
	return t.severity(&c, toKeep)
}

// warnHorizon returns the time left at which a condition warns, or 0 if its deadline never warns.
func (t *thresholds) warnHorizon(c *condition) model.Millis {
	limit := c.warnWithin
	if t.HasOwnWarn {
		limit = max(limit, c.shareOfPeriod(threshold.OwnWarnShare))
	}
	return min(limit, model.MillisOf(t.Warn))
}

// pageHorizon returns the time left at which a condition pages, or 0 if its deadline never pages.
func (t *thresholds) pageHorizon(c *condition) model.Millis {
	limit := c.pageWithin
	if t.HasOwnPage && limit > 0 {
		limit = max(limit, c.shareOfPeriod(threshold.OwnPageShare))
	}
	return min(limit, model.MillisOf(t.Page))
}

func (c *condition) shareOfPeriod(share float64) model.Millis {
	return model.Saturate[model.Millis](share * float64(c.period))
}

// grace returns the page threshold of a condition, shortened like that of a flag. It serves where a longer time holds an alert
// back, because an operator who asks for an earlier page must not get a later one.
func (t *thresholds) grace(c *condition) model.Millis {
	return min(c.pageWithin, model.MillisOf(t.Page))
}

// deletionPageHorizon returns the time left at which a deletion on the partition of f pages.
func (t *thresholds) deletionPageHorizon(f *forecast.Pair) model.Millis {
	var c condition
	c.alertForDeletion(f)
	return t.pageHorizon(&c)
}

// Horizons returns the times left at which a deletion on the partition of f warns and pages, under the settings of a group that
// has stopped.
func Horizons(settings alertconfig.Match, f *forecast.Pair) (warn, page model.Millis) {
	var c condition
	c.alertBy(usualRetention(f))
	c.leaveTimeToAct()
	t := thresholds{Match: settings}
	return t.warnHorizon(&c), t.pageHorizon(&c)
}

// lossHasShortenedBacklog reports whether the group lost records on the partition of c within its page threshold. A small
// share of retention.bytes is then no sign that it is safe.
func (t *thresholds) lossHasShortenedBacklog(c *condition) bool {
	lostAt, counted := c.pair.Losses.Last.Get()
	return counted && t.now.Sub(lostAt) < t.pageHorizon(c)
}

// waitIsOver reports whether an alert has lasted for as long as its Prometheus rule waits before it fires. If the time
// left at which the group warns is set below fullWaitsFrom, that wait shrinks in proportion.
func (t *thresholds) waitIsOver(a state, wait time.Duration) bool {
	scale := min(1, float64(model.MillisOf(t.Warn))/float64(fullWaitsFrom))
	lasted := a.Confirmed.Sub(a.Since)
	return float64(lasted) >= scale*float64(model.MillisOf(wait))
}

// operatorSettings are the values that an operator can change to end an alert: the topic's retention limits and the
// alert thresholds. A limit that the topic does not have is 0. The JSON tags define the format in the state file.
type operatorSettings struct {
	RetentionMs    model.Millis `json:"ms,omitempty"`
	RetentionBytes model.Bytes  `json:"b,omitempty"`
	Warn           model.Millis `json:"w"`
	Page           model.Millis `json:"p"`
	Used           float64      `json:"u"`
}

// operatorSettingsOf returns the thresholds of the group and the retention limits of a pair. f may be nil.
func (t *thresholds) operatorSettingsOf(f *forecast.Pair) operatorSettings {
	settings := operatorSettings{Warn: model.MillisOf(t.Warn), Page: model.MillisOf(t.Page), Used: t.Used}
	if f != nil {
		settings.RetentionMs = f.Log.RetentionMs.Or(0)
		settings.RetentionBytes = f.Log.RetentionBytes.Or(0)
	}
	return settings
}
