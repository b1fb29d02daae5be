package predictor

import "kafka-retention-exporter/model"

// lossCount counts offsets that were deleted before the group read them. Its instants are 0 where there is none: what else
// tells that would take a pair beyond the 1000 bytes that it may keep.
type lossCount struct {
	offsets int64
	skipped int64        // offsets that were still in the log when a reset jumped over them
	counted model.Offset // highest log start taken into account
	started bool
	inSight bool          // the last forecast had a finite loss time
	at      model.Instant // since when the position is below the log start, 0 for not
	last    model.Instant // of the poll that last counted any, 0 for none
}

// lost tells whether the position is below the log start, and since when.
func (l *lossCount) lost() (since model.Instant, ok bool) { return l.at, l.at != 0 }

// add counts offsets that one poll found to be lost.
func (l *lossCount) add(offsets int64, now model.Instant) {
	if offsets > 0 {
		l.offsets += offsets
		l.last = now
	}
}

// observe compares a position with a log start that was read before it: "below" is then a fact.
// A position first seen below the log start adds nothing; nor does one that was set there later,
// since what it misses was gone before.
// Whether the offset right below the log start is a transaction's marker shows only in the leader's
// files, where read is set.
func (l *lossCount) observe(position, start model.Offset, now model.Instant, marker, read bool) {
	if !l.started {
		l.started, l.counted = true, start
	}
	if start-position == 1 && l.at == 0 && !(read && !marker) {
		if marker {
			l.counted = max(l.counted, start) // nothing to count, nor later
		}
		return // it may be a transaction marker and no record at all: not counted until it is more
	}
	l.add(int64(start-max(position, l.counted)), now)
	l.counted = max(l.counted, start)
	if position >= start {
		l.at = 0
	} else {
		l.markLost(now)
	}
}

func (l *lossCount) markLost(now model.Instant) {
	if l.at == 0 {
		l.at = now
	}
}

// replace counts what the group had not read of a log that was deleted with its topic.
func (l *lossCount) replace(position model.Offset, old replacedLog, now model.Instant) OffsetRange {
	unread := OffsetRange{max(position, old.start, l.counted), old.end}
	l.add(unread.Len(), now)
	l.counted, l.started, l.at = 0, false, 0
	return unread
}
