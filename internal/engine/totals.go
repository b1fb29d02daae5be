package engine

import (
	"maps"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Totals sum up the forecasts of a report, of which there is one for each pair of a group and a partition. All totals
// are computed in a single pass, because a report may store its forecasts encoded, and each pass then decodes them all.
type Totals struct {
	// Lags holds the largest lag seen on each topic since the engine started.
	Lags advice.Lags
	// Reasons counts, by reason, the forecasts whose loss time is unknown.
	Reasons map[predictor.Reason]int
	// OldestInput is the time of the oldest offset reading that any forecast depends on.
	OldestInput model.Instant
	// LostOrSkipped counts, over all forecasts in the report, the offsets that were deleted unread and those that a
	// group jumped over after such a loss.
	LostOrSkipped int64
	// PairsBelowLogStart counts the pairs of a group and a partition where the committed offset is below the log start.
	PairsBelowLogStart int

	counters lossCounters
}

// addTotals computes r.Totals from r.Report. On entry, r.Totals belongs to the previous report; its largest lags and
// its loss counters carry over.
func (r *Result) addTotals() {
	last := r.Totals
	at := r.Report.At
	readers := r.Readers()
	t := Totals{
		Lags:        last.Lags.With(r.Snapshot, nil), // With copies the lags and drops deleted topics.
		Reasons:     map[predictor.Reason]int{},
		OldestInput: at,
		counters:    lossCounters{},
	}
	exempt := func(group, topic string) bool { return group != "" && readers.Of(r.Snapshot, group, topic).Exempt() }
	// A group is exempt if it need not read the topic. Its lag must not affect the config advice, so drop any lag that
	// was recorded before the group became exempt.
	maps.DeleteFunc(t.Lags, func(topic string, lag advice.Lag) bool {
		return exempt(lag.Group, topic) || exempt(lag.BytesGroup, topic)
	})
	for _, f := range r.Report.All() {
		if !exempt(f.Key.Group, f.Key.Topic) {
			t.Lags.Add(f, at)
		}
		t.counters.add(f, last.counters)
		t.OldestInput = min(t.OldestInput, verdict.InputsAt(f, at), f.PositionAt.Or(at))
		t.LostOrSkipped += f.LostOffsets + f.SkippedOffsets
		if reason, unknown := f.Reason.Get(); unknown {
			t.Reasons[reason]++
		}
		if f.State == model.Known(predictor.Lost) {
			t.PairsBelowLogStart++
		}
	}
	r.Totals = t
}
