// Package pairstate tracks a pair, which is one group on one partition: where it is, whether it still uses its
// committed offset, and what it has lost.
package pairstate

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Pair is the state of one pair. The zero value has no committed offset. There may be 100,000, so rare parts are
// behind pointers and small fields are adjacent.
type Pair struct {
	topic                     model.TopicID
	offset                    model.Offset
	readAt                    model.Instant
	known, removed, recreated bool  // see Offset
	beyondEnd                 uint8 // consecutive polls
	activity                  Activity

	commit    expiry.LastCommit
	counter   lossCounter
	consumer  consumer.Tracker
	resets    resetDetector
	share     *shareState
	remainder *Remainder
	uncommon  *uncommonState
}

// uncommonState is the part of a Pair that most pairs do without.
type uncommonState struct {
	alternation *alternation
	required    bool // The group must read the topic, whatever its status.
	assumed     bool // The group has no offset here, and Pair.offset is where it should begin to read.
	// expires is the earliest expiry of the committed offset, and restoredAt when protect last committed it again.
	// Each is 0 if it is not known.
	expires, restoredAt model.Instant
}

// rare returns the uncommon state for reading.
func (q *Pair) rare() uncommonState {
	if q.uncommon == nil {
		return uncommonState{}
	}
	return *q.uncommon
}

// editRare returns the uncommon state for writing, and allocates it if necessary.
func (q *Pair) editRare() *uncommonState {
	if q.uncommon == nil {
		q.uncommon = &uncommonState{}
	}
	return q.uncommon
}

// Offset describes a pair's last committed offset.
type Offset struct {
	Topic     model.TopicID
	Value     model.Offset // the first offset that the group may not have read
	Reported  model.Offset // as the coordinator returned it
	ReadAt    model.Instant
	Known     bool
	Removed   bool // the coordinator no longer has it
	Deleted   bool // it was removed before it could expire
	Recreated bool // it was committed on an earlier topic of this name
	BeyondEnd bool
}

// Offset returns the last committed offset.
func (q *Pair) Offset() Offset {
	o := Offset{
		Topic: q.topic, Value: q.offset, Reported: q.offset, ReadAt: q.readAt, Known: q.known,
		Removed: q.removed, Deleted: q.removed && q.commit.Deleted(), Recreated: q.recreated, BeyondEnd: q.beyondEnd >= beyondEndPolls,
	}
	if q.share != nil {
		o.Reported = q.share.start
	} else if q.resets.obsolete {
		o.Reported = q.commit.Offset()
	}
	return o
}

// HasOffset reports whether the coordinator had an offset when it was last asked.
func (q *Pair) HasOffset() bool { return q.known && !q.removed }

// Slowest returns the offset of the slowest consumer that commits to this pair. Only a committed offset proves a
// loss, so a remembered one is not taken below the log start.
func (q *Pair) Slowest(l *history.Log) model.Offset {
	alternation := q.rare().alternation
	if alternation == nil {
		return q.offset
	}
	return min(q.offset, max(alternation.lowest, l.Start()))
}

// Losses returns the loss counters.
func (q *Pair) Losses() Counters { return q.counter.Counters }

// Activity returns whether the group still uses the offset.
func (q *Pair) Activity() Activity { return q.activity }

// LooksRetired reports whether the pair is abandoned or left.
func (q *Pair) LooksRetired() bool { return q.activity.Abandoned || q.activity.Left }

// Remainder returns nil for most pairs.
func (q *Pair) Remainder() *Remainder { return q.remainder }

// Consumer returns the consumption history.
func (q *Pair) Consumer() *consumer.Tracker { return &q.consumer }

// LastCommit returns what is known about the last commit.
func (q *Pair) LastCommit() *expiry.LastCommit { return &q.commit }

// ConsumersLeft reports whether a group had members and has none. Groups that only commit never have any.
func ConsumersLeft(g *model.Group) bool { return g.State == "Empty" && g.ProtocolType != "" }

// Poll is one poll as it concerns one pair.
type Poll struct {
	Snapshot     *model.Snapshot
	Group        *model.Group
	Key          model.PartitionKey
	Partition    *logstate.Partition // has observed the poll already
	Commit       model.Read[model.Commit]
	PreviousRead model.Instant // of the group's offsets; 0 if none
	Absence      expiry.Absence
	// Retired is set if the pair looks retired and is not required.
	Retired bool
}

// hasEnd reports whether the partition's leader returned the high watermark in this poll.
func (p *Poll) hasEnd() bool {
	_, fresh := p.Partition.Log().EndRead().FreshSince(p.Snapshot.Started)
	return fresh
}

// awaitsTimestamp reports whether lookups are due that will date an unread offset.
func (p *Poll) awaitsTimestamp(o model.Offset) bool {
	l := p.Partition.Log()
	return o < l.End() && retention.Timed(l.Settings()) && !lookup.Skipped(l, o) && p.Partition.AwaitsLookups(o, p.Snapshot.At)
}

// Observe takes a poll that has an offset for the pair, and returns what it has lost since the last one.
// It brings the read time of p.Commit up to date.
func (q *Pair) Observe(p *Poll) (losses []Loss) {
	p.Commit = p.Group.LastRead(p.Commit)
	l := p.Partition.Log()
	if q.rare().alternation.ended(p.Snapshot.At, l.Poll()) {
		q.uncommon.alternation = nil
	}
	if id := p.Partition.ID(); q.topic != id {
		losses = q.changeTopic(id, p.Partition.Replaced(q.topic), p.Snapshot.At)
	}
	q.consumer.Seed(p.Group.Earlier[p.Key], p.Snapshot.Started, l.Poll())
	passed := q.countReturn(p)
	if passed == nil {
		passed = q.countGaps(p.Group, q.resets.observe(q, p))
	}
	losses = append(losses, passed...)
	if commit, fresh := p.Commit.FreshSince(p.Snapshot.Started); fresh {
		q.observeCommit(p, commit)
		first := !q.counter.started
		losses = append(losses, q.countDeleted(p)...)
		if first {
			q.activity.FoundLost = q.activity.Inactive && q.counter.Below()
			losses = append(losses, q.lostBeforeFirstSeen(p)...)
		}
	} else if p.Group.Kind == model.KindExternal {
		q.observeStale(p)
	}
	q.backdate(p)
	if p.Group.State == "Empty" {
		q.consumer.ObserveEmptyGroup()
	}
	return losses
}

func (q *Pair) observeCommit(p *Poll, commit model.Commit) {
	l, offset := p.Partition.Log(), commit.Offset
	at, _ := p.Commit.At()
	if q.showsReading(p, commit) {
		q.consumer.MarkReading()
	}
	switch {
	case !q.known && p.Absence.Created:
		q.commit.Infer(commit, p.Absence.Listed, at)
	case q.removed || !q.known:
		q.commit.Observe(commit, true, p.PreviousRead, at)
	case q.commit.Seen():
		q.commit.Observe(commit, false, q.readAt, at)
	default:
		q.commit.Resume(commit, q.readAt, at)
	}
	q.resets.obsolete = q.isObsolete(offset, l.Start(), at)
	if q.resets.obsolete {
		offset = q.offset
	}
	q.removed, q.recreated = false, q.recreated && q.offset == offset
	if p.Group.Kind != model.KindShare {
		q.share = nil
	} else {
		if q.share == nil {
			q.share = &shareState{}
		}
		offset = q.share.observe(commit, l)
	}
	q.observePass(p, offset)
	moved := q.known && q.offset != offset
	if moved {
		q.activity, q.remainder = Activity{}, nil
		q.SetExpiry(0)
	} else if !q.known { // an external offset source was configured by the operator, so it is in use
		q.activity.Inactive = !p.Group.HasMembers() && p.Group.Kind != model.KindExternal
	}
	faster := q.observeAlternation(offset, at)
	if q.uncommon != nil {
		q.uncommon.assumed = false
	}
	q.offset, q.readAt, q.known = offset, at, true
	if !p.hasEnd() { // the lag is unknown, and the consumer may have no leader either
		q.resets.jumped = q.resets.jumped || q.counter.Below()
		return
	}
	q.remainder = q.remainder.update(q, p, moved)
	q.beyondEnd = min(q.beyondEnd+1, beyondEndPolls)
	if offset <= l.End() {
		q.beyondEnd = 0
	}
	// Below the log start a consumer reads nothing, or only what it had fetched.
	if slowest := q.Slowest(l); faster {
		q.consumer.SkipPoll()
	} else if !q.counter.Below() || slowest >= l.Start() {
		q.consumer.Observe(l, p.Partition.Bases(), consumer.Reading{
			At: max(at, p.Snapshot.Started), Offset: slowest, Lag: l.End() - max(q.remainder.Skip(slowest), l.Start()),
			AfterLoss: q.counter.Below() || q.resets.jumped, Inactive: q.activity.Inactive, NoMembers: ConsumersLeft(p.Group),
			Undated: !moved && p.awaitsTimestamp(slowest),
		})
	}
	q.resets.jumped = false
}

// ObserveNoOffset records that the coordinator has no offset. The next one belongs to the present log.
func (q *Pair) ObserveNoOffset() { q.removed, q.recreated = q.commit.Seen(), false }

// Retire marks the pair as abandoned, until a member joins or an offset of its group changes.
func (q *Pair) Retire() { q.activity = Activity{Inactive: true, Abandoned: true} }

// Recreate moves a pair without an offset to the topic that replaced old. It keeps its counters and activity.
func (q *Pair) Recreate(id model.TopicID, old *logstate.DeletedLog, now model.Instant) []Loss {
	losses := q.changeTopic(id, old, now)
	*q = Pair{topic: id, counter: q.counter, activity: q.activity}
	return losses
}

// Excuse records that the group does not need the offsets below end, so that their deletion is no loss.
func (q *Pair) Excuse(end model.Offset) { q.counter.counted = max(q.counter.counted, end) }

// changeTopic counts what was unread of the old log, if that is known. Share group offsets are stored by topic id,
// so they never carry over to the new one.
func (q *Pair) changeTopic(id model.TopicID, old *logstate.DeletedLog, now model.Instant) (losses []Loss) {
	if from := q.offset; q.known && old != nil {
		if q.share == nil && !q.removed {
			q.recreated = true
		} else if n, ok := q.commit.Unfinished().Get(); ok {
			from = max(from, old.End-n)
		}
		from = max(q.remainder.Skip(from), old.Start, q.counter.counted)
		losses = q.countDeletedLog(from, old.End, now)
		q.counter.counted, q.counter.started, q.counter.BelowSince = 0, false, 0
		q.counter.pass = 0
	}
	if q.removed && q.topic != (model.TopicID{}) { // the offset says nothing about the new log
		q.commit.MarkDeleted()
	}
	q.topic, q.beyondEnd, q.share, q.remainder = id, 0, nil, nil
	if q.uncommon != nil {
		*q.uncommon = uncommonState{required: q.uncommon.required}
	}
	q.consumer, q.resets = consumer.Tracker{}, resetDetector{}
	return losses
}

// Held is what the last reports knew of a pair. Each field keeps its value while the forecast lacks the input for it.
type Held struct {
	Losing   bool  // a loss is forecast
	HalfUsed bool  // the used ratio is above the warning threshold
	Urgency  uint8 // a predictor.Urgency, or 0
}

// Held returns what was last passed to ObserveReport.
func (q *Pair) Held() Held { return q.counter.held }

// ObserveReport takes what a report knew. It also saves the timestamp at
// the first unread offset, which cannot be looked up after its deletion.
func (q *Pair) ObserveReport(l *history.Log, v Held) {
	q.counter.held = v
	if d := &q.resets; q.known && (d.tracker == nil || d.tracker.Idle() || d.nextTimestamp == 0) {
		at, _ := l.Times().Newest(max(q.offset, q.counter.counted))
		d.nextTimestamp = uint32(min(max(0, at.Or(0)/1000), math.MaxUint32))
	}
}
