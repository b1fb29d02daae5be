package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Poll is what one poll shows of one group on one partition.
type Poll struct {
	Snapshot     *model.Snapshot
	Group        *model.Group
	Key          model.PartitionKey
	Partition    *logstate.Partition      // Partition is already updated with this poll.
	Commit       model.Read[model.Commit] // Commit is the pair's committed offset. An earlier poll may have read it.
	PreviousRead model.Instant            // PreviousRead is when the group's offsets were last read before, or 0.
	Absence      expiry.Absence           // Absence tells when earlier polls saw the group absent or without members.
	Retired      bool                     // The group seems to have given up the topic, and need not read it.
}

// hasFreshEnd reports whether the partition's leader returned the high watermark in this poll.
func (p *Poll) hasFreshEnd() bool {
	_, fresh := p.Partition.Log().EndRead().FreshSince(p.Snapshot.Started)
	return fresh
}

// awaitsTimestamp reports whether the timestamp of the unread record at offset is needed for retention.ms, and lookups
// have yet to find it.
func (p *Poll) awaitsTimestamp(offset model.Offset) bool {
	log := p.Partition.Log()
	if offset >= log.End() || !retention.Timed(log.Settings()) {
		return false
	}
	return !lookup.SkippedAsRecent(log, offset) && p.Partition.AwaitsLookups(offset, p.Snapshot.At)
}

// Observe updates the pair with a poll that has an offset for it, and returns what the group has lost since the last
// poll. It also brings the read time of poll.Commit up to date.
func (q *Pair) Observe(poll *Poll) (losses []Loss) {
	poll.Commit = poll.Group.LastRead(poll.Commit)
	log := poll.Partition.Log()
	if q.rare().alternation.ended(poll.Snapshot.At, log.Poll()) {
		q.uncommon.alternation = nil
	}
	if id := poll.Partition.ID(); q.topic != id {
		losses = q.changeTopic(id, poll.Partition.DeletedLogOf(q.topic), poll.Snapshot.At)
	}
	q.consumer.Seed(poll.Group.Earlier[poll.Key], poll.Snapshot.Started, log.Poll())

	// A jump of the offset must be judged while the pair still has the offset from before it.
	jumpedOver := q.countReturn(poll)
	if jumpedOver == nil {
		jumpedOver = q.countGaps(poll.Group, q.resets.observe(q, poll))
	}
	losses = append(losses, jumpedOver...)

	if commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started); fresh {
		q.observeCommit(poll, commit)
		firstSeen := !q.counter.hasBaseline
		losses = append(losses, q.countDeleted(poll)...)
		if firstSeen {
			q.activity.FoundLost = q.activity.Inactive && q.counter.BelowLogStart()
			losses = append(losses, q.lostBeforeFirstSeen(poll)...)
		}
	} else if poll.Group.Kind == model.KindExternal {
		q.observeStale(poll)
	}
	q.backdate(poll)
	if poll.Group.State == "Empty" {
		q.consumer.ObserveEmptyGroup()
	}
	return losses
}

// observeCommit makes a commit the pair's offset, and updates everything that follows the offset except the losses.
func (q *Pair) observeCommit(poll *Poll, commit model.Commit) {
	readAt, _ := poll.Commit.At()

	// These steps compare the commit with the pair's previous offset.
	if q.showsReading(poll, commit) {
		q.consumer.MarkReading()
	}
	q.dateCommit(poll, commit, readAt)
	offset := q.interpretCommit(poll, commit, readAt)
	q.observePass(poll, offset)
	if !q.offsetKnown { // The operator has configured an external offset source, so such a source is in use.
		q.activity.Inactive = !poll.Group.HasMembers() && poll.Group.Kind != model.KindExternal
	}
	moved := q.offsetKnown && q.offset != offset
	if moved {
		q.activity = Activity{}
		q.remainder = nil
		q.SetExpiry(0)
	}
	byFasterConsumer := q.observeAlternation(offset, readAt)

	q.offset, q.readAt = offset, readAt
	q.offsetKnown = true
	q.offsetRemoved = false
	if q.uncommon != nil {
		q.uncommon.assumed = false
	}

	// These steps compare the new offset with the log end.
	if !poll.hasFreshEnd() { // The lag is unknown, and the consumer may have no leader to read from either.
		q.resets.jumped = q.resets.jumped || q.counter.BelowLogStart()
		return
	}
	q.remainder = q.nextRemainder(poll, moved)
	if offset > poll.Partition.Log().End() {
		q.beyondEnd = min(q.beyondEnd+1, beyondEndPolls)
	} else {
		q.beyondEnd = 0
	}
	if byFasterConsumer { // Of several consumers that commit here, only the slowest one's rate is tracked.
		q.consumer.SkipPoll()
	} else {
		q.observeConsumption(poll, moved)
	}
	q.resets.jumped = false
}

// dateCommit stores a commit as the pair's last, with the period in which it must have been made. That period decides
// when the offset expires.
func (q *Pair) dateCommit(poll *Poll, commit model.Commit, readAt model.Instant) {
	isNew := !q.HasOffset()
	switch {
	case !q.offsetKnown && poll.Absence.Created: // The group did not exist when the groups were last listed.
		q.commit.Infer(commit, poll.Absence.Listed, readAt)
	case isNew: // The group had no offset here when its offsets were last read.
		q.commit.Observe(commit, isNew, poll.PreviousRead, readAt)
	case q.commit.Seen(): // This process read the previous offset, at q.readAt.
		q.commit.Observe(commit, isNew, q.readAt, readAt)
	default: // The previous offset comes from a checkpoint.
		q.commit.Resume(commit, q.readAt, readAt)
	}
}

// interpretCommit returns the first offset that the group may not have read, given its commit. That is the committed
// offset, unless the commit is obsolete (it moves back to a long deleted offset) or a share group's. It notes which of
// those cases applies, and whether the offset is still the one from an earlier topic of this name.
func (q *Pair) interpretCommit(poll *Poll, commit model.Commit, readAt model.Instant) model.Offset {
	log := poll.Partition.Log()
	offset := commit.Offset
	q.resets.obsolete = q.isObsolete(offset, log.Start(), readAt)
	if q.resets.obsolete {
		offset = q.offset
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
	q.consumer.Observe(log, poll.Partition.Bases(), consumer.Reading{
		At:        max(q.readAt, poll.Snapshot.Started),
		Offset:    slowest,
		Lag:       log.End() - max(q.remainder.NextToRead(slowest), log.Start()),
		AfterLoss: q.counter.BelowLogStart() || q.resets.jumped,
		Inactive:  q.activity.Inactive,
		NoMembers: ConsumersLeft(poll.Group),
		Undated:   !moved && poll.awaitsTimestamp(slowest),
	})
}
