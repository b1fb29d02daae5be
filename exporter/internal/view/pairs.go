package view

import (
	"math"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Pair returns Report.Pair(i) with stale fields cleared.
func (v *View) Pair(i int) predictor.Forecast {
	return v.fresh.forecast(v.Report.Pair(i), v.Report.At)
}

// InputsFresh reports whether f.Inputs, which Pair never clears, are fresh.
func (v *View) InputsFresh(f predictor.Forecast) bool {
	return v.fresh.isFresh(inputsAt(f, v.Report.At))
}

// FreshReport returns the report with stale fields cleared, or nil if no poll succeeded
// recently.
func (v *View) FreshReport() *predictor.Report {
	if v.Report == nil || !v.Current() {
		return nil
	}
	if !v.anyStale {
		return v.Report
	}
	return v.Report.Derive(func(f *predictor.Forecast) bool {
		*f = v.fresh.forecast(*f, v.Report.At)
		return true
	})
}

// JudgedReport is FreshReport with the forecasts that the verdicts rest on; see [verdict.Judged].
func (v *View) JudgedReport() *predictor.Report {
	extensions := v.Protection.Extensions()
	if len(extensions) == 0 || !v.Current() {
		return v.FreshReport()
	}
	return v.Report.Derive(func(f *predictor.Forecast) bool {
		*f = v.fresh.forecast(verdict.Judged(*f, extensions), v.Report.At)
		return true
	})
}

// Losses returns the loss records of a group on a topic, newest first. An empty name matches all.
func (v *View) Losses(group, topic string) (out []predictor.LossRecord) {
	if v.Report == nil {
		return nil
	}
	for _, r := range v.Report.Losses {
		if (group == "" || r.Group == group || LabelValue(r.Group) == group) && (topic == "" || r.Topic == topic) && len(out) < predictor.MaxLossRecords {
			out = append(out, r)
		}
	}
	return out
}

// Audit returns the scores of past forecasts, or zeros before the first report.
func (v *View) Audit() predictor.Audit {
	if v.Report == nil {
		return predictor.Audit{}
	}
	return v.Report.Audit
}

// IsLost reports whether the pair is in state lost.
func IsLost(fc predictor.Forecast) bool {
	state, ok := fc.State.Get()
	return ok && state == predictor.Lost
}

// TimeToLoss returns the seconds from the poll to the loss, never negative. ok is false if the loss
// time is unknown.
func TimeToLoss(f predictor.Forecast, polled model.Instant) (left float64, ok bool) {
	loss, ok := f.Loss.Get()
	switch {
	case !ok:
		return 0, false
	case IsLost(f):
		return 0, true
	case loss == model.Forever:
		return math.Inf(1), true
	}
	return float64(max(0, loss.Sub(polled))) / 1000, true
}
