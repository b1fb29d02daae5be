package predictor

import "kafka-retention-exporter/model"

// pair is what was learned of one group on one partition.
type pair struct {
	topic  model.TopicID
	seen   bool
	absent bool  // it had a position, and the coordinator now says there is none
	beyond uint8 // consecutive polls with the committed offset above the log end, at most 2
	// recreated is set while the offset is the one committed before the topic was created again.
	recreated bool
	activity  Activity
	position  model.Read[model.Offset]
	loss      lossCount
	pace      pace
	// commit is the last one seen, and committedAfter an instant after which it was made, 0 if unknown.
	commit         keptCommit
	committedAfter model.Instant
	sharing        *sharing   // of share groups
	remainder      *Remainder // nil for most pairs
	reset          resetState
}

// observe takes in the position of one poll, and then what the log start did to it.
// before is when the group's offsets were answered the time before.
func (q *pair) observe(s *model.Snapshot, part *partition, g *model.Group, r model.Read[model.Commit], before model.Maybe[model.Instant]) {
	commit, ok := r.FreshSince(s.Started)
	if !ok {
		return
	}
	at, _ := r.At()
	if old, _ := q.position.Get(); old != commit.Offset {
		q.recreated = false
	}
	q.noteCommit(commit, before)
	q.absent, q.seen = false, true
	position := commit.Offset
	if g.Kind == model.KindShare {
		position = q.share(commit, part)
	} else {
		q.sharing = nil
	}
	q.activity.observeCommit(g, q.position, position)
	q.observeRemainder(g, part, position, at)
	hidden := q.noteAlternation(part, position, at)
	q.position = model.ReadAt(position, at)
	if end, ok := part.end.Get(); ok {
		q.noteEnd(position, end)
		if !hidden {
			q.notePace(at, q.slowest(position, part), end, part)
		}
	}
	first := !q.loss.started
	q.noteLoss(s, part, q.remainder.skip(position))
	if first {
		q.activity.FoundLost = q.activity.Inactive && q.isLost()
	}
}

// noteLoss holds the position against the log start. One that rests may have moved since: a
// position below it is below it all the same, and no other is safe.
func (q *pair) noteLoss(s *model.Snapshot, part *partition, position model.Offset) {
	start, known := part.start.Get()
	_, fresh := part.start.FreshSince(s.Started)
	if !known || !fresh && position >= start {
		return
	}
	if q.reset.waiting() && start-position > 1 {
		q.loss.markLost(s.At)
		return
	}
	if q.sharing == nil {
		marker, read := part.below(start)
		q.loss.observe(position, start, s.At, read && marker, read)
		return
	}
	if end, ok := part.end.FreshSince(s.Started); ok {
		q.sharing.lose(&q.loss, q.commit.all(), position, start, end, s.At)
	}
}

// follow notices that the topic was created again: what was unread of the old log is lost, and
// a position from before does not belong to the new one. Share groups are told of by topic id, so
// that none of theirs is.
func (q *pair) follow(part *partition, now model.Instant) (lost OffsetRange) {
	if q.topic == part.id {
		return lost
	}
	old := part.replaced
	if position, ok := q.position.Get(); ok && old != nil && old.id == q.topic {
		if q.sharing == nil && !q.absent {
			q.recreated = true
		} else if n, counted := q.commit.all().Unfinished.Get(); counted {
			position = max(position, old.end-n)
		}
		lost = q.loss.replace(q.remainder.skip(position), *old, now)
	}
	q.topic, q.beyond, q.sharing, q.remainder = part.id, 0, nil, nil
	q.pace, q.reset = pace{}, resetState{}
	return lost
}

func (q *pair) noteEnd(position, end model.Offset) {
	if position > end {
		q.beyond = min(q.beyond+1, 2)
	} else {
		q.beyond = 0
	}
}

// notePace takes in how it moved, and whether it is as far behind as its rhythm makes it.
func (q *pair) notePace(at model.Instant, position, end model.Offset, part *partition) {
	start, _ := part.start.Get()
	switch _, lost := q.loss.lost(); {
	case lost && position < start: // it reads nothing there, or what it had fetched before
		return
	case (lost || q.reset.jumped) && q.pace.moving(part.poll):
		q.pace.carry(at, position)
	default:
		q.noteRunBefore(at, position, part)
		q.noteSpell(at, position, part)
		q.pace.observe(at, position, part.poll, q.patience(at, part))
	}
	lag := end - max(q.remainder.skip(position), start)
	if lag <= 0 {
		q.pace.idle()
	}
	q.pace.keep(q.pace.keepsUp(lag, part))
}

// noteRunBefore takes in, where the first run under the watch begins after a pause, when the one before it
// ended: a run that reads all there is ends when the record was written that is read next.
func (q *pair) noteRunBefore(at model.Instant, position model.Offset, part *partition) {
	p := &q.pace
	if p.polls == 0 || len(p.runs) > 0 {
		return
	}
	_, last := p.trail.last()
	if start, _ := part.start.Get(); position <= last || last < start || at.Sub(p.lively) <= p.parting(part.poll) {
		return
	}
	if stamp, _ := part.times.Newest(last); stamp.IsKnown() {
		ended, _ := stamp.Get()
		p.runs.ended(min(ended, p.lively))
	}
}

// patience is how long it may stand still before it is called stalled. Whatever its rhythm, that is
// no longer than half of what the log keeps: one that comes back more rarely loses in between.
func (q *pair) patience(at model.Instant, part *partition) model.Millis {
	const several = 8 // so many polls are less than that at any poll interval in use
	usual, ok := q.pace.patience(part.poll)
	if s := q.pace.spells; ok && s.fallsBack(q.pace.lively, at, part.poll) {
		_, pause := s.lasts()
		usual = max(usual, pause*3/2+3*part.poll)
	}
	if ok && usual <= several*part.poll {
		return usual
	}
	keeps := min(part.retention(at), 1<<40)
	if !ok {
		return max(4*part.poll, q.coldPatience(part, keeps))
	}
	return max(4*part.poll, min(usual, keeps/2))
}

// coldPatience is that of a group whose rhythm is not known, which may be between two commits that are
// far apart: before one is said to stall that would lose soon, more time is given to it, up to half of
// what is left and somewhat more than an hour.
func (q *pair) coldPatience(part *partition, keeps model.Millis) model.Millis {
	if q.pace.trail.len() > 0 {
		_, last := q.pace.trail.last()
		if left := part.left(last, q.pace.lively); left < keeps/4 {
			return min(keeps/32, left/2, season/18) - q.idleBeforeStart(part)
		}
	}
	return keeps / 288
}

// idleBeforeStart returns how long the log had been idle when an inactive group was first seen. That time counts towards
// the stall timeout when a loss is near: the group could have read to the end in it.
func (q *pair) idleBeforeStart(part *partition) model.Millis {
	end, _ := part.end.Get()
	_, bound := part.times.Newest(end - 1)
	writtenAt, _ := part.ends.Rose()
	if newest, ok := bound.Get(); ok && q.activity.Inactive && writtenAt <= q.pace.lively {
		return max(0, q.pace.lively.Sub(newest))
	}
	return 0
}

// missing takes in that the coordinator answered and has no position for the pair: the next one is of the log that
// is there now, whatever its offset.
func (q *pair) missing() {
	q.absent, q.recreated = q.seen, false
}
