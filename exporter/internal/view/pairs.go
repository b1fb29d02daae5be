package view

import (
	"math"

	"kafka-retention-exporter/internal/engine"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Pair returns Report.Pair(i) with stale fields cleared.
func (v *View) Pair(i int) predictor.Forecast {
	f := v.Report.Pair(i)
	v.clearStale(&f)
	return f
}

func (v *View) clearStale(f *predictor.Forecast) { verdict.ClearStale(f, v.Report.At, v.fresh.since()) }

// InputsFresh reports whether f.Inputs, which Pair never clears, are fresh.
func (v *View) InputsFresh(f predictor.Forecast) bool {
	return v.fresh.isFresh(verdict.InputsAt(&f, v.Report.At))
}

// Fresh returns the result without any stale value. Its Report is nil if no poll succeeded recently.
func (v *View) Fresh() *engine.Result {
	r := v.Result
	r.Report = v.freshReport()
	return &r
}

// Judged is Fresh with the forecasts that the verdicts rest on; see [verdict.Judged].
func (v *View) Judged() *engine.Result {
	r := v.Result
	r.Report = v.judgedReport()
	return &r
}

func (v *View) freshReport() *predictor.Report {
	if v.Report == nil || !v.Current() {
		return nil
	}
	if !v.anyStale {
		return v.Report
	}
	return v.Report.Derive(func(f *predictor.Forecast) bool {
		v.clearStale(f)
		return true
	})
}

func (v *View) judgedReport() *predictor.Report {
	extensions := v.Protection.Extensions()
	if len(extensions) == 0 || !v.Current() {
		return v.freshReport()
	}
	return v.Report.Derive(func(f *predictor.Forecast) bool {
		*f = verdict.Judged(*f, extensions)
		v.clearStale(f)
		return true
	})
}

// Losses returns the loss records of a group on a topic, newest first. An empty name matches all, and so does an
// empty list of owners.
func (v *View) Losses(group, topic string, owners ...string) (out []predictor.LossRecord) {
	if v.Report == nil {
		return nil
	}
	for _, r := range v.Report.Losses {
		named := (group == "" || r.Group == group || LabelValue(r.Group) == group) && (topic == "" || r.Topic == topic)
		if named && len(out) < predictor.MaxLossRecords && v.IsOwnedBy(owners, r.Group, r.Topic) {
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
