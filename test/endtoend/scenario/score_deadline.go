package scenario

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// scoreFloors compares each floor with the deletion of its committed offset.
func (s *Score) scoreFloors(forecasts []*Forecast) {
	for _, f := range forecasts {
		if !f.HasPosition || !f.Floor.Known() {
			continue
		}
		l := s.Record.deletionOf(f.Committed, f.MadeAt)
		if !l.ok || l.disrupted {
			continue
		}
		s.FloorLabelled++
		s.countIfLate(f, l)
		if floor, ok := f.Floor.Time(); ok && middle(l).After(f.MadeAt) {
			s.Tight = append(s.Tight, floor.Sub(f.MadeAt).Seconds()/middle(l).Sub(f.MadeAt).Seconds())
		}
	}
}

// countIfLate counts a floor that is later than the observed deletion.
func (s *Score) countIfLate(f *Forecast, l deletion) {
	by := time.Duration(math.MaxInt64)
	if floor, ok := f.Floor.Time(); ok {
		by = floor.Sub(l.move.Before)
	}
	if by > 0 {
		s.FloorLate++
		s.FloorWorst = max(s.FloorWorst, by)
	}
}

// scoreStopped compares each stopped-loss estimate with the deletion of its committed offset, if
// that is at most half a retention away.
func (s *Score) scoreStopped(forecasts []*Forecast) {
	r := s.Record
	var errors []float64
	var worst time.Duration
	for i, f := range forecasts {
		l := r.deletionOf(f.Committed, f.MadeAt)
		// The first poll may lack an estimate: retention.bytes needs two size reads.
		if !f.HasPosition || !l.ok || l.disrupted || i == 0 && !f.Stopped.Known() {
			continue
		}
		left := middle(l).Sub(f.MadeAt)
		// Within the sampling window of the deletion, the exporter may already report the loss.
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
				s.StoppedWorst = fmt.Sprintf(": %s at offset %d, %v before its loss, forecast %v", f.State, f.Committed, left.Round(time.Millisecond), at.Sub(f.MadeAt).Round(time.Millisecond))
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
	fraction, offsets := stoppedErrorTime, []int64{f.Committed}
	if r.Scenario.Rule != ByTime {
		fraction, offsets = stoppedErrorSize, append(offsets, f.Committed-baseTolerance, f.Committed+baseTolerance)
	}
	return slices.ContainsFunc(offsets, func(offset int64) bool {
		l := r.deletionOf(offset, f.MadeAt)
		if !l.ok {
			// If the run ended before the next segment was deleted, only a lower limit is known.
			return !l.already && !l.disrupted && estimate.After(r.Moves[len(r.Moves)-1].Before)
		}
		window := l.move.Before.Sub(l.move.After) / 2 // the uncertainty of the sampled deletion
		return estimate.Sub(middle(l)).Abs() <= time.Duration(fraction*float64(middle(l).Sub(f.MadeAt)))+r.Check+r.PollEvery+window
	})
}

// middle returns the midpoint of a deletion's sampling window.
func middle(l deletion) time.Time {
	return l.move.After.Add(l.move.Before.Sub(l.move.After) / 2)
}
