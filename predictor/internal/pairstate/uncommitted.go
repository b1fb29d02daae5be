package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// assumption says where a group should begin to read a partition on which it has never committed. At least one of its two
// offsets is known. Pair.offset is the lowest that applies.
type assumption struct {
	// arrived is the first offset that arrived after polls had shown that the group reads the topic. It applies to any group.
	arrived model.Maybe[model.Offset]
	// ifRequired applies only while the group must read the topic.
	ifRequired model.Maybe[model.Offset]
	// remainderEnd ends the few offsets from arrived on that a member has left unread, as it would an aborted transaction.
	remainderEnd model.Offset
	// appeared is set if a poll saw the partition appear. A running consumer takes minutes to notice that.
	appeared bool
	// noCommitOnTopic is the result of NoCommitOnTopic.
	noCommitOnTopic bool
	// oldTopicReadAt is when a poll last saw the group's offsets on an earlier topic of the same name, or 0.
	oldTopicReadAt model.Instant
}

// NewRecords is a rise of a log's end that the last poll has found.
type NewRecords struct {
	From     model.Offset // From is the log end before.
	Appeared bool         // The partition is new, and may still be empty.
}

// assumed returns a copy of what is assumed, which is the zero value unless Assumed holds.
func (q *Pair) assumed() assumption {
	if !q.Assumed() {
		return assumption{}
	}
	return *q.uncommon.assumption
}

// editAssumed makes the pair Assumed. Offsets below countFrom then do not count as lost.
func (q *Pair) editAssumed(topic model.TopicID, countFrom model.Offset) *assumption {
	if !q.Assumed() {
		q.startOver(topic)
		q.counter.countedUpTo = countFrom
		q.becomeAssumed(&assumption{})
	}
	return q.uncommon.assumption
}

func (q *Pair) chooseAssumedOffset() {
	if !q.NeverCommitted() {
		return
	}
	arrived, hasArrived := q.uncommon.assumption.arrived.Get()
	ifRequired, hasOwnOffset := q.uncommon.assumption.ifRequired.Get()
	switch {
	case hasArrived && hasOwnOffset && q.Required():
		q.offset = min(arrived, ifRequired)
	case hasArrived:
		q.offset = arrived
	case hasOwnOffset:
		q.offset = ifRequired
	}
}

// Assume sets where a group should begin while it must read the topic. Records that are deleted already do not count as lost.
func (q *Pair) Assume(part *logstate.Partition, offset model.Offset) {
	deletion := q.Deletion()
	q.editAssumed(part.ID(), part.Log().Start()).ifRequired = model.Known(offset)
	q.uncommon.deletion = deletion
	q.chooseAssumedOffset()
}

// AssumedIfRequired reports whether Assume has set an offset.
func (q *Pair) AssumedIfRequired() bool { return q.assumed().ifRequired.IsKnown() }

// SawArrival reports whether ObserveArrival has set an offset from which the group is expected to read.
func (q *Pair) SawArrival() bool {
	return q.assumed().arrived.IsKnown() && (!q.NoCommitOnTopic() || q.Required())
}

// Appeared reports whether the pair has had no commit since a poll saw its partition appear.
func (q *Pair) Appeared() bool { return q.assumed().appeared }

// ObserveArrival expects a group that reads the topic to read the records that have just arrived, unless it is expected to
// read earlier ones. hasMember says whether a member has had the partition since the previous poll.
func (q *Pair) ObserveArrival(part *logstate.Partition, a NewRecords, hasMember bool) {
	log := part.Log()
	u := q.editAssumed(part.ID(), min(a.From, log.Start()))
	if !u.arrived.IsKnown() {
		u.arrived, u.remainderEnd, u.appeared = model.Known(a.From), a.From, a.Appeared
		q.chooseAssumedOffset()
	}
	isFew := log.End()-u.arrived.Or(0) <= maxRemainder
	mayHaveRead := hasMember && !u.appeared
	if mayHaveRead && isFew && u.remainderEnd == a.From {
		u.remainderEnd = log.End()
	}
}

// hasOnlyRemainder reports whether all that has arrived may be markers and aborted records. A group that must read the topic
// is expected to read those too.
func (q *Pair) hasOnlyRemainder(log *history.Log) bool {
	return !q.Required() && q.offset < log.End() && log.End() <= q.assumed().remainderEnd
}

// AwaitsFirstCommit reports whether the group is expected to read from an assumed offset.
func (q *Pair) AwaitsFirstCommit() bool { return q.SawArrival() || q.Assumed() && q.Required() }

// ForgetAssumed leaves the pair without an offset.
func (q *Pair) ForgetAssumed() { q.startOver(q.topic) }

// ExpireAssumed turns the assumed offset into an expired one, so that it is followed like the group's other offsets. Those were
// last seen at readAt, and were due at dueAt. hasEpoch says whether they had a leader epoch.
func (q *Pair) ExpireAssumed(log *history.Log, readAt, dueAt model.Instant, hasEpoch bool) {
	a, isRemainder := q.uncommon.assumption, q.hasOnlyRemainder(log)
	q.startOverAt(q.topic, q.offset, readAt, hasEpoch)
	q.becomeAssumed(a)
	q.becomeExpired(dueAt)
	if isRemainder {
		q.remainder = &Remainder{End: a.remainderEnd, NoRecordsBelow: q.offset}
	}
}

// AssumeAgain undoes ExpireAssumed.
func (q *Pair) AssumeAgain() {
	q.remainder = nil
	q.becomeAssumed(q.uncommon.assumption)
}

// ObserveStillUncommitted records that a poll found no committed offset for a pair that is Assumed. If the group is expected to
// read from the assumed offset, it counts and returns the records from there on that were newly deleted.
func (q *Pair) ObserveStillUncommitted(part *logstate.Partition, now model.Instant) []Loss {
	log, u := part.Log(), q.uncommon.assumption
	endOfRecords, exact := recordsEnd(part.Leader().Files, log.End())
	if arrived, known := u.arrived.Get(); known && exact && arrived >= endOfRecords {
		u.arrived, u.remainderEnd = model.Known(log.End()), log.End()
		q.chooseAssumedOffset()
	}
	var inDoubt []Loss
	if q.hasOnlyRemainder(log) && q.offset < log.Start() {
		inDoubt = q.describe(Loss{At: now, From: q.offset, To: log.Start(), MayBeMarkers: true})
		u.arrived = model.Known(log.Start())
		q.chooseAssumedOffset()
	}
	from := max(q.offset, q.counter.countedUpTo)
	q.readAt = now
	q.counter.markCountedUpTo(log.Start())
	if !q.AwaitsFirstCommit() || log.Start() <= from {
		return inDoubt
	}
	return q.countLoss(Loss{At: now, From: from, To: log.Start(), Lost: log.Start() - from})
}

// AssignedWhileCommitting returns how many of the topic's partitions, from 0 on, were assigned to members while the group committed
// on this one. It is 0 unless the group lacked an offset on some partition of the topic then.
func (q *Pair) AssignedWhileCommitting() int32 { return q.rare().assigned }

// SetAssignedWhileCommitting stores the value that AssignedWhileCommitting returns.
func (q *Pair) SetAssignedWhileCommitting(partitions int32) { q.editRare().assigned = partitions }

// HasReadOlder reports whether the group has read records here that arrived before polls first saw it, while it lacked an offset on
// some partition of the topic.
func (q *Pair) HasReadOlder() bool { return q.rare().readOlder }

// MarkReadOlder makes HasReadOlder hold.
func (q *Pair) MarkReadOlder() { q.editRare().readOlder = true }
