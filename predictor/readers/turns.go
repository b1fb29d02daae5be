package readers

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/losstime"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// Turns has an entry for each partition of a group that works off its lag one partition at a time. Seen alone, such a
// partition would look stalled between its turns and too fast during them. The map is rebuilt at each poll.
//
// The value is the group's mean consumption rate on the partition, in offsets per millisecond. It is unknown if the
// partition is being read and no rate across its turns is known yet; the forecast then uses the recent commits.
type Turns map[*pairstate.Pair]model.Maybe[float64]

// backlog describes a partition on which a group does not keep up: the group's state there, the log and the lag.
type backlog struct {
	pair *pairstate.Pair
	log  *history.Log
	lag  model.Offset
}

// activeAt returns when the pair last advanced or had no lag.
func (b backlog) activeAt() model.Instant { return b.pair.Consumer().State().ActiveAt }

// backlogOf returns a group's lag on a partition, as of the last poll. behind is true if the group has unread records
// and does not keep up. It is false if the group was rewound, is below the log start, or probably has only transaction
// markers left to read (a remainder).
func backlogOf(pair *pairstate.Pair, log *history.Log) (b backlog, behind bool) {
	// SlowestOffset is the committed offset, or the lowest one if several consumers overwrite each other's commits.
	b = backlog{pair: pair, log: log, lag: log.End() - pair.SlowestOffset(log)}
	observed := pair.Consumer().State()
	if b.lag <= 0 || !pair.HasOffset() || observed.KeepsUp {
		return b, false
	}
	return b, !observed.Rewound && !pair.Losses().BelowLogStart() && !pair.Remainder().CoversAllUnread()
}

// observe checks whether a group reads its lagging partitions of one topic in turns, which means that some are paused
// while another is being read. If so, it stores a mean consumption rate for each partition that takes turns. It may
// reorder all. polled is when the poll began.
func (ts Turns) observe(all []backlog, polled model.Instant) {
	// waitUnit is the time unit in which pauses are judged. It is usually the poll interval.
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

// setRates stores the mean consumption rate of each partition that one group reads in turns. A partition's own rate
// from the start of one turn to the next (RunRate) is preferred, because the members of a group differ in speed.
// Otherwise the partition gets a share of the group's total rate, in proportion to its lag. waitUnit, usually the poll
// interval, is the time unit in which pauses are judged.
func (ts Turns) setRates(rotating []backlog, waitUnit model.Millis) {
	var totalRate float64
	var totalLag model.Offset
	for _, b := range rotating {
		rate, _ := b.pair.Consumer().RecentRate(waitUnit)
		totalRate += rate
		totalLag = model.Sum(totalLag, b.lag)
	}
	longestRotation := model.Millis(len(rotating)) * threshold.MaxTurnUnits * waitUnit
	for _, b := range rotating {
		tracker := b.pair.Consumer()
		ownRate, period, known := tracker.RunRate()
		if known && period <= longestRotation {
			ts[b.pair] = model.Known(ownRate)
			continue
		}
		// Only a partition that waits for its turn gets a share. One that is being read is forecast from its recent
		// commits.
		waiting := tracker.Paused(waitUnit) || !tracker.State().Advancing
		share := totalRate * float64(b.lag) / float64(totalLag)
		ts[b.pair] = model.MaybeOf(share, waiting)
	}
}

// inRotation returns the lagging partitions that a group still reads in turns. It sorts all by when each was last read,
// the most recent first, and cuts the list at the first gap that is longer than the longest turn. A partition that
// stays paused while the others move therefore soon drops out. waitUnit is usually the poll interval.
func inRotation(all []backlog, waitUnit model.Millis) []backlog {
	slices.SortFunc(all, func(a, b backlog) int { return cmp.Compare(b.activeAt(), a.activeAt()) })
	n := 1
	for n < len(all) && all[n-1].activeAt().Sub(all[n].activeAt()) <= threshold.MaxTurnUnits*waitUnit {
		n++
	}
	return all[:n]
}

// Trend returns a constant-rate trend from offset from, for a partition that its group reads in turns with others. due
// is when that offset becomes deletable. ok is false if the partition has no mean rate, or if it has already waited
// longer for its turn than the time left until due, so that its turn may come too late.
func (ts Turns) Trend(pair *pairstate.Pair, from model.Offset, now, due model.Instant) (_ losstime.Trend, ok bool) {
	rate, hasRate := ts[pair].Get()
	waited := now.Sub(pair.Consumer().State().ActiveAt)
	return consumer.SteadyTrend(now, from, rate), hasRate && waited <= due.Sub(now)
}
