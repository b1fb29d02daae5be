package engine

import (
	"maps"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Totals sum up the pairs of a report. Each pass over a packed report decodes every pair, so they are made in one.
type Totals struct {
	// Lags are the largest since the start.
	Lags advice.Lags
	// Reasons counts the pairs without a loss time.
	Reasons map[predictor.Reason]int
	// OldestInput is the earliest time at which an offset was read that some forecast rests on.
	OldestInput model.Instant
	// Missed counts the offsets that the present pairs have lost or skipped, and BelowStart the pairs in state lost.
	Missed     int64
	BelowStart int

	counters lossCounters
}

// addTotals replaces the totals of the previous report, some of which carry over.
func (r *Result) addTotals() {
	last, at, readers := r.Totals, r.Report.At, r.Readers()
	t := Totals{Lags: last.Lags.With(r.Snapshot, nil), Reasons: map[predictor.Reason]int{}, OldestInput: at, counters: lossCounters{}}
	exempt := func(group, topic string) bool { return group != "" && readers.Of(r.Snapshot, group, topic).Exempt() }
	// No finding rests on the lag of an exempt group, not even on one from before it became so.
	maps.DeleteFunc(t.Lags, func(topic string, lag advice.Lag) bool {
		return exempt(lag.Group, topic) || exempt(lag.BytesGroup, topic)
	})
	for _, f := range r.Report.All() {
		if !exempt(f.Key.Group, f.Key.Topic) {
			t.Lags.Add(f, at)
		}
		t.counters.add(f, last.counters)
		t.OldestInput = min(t.OldestInput, verdict.InputsAt(f, at), f.PositionAt.Or(at))
		t.Missed += f.LostOffsets + f.SkippedOffsets
		if reason, unknown := f.Reason.Get(); unknown {
			t.Reasons[reason]++
		}
		if f.State == model.Known(predictor.Lost) {
			t.BelowStart++
		}
	}
	r.Totals = t
}
