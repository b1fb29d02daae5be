package score

import (
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/internal/scaled"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// These are the durations of KafkaRetentionLossPredicted in the rules, for a retention of one day.
const (
	pageWait     = model.Millis(threshold.PageWait / time.Millisecond)
	warnWait     = model.Millis(threshold.WarningWait / time.Millisecond)
	keepFiring   = model.Millis(threshold.Hold / time.Millisecond) // A page outlasts its verdict by this much.
	urgentWithin = model.Millis(threshold.UrgentWithin / time.Millisecond)
)

// pager stands in for Prometheus. It adds the waits of one alert rule to the verdicts, and judges nothing itself.
//
// Its alert is inactive, pending or firing. A verdict of the rule's severity makes an inactive alert pending. A pending
// alert fires once the verdict has lasted for wait, and becomes inactive as soon as the verdict ends. A firing alert
// becomes inactive once the verdict has been absent for keepFiring. ended is known only while the alert fires.
type pager struct {
	wait, keepFiring model.Millis
	urgentWithin     model.Millis // A page whose deadline is closer than this fires without the wait.

	firing bool
	since  model.Maybe[model.Instant] // When the alert became pending.
	ended  model.Maybe[model.Instant] // When the verdict of the firing alert ended.
}

func newPager(retention, wait model.Millis) *pager {
	return &pager{
		wait:         scaled.Duration(wait, retention),
		keepFiring:   scaled.Duration(keepFiring, retention),
		urgentWithin: scaled.Duration(urgentWithin, retention),
	}
}

// at evaluates the rule at now, and reports whether the alert fires. raised says whether the verdict has the rule's
// severity.
func (p *pager) at(now model.Instant, raised bool) bool {
	switch {
	case p.firing && raised:
		p.ended = model.Maybe[model.Instant]{}
	case p.firing:
		p.ended = model.Known(p.ended.Or(now))
		if now.Sub(p.ended.Or(now)) >= p.keepFiring {
			*p = pager{wait: p.wait, keepFiring: p.keepFiring, urgentWithin: p.urgentWithin}
		}
	case raised:
		p.since = model.Known(p.since.Or(now))
		p.firing = now.Sub(p.since.Or(now)) >= p.wait
	default:
		p.since = model.Maybe[model.Instant]{}
	}
	return p.firing
}

// pageAt evaluates the critical rule at now, and reports whether the page fires. That rule skips its wait if the
// deadline is near.
func (p *pager) pageAt(now model.Instant, j judgement) bool {
	critical := j.severity == alertconfig.Critical
	urgent := j.deadline.Or(model.Forever) < now.Add(p.urgentWithin)
	if critical && urgent {
		p.firing = true
	}
	return p.at(now, critical)
}

// judgement is the part of a verdict that the rules read.
type judgement struct {
	severity verdict.Severity
	deadline instant
}

// judgeAlone returns a function that makes the verdicts on the successive forecasts of one pair. It serves the oracle,
// whose forecasts the engine never sees.
func judgeAlone(retention model.Millis) func(model.Instant, forecast.Pair) judgement {
	var judge verdict.Judge
	settings := scaled.Settings(retention)
	return func(now model.Instant, f forecast.Pair) judgement {
		report := forecast.Report{At: now}.With([]forecast.Pair{f}, nil)
		v := judge.Evaluate(verdict.Input{Report: report, Settings: settings})[0]
		return judgement{v.Severity, v.Deadline}
	}
}
