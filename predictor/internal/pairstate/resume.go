package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/reset"
)

// A consumer that starts without a valid offset applies auto.offset.reset. The detectors of resets and expiries count a
// skip only if the evidence is strong. This file finds every commit that may be such a skip, from observed offsets alone,
// so that a wrong guess of theirs cannot leave the skip unreported.

// noteResumeAtEnd remembers a possible skip if the group had no valid offset, and has now committed at the log end. It
// must be called before the pair stores the commit.
func (q *Pair) noteResumeAtEnd(poll *Poll) {
	log := poll.Partition.Log()
	commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started)
	advanced := fresh && commit.Offset > q.offset
	if !advanced || !log.HasOffsets() {
		return
	}
	afterToolReset := q.ResetUnproven() && poll.Absence.NeverJoined
	if !afterToolReset && !q.resumesByAutoReset(poll, commit) {
		return
	}
	firstUnread := max(q.offset, log.Start()) // A rewind to a transaction marker is harmless, so none is left out.
	previousEnd := model.Offset(log.HighWatermarks().At(poll.previousPoll()))
	hadBacklog := previousEnd-firstUnread > maxMarkers
	if !hadBacklog || !reset.ReachesEnd(commit.Offset, firstUnread, previousEnd) {
		return
	}
	if !afterToolReset && !q.counter.BelowLogStart() && !q.mayHaveRestartedWithBacklog(poll, firstUnread) {
		return
	}
	q.editRare().possibleSkip = &Loss{
		At: poll.Snapshot.At, From: firstUnread, To: firstUnread, Skipped: commit.Offset - firstUnread,
		MaybeRead: true, AutoReset: true, AfterToolReset: afterToolReset, Expired: q.Expired() && !q.rare().cleared,
		Inferred: !q.counter.BelowLogStart(),
	}
	q.addUncounted(q.uncommon.possibleSkip)
}

// ResetUnproven reports whether a tool may have moved the group to the log start, and the group has not advanced since. A
// consumer that takes its offsets from a checkpoint of its own is then still out of range.
func (q *Pair) ResetUnproven() bool { return q.rare().resetUnproven }

// noteToolReset updates ResetUnproven. It must be called before the pair stores the commit.
func (q *Pair) noteToolReset(poll *Poll) {
	commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started)
	switch {
	case !fresh:
		return
	case q.ResetUnproven():
		q.uncommon.resetUnproven = commit.Offset <= poll.Partition.Log().Start()
	case poll.Absence.NeverJoined && q.mayBeToolReset(poll, commit):
		q.editRare().resetUnproven = true
	}
}

// mayBeToolReset reports whether a tool may have made a commit for a consumer that is below the log start.
func (q *Pair) mayBeToolReset(poll *Poll, commit model.Commit) bool {
	log := poll.Partition.Log()
	if commit.LeaderEpoch >= 0 || commit.Offset != log.Start() || commit.Offset == 0 {
		return false
	}
	if isFirstPoll := !q.offsetKnown && poll.previousPoll() == 0; isFirstPoll {
		return log.End()-commit.Offset > minBacklogAfterReset
	}
	return q.offset < commit.Offset && q.resumesByAutoReset(poll, commit)
}

// resumesByAutoReset reports whether a consumer that started before this commit would have applied auto.offset.reset: the
// earlier polls saw the pair's offset expired or below the log start, and no operator has set the new one.
func (q *Pair) resumesByAutoReset(poll *Poll, commit model.Commit) bool {
	if !q.hadConsumerOffset(poll) || isByOperator(poll, commit) {
		return false
	}
	// An offset is out of range even if all that was deleted after it are transaction markers.
	logStart := poll.Partition.Log().Start()
	onlyMarkersDeleted := q.offset < logStart && logStart-q.remainder.NextToRead(q.offset) <= 1
	if q.HasOffset() {
		return q.counter.BelowLogStart() || onlyMarkersDeleted
	}
	return q.Expired() && q.canHaveExpired(poll)
}

// hadConsumerOffset reports whether the pair has or had an offset on this log to which auto.offset.reset applies.
func (q *Pair) hadConsumerOffset(poll *Poll) bool {
	return q.offsetKnown && !q.fromEarlierTopic && q.share == nil && poll.Group.Kind != model.KindExternal
}

// isByOperator reports whether a commit looks like that of Kafka's tools: it has no leader epoch, and its group is
// without the members that it usually has.
func isByOperator(poll *Poll, commit model.Commit) bool {
	usesMembers := poll.Absence.HadMembers || ConsumersLeft(poll.Group)
	return commit.LeaderEpoch < 0 && usesMembers && !poll.Group.HasMembers()
}

// mayHaveRestartedWithBacklog reports whether a consumer may have started while records from firstUnread on were waiting.
// A consumer that was running all along has fetched past any marker, and needs no committed offset. It has not been running
// if its group was without members then, or if the records have waited for longer than a running consumer leaves them.
func (q *Pair) mayHaveRestartedWithBacklog(poll *Poll, firstUnread model.Offset) bool {
	backlogSince, sawArrival := poll.Partition.Log().HighWatermarks().Passed(int64(firstUnread + maxMarkers + 1))
	if !sawArrival {
		return true
	}
	wasWithoutMembers := !hasOnlyCommitted(poll.Group) && q.lastIdleAt(poll) >= backlogSince
	return wasWithoutMembers || poll.previousPoll().Sub(backlogSince) >= reset.MaxCommitInterval
}

// takePossibleSkip returns the skip that noteResumeAtEnd or noteDoubt has remembered, once the reset detector has judged that jump.
func (q *Pair) takePossibleSkip() []Loss {
	skip := q.rare().possibleSkip
	if skip == nil || q.JumpUnconfirmed() {
		return nil
	}
	q.uncommon.possibleSkip = nil
	if !skip.AutoReset && q.pagesForSkipped(*skip) {
		q.counter.Last = skip.At
	}
	return q.describe(*skip)
}
