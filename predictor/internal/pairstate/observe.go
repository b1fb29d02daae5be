package pairstate

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/reset"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Poll is what one poll shows of one group on one partition.
type Poll struct {
	Snapshot  *model.Snapshot
	Group     *model.Group
	Key       model.PartitionKey
	Partition *logstate.Partition      // Partition is already updated with this poll.
	Commit    model.Read[model.Commit] // Commit is the pair's committed offset. An earlier poll may have read it.
	// PreviousRead is when an earlier poll last fetched the group's committed offsets, or 0.
	PreviousRead model.Instant
	Absence      expiry.Absence // Absence tells when earlier polls saw the group absent or without members.
	Retired      bool           // The group seems to have given up the topic, and is not required to read it.
	// CommitInterval is the time between the group's commits on the topic's other partitions, or 0. Only a pair that is Assumed needs it.
	CommitInterval model.Millis
	// CommitsOnlyAfterReading is set if members have had this partition while they committed only on others. Only a pair that is Assumed needs it.
	CommitsOnlyAfterReading bool
	// UnreadFrom is known only at a first commit, if the previous poll saw the group commit elsewhere on the topic. It is the first
	// offset that the group may have had to read here.
	UnreadFrom model.Maybe[model.Offset]
}

// previousPoll returns when a poll last read the group's offsets or showed that the group does not exist, or 0.
func (p *Poll) previousPoll() model.Instant { return max(p.PreviousRead, p.Absence.Listed) }

// hasFreshEnd reports whether the partition's leader returned the high watermark in this poll.
func (p *Poll) hasFreshEnd() bool {
	_, fresh := p.Partition.Log().EndRead().FreshSince(p.Snapshot.Started)
	return fresh
}

// commitAnsweredBy returns a time by which the coordinator had returned the committed offset. The offset's own time is
// that of the request, which may then have waited in the broker's queue. The high watermark is requested after the answer.
func (p *Poll) commitAnsweredBy() model.Instant {
	if !p.hasFreshEnd() {
		return p.Snapshot.At
	}
	requestedAt, _ := p.Commit.At()
	endRequestedAt, _ := p.Partition.Log().EndRead().At()
	return max(requestedAt, endRequestedAt)
}

// awaitsTimestamp reports whether a forecast for retention.ms needs the timestamp of the unread record at offset, and
// the timestamp lookups have yet to find it. A very recent record on a tiered partition gets no lookup.
func (p *Poll) awaitsTimestamp(offset model.Offset) bool {
	log := p.Partition.Log()
	if offset >= log.End() || !retention.Timed(log.Settings()) {
		return false
	}
	return !lookup.SkippedAsRecent(log, offset) && p.Partition.AwaitsLookups(offset, p.Snapshot.At)
}

// Observe updates the pair (one group on one partition) with a poll that has an offset for it, and returns what the
// group has lost since the last poll. It also sets the time of poll.Commit to when that offset was last fetched.
func (q *Pair) Observe(poll *Poll) (losses []Loss) {
	poll.Commit = poll.Group.LastRead(poll.Commit)
	log := poll.Partition.Log()
	// An alternation tracks several consumers that overwrite each other's commits. rare reads q.uncommon, which may be nil.
	if q.rare().alternation.ended(poll.Snapshot.At, log.Poll()) {
		q.uncommon.alternation = nil
	}
	if id := poll.Partition.ID(); q.topic != id {
		losses = q.changeTopic(id, poll.Partition.DeletedLogOf(q.topic), poll.Snapshot.At)
	}
	// Group.Earlier holds the commits that were found in __consumer_offsets.
	q.consumer.Seed(poll.Group.Earlier[poll.Key], poll.Snapshot.Started, log.Poll())

	losses = append(losses, q.followOvershoot(poll)...)
	isAfterGap := reset.IsUnwatched(poll.Snapshot.Started.Sub(poll.previousPoll()), log.Poll())
	for _, jump := range slices.Concat(q.countJump(poll), q.takePossibleSkip()) {
		jump.AfterGap = isAfterGap
		losses = append(losses, jump)
	}

	if commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started); fresh {
		stands, firstRecord := q.HasOffset() && q.offset == commit.Offset, q.remainder.FirstRecord(q.offset)
		q.observeCommit(poll, commit)
		firstSeen := !q.counter.hasBaseline
		wasLosing := q.counter.BelowLogStart()
		counted := q.countDeleted(poll)
		if stands && !firstSeen {
			losses = append(losses, q.deletedInDoubt(poll, firstRecord, wasLosing)...)
		}
		losses = append(losses, counted...)
		if firstSeen {
			q.activity.FoundLost = q.activity.Inactive && q.counter.BelowLogStart()
			losses = append(losses, q.lostBeforeFirstSeen(poll)...)
		}
	} else if poll.Group.Kind == model.KindExternal {
		q.observeStale(poll)
	}
	// An offset source outside Kafka may show that its consumer had stopped before the first poll.
	q.backdate(poll)
	if poll.Group.State == model.EmptyState {
		q.consumer.ObserveEmptyGroup()
	}
	for i := range losses {
		loss := &losses[i]
		loss.Early = poll.Partition.DeletedEarly() && loss.Lost > 0 && !loss.TopicDeleted
		if loss.Unwatched && loss.Skipped > 0 {
			q.consumer.RestartRate() // The group has either jumped or changed its speed.
		}
	}
	return losses
}

// countJump counts and returns the offsets that a reset has jumped over, after an expiry or else after a deletion. It compares
// the poll's commit with the previous offset, so it must be called before the pair stores that commit.
func (q *Pair) countJump(poll *Poll) []Loss {
	if q.rare().overshoot.keepsPosition() {
		q.resets.tracker = nil
		return nil
	}
	if losses := q.judgeCommit(poll); losses != nil {
		return losses
	}
	return q.countGaps(poll.Group, q.resets.observe(q, poll))
}

// shiftedByTool reports whether the offset of a group without members has advanced by a commit that lacks its consumers' leader epoch.
func (q *Pair) shiftedByTool(g *model.Group, commit model.Commit) bool {
	return q.HasOffset() && commit.Offset > q.offset && ConsumersLeft(g) && q.commit.HasEpoch() && commit.LeaderEpoch < 0
}

// observeCommit stores a commit as the pair's offset, and updates what depends on that offset: the commit time, the
// evidence that the group is in use, the remainder (trailing offsets that are probably transaction markers), and the
// consumption rate. It counts no losses.
func (q *Pair) observeCommit(poll *Poll, commit model.Commit) {
	readAt, _ := poll.Commit.At()

	// These steps compare the commit with the pair's previous offset.
	if q.advancedByConsumer(poll.Group, commit) || Subscribed(poll.Group, poll.Key.Topic) {
		// A move by a tool does not postpone the expiry of a classic group's offsets, so only a consumer ends a stop.
		q.SetLastRead(nil)
		q.consumer.MarkReading()
	}
	if q.consumer.State().Advancing && q.shiftedByTool(poll.Group, commit) {
		q.resets.jumped = true // The move is no part of the consumption rate.
	}
	q.dateCommit(poll, commit, readAt)
	offset := q.interpretCommit(poll, commit, readAt)
	q.observePass(poll, offset)
	q.followReplay(poll, commit, offset)
	// A new offset starts as inactive if its group has no members. An external source never has members, but counts as
	// in use because the operator has configured it.
	if !q.hasOrHadOffset() {
		q.activity.Inactive = !poll.Group.HasMembers() && poll.Group.Kind != model.KindExternal
	}
	moved := q.hasOrHadOffset() && q.offset != offset
	if moved {
		q.activity = Activity{}
		q.remainder = nil
		q.SetExpiry(0)
	}
	byFasterConsumer := q.observeAlternation(offset, readAt)

	q.becomeCommitted(offset, q.originAfter(poll, offset))
	q.readAt = readAt

	// These steps compare the new offset with the log end.
	if !poll.hasFreshEnd() {
		// Without the log end the lag is unknown, and the partition may have no leader to read from. So this poll is
		// left out of the consumption rate.
		q.resets.jumped = q.resets.jumped || q.counter.BelowLogStart()
		return
	}
	q.remainder = q.nextRemainder(poll, moved)
	q.observeMarkerStay(poll, moved)
	if offset > poll.Partition.Log().End() {
		q.editRare().beyondEnd = min(q.rare().beyondEnd+1, beyondEndPolls)
	} else if q.uncommon != nil {
		q.uncommon.beyondEnd = 0
	}
	// If several consumers overwrite each other's commits on this partition, only the slowest one's rate is tracked.
	if byFasterConsumer {
		q.consumer.SkipPoll()
	} else {
		q.observeConsumption(poll, moved)
	}
	q.resets.jumped = false
}

// dateCommit stores a commit as the pair's last, with the earliest and the latest time at which it can have been made.
// Those times decide when the offset expires. readAt is when this poll fetched the commit.
func (q *Pair) dateCommit(poll *Poll, commit model.Commit, readAt model.Instant) {
	isNew := !q.HasOffset()
	switch {
	case !q.hasOrHadOffset() && poll.Absence.Created: // The group did not exist when the groups were last listed.
		q.commit.Infer(commit, poll.Absence.Listed, readAt)
	case isNew: // The group had no offset here when its offsets were last read.
		q.commit.Observe(commit, isNew, poll.PreviousRead, readAt)
	case q.commit.Seen(): // This process fetched the previous offset itself, at q.readAt.
		q.commit.Observe(commit, isNew, q.readAt, readAt)
	default: // The previous offset comes from a checkpoint.
		q.commit.Restore(commit, q.readAt, readAt)
	}
}

// interpretCommit returns the first offset that the group may not have read, given its commit. That is usually the
// committed offset. A commit that moves back to a long deleted offset is obsolete, and the previous offset is returned,
// as it is for an Overshoot.
// For a share group it is the first offset that may be unacknowledged. The method records these cases in q, and clears
// q.fromEarlierTopic once the offset has changed on a re-created topic.
func (q *Pair) interpretCommit(poll *Poll, commit model.Commit, readAt model.Instant) model.Offset {
	log := poll.Partition.Log()
	offset := commit.Offset
	q.resets.obsolete = q.isObsolete(offset, log.Start(), readAt)
	if q.resets.obsolete {
		offset = q.offset
	}
	if overshoot := q.rare().overshoot; overshoot.keepsPosition() {
		offset = overshoot.Position
	}
	if offset != q.offset {
		q.fromEarlierTopic = false
	}
	if poll.Group.Kind != model.KindShare {
		q.share = nil
		return offset
	}
	if q.share == nil {
		q.share = &shareState{}
	}
	return q.share.observe(commit, log)
}

// observeConsumption passes the committed offset to q.consumer, which learns from it how fast the group reads. If
// several consumers overwrite each other's commits, it passes the offset of the slowest. moved says whether the
// committed offset changed in this poll.
func (q *Pair) observeConsumption(poll *Poll, moved bool) {
	log := poll.Partition.Log()
	slowest := q.SlowestOffset(log)
	// A consumer that stays below the log start reads nothing, or only what it had fetched before.
	staysBelowLogStart := q.counter.BelowLogStart() && slowest < log.Start()
	if staysBelowLogStart {
		return
	}
	next := q.remainder.NextToRead(slowest)
	lag := log.End() - max(next, log.Start())
	// A deletion that has taken the whole backlog is no progress. A single offset may have been a transaction marker.
	lostBacklog := lag == 0 && log.Start()-next > 1
	if lostBacklog && q.counter.hasBaseline {
		return
	}
	q.consumer.Observe(log, poll.Partition.Bases(), consumer.Reading{
		At:          max(q.readAt, poll.Snapshot.Started),
		Offset:      slowest,
		Lag:         lag,
		AfterLoss:   q.counter.BelowLogStart() || q.resets.jumped,
		MovedByTool: moved && slowest == log.Start() && !poll.Group.HasMembers(),
		Inactive:    q.activity.Inactive,
		NoMembers:   ConsumersLeft(poll.Group) || q.KeepsLeaving(q.readAt) && Unsubscribed(poll.Group, poll.Key.Topic),
		Undated:     !moved && poll.awaitsTimestamp(slowest),
	})
}
