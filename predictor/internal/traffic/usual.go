package traffic

import "kafka-retention-exporter/model"

// usualRate is a moving average of the byte rate over about a day. It leaves out a surge until that has lasted for a day.
type usualRate struct {
	perMs  float64
	covers model.Millis // how much time the average stands for; 0 if it is unknown
}

// usualRateOf returns the mean rate of a series, up to the present rate if that is a surge.
func usualRateOf(s *series, present Present) usualRate {
	if before := s.meanUntil(present.Since); before.covers > 0 && present.PerMs > surgeFactor*before.perMs {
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
	return usualRate{max(0, s.within(t, span)) / float64(span), span}
}

// add takes the bytes that were appended in a period without a surge.
func (u *usualRate) add(bytes float64, period model.Millis) {
	if period <= 0 {
		return
	}
	u.covers = min(u.covers+period, max(day, period))
	u.perMs += (bytes - u.perMs*float64(period)) / float64(u.covers)
}
