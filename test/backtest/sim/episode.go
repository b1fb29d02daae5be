package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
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
	for i, actual := range truths {
		if actual.restart {
			peak = w.records.initialPeak(actual.at, p.Retention)
		}
		if total, ok := actual.sized.Get(); ok {
			peak.observe(actual.at, total, p.Exporter.Poll)
		}
		w.label(&t.Polls[i], actual, peak.rate)
	}
	return t
}

// fallBehind gives the group its initial lag, by moving its committed offset back by Reader.Behind.
func (w *world) fallBehind() {
	if w.plan.Reader.Behind <= 0 {
		return
	}
	first := w.records.firstSince(w.now.Add(-w.plan.Reader.Behind), w.log.Start())
	if first.Found && first.Offset < w.group.committed {
		w.group.committed, w.group.read = first.Offset, float64(first.Offset)
	}
}

// runPolls returns the exporter's polls, and the true state at each. It polls until the episode ends. If the group
// cannot recover, it ends up to a fifth of the retention after the first loss, because further losses add nothing new.
func runPolls(w *world, e *exporter) ([]track.Poll, []truth) {
	most := w.plan.Watch/e.Poll + 1
	polls, truths := make([]track.Poll, 0, most), make([]truth, 0, most)
	var actual truth
	afterLoss := model.Millis(w.random.Int63n(int64(w.plan.Retention / 5)))
	for due := w.plan.Start; due < w.plan.end(); due = due.Add(e.Poll) {
		at := e.schedule(due)
		w.advance(at)
		if w.lostFor(afterLoss) {
			break
		}
		if e.misses(at) {
			continue
		}
		e.onOffsetFetch = func(read bool) { actual = w.truth().asRead(actual, read) }
		poll, ok := e.poll(w)
		if !ok {
			continue
		}
		poll.Knowing = w.oracle(poll.Said, w.byteForecast(e))
		actual.sized = e.sized
		actual.restart = e.coldStart()
		polls = append(polls, poll)
		truths = append(truths, actual)
	}
	return polls, truths
}

// lostFor reports whether the group cannot recover, and its first loss began more than span ago.
func (w *world) lostFor(span model.Millis) bool {
	return len(w.losses) > 0 && !w.group.Sound && w.now.Sub(w.losses[0].from) > span
}

// runToOutcome continues without polls until the outcomes of the last poll are known, for at most 8
// retentions.
func (w *world) runToOutcome(truths []truth) {
	if len(truths) == 0 {
		return
	}
	last := truths[len(truths)-1]
	for limit := w.now.Add(8 * w.plan.Retention); w.now < limit; {
		lossSettled := w.group.Sound || w.loss(last).IsKnown()
		outcomesKnown := w.deletedAt(last).IsKnown() && lossSettled
		if outcomesKnown || w.drained() {
			return
		}
		w.advance(w.now.Add(w.plan.Retention / 8))
	}
}
