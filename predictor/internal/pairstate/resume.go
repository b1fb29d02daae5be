package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/reset"
)

// The detectors of resets and expiries count a skip only if the evidence is strong. This file finds every commit that may be
// a skip, from observed offsets alone, so that a wrong guess of theirs cannot leave the skip unreported.

// noteSkip remembers a possible skip, and reports whether the commit is one.
func (q *Pair) noteSkip(c *nextCommit) bool {
	firstUnread := max(c.stoodAt, c.log.Start()) // A rewind to a transaction marker is harmless, so none is left out.
	afterToolReset := q.ResetUnproven() && c.poll.Absence.NeverJoined
	start := q.startBefore(c.poll, c.why, firstUnread)
	// A member applies auto.offset.reset when it finds an added partition, which can take minutes.
	foundAddedPartition := q.Appeared() && !q.OnRecreatedTopic() && start == inUnknownOrder && !hasOnlyCommitted(c.poll.Group)
	if !afterToolReset && !foundAddedPartition && start < perhapsUnseen {
		return false
	}
	hadBacklog := c.why == Foreign || c.endAt(c.poll.previousPoll())-firstUnread > maxMarkers
	// After a reset to the log end, a consumer reads no record before that end. Polls may find an added partition late.
	firstPolled, _, _ := c.log.HighWatermarks().First()
	idleAt := q.lastIdleAt(c.poll)
	isEndKnown := !foundAddedPartition || idleAt >= firstPolled
	hasReadBacklog := c.why == Uncommitted && c.followsRecord() && isEndKnown && c.Offset <= c.endAt(idleAt)
	if !hadBacklog || hasReadBacklog {
		return false
	}
	reachesEnd := c.reachesEnd(firstUnread)
	isWake := c.why == MarkerDeleted && start == afterShortStop
	isUsualWake := isWake && !q.countWake(reachesEnd)
	if isUsualWake || !reachesEnd {
		return false
	}
	isStartUnseen := start == perhapsUnseen && !afterToolReset
	showsNothingRead := q.commit.HasEpoch() && c.LeaderEpoch < 0
	warns := !isStartUnseen || showsNothingRead || c.why == Expired
	pages := c.why == Foreign && q.Required()
	q.editRare().possibleSkip = &Loss{
		At: c.poll.Snapshot.At, From: firstUnread, To: firstUnread, Skipped: c.Offset - firstUnread, Why: c.why,
		MaybeRead: true, AutoReset: warns, AfterToolReset: afterToolReset, Expired: c.why == Expired,
		Inferred: !q.counter.BelowLogStart(), Unsuspected: !pages, StartUnseen: isStartUnseen,
	}
	if foundAddedPartition {
		q.uncommon.possibleSkip.StartUnseen, q.uncommon.possibleSkip.AddedAt = true, firstPolled
	}
	q.addUncounted(q.uncommon.possibleSkip)
	return true
}

// countWake counts a start after a deleted marker, and reports whether such a start still warns.
func (q *Pair) countWake(reachesEnd bool) (warns bool) {
	wakes := &q.editRare().wakes
	if !reachesEnd {
		*wakes = readsOnWake
	}
	if *wakes < maxWakes {
		*wakes++
		return true
	}
	return q.Required() && *wakes != readsOnWake
}

// start says whether a consumer has started without a valid offset while records waited.
type start uint8

const (
	noStart        start = iota // A consumer that runs all along has fetched past any marker, and needs no committed offset.
	inUnknownOrder              // It has started, and the records may have come before or after that.
	perhapsUnseen               // Two polls saw the records wait, but no poll can see a consumer with assign() stop or start.
	afterShortStop
	afterLongStop
	byPolls // This is no result. In commitRules, it leaves the answer to what polls saw of the members and the backlog.
)

// startBefore returns what the polls show of a start while the records from firstUnread on waited.
func (q *Pair) startBefore(poll *Poll, why Invalid, firstUnread model.Offset) start {
	if known := commitRules[why].start; known != byPolls {
		return known
	}
	if why == Uncommitted {
		return q.startBeforeFirstCommit(poll, firstUnread)
	}
	log := poll.Partition.Log()
	backlogSince, sawArrival := log.HighWatermarks().Passed(int64(firstUnread + maxMarkers + 1))
	if !sawArrival || q.counter.BelowLogStart() {
		return afterLongStop
	}
	waited := poll.previousPoll().Sub(backlogSince)
	// A poll reads the members and the log ends at slightly different times.
	wasIdleSince := func(at model.Instant) bool {
		return !hasOnlyCommitted(poll.Group) && q.lastIdleAt(poll) >= at.Add(-log.Poll()/2)
	}
	switch {
	case waited.Duration() >= threshold.FirstCommitWait:
		return afterLongStop
	case wasIdleSince(backlogSince):
		return afterShortStop
	case waited >= reset.MaxCommitInterval:
		return afterShortStop
	case hasOnlyCommitted(poll.Group) && waited >= log.Poll()/2:
		return perhapsUnseen
	case wasIdleSince(backlogSince.Add(-log.Poll())):
		return inUnknownOrder
	}
	return noStart
}

// startBeforeFirstCommit is startBefore for a partition on which the group has never committed.
func (q *Pair) startBeforeFirstCommit(poll *Poll, firstUnread model.Offset) start {
	if !q.SawArrival() {
		return noStart
	}
	log := poll.Partition.Log()
	// A poll reads the members and the log ends at slightly different times.
	wasEmptySince := func(at model.Instant) bool {
		return !hasOnlyCommitted(poll.Group) && poll.Absence.Empty >= at.Add(-log.Poll()/2)
	}
	// The few offsets that a member has left unread are no backlog while it runs. After a stop they may have been records.
	backlogFrom := max(firstUnread, q.assumed().remainderEnd)
	if since, arrived := log.HighWatermarks().Passed(int64(firstUnread + maxMarkers + 1)); arrived && wasEmptySince(since) {
		backlogFrom = firstUnread
	}
	backlogAt := backlogFrom + maxMarkers + 1
	if log.End() < backlogAt && backlogFrom > firstUnread {
		return noStart
	}
	backlogSince, sawArrival := log.HighWatermarks().Passed(int64(backlogAt))
	if !sawArrival { // The records came with the partition.
		backlogSince, _, _ = log.HighWatermarks().First()
	}
	pollBefore, _ := log.HighWatermarks().Before(int64(backlogAt))
	waited := poll.previousPoll().Sub(backlogSince)
	hasLeftThem := waited >= max(reset.MaxCommitInterval, 2*poll.CommitInterval)
	switch {
	case hasLeftThem && waited.Duration() >= threshold.FirstCommitWait:
		return afterLongStop
	case wasEmptySince(backlogSince):
		return afterShortStop
	case q.Appeared(), hasLeftThem, wasEmptySince(pollBefore):
		return inUnknownOrder
	}
	return noStart
}

// takePossibleSkip returns the skip that noteSkip or noteDoubt has remembered, once the reset detector has judged that jump.
func (q *Pair) takePossibleSkip() []Loss {
	skip := q.rare().possibleSkip
	if skip == nil || q.JumpUnconfirmed() {
		return nil
	}
	q.uncommon.possibleSkip = nil
	if !skip.Unsuspected && q.pagesForSkipped(*skip) {
		q.counter.Last = skip.At
	}
	return q.describe(*skip)
}
