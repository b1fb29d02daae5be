package consumer

import "kafka-retention-exporter/model"

// This file answers "has the consumer stopped?". Every answer compares one duration, the time since the consumer
// last advanced or had no lag, with a limit. The limits differ because a wrong answer has different costs.
//
//   - Stalled decides whether the forecast assumes that the consumer reads nothing more. Its limit is somewhat above
//     the longest usual commit intervals (see stallTimeout), and only a second advance ends it.
//   - Paused decides whether a partition waits for its turn while the group reads other partitions. Its limit is three
//     median commit intervals, and one advance ends it. A stalled consumer is always paused too.
//   - RunEnded decides where one batch run ends and the next begins. Its limit is three of the shorter commit intervals
//     and at least eight times WaitUnit, which is usually the poll interval (see RunGap). One advance ends it.
//
// A rewind or a poll without a lag also ends all three. Only Stalled is stored between polls; State reports it.
//
// Other packages add what a Tracker cannot see. The predictor gives a pair StatusStopped if it is stalled or its group
// has no members. Package verdict also counts as stopped a pair whose first commit is overdue by a fixed time.

// Paused reports whether, at the last poll, the consumer was stalled or had gone without a commit for several of its
// usual commit intervals. A commit interval counts as at least waitUnit, which is usually the poll interval.
func (t *Tracker) Paused(waitUnit model.Millis) bool {
	return t.stalled || t.inactiveFor() > t.pauseLimit(waitUnit)
}

// PausedInPoll reports whether the consumer is paused, and its committed offset did not rise in the poll that began at
// the time polled. Paused alone stays true until a stalled consumer's offset has risen twice. waitUnit is the time unit
// of the limit for a pause; see WaitUnit.
func (t *Tracker) PausedInPoll(polled model.Instant, waitUnit model.Millis) bool {
	return t.Paused(waitUnit) && t.activeAt < polled
}

// ReadingInPoll reports whether the consumer's offset rose or had no lag in the poll that began at the time polled, or
// else rises regularly and is merely between two commits. waitUnit is the time unit of the limit for a pause; see
// WaitUnit.
func (t *Tracker) ReadingInPoll(polled model.Instant, waitUnit model.Millis) bool {
	if !t.unmoved && t.activeAt >= polled {
		return true
	}
	return t.advancing() && !t.Paused(waitUnit)
}

// RunEnded reports whether, by the given time, the consumer has paused for long enough to end a batch run. The next
// rise of its committed offset then begins a new run. waitUnit is the time unit of that limit; see WaitUnit.
func (t *Tracker) RunEnded(at model.Instant, waitUnit model.Millis) bool {
	pause := at.Sub(t.activeAt)
	if pause <= runGap(0, waitUnit) {
		// No pause this short ends a run, whatever the commit interval. Returning here saves sorting the intervals.
		return false
	}
	return pause > t.RunGap(waitUnit)
}

// RunGap returns the length of a pause that separates two batch runs of this consumer. It is at least eight times
// waitUnit, which is usually the poll interval.
func (t *Tracker) RunGap(waitUnit model.Millis) model.Millis {
	return runGap(t.intervals.quantile(runQuantile), waitUnit)
}

// wasRunning reports whether the consumer has been seen, and at the last poll had neither stalled nor paused for long
// enough to end a batch run. waitUnit is the time unit of the limit for that pause; see WaitUnit.
func (t *Tracker) wasRunning(waitUnit model.Millis) bool {
	return t.offsets.len() > 0 && !t.stalled && !t.RunEnded(t.seenAt, waitUnit)
}

// advancing reports whether the committed offset has risen at least twice since the consumer last started or stalled,
// which is enough to estimate its rate.
func (t *Tracker) advancing() bool { return t.advances >= 2 }

// inactiveFor returns how long, at the last poll, the consumer had had a lag without advancing.
func (t *Tracker) inactiveFor() model.Millis { return t.seenAt.Sub(t.activeAt) }

// pauseLimit returns the time without a commit that makes a pause, as opposed to an ordinary wait for the next commit.
// A commit interval counts as at least waitUnit, which is usually the poll interval.
func (t *Tracker) pauseLimit(waitUnit model.Millis) model.Millis {
	return pauseIntervals * max(waitUnit, t.CommitInterval())
}
