package scenario

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// floors holds every floor against what became of its position.
func (s *Score) floors(forecasts []*Forecast) {
	for _, f := range forecasts {
		if !f.HasPosition || !f.Floor.Known() {
			continue
		}
		l := s.Record.label(f.Position, f.MadeAt)
		if !l.ok || l.across {
			continue
		}
		s.FloorLabelled++
		s.late(f, l)
		if floor, ok := f.Floor.Time(); ok && middle(l).After(f.MadeAt) {
			s.Tight = append(s.Tight, floor.Sub(f.MadeAt).Seconds()/middle(l).Sub(f.MadeAt).Seconds())
		}
	}
}

// late counts a floor that lies after the instant at which the log start was seen beyond the position.
func (s *Score) late(f *Forecast, l label) {
	by := time.Duration(math.MaxInt64)
	if floor, ok := f.Floor.Time(); ok {
		by = floor.Sub(l.move.Before)
	}
	if by > 0 {
		s.FloorLate++
		s.FloorWorst = max(s.FloorWorst, by)
	}
}

// stopped holds the estimate for a group that stops against what became of its position, from half the retention
// before that on.
func (s *Score) stopped(forecasts []*Forecast) {
	r := s.Record
	var errors []float64
	var worst time.Duration
	for i, f := range forecasts {
		l := r.label(f.Position, f.MadeAt)
		// Promised from the second poll on: what size takes needs two.
		if !f.HasPosition || !l.ok || l.across || i == 0 && !f.Stopped.Known() {
			continue
		}
		left := middle(l).Sub(f.MadeAt)
		// Between the two looks that saw the log start move, a group may be lost already, and said to be.
		if !f.MadeAt.Before(l.move.After) || left > r.Scenario.Retention/2 {
			continue
		}
		s.StoppedAsked++
		at, ok := f.Stopped.Time()
		if !ok {
			s.StoppedWrong++
			continue
		}
		off := at.Sub(middle(l)).Abs()
		errors = append(errors, off.Seconds()/left.Seconds())
		if !r.accurate(f, at) {
			s.StoppedWrong++
			if off > worst {
				worst = off
				s.StoppedWorst = fmt.Sprintf(": %s at position %d, %v before its loss, said %v", f.State, f.Position, left.Round(time.Millisecond), at.Sub(f.MadeAt).Round(time.Millisecond))
			}
		}
	}
	s.StoppedError = median(errors)
}

// baseTolerance is by how many offsets an estimated segment base may be off when segments roll by
// size. Kafka's API does not return bases, and a size read during an append is uncertain by a record.
const baseTolerance = 3

// accurate reports whether an estimate matches the deletion of the committed offset. Under the size
// rule, an offset within baseTolerance of a real segment base may be placed on either side of it.
func (r *Record) accurate(f *Forecast, estimate time.Time) bool {
	share, offsets := stoppedShareTime, []int64{f.Position}
	if r.Scenario.Rule != ByTime {
		share, offsets = stoppedShareSize, append(offsets, f.Position-baseTolerance, f.Position+baseTolerance)
	}
	return slices.ContainsFunc(offsets, func(offset int64) bool {
		l := r.label(offset, f.MadeAt)
		if !l.ok {
			// If the run ended before the next segment was deleted, only a lower limit is known.
			return !l.already && !l.across && estimate.After(r.Moves[len(r.Moves)-1].Before)
		}
		window := l.move.Before.Sub(l.move.After) / 2 // the uncertainty of the sampled deletion
		return estimate.Sub(middle(l)).Abs() <= time.Duration(share*float64(middle(l).Sub(f.MadeAt)))+r.Check+r.PollEvery+window
	})
}

// middle is the most likely instant of a move.
func middle(l label) time.Time {
	return l.move.After.Add(l.move.Before.Sub(l.move.After) / 2)
}
