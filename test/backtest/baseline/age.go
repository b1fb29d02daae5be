package baseline

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// age returns the age of the next unread record in milliseconds, or 0 without lag.
func age(s track.Seen) float64 {
	next, ok := s.Next.Get()
	if !ok {
		return 0
	}
	return float64(s.At.Sub(next))
}

// ageGrows pages when the next unread record is older than 80% of retention.ms, and its age is rising.
func ageGrows(t Terms) Judge {
	limit, limited := t.TimeLimit.Get()
	w := window{span: t.Retention / 96}
	return func(s track.Seen) Answer {
		now := age(s)
		w.add(s.At, now)
		return Answer{Page: limited && now > 0.8*float64(limit) && now > w.first().value}
	}
}

// ageLimit estimates the loss as the time when the next unread record reaches retention.ms.
func ageLimit(t Terms) estimator {
	return func(s track.Seen) model.Maybe[model.Instant] {
		limit, limited := t.TimeLimit.Get()
		next, unread := s.Next.Get()
		switch {
		case !limited:
			return unknown()
		case !unread:
			return model.Known(model.Forever)
		}
		return model.Known(max(next.Add(limit), s.At))
	}
}

// ageTrend estimates the loss as the time when the age of the next unread record, at its recent slope, reaches
// retention.ms.
func ageTrend(t Terms) estimator {
	w := window{span: t.Retention / 24}
	return func(s track.Seen) model.Maybe[model.Instant] {
		now := age(s)
		w.add(s.At, now)
		limit, limited := t.TimeLimit.Get()
		_, slope, ok := w.line(s.At)
		switch {
		case !limited:
			return unknown()
		case !s.Next.IsKnown():
			return model.Known(model.Forever)
		case !ok:
			return unknown()
		}
		return zeroCrossing(s.At, float64(limit)-now, -slope)
	}
}
