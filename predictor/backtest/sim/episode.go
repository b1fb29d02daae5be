package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/backtest/track"
)

// Play simulates an episode and returns its polls, labelled with the true outcomes.
func Play(p *Plan) *track.Track {
	w := newWorld(p)
	e := newExporter(p, w)
	w.advance(p.Start)
	w.fallBehind()
	w.polling = true
	polls, truths := runPolls(w, e)
	lost := w.lost
	w.runToOutcome(truths)
	t := &track.Track{
		Family: p.Family, Axis: p.Axis, Tuned: p.Tuned, Episode: p.Episode, Seed: p.Seed,
		Rule: p.Rule, Retention: p.Retention, Check: p.Check, Poll: p.Exporter.Poll, Skew: p.Exporter.Skew, Settings: p.Settings,
		Compacts: p.Settings.Policy.Compacts(), Onset: p.Onset, LastingSurge: p.LastingSurge, OnTime: p.OnTime, Events: p.Events,
		Polls: polls, LostTrue: lost, LostSaid: e.lostBefore + e.counter, Spent: model.MillisOf(e.spent()),
	}
	var peak observedPeak
	for i, m := range truths {
		if m.restart {
			peak = w.records.initialPeak(m.at, p.Retention)
		}
		if total, ok := m.sized.Get(); ok {
			peak.observe(m.at, total, p.Exporter.Poll)
		}
		w.label(&t.Polls[i], m, peak.rate)
	}
	return t
}

// fallBehind gives the group its initial lag.
func (w *world) fallBehind() {
	if w.plan.Reader.Behind <= 0 {
		return
	}
	first := w.records.firstSince(w.now.Add(-w.plan.Reader.Behind), w.log.Start())
	if first.Found && first.Offset < w.group.committed {
		w.group.committed, w.group.read = first.Offset, float64(first.Offset)
	}
}

// runPolls polls until the episode ends, or until shortly after a loss that would only repeat.
func runPolls(w *world, e *exporter) ([]track.Poll, []truth) {
	most := w.plan.Watch/e.Poll + 1
	polls, truths := make([]track.Poll, 0, most), make([]truth, 0, most)
	var m truth
	after := model.Millis(w.random.Int63n(int64(w.plan.Retention / 5)))
	for due := w.plan.Start; due < w.plan.end(); due = due.Add(e.Poll) {
		at := e.schedule(due)
		w.advance(at)
		if w.lostFor(after) {
			break
		}
		if e.misses(at) {
			continue
		}
		e.onOffsetFetch = func(read bool) { m = w.truth().asRead(m, read) }
		if poll, ok := e.poll(w); ok {
			poll.Knowing = w.oracle(poll.Said, w.byteForecast(e))
			m.sized, m.restart = e.sized, e.coldStart()
			polls, truths = append(polls, poll), append(truths, m)
		}
	}
	return polls, truths
}

// lostFor reports whether a group that cannot recover had its first loss more than after ago.
func (w *world) lostFor(after model.Millis) bool {
	return len(w.losses) > 0 && !w.group.Sound && w.now.Sub(w.losses[0].from) > after
}

// runToOutcome continues without polls until the outcomes of the last poll are known, for at most 8
// retentions.
func (w *world) runToOutcome(truths []truth) {
	if len(truths) == 0 {
		return
	}
	last := truths[len(truths)-1]
	for limit := w.now.Add(8 * w.plan.Retention); w.now < limit; {
		if w.deletedAt(last).IsKnown() && (w.group.Sound || w.loss(last).IsKnown()) || w.drained() {
			return
		}
		w.advance(w.now.Add(w.plan.Retention / 8))
	}
}
