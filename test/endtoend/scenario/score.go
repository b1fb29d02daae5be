package scenario

import (
	"math"
	"slices"
	"time"
)

// Score measures the forecasts of one pair. The fields named *Asked count the cases that could be
// scored, and those named *Said count the correct ones.
type Score struct {
	Record *Record

	Forecasts     int // distinct ones
	WrongPosition int // forecasts based on an offset that was not committed at the time

	FloorAsked, FloorPresent int           // polls after the second in which the pair had a commit
	FloorLabelled            int           // floors whose outcome is known
	FloorLate                int           // of these, floors after the observed deletion
	FloorWorst               time.Duration // the largest lateness
	Tight                    []float64     // of these, (floor - now) / (real - now)

	StoppedAsked, StoppedWrong int     // stopped-loss estimates within half a retention of the loss
	StoppedWorst               string  // description of the largest error
	StoppedError               float64 // their median error relative to the time left

	NeverAsked, NeverBroken int // forecasts on topics without deletion, and those other than +Inf

	LostAsked, LostSaid int // forecasts while the committed offset was below the log start
	FalselyLost         int // forecasts with state lost although nothing was lost
	LostCount           int64
	LostLeast, LostMost int64 // bounds on the true count
	LostJudged          bool  // LostCount can be compared with the bounds

	NearLoss int // forecasts of an imminent loss for a healthy group

	ReasonAsked, ReasonSaid int // forecasts that must be unknown with reason no_commit
}

// ScoreAll scores every record.
func ScoreAll(records []*Record) []Score {
	var all []Score
	for _, r := range records {
		all = append(all, ScoreOf(r))
	}
	return all
}

// ScoreOf scores one pair.
func ScoreOf(r *Record) Score {
	s := Score{Record: r}
	forecasts := r.forecasts()
	s.Forecasts = len(forecasts)
	if r.Group.Silent {
		s.scoreNoCommit(forecasts)
		return s
	}
	s.scoreFloorPresence()
	for _, f := range forecasts {
		s.scoreOffset(f)
	}
	s.scoreFloors(forecasts)
	s.scoreStopped(forecasts)
	s.scoreUnlimited(forecasts)
	s.scoreLosses(forecasts)
	s.scoreHealthy(forecasts)
	return s
}

// scoreOffset checks that the forecast uses an offset that was committed around MadeAt, which may
// be the start or the end of its poll.
func (s *Score) scoreOffset(f *Forecast) {
	r := s.Record
	if f.HasPosition && !r.committedAt(f.Committed, f.MadeAt.Add(-2*r.PollEvery), f.MadeAt.Add(r.PollEvery)) {
		s.WrongPosition++
	}
}

// scoreFloorPresence counts the polls that should have a floor, and those that do. Exempt are the
// first two polls, new commits, newly re-created topics, and a gap of one offset, which may be a
// transaction marker.
func (s *Score) scoreFloorPresence() {
	r := s.Record
	for i, p := range r.Polls {
		if i < 2 || !s.settled(p.At) || p.Forecast != nil && p.Forecast.Reason == "single_offset_gap" && s.singleOffsetGap(p.At) {
			continue
		}
		s.FloorAsked++
		if p.Forecast != nil && p.Forecast.Floor.Known() {
			s.FloorPresent++
		}
	}
}

// singleOffsetGap reports whether the log start may have been exactly one above the committed
// offset around a poll.
func (s *Score) singleOffsetGap(at time.Time) bool {
	every := 2 * s.Record.PollEvery
	least, greatest, ok := s.Record.Positions(at.Add(-every), at.Add(every))
	one := func(start int64) bool { return least < start && start <= greatest+1 }
	// The log start may advance again within the window, so check both ends and the middle.
	return ok && (one(s.logStartAt(at.Add(-every))) || one(s.logStartAt(at)) || one(s.logStartAt(at.Add(every))))
}

// settled reports whether the pair has had a commit on the current topic for three polls.
func (s *Score) settled(at time.Time) bool {
	r := s.Record
	createdAt := time.Time{}
	for _, h := range r.Happened {
		if h.Recreates && !at.Before(h.Begin) {
			createdAt = h.End
		}
	}
	if !createdAt.IsZero() && at.Before(createdAt.Add(r.Scenario.Retention/4)) {
		return false
	}
	return slices.ContainsFunc(r.Commits, func(c Commit) bool {
		return c.Sent.After(createdAt) && c.Acked.Before(at.Add(-3*r.PollEvery))
	})
}

// scoreUnlimited counts forecasts other than +Inf on a topic without deletion.
func (s *Score) scoreUnlimited(forecasts []*Forecast) {
	if s.Record.Scenario.Rule != ByNone {
		return
	}
	for i, f := range forecasts {
		if i < 2 {
			continue
		}
		s.NeverAsked++
		if !f.Loss.Never() || !f.Stopped.Never() || !f.Floor.Never() {
			s.NeverBroken++
		}
	}
}

// scoreHealthy counts forecasts of an imminent loss for a healthy group.
func (s *Score) scoreHealthy(forecasts []*Forecast) {
	if !s.Record.Group.Healthy {
		return
	}
	for _, f := range forecasts {
		if at, ok := f.Loss.Time(); ok && at.Sub(f.MadeAt) < time.Duration(imminentLoss*float64(s.Record.Scenario.Retention)) {
			s.NearLoss++
		}
	}
}

// scoreNoCommit checks that a group that never commits has no forecast, with reason no_commit.
func (s *Score) scoreNoCommit(forecasts []*Forecast) {
	for i, f := range forecasts {
		if i < 2 {
			continue
		}
		s.ReasonAsked++
		if f.Reason == "no_commit" && !f.Loss.Known() && !f.Floor.Known() && !f.Stopped.Known() {
			s.ReasonSaid++
		}
	}
}

// median returns NaN for an empty slice.
func median(values []float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	return slices.Sorted(slices.Values(values))[len(values)/2]
}
