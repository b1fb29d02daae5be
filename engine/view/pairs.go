package view

import (
	"math"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs/audit"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
)

// Pair returns Report.Pair(i) without its stale parts.
func (v *View) Pair(i int) forecast.Pair {
	f := v.Report.Pair(i)
	return *v.WithoutStale(&f)
}

// AppendPairs appends the forecasts of a group on a topic, without their stale parts.
func (v *View) AppendPairs(pairs []forecast.Pair, reader forecast.Reader) []forecast.Pair {
	first := len(pairs)
	pairs = v.Report.AppendPairs(pairs, reader.From, reader.To)
	for i := first; i < len(pairs) && v.anyStale; i++ {
		pairs[i] = *v.WithoutStale(&pairs[i])
	}
	return pairs
}

// Calm returns the sum of a calm group on a topic. It returns nil for any other, and while any forecast is stale or over the limit.
func (v *View) Calm(reader forecast.Reader) *forecast.Calm {
	if v.anyStale || v.overLimit != nil {
		return nil
	}
	return v.Report.Calm(reader.From, reader.To)
}

// WithoutStale returns a forecast without its stale parts, which is f itself if it has none.
func (v *View) WithoutStale(f *forecast.Pair) *forecast.Pair {
	if !f.HasStaleParts(v.Report.At, v.fresh.since()) {
		return f
	}
	return new(f.WithoutStale(v.Report.At, v.fresh.since()))
}

// InputsFresh reports whether f.Log, which Pair never drops, is fresh.
func (v *View) InputsFresh(f forecast.Pair) bool {
	return v.fresh.isFresh(f.InputsAt(v.Report.At))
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

func (v *View) freshReport() *forecast.Report {
	if v.Report == nil || !v.Current() {
		return nil
	}
	if !v.anyStale {
		return v.Report
	}
	return v.Report.Map(v.WithoutStale)
}

func (v *View) judgedReport() *forecast.Report {
	extensions := v.Protection.Extensions()
	if len(extensions) == 0 || !v.Current() {
		return v.freshReport()
	}
	return v.Report.Map(func(f *forecast.Pair) *forecast.Pair {
		return v.WithoutStale(new(verdict.Judged(*f, extensions)))
	})
}

// Losses returns the loss records of a group on a topic, newest first. An empty name matches all.
func (v *View) Losses(group, topic string) (out []*losses.Record) {
	if v.Report == nil {
		return nil
	}
	for i := range v.Report.Losses {
		r := &v.Report.Losses[i]
		isOfGroup := group == "" || group == r.Group || group == LabelValue(r.Group)
		if isOfGroup && (topic == "" || topic == r.Topic) {
			out = append(out, r)
		}
	}
	return out
}

// LossesIncomplete reports whether loss records of a selected topic were dropped, because there were too many.
func (v *View) LossesIncomplete(topics model.Selection) bool {
	isOfTopic := func(d losses.Dropped) bool { return topics.Matches(d.Topic) }
	return v.Report != nil && slices.ContainsFunc(v.Report.DroppedLosses, isOfTopic)
}

// Audit returns the scores of past forecasts, or zeros before the first report.
func (v *View) Audit() audit.Results {
	if v.Report == nil {
		return audit.Results{}
	}
	return v.Report.Audit
}

// IsLost reports whether the pair is in state lost.
func IsLost(fc forecast.Pair) bool {
	state, ok := fc.State.Get()
	return ok && state == forecast.Lost
}

// TimeToLoss returns the seconds from the poll to the loss, never negative. ok is false if the loss
// time is unknown.
func TimeToLoss(at model.Maybe[model.Instant], state model.Maybe[forecast.State], polled model.Instant) (left float64, ok bool) {
	loss, ok := at.Get()
	switch {
	case !ok:
		return 0, false
	case state == model.Known(forecast.Lost):
		return 0, true
	case loss == model.Forever:
		return math.Inf(1), true
	}
	return float64(max(0, loss.Sub(polled))) / 1000, true
}
