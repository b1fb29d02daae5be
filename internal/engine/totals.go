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
	// Habits holds the lags and the traffic of the last weeks, and Lags the largest lag on each topic in that time.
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
		Lags:        make(advice.Lags, len(last.Lags)),
		Reasons:     map[predictor.Reason]int{},
		OldestInput: at,
		counters:    lossCounters{},
	}
	// A group is exempt if it need not read the topic. Its lag must not affect the config advice.
	exempt := func(group, topic string) bool { return readers.Of(r.Snapshot, group, topic).Exempt() }
	update := last.Habits.Update(r.Snapshot, at, poll)
	for _, f := range r.Report.All() {
		if !exempt(f.Key.Group, f.Key.Topic) {
			t.Lags.Add(f, at)
			update.Add(f)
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
	t.Habits = update.Finish(exempt)
	t.Habits.AddLargest(t.Lags)
	r.Totals = t
}

// UsageOf returns how a topic was written and read in the last weeks. r must have a report.
func (r *Result) UsageOf(topic string) advice.Usage {
	return r.Habits.Usage(topic, r.Snapshot, r.Report)
}
