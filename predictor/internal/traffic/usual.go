package traffic

import "kafka-retention-exporter/model"

// usualRate is a moving average of the byte rate over about a day. It leaves out a surge until the surge has lasted for
// a day. It starts from the state file if possible, and otherwise from the mean of the log's history.
type usualRate struct {
	perMs    float64
	known    bool
	restored bool // The rate came from the state file, which remembers traffic that the log may have deleted.
}

// usualRateOf returns the mean rate over the last day of a series. If the present rate is a surge, it returns the mean
// over the day before that surge began.
func usualRateOf(s *series, present Present) usualRate {
	if before := s.meanUntil(present.Since); before.known && before.isSurge(present) {
		return before
	}
	return s.meanUntil(s.until)
}

// meanUntil returns the mean rate over the day that ends at t, or over as much of that day as the series covers.
func (s *series) meanUntil(t model.Instant) usualRate {
	span := min(t.Sub(s.first), day)
	if span <= 0 {
		return usualRate{}
	}
	return usualRate{perMs: max(0, s.bytesWithin(t, span)) / float64(span), known: true}
}

// isSurge reports whether the present rate p is far above the usual rate.
func (u *usualRate) isSurge(p Present) bool { return p.PerMs > surgeFactor*u.perMs }

// add updates the moving average with the bytes that were appended in a period without a surge.
func (u *usualRate) add(bytes float64, period model.Millis) {
	if period > 0 {
		u.perMs += (bytes - u.perMs*float64(period)) / float64(max(day, period))
	}
}
