package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// turns holds the pairs of groups that read their backlog one partition at a time, as consumers often do. By itself,
// each such partition would look stalled between its turns and too fast during them. The map is rebuilt at each poll.
//
// The value is the pair's mean consumption rate in offsets per millisecond. It is unknown for a pair that is being read
// and has no rate over its own turns yet. Such a pair is forecast from its recent commits, like any other.
type turns map[*pairstate.Pair]model.Maybe[float64]

// backlog is a pair whose group does not keep up with the partition, together with its lag.
type backlog struct {
	pair *pairstate.Pair
	log  *history.Log
	lag  model.Offset
}

// activeAt returns when the pair last advanced or had no lag.
func (b backlog) activeAt() model.Instant { return b.pair.Consumer().State().ActiveAt }

// backlogOf returns the backlog of a pair that has observed the poll. behind is true if the pair has unread records and
// does not keep up, unless it was rewound, is below the log start, or probably has only transaction markers left.
func backlogOf(pair *pairstate.Pair, log *history.Log) (b backlog, behind bool) {
	b = backlog{pair: pair, log: log, lag: log.End() - pair.SlowestOffset(log)}
	observed := pair.Consumer().State()
	if b.lag <= 0 || !pair.HasOffset() || observed.KeepsUp {
		return b, false
	}
	return b, !observed.Rewound && !pair.Losses().BelowLogStart() && !pair.Remainder().CoversAllUnread()
}

// observe checks whether one group reads its backlogs on one topic in turns, which means that some are paused while
// another is being read. If so, it stores a mean rate for each pair that takes turns. It may reorder the backlogs in
// all. polled is when the poll began.
func (ts turns) observe(all []backlog, polled model.Instant) {
	var waitUnit model.Millis
	for _, b := range all {
		waitUnit = max(waitUnit, consumer.WaitUnit(b.log, polled))
	}
	beingRead := func(b backlog) bool { return b.pair.Consumer().ReadingInPoll(polled, waitUnit) }
	paused := func(b backlog) bool { return b.pair.Consumer().PausedInPoll(polled, waitUnit) }
	if !slices.ContainsFunc(all, paused) || !slices.ContainsFunc(all, beingRead) {
		return
	}
	rotating := inRotation(all, waitUnit)
	if slices.ContainsFunc(rotating, paused) {
		ts.setRates(rotating, waitUnit)
	}
}

// setRates stores the mean consumption rate of each pair that one group reads in turns. A pair's rate from one of its own
// turns to the next is preferred, because the members of a group differ in speed. Otherwise the pair gets a share of the
// group's total rate, in proportion to its lag. waitUnit is the largest consumer.WaitUnit of the group's logs.
func (ts turns) setRates(rotating []backlog, waitUnit model.Millis) {
	var totalRate float64
	var totalLag model.Offset
	for _, b := range rotating {
		rate, _ := b.pair.Consumer().RecentRate(waitUnit)
		totalRate += rate
		totalLag = model.Sum(totalLag, b.lag)
	}
	longestRotation := model.Millis(len(rotating)) * maxTurnUnits * waitUnit
	for _, b := range rotating {
		tracker := b.pair.Consumer()
		ownRate, period, known := tracker.RunRate()
		if known && period <= longestRotation {
			ts[b.pair] = model.Known(ownRate)
			continue
		}
		// A pair that is being read gets no rate here, and is forecast from its recent commits.
		waiting := tracker.Paused(waitUnit) || !tracker.State().Advancing
		share := totalRate * float64(b.lag) / float64(totalLag)
		ts[b.pair] = model.MaybeOf(share, waiting)
	}
}

// inRotation returns the backlogs that the group still reads in turns. It sorts all by when each was last read, the most
// recent first, and cuts the list at the first gap that is longer than one turn. A partition that stays paused while the
// others move therefore soon drops out.
func inRotation(all []backlog, waitUnit model.Millis) []backlog {
	slices.SortFunc(all, func(a, b backlog) int { return cmp.Compare(b.activeAt(), a.activeAt()) })
	n := 1
	for n < len(all) && all[n-1].activeAt().Sub(all[n].activeAt()) <= maxTurnUnits*waitUnit {
		n++
	}
	return all[:n]
}

// trend returns a steady trend from offset from, at the mean rate of a pair that is read in turns. ok is false if the
// pair has no such rate, or has waited for its turn for longer than the time that is left until its records are due.
func (ts turns) trend(pair *pairstate.Pair, from model.Offset, now, due model.Instant) (_ consumer.Trend, ok bool) {
	rate, hasRate := ts[pair].Get()
	waited := now.Sub(pair.Consumer().State().ActiveAt)
	return consumer.SteadyTrend(now, from, rate), hasRate && waited <= due.Sub(now)
}
