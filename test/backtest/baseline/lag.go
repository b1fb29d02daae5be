package baseline

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// tableSize is how many polls kafka-lag-exporter remembers.
const tableSize = 60

// lagTable estimates the loss as kafka-lag-exporter would. From a table of recent polls it interpolates when the log
// end was at the committed offset, and adds retention.ms to that time. If the committed offset is below the whole
// table, it extrapolates from the oldest and the newest poll.
func lagTable(t Terms) estimator {
	var table []track.Seen
	return func(s track.Seen) model.Maybe[model.Instant] {
		// While the log end does not move, the table keeps only the first and the latest of those polls.
		if n := len(table); n > 1 && table[n-1].End == s.End && table[n-2].End == s.End {
			table = table[:n-1]
		}
		table = append(table, s)
		if len(table) > tableSize {
			table = slices.Delete(table, 0, 1)
		}
		limit, ok := t.TimeLimit.Get()
		if !ok {
			return unknown()
		}
		if s.Committed >= s.End {
			return model.Known(model.Forever)
		}
		i := 1 // The search ends at the first later entry whose log end is at or above the committed offset.
		for i < len(table) && table[i].End < s.Committed {
			i++
		}
		a, b := table[0], s
		if s.Committed >= a.End && i < len(table) {
			a, b = table[i-1], table[i]
		}
		return interpolatedExpiry(a.At, a.End, b.At, b.End, s, limit)
	}
}

// twoAnchors estimates the loss as retention.ms after the committed record's timestamp. It interpolates that
// timestamp between the timestamp at the log start and the present time at the log end.
func twoAnchors(t Terms) estimator {
	return func(s track.Seen) model.Maybe[model.Instant] {
		limit, limited := t.TimeLimit.Get()
		oldest, ok := s.Oldest.Get()
		switch {
		case !limited:
			return unknown()
		case s.Committed >= s.End:
			return model.Known(model.Forever)
		case !ok:
			return unknown()
		}
		return interpolatedExpiry(oldest, s.Start, s.At, s.End, s, limit)
	}
}

// interpolatedExpiry returns when the record at the committed offset reaches the age limit. It reads the record's
// timestamp off the line through the points (at, from) and (until, to). The result is unknown unless the line rises.
func interpolatedExpiry(at model.Instant, from model.Offset, until model.Instant, to model.Offset, s track.Seen, limit model.Millis) model.Maybe[model.Instant] {
	if to <= from {
		return unknown()
	}
	lag := float64(until.Sub(at)) * float64(to-s.Committed) / float64(to-from)
	return after(s.At, float64(limit)-float64(s.At.Sub(until))-lag)
}

// lagRatio pages while more than 80% of the log's offsets are unread.
func lagRatio(Terms) Judge {
	return func(s track.Seen) Answer {
		return Answer{Page: s.End > s.Start && float64(s.End-s.Committed) > 0.8*float64(s.End-s.Start)}
	}
}
