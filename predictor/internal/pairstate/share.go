package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// shareState tracks how far a share group has acknowledged a partition, and what it has lost. The group's start offset
// is only a lower bound: the broker writes it one round of acknowledgements late, so a finished group without members
// can stay below the log start. The broker's count of unacknowledged offsets is exact (verified on Kafka 4.4.0).
//
// The group is within the log while the log holds at least as many offsets as are unacknowledged. Otherwise an episode
// of loss begins, and lasts until the group is within the log again. Without the count, or with a gap of one offset,
// the loss is in doubt and not counted.
//
// Invariant: every offset below max(start, finished) is acknowledged.
type shareState struct {
	start       model.Offset              // start is the start offset that the coordinator last returned.
	finished    model.Offset              // All offsets below finished are known to be acknowledged.
	previousEnd model.Maybe[model.Offset] // previousEnd is the log end at the previous poll.
	episode     model.Offset              // episode counts the offsets lost since the group was last within the log.
	countedUpTo model.Offset              // countedUpTo is the log start at the last call of newlyLost.
	doubt       Doubt                     // doubt is why the last call of newlyLost could not decide, or NoDoubt.
}

// skipFinished returns the first offset from start on that may be unacknowledged. If s is nil, that is start.
func (s *shareState) skipFinished(start model.Offset) model.Offset {
	if s == nil {
		return start
	}
	return max(start, s.finished)
}

// observe stores a share group's start offset, and returns the first offset that may be unacknowledged. If the broker
// counts none, that is at least the log end of the previous poll: this poll's log end was read after the count.
func (s *shareState) observe(commit model.Commit, log *history.Log) model.Offset {
	s.start = commit.Offset
	if !log.HasEnd() {
		return s.skipFinished(s.start)
	}
	unacknowledged, hasCount := commit.Unfinished.Get()
	if hasCount && unacknowledged == 0 {
		s.finished = max(s.finished, s.previousEnd.Or(log.End()))
	}
	truncated := s.finished > log.End()
	rewound := hasCount && unacknowledged > log.End()-s.finished
	if truncated || rewound {
		s.finished = 0
	}
	s.previousEnd = model.Known(log.End())
	return s.skipFinished(s.start)
}

// newlyLost returns how many offsets a share group has lost since the last call, and updates counter, except for its
// totals of lost and skipped offsets. offset is the first that may be unacknowledged, and unfinished is the broker's
// count of unacknowledged offsets. A loss is certain only if that count exceeds what the log holds; its upper bound is
// then returned. The log start must have been read before the group's offsets, and the log end after them.
func (s *shareState) newlyLost(
	counter *lossCounter, log *history.Log, offset model.Offset, unfinished model.Maybe[model.Offset], now model.Instant,
) model.Offset {
	logStart := log.Start()
	counter.setBaseline(logStart)
	s.doubt = NoDoubt
	s.countedUpTo = logStart

	unacknowledged, hasCount := unfinished.Get()
	withinLog := offset >= logStart
	mayAllBeInLog := hasCount && unacknowledged <= log.End()-logStart
	if withinLog || mayAllBeInLog {
		// The deleted offsets can no longer count as lost if the group is past them, or if they were counted while the
		// group was below the log start.
		if withinLog || counter.BelowLogStart() {
			counter.markCountedUpTo(logStart)
			s.episode = 0
		}
		counter.BelowSince = 0
		return 0
	}
	if !hasCount {
		s.doubt = NoShareCount
		counter.BelowSince = 0
		return 0
	}
	gap := min(unacknowledged, logStart-offset)
	if gap == 1 && !counter.BelowLogStart() {
		s.doubt = MaybeMarker
		return 0
	}
	lostInEpisode := min(gap, logStart-counter.countedUpTo)
	lost := max(0, lostInEpisode-s.episode)
	s.episode += lost
	counter.markBelowLogStart(now)
	return lost
}
