package audit

import (
	"slices"

	"kafka-retention-exporter/model"
)

// errorBounds are the upper bounds of the buckets of the forecast error histogram. They suit retentions from minutes to
// weeks.
var errorBounds = [...]model.Millis{
	100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000,
	120_000, 300_000, 600_000, 1_800_000, 3_600_000, 10_800_000, 43_200_000,
}

// score accumulates how well past forecasts matched the actual deletions. Its counters
// only grow, and each new result discards the cached summary.
type score struct {
	scored, hits int64
	violations   [Unexplained + 1]int64
	counts       [len(errorBounds)]int64
	sum          model.Millis
	cached       *Results
}

// addViolation counts, under cause c, a deletion that came before the forecast's lower bound on its time.
func (s *score) addViolation(c Cause) {
	s.violations[c]++
	s.cached = nil
}

// add adds the result of comparing one forecast with the actual deletion. miss is the absolute error. inInterval is
// set if the deletion fell within the prediction interval.
func (s *score) add(miss model.Millis, inInterval bool) {
	s.scored++
	s.sum += miss
	s.cached = nil
	if inInterval {
		s.hits++
	}
	firstBucket, _ := slices.BinarySearch(errorBounds[:], miss)
	for i := firstBucket; i < len(s.counts); i++ {
		s.counts[i]++
	}
}

// summary returns the accuracy of the forecasts so far. The result is cached until another forecast is scored.
func (s *score) summary() Results {
	if s.cached != nil {
		return *s.cached
	}
	a := Results{
		Deadlines:    s.scored,
		IntervalHits: s.hits,
		Violations:   make(map[Cause]int64, len(s.violations)),
		Errors: Errors{
			Bounds: slices.Clone(errorBounds[:]), Counts: slices.Clone(s.counts[:]), All: s.scored, Sum: s.sum,
		},
	}
	for _, c := range Causes() {
		a.Violations[c] = s.violations[c]
	}
	s.cached = &a
	return a
}
