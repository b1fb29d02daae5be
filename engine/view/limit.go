package view

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// pairsOverLimit returns, for each pair of the report, whether it gets no series because of the limit. Those are
// the least at risk. It returns nil if there are none; a limit of 0 means none.
func pairsOverLimit(report *forecast.Report, limit int) []bool {
	if report == nil || limit <= 0 || report.Len() <= limit {
		return nil
	}
	type ranked struct {
		rank  model.Instant
		index int
	}
	order := make([]ranked, report.Len())
	for i, f := range report.All() {
		order[i] = ranked{limitRank(f), i}
	}
	slices.SortFunc(order, func(a, b ranked) int { return cmp.Or(cmp.Compare(a.rank, b.rank), a.index-b.index) })
	over := make([]bool, len(order))
	for _, pair := range order[limit:] {
		over[pair.index] = true
	}
	return over
}

// IsOverLimit reports whether the i-th pair gets no series, because of --metrics.max-pairs.
func (s *State) IsOverLimit(i int) bool { return s.overLimit != nil && s.overLimit[i] }

// limitRank returns a sort key; lower keys keep their series. The order is: pairs with a loss time,
// pairs with past losses (their counters would look like new losses if they reappeared), pairs
// without a forecast, and safe pairs.
func limitRank(f *forecast.Pair) model.Instant {
	loss, ok := f.AtItsRate.At.Get()
	if !f.Status.Expected() {
		loss, ok = f.Unconsumed.Deadline.Get()
		loss = max(loss, model.Forever-3) // after every pair that can page
	}
	switch {
	case (!ok || loss == model.Forever) && f.Losses.Lost+f.Losses.Skipped > 0:
		return model.Forever - 2
	case !ok:
		return model.Forever - 1
	}
	return loss
}
