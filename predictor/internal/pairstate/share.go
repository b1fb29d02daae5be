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
	// start is the share group's start offset, as the coordinator last returned it.
	start       model.Offset
	finished    model.Offset              // All offsets below finished are known to be acknowledged.
	previousEnd model.Maybe[model.Offset] // previousEnd is the log end at the previous poll.
	// episode counts the offsets lost in the ongoing loss: since the log last held all of the share group's
	// unacknowledged offsets.
	episode     model.Offset
	countedUpTo model.Offset // countedUpTo is the log start when losses were last counted.
	// doubt is why the last count could not tell whether offsets were lost, or NoDoubt.
	doubt Doubt
}

// skipFinished returns the first offset from start on that a share group may not have acknowledged. s is nil for any
// other group, and the result is then start.
func (s *shareState) skipFinished(start model.Offset) model.Offset {
	if s == nil {
		return start
	}
	return max(start, s.finished)
}

// observe stores a share group's start offset, and returns the first offset that may be unacknowledged. If the broker
// counts 0 unacknowledged offsets, all offsets below the previous poll's log end are acknowledged (s.finished). This
// poll's log end does not qualify, because it was read after that count.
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
// totals of lost and skipped offsets. offset is the first offset that may be unacknowledged, and unfinished is the
// broker's count of unacknowledged offsets. A loss is certain only if that count exceeds what the log holds. The result
// is then an upper bound, less what s.episode has counted of the same ongoing loss. The log start must have been read
// before the group's offsets, and the log end after them.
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
		// The deleted offsets are settled if the share group is past them, or if they were already counted as lost.
		// Otherwise a later poll may still find that they were unacknowledged.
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
