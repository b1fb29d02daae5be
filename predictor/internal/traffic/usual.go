package traffic

import "kafka-retention-exporter/model"

// usualRate is a moving average of the byte rate over about a day. It leaves out a surge until that has lasted for a day.
type usualRate struct {
	perMs    float64
	known    bool
	restored bool // It is from the state file, which knows more than the log does.
}

// usualRateOf returns the mean rate of a series, up to the present rate if that is a surge.
func usualRateOf(s *series, present Present) usualRate {
	if before := s.meanUntil(present.Since); before.known && before.isSurge(present) {
		return before
	}
	return s.meanUntil(s.until)
}

// meanUntil returns the mean rate of the day that ends at t, or of as much of it as the series has.
func (s *series) meanUntil(t model.Instant) usualRate {
	span := min(t.Sub(s.first), day)
	if span <= 0 {
		return usualRate{}
	}
	return usualRate{perMs: max(0, s.within(t, span)) / float64(span), known: true}
}

// isSurge reports whether a rate is far above the usual one.
func (u *usualRate) isSurge(p Present) bool { return p.PerMs > surgeFactor*u.perMs }

// add takes the bytes that were appended in a period without a surge.
func (u *usualRate) add(bytes float64, period model.Millis) {
	if period > 0 {
		u.perMs += (bytes - u.perMs*float64(period)) / float64(max(day, period))
	}
}
