package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// turns has the pairs of the groups that read their backlog one partition at a time, as consumers often do. By itself,
// each such partition would look stalled between its turns and too fast during them.
//
// The value is the pair's mean rate in offsets per millisecond. It is unknown for a pair that is judged by itself.
type turns map[*pairstate.Pair]model.Maybe[float64]

// backlog is a pair that does not keep up.
type backlog struct {
	pair *pairstate.Pair
	log  *history.Log
	lag  model.Offset
}

func (b backlog) activeAt() model.Instant { return b.pair.Consumer().State().ActiveAt }

// backlogOf takes a pair that has observed the poll.
func backlogOf(q *pairstate.Pair, l *history.Log) (b backlog, behind bool) {
	s := q.Consumer().State()
	b = backlog{q, l, l.End() - q.Slowest(l)}
	return b, b.lag > 0 && q.HasOffset() && !s.KeepsUp && !s.Rewound && !q.Losses().Below() && !q.Remainder().Current()
}

// observe takes the backlogs of one group on one topic, and reorders them.
func (ts turns) observe(all []backlog, polled model.Instant) {
	var waitUnit model.Millis
	for _, b := range all {
		waitUnit = max(waitUnit, consumer.WaitUnit(b.log, polled))
	}
	beingRead := func(b backlog) bool { return b.pair.Consumer().ReadingInPoll(polled, waitUnit) }
	pauses := func(b backlog) bool { return b.pair.Consumer().PausedInPoll(polled, waitUnit) }
	if !slices.ContainsFunc(all, pauses) || !slices.ContainsFunc(all, beingRead) {
		return
	}
	rotating := inRotation(all, waitUnit)
	if !slices.ContainsFunc(rotating, pauses) {
		return
	}
	var read float64
	var lag model.Offset
	for _, b := range rotating {
		rate, _ := b.pair.Consumer().RecentRate(waitUnit)
		read, lag = read+rate, model.Sum(lag, b.lag)
	}
	for _, b := range rotating {
		// Its own rate comes first, because the members of a group differ.
		rate, period, known := b.pair.Consumer().RunRate()
		if known = known && period <= model.Millis(len(rotating))*maxTurnUnits*waitUnit; !known {
			rate = read * float64(b.lag) / float64(lag)
		}
		ts[b.pair] = model.MaybeOf(rate, known || b.pair.Consumer().Paused(waitUnit) || !b.pair.Consumer().State().Advancing)
	}
}

// inRotation returns the pairs that have each waited at most one turn longer than the one that was read after it. One
// that stays paused while the others move soon drops out.
func inRotation(all []backlog, waitUnit model.Millis) []backlog {
	slices.SortFunc(all, func(a, b backlog) int { return cmp.Compare(b.activeAt(), a.activeAt()) })
	n := 1
	for n < len(all) && all[n-1].activeAt().Sub(all[n].activeAt()) <= maxTurnUnits*waitUnit {
		n++
	}
	return all[:n]
}

// trend returns that of a pair that waits for its turns. ok is false for any other, and once it has waited for half of
// the time until its records are due.
func (ts turns) trend(q *pairstate.Pair, from model.Offset, now, due model.Instant) (t consumer.Trend, ok bool) {
	rate, ok := ts[q].Get()
	return consumer.SteadyTrend(now, from, rate), ok && now.Sub(q.Consumer().State().ActiveAt) <= due.Sub(now)
}
