package scenario

import (
	"slices"
	"time"
)

// scoreLosses checks the lost state and the count of lost records.
func (s *Score) scoreLosses(forecasts []*Forecast) {
	r := s.Record
	for _, f := range forecasts {
		switch lost := f.State == "lost"; {
		case s.surelyLost(f.MadeAt):
			s.LostAsked++
			if lost {
				s.LostSaid++
			}
		case lost && s.surelyNotLost(f.MadeAt):
			s.FalselyLost++
		}
	}
	if len(forecasts) == 0 || slices.ContainsFunc(r.Happened, func(h Happening) bool { return h.Recreates }) {
		return // the script does not know the lag at the time of a topic deletion
	}
	s.LostJudged = true
	last := forecasts[len(forecasts)-1]
	s.LostCount = last.Lost
	s.LostLeast, s.LostMost = s.lostUntil(last.MadeAt)
}

// surelyLost reports whether the committed offset was below the log start throughout the two polls
// before m. A gap of one offset does not count, since it may be a transaction marker.
func (s *Score) surelyLost(m time.Time) bool {
	r := s.Record
	_, greatest, ok := r.Positions(m.Add(-2*r.PollEvery), m)
	return ok && !s.recentlyRecreated(m) && greatest+1 < s.logStartAt(m.Add(-2*r.PollEvery))
}

// surelyNotLost reports whether the committed offset was at or above the log start throughout the
// two polls before m.
func (s *Score) surelyNotLost(m time.Time) bool {
	r := s.Record
	least, _, ok := r.Positions(m.Add(-2*r.PollEvery), m)
	if !ok || s.recentlyRecreated(m) {
		return false
	}
	start := r.Start
	for _, c := range r.Moves {
		if !c.After.After(m) {
			start = c.To
		}
	}
	return least >= start
}

// logStartAt returns the last log start observed by the given time.
func (s *Score) logStartAt(at time.Time) int64 {
	start := s.Record.Start
	for _, c := range s.Record.Moves {
		if !c.Before.After(at) {
			start = c.To
		}
	}
	return start
}

// recentlyRecreated reports whether the topic was re-created within a quarter of a retention before
// m.
func (s *Score) recentlyRecreated(m time.Time) bool {
	return slices.ContainsFunc(s.Record.Happened, func(h Happening) bool {
		return h.Recreates && m.After(h.Begin) && m.Before(h.End.Add(s.Record.Scenario.Retention/4))
	})
}

// lostUntil bounds the number of records deleted unread. The exporter reads committed offsets after
// log starts, so it may use any offset committed up to two polls after an advance. A gap of one
// offset is optional.
func (s *Score) lostUntil(end time.Time) (least, most int64) {
	r := s.Record
	// A group that was reading may still be processing fetched records, so its loss counts once a commit is overdue.
	due := end.Add(-2*r.PollEvery - r.Group.Every*3/2)
	counted := r.Start
	for _, c := range r.Moves {
		low, high, ok := r.Positions(c.After, c.Before.Add(2*r.PollEvery))
		if ok && !c.After.After(end) {
			most += max(0, c.To-max(low, counted))
		}
		if ok && c.To-high > 1 && c.Before.Before(due) {
			least += r.missed(max(high, counted), c.To, end)
		}
		counted = max(counted, c.To)
	}
	return least, most
}

// missed counts the deleted offsets in [from, to) that the group certainly did not receive. A member
// still delivers what it fetched before the deletion, so while it runs only the gaps behind it are certain.
func (r *Record) missed(from, to int64, end time.Time) (n int64) {
	if earlier, later, _ := r.Positions(end.Add(-2*r.PollEvery-r.Group.Every), end); len(r.received) > 0 && later > earlier {
		to = min(to, earlier)
	}
	for offset := from; offset < to; offset++ {
		if !r.received[offset] {
			n++
		}
	}
	return n
}
