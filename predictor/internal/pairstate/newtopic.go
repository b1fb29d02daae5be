package pairstate

// This file has the assumed offsets on a topic where the group has no committed offset at all. Either the topic was created again,
// or the group has never committed on a topic of that name.

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// OnRecreatedTopic reports whether the pair is expected to read a new topic from its start, because it read an earlier one of that name.
func (q *Pair) OnRecreatedTopic() bool { return q.assumed().oldTopicReadAt != 0 }

// ReplaceBy gives the pair the state of another, and keeps the totals of its losses.
func (q *Pair) ReplaceBy(other *Pair) {
	own := q.counter.Counters
	*q = *other
	q.counter.Lost, q.counter.Skipped, q.counter.Last = max(own.Lost, q.counter.Lost), max(own.Skipped, q.counter.Skipped), own.Last
}

// ExpireIfAway makes the first commit on a re-created topic count as one after an expiry, if the group has been without members
// since it had its offset on the old topic. emptyAt is the last poll that showed none. It reports whether that was so.
func (q *Pair) ExpireIfAway(emptyAt model.Instant) bool {
	readAt := q.assumed().oldTopicReadAt
	if readAt == 0 || emptyAt < readAt {
		return false
	}
	q.readAt = readAt
	q.counter.setBaseline(q.counter.countedUpTo)
	q.commit.MarkSeen(q.commit.HasEpoch())
	q.becomeExpired(0)
	return true
}

// NoCommitOnTopic reports whether the pair's offset is assumed although the group has never committed on the topic. Some consumers
// never do, so that offset is a position only for a group that must read the topic.
func (q *Pair) NoCommitOnTopic() bool { return q.assumed().noCommitOnTopic }

// ObserveArrivalWithoutCommit is ObserveArrival for a group that has never committed on the topic.
func (q *Pair) ObserveArrivalWithoutCommit(part *logstate.Partition, a NewRecords, hasMember bool) {
	q.ObserveArrival(part, a, hasMember)
	q.uncommon.assumption.noCommitOnTopic = true
}

// ObserveCommitOnTopic records that the group has committed on some partition of the topic.
func (q *Pair) ObserveCommitOnTopic() {
	if q.NoCommitOnTopic() {
		q.uncommon.assumption.noCommitOnTopic = false
	}
}

// DeletedInDoubt returns the offsets that were newly deleted after the assumed one, for a pair with NoCommitOnTopic. The group may
// have read them, so no counter rises. listedUpTo is the end of those that are listed already.
func (q *Pair) DeletedInDoubt(part *logstate.Partition, listedUpTo model.Offset, now model.Instant) []Loss {
	log := part.Log()
	from := max(q.offset, q.counter.countedUpTo, listedUpTo)
	if log.Start() <= from || q.hasOnlyRemainder(log) {
		return nil
	}
	return q.describe(Loss{At: now, From: from, To: log.Start()})
}
