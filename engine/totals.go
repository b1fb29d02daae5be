package engine

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/habits"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
)

// Totals sum up the forecasts of a report, of which there is one for each pair of a group and a partition. They are
// computed in the pass that makes the verdicts, because a report may be packed, and each pass then unpacks all forecasts.
type Totals struct {
	// Habits holds the lags and the traffic of the last weeks, and Lags the largest lag on each topic that asks for a raise.
	Habits habits.History
	Lags   advice.Lags
	// Reasons counts, by reason, the forecasts whose loss time is unknown.
	Reasons map[forecast.Reason]int
	// OldestInput is the time of the oldest offset reading that any forecast depends on.
	OldestInput model.Instant
	// LostOrSkipped counts, over all forecasts in the report, the offsets that were deleted unread and those that a
	// group jumped over after such a loss.
	LostOrSkipped int64
	// PairsBelowLogStart counts the pairs of a group and a partition where the committed offset is below the log start.
	PairsBelowLogStart int

	counters lossCounters
}

// totalsUpdate computes the Totals of a result while its verdicts are made.
type totalsUpdate struct {
	result *Result // Its Totals still belong to the previous report, whose habits and loss counters carry over.
	next   Totals
	habits *habits.Update
}

// updateTotals begins the totals of r.Report. poll is the poll interval.
func (r *Result) updateTotals(poll model.Millis) *totalsUpdate {
	return &totalsUpdate{
		result: r,
		next:   Totals{Reasons: map[forecast.Reason]int{}, OldestInput: r.Report.At, counters: lossCounters{}},
		habits: r.Habits.Update(r.Snapshot, r.Report, poll),
	}
}

// add takes a verdict with the forecasts that it was made from. Each forecast belongs to one verdict.
func (u *totalsUpdate) add(v *verdict.Verdict, pairs []forecast.Pair) {
	if hadLosses := u.result.counters[v.Key()] != nil; hadLosses && len(pairs) < v.To-v.From {
		pairs = u.result.Report.AppendPairs(nil, v.From, v.To) // The counters of each partition go on.
	}
	for i := range pairs {
		u.next.add(&pairs[i], &u.result.Totals, u.result.Report.At)
	}
	u.habits.Add(v, pairs)
}

func (u *totalsUpdate) finish() Totals {
	readers := u.result.Readers()
	u.next.Habits = u.habits.Finish(func(group, topic string) unread.Requirement { return readers.Of(u.result.Snapshot, group, topic) })
	u.next.Lags = u.next.Habits.CountedLags()
	u.result.deleteTopicsOfIncidents(u.next.Lags)
	return u.next
}

// deleteTopicsOfIncidents deletes the topics that have an alert or a raise, or are in the plan of a group with an alert. The alert
// and the notice of the raise say what their retention needs. r must have its verdicts.
func (r *Result) deleteTopicsOfIncidents(lags advice.Lags) {
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; v.Severity != "" || v.InPlan() {
			delete(lags, v.Topic)
		}
	}
	for _, raise := range r.Raises {
		delete(lags, raise.Topic)
	}
	for topic := range r.Protection.Extensions() {
		delete(lags, topic)
	}
}

func (t *Totals) add(f *forecast.Pair, last *Totals, at model.Instant) {
	t.counters.add(f, last.counters)
	t.OldestInput = min(t.OldestInput, f.InputsAt(at), f.Position.ReadAt.Or(at))
	t.LostOrSkipped += f.Losses.Lost + f.Losses.Skipped
	if reason, unknown := f.Quality.Reason.Get(); unknown {
		t.Reasons[reason]++
	}
	if f.State == model.Known(forecast.Lost) {
		t.PairsBelowLogStart++
	}
}
