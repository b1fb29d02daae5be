package engine

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/habits"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Totals sum up the forecasts of a report, of which there is one for each pair of a group and a partition. All totals
// are computed in a single pass, because a report may store its forecasts encoded, and each pass then decodes them all.
type Totals struct {
	// Habits holds the lags and the traffic of the last weeks, and Lags the largest lag on each topic that asks for a raise.
	Habits habits.History
	Lags   advice.Lags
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

// addTotals computes r.Totals from r.Report. On entry, r.Totals belongs to the previous report; its habits and
// its loss counters carry over. poll is the poll interval.
func (r *Result) addTotals(poll model.Millis) {
	last := r.Totals
	at := r.Report.At
	readers := r.Readers()
	t := Totals{
		Reasons:     map[predictor.Reason]int{},
		OldestInput: at,
		counters:    lossCounters{},
	}
	update := last.Habits.Update(r.Snapshot, r.Report, poll)
	var pairs []predictor.Forecast
	for i := range r.Verdicts { // Each forecast belongs to one verdict.
		v := &r.Verdicts[i]
		pairs = pairs[:0]
		for n := v.From; n < v.To; n++ {
			pairs = append(pairs, r.Report.Pair(n))
			t.add(&pairs[n-v.From], &last, at)
		}
		update.Add(v, pairs)
	}
	t.Habits = update.Finish(func(group, topic string) verdict.Requirement { return readers.Of(r.Snapshot, group, topic) })
	t.Lags = t.Habits.CountedLags()
	r.Totals = t
}

func (t *Totals) add(f *predictor.Forecast, last *Totals, at model.Instant) {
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
