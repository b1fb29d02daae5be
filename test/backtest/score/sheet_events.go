package score

import (
	"slices"

	"kafka-retention-exporter/test/backtest/track"
)

// Event scores the forecasts around one kind of unpredictable event.
type Event struct {
	Cause     track.Cause
	Episodes  int
	Excused   int64  // The floors from before the event that it made late.
	Late      int64  // The late floors in the retention after the event.
	Labelled  int64  // The floors with a known deletion time in the retention after the event.
	States    Figure // The fraction of polls with a correct state in the retention after the event.
	Recovered Figure // The fraction of events after which the deletion times became good again.
	After50   Figure // The median time until they did, as a fraction of the retention.
	After90   Figure // The 90th percentile of that time.
}

// events scores the sampled episodes by cause.
func (s *Scorer) events() []Event {
	var kept []*episode
	var excused [causes]int64
	for _, p := range [...]pool{heldOut, development, surges} {
		for _, b := range s.ordered(p) {
			for i, n := range b.floors[exporterIndex].excused {
				excused[i] += n
			}
			for _, e := range b.kept {
				if len(e.events) > 0 {
					kept = append(kept, e)
				}
			}
		}
	}
	var all []Event
	for _, cause := range Causes() {
		if e := newEvent(cause, kept, s.seed); e.Episodes > 0 {
			e.Excused = excused[cause]
			all = append(all, e)
		}
	}
	return all
}

// newEvent scores the events of one cause in the given episodes. It leaves Excused to the caller.
func newEvent(cause track.Cause, kept []*episode, seed int64) Event {
	has := func(r recovery) bool { return r.cause == cause }
	var with []*episode
	for _, e := range kept {
		if slices.ContainsFunc(e.events, has) {
			with = append(with, e)
		}
	}
	s, out := newSample(with, seed), Event{Cause: cause, Episodes: len(with)}
	sum := func(of func(recovery) fraction) func(*episode) fraction {
		return func(e *episode) fraction {
			var p fraction
			for _, r := range e.events {
				if has(r) {
					p.num += of(r).num
					p.den += of(r).den
				}
			}
			return p
		}
	}
	for _, e := range with {
		for _, r := range e.events {
			if has(r) {
				out.Late += r.late
				out.Labelled += r.labelled
			}
		}
	}
	out.States = s.share(sum(func(r recovery) fraction { return r.states }))
	out.Recovered = s.share(sum(func(r recovery) fraction { return fraction{count(r.recovered), count(r.scored)} }))
	after := s.quantiles(func(e *episode) []float32 {
		var values []float32
		for _, r := range e.events {
			if has(r) && r.recovered {
				values = append(values, r.after)
			}
		}
		return values
	}, 0.5, 0.9)
	out.After50, out.After90 = after[0], after[1]
	return out
}
