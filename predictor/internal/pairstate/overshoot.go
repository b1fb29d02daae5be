package pairstate

import (
	"kafka-retention-exporter/model"
)

// Overshoot is a commit beyond the log end, by a group without members that had a position on this log. The group cannot have
// read the offsets before that commit, so the pair keeps its position, also once the log has grown past the commit.
// The JSON tags define the format in the state file.
type Overshoot struct {
	Committed model.Offset `json:"o"`
	// Polls counts the polls that found the commit beyond a log end that they read after it, up to beyondEndPolls.
	Polls uint8 `json:"n,omitempty"`
	// Position is the first offset that the group had yet to read before the commit.
	Position model.Offset `json:"p"`
}

// keepsPosition reports whether the position replaces the commit. It does from the first poll on, so that it never moves back.
func (o *Overshoot) keepsPosition() bool { return o != nil && o.Polls > 0 }

func (o *Overshoot) isConfirmed() bool { return o != nil && o.Polls >= beyondEndPolls }

// followOvershoot begins, confirms or ends the pair's Overshoot, and returns what a consumer has skipped by going on from it.
// It must be called before anything else compares the poll's commit with the pair's offset.
func (q *Pair) followOvershoot(poll *Poll) (skipped []Loss) {
	commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started)
	if !fresh {
		return nil
	}
	if old := q.rare().overshoot; old != nil && old.Committed != commit.Offset {
		isByTool := isByOperator(poll, commit) || poll.hasFreshEnd() && q.mayOvershoot(poll, commit)
		if old.isConfirmed() && q.HasOffset() && !isByTool {
			skipped = q.countOvershoot(poll, old.Committed, commit)
		}
		q.uncommon.overshoot = nil
	}
	if q.rare().overshoot == nil && q.mayOvershoot(poll, commit) {
		q.editRare().overshoot = &Overshoot{Committed: commit.Offset, Position: q.offset}
	}
	if o := q.rare().overshoot; o != nil && !o.isConfirmed() {
		q.testOvershoot(poll, o)
	}
	return skipped
}

// mayOvershoot reports whether a new commit of a group without members is beyond the last log end that was read.
func (q *Pair) mayOvershoot(poll *Poll, commit model.Commit) bool {
	log := poll.Partition.Log()
	if !log.HasOffsets() || commit.Offset <= log.End() || commit.Offset == q.offset || poll.Group.HasMembers() {
		return false
	}
	_, hasPosition := q.Position(poll.Partition)
	isWithinThisLog := hasPosition && q.offset <= log.End() && q.rare().origin == ownLog && !q.fromEarlierTopic
	return isWithinThisLog && poll.Group.Kind != model.KindShare && poll.Group.Kind != model.KindExternal
}

// testOvershoot counts a poll that finds the commit beyond the log end, or drops the Overshoot if the group may have read that far.
func (q *Pair) testOvershoot(poll *Poll, o *Overshoot) {
	log := poll.Partition.Log()
	committedAt, _ := poll.Commit.At()
	endAt, _ := log.EndRead().At()
	endMayBeLate := poll.Snapshot.At.Sub(poll.Partition.EndDisturbedAt()) < lateEndLasts
	switch {
	case endMayBeLate, o.Committed <= log.End():
		q.uncommon.overshoot = nil
	case poll.hasFreshEnd() && endAt >= committedAt:
		o.Polls++
	}
}

// countOvershoot counts and returns the offsets that a consumer has passed between the pair's position and the commit of an
// overshoot, given its next commit. It moves the position past them, so that only the rest of that advance is judged as usual.
func (q *Pair) countOvershoot(poll *Poll, overshot model.Offset, next model.Commit) []Loss {
	log := poll.Partition.Log()
	from, to := max(q.offset, log.Start()), min(overshot, next.Offset)
	// A consumer that starts before the log reaches its commit applies auto.offset.reset. With latest, it goes to the log end.
	idleAt := q.lastIdleAt(poll)
	endBeforeStart := model.Offset(log.HighWatermarks().At(idleAt))
	endAfterStart := log.End()
	if sawMembersEarlier := idleAt < poll.previousPoll(); sawMembersEarlier {
		endAfterStart = model.Offset(log.HighWatermarks().At(idleAt.Add(log.Poll())))
	}
	if to <= from || next.Offset < min(overshot, endBeforeStart) {
		return nil
	}
	// A consumer with assign() may have been running all the time, and then never fetched that commit.
	wentOnFromCommit := endBeforeStart >= overshot && !hasOnlyCommitted(poll.Group) && poll.Absence.Empty >= idleAt
	loss := Loss{
		At: poll.Snapshot.At, From: from, To: from, Skipped: max(0, min(to, endAfterStart)-from), JumpedTo: to,
		Why: Overshot, AutoReset: true, MaybeRead: !wentOnFromCommit, Inferred: !q.counter.BelowLogStart(),
	}
	q.addUncounted(&loss)
	q.offset, q.remainder, q.activity = to, nil, Activity{}
	q.counter.BelowSince = 0
	q.resets.jumped = true
	if loss.Skipped == 0 {
		return q.describe(loss)
	}
	if q.pagesForSkipped(loss) {
		q.counter.Last = loss.At
	}
	return q.countLoss(loss)
}
