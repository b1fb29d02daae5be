package score

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// recovery scores the exporter's forecasts in the retention after an unpredictable event, or up to the next event.
type recovery struct {
	cause     track.Cause
	states    fraction // The share of polls with a correct state.
	late      int64    // The floors that were later than the deletion.
	labelled  int64    // The floors whose true deletion time is known.
	scored    bool     // The true deletion time of at least one poll could be scored.
	recovered bool     // The deletion time was good at goodInRow polls in a row.
	after     float32  // The time from the event to the first of those polls, as a fraction of the retention.
}

// A deletion time is good if its error is at most goodShare of the time left, plus one interval each of the retention
// check and of the poll. The forecast has recovered from an event after goodInRow good deletion times in a row.
const (
	goodShare = 0.1
	goodInRow = 3
)

// recoveries scores the period after each event, up to the next.
func (tr *trackScorer) recoveries() []recovery {
	var all []recovery
	for k, e := range tr.t.Events {
		until := e.At.Add(tr.t.Retention)
		if k+1 < len(tr.t.Events) {
			until = min(until, tr.t.Events[k+1].At)
		}
		all = append(all, tr.recovery(e, until))
	}
	return all
}

// recovery scores the polls after an event, up to the time until.
func (tr *trackScorer) recovery(e track.Event, until model.Instant) recovery {
	r := recovery{cause: e.Cause}
	row := 0
	var first model.Instant
	for i := range tr.t.Polls {
		p := &tr.t.Polls[i]
		if p.At <= e.At || p.At > until {
			continue
		}
		if right, scored := tr.stateRight(i); scored {
			r.states.den++
			if right {
				r.states.num++
			}
		}
		gone, ok := p.Gone.Get()
		if !ok || isLost(p) || tr.t.Disturbed(tr.readAt(i, exporterIndex), gone) {
			continue
		}
		r.scored = true
		if floor, ok := tr.predictions[i][exporterIndex].floor.Get(); ok {
			r.labelled++
			if floor > gone {
				r.late++
			}
		}
		if !tr.good(i, gone) {
			row = 0
			continue
		}
		row++
		if row == 1 {
			first = p.At
		}
		if row == goodInRow && !r.recovered {
			r.recovered, r.after = true, float32(tr.share(first.Sub(e.At)))
		}
	}
	return r
}

// good reports whether the exporter's deletion time at poll i is close to gone, the true time. On a compacted topic,
// any known deletion time is good.
func (tr *trackScorer) good(i int, gone model.Instant) bool {
	p := &tr.t.Polls[i]
	stopped, ok := tr.predictions[i][exporterIndex].stopped.Get()
	if !ok || tr.t.Compacts {
		return ok
	}
	off := max(stopped.Sub(gone), gone.Sub(stopped))
	return float64(off) <= goodShare*float64(gone.Sub(p.At))+float64(tr.t.Check+tr.t.Poll)
}
