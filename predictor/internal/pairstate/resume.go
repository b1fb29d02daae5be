package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/reset"
)

// A consumer that starts without a valid offset applies auto.offset.reset. The detectors of resets and expiries count a
// skip only if the evidence is strong. This file finds every commit that may be such a skip, from observed offsets alone,
// so that a wrong guess of theirs cannot leave the skip unreported.

// nextCommit is a commit, with what the polls had shown of the offset before it.
type nextCommit struct {
	model.Commit
	poll    *Poll
	log     *history.Log
	why     Invalid
	stoodAt model.Offset
}

// judgeCommit has the one rule for a commit after an invalid offset: all that it has passed is in doubt, and is a possible
// skip if a consumer started with a backlog and is now at its end. It must be called before the pair stores the commit.
func (q *Pair) judgeCommit(poll *Poll) {
	commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started)
	c := nextCommit{Commit: commit, poll: poll, log: poll.Partition.Log()}
	if !fresh || !c.log.HasOffsets() {
		return
	}
	c.why, c.stoodAt = q.invalidOffset(poll)
	if isByOperator(poll, commit) || q.Assumed() {
		c.why = Valid
	}
	if c.Offset > c.stoodAt && !q.noteSkip(&c) {
		q.noteDoubt(&c)
	}
	q.noteToolReset(&c)
}

// noteSkip remembers a possible skip, and reports whether the commit is one.
func (q *Pair) noteSkip(c *nextCommit) bool {
	firstUnread := max(c.stoodAt, c.log.Start()) // A rewind to a transaction marker is harmless, so none is left out.
	afterToolReset := q.ResetUnproven() && c.poll.Absence.NeverJoined
	if !afterToolReset && !q.mayHaveRestartedWithBacklog(c, firstUnread) {
		return false
	}
	previousEnd := model.Offset(c.log.HighWatermarks().At(c.poll.previousPoll()))
	hadBacklog := previousEnd-firstUnread > maxMarkers
	if !hadBacklog || !reset.ReachesEnd(c.Offset, firstUnread, previousEnd) {
		return false
	}
	q.editRare().possibleSkip = &Loss{
		At: c.poll.Snapshot.At, From: firstUnread, To: firstUnread, Skipped: c.Offset - firstUnread,
		MaybeRead: true, AutoReset: true, AfterToolReset: afterToolReset, Expired: c.why == Expired,
		Inferred: !q.counter.BelowLogStart(),
	}
	q.addUncounted(q.uncommon.possibleSkip)
	return true
}

// mayHaveRestartedWithBacklog reports whether a consumer may have started while records from firstUnread on were waiting.
// A consumer that was running all along has fetched past any marker, and needs no committed offset. It has not been running
// if its group was without members then, or if the records have waited for longer than a running consumer leaves them.
func (q *Pair) mayHaveRestartedWithBacklog(c *nextCommit, firstUnread model.Offset) bool {
	if c.why == Valid || q.counter.BelowLogStart() {
		return c.why != Valid
	}
	poll := c.poll
	backlogSince, sawArrival := poll.Partition.Log().HighWatermarks().Passed(int64(firstUnread + maxMarkers + 1))
	if !sawArrival {
		return true
	}
	wasWithoutMembers := !hasOnlyCommitted(poll.Group) && q.lastIdleAt(poll) >= backlogSince
	return wasWithoutMembers || poll.previousPoll().Sub(backlogSince) >= reset.MaxCommitInterval
}

// takePossibleSkip returns the skip that noteSkip or noteDoubt has remembered, once the reset detector has judged that jump.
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
