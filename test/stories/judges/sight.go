package judges

import (
	"maps"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// This file says what the exporter could know. It goes by the simulated cluster and the times of the polls.

type pairID struct {
	consumer  *sim.Consumer
	topic     model.TopicID
	partition int
}

// WatchedPair is what the polls could see of a consumer on a partition.
type WatchedPair struct {
	cluster   *sim.Cluster
	consumer  *sim.Consumer
	number    int
	partition *sim.Partition

	// beside is a partition with the consumer's offset, while it is expected to read this one and has never committed here.
	beside *WatchedPair
	// hasAppeared is set if a poll saw this partition appear, and wasSeenAsMember if one saw the consumer in its group.
	hasAppeared, wasSeenAsMember, hadOffset bool
	// firstStart is the log start at the first poll, and endWhenExpected the log end when the pair got its beside.
	firstStart, endWhenExpected model.Offset
	// firstEnd is the log end two polls before the first that saw the consumer, and lastCommit its offset at the last poll.
	firstEnd, lastCommit model.Offset
	// olderListedFrom is the log start when a poll first saw a new commit of a member below the firstEnd of another partition.
	olderListedFrom model.Maybe[model.Offset]
	// sight is from the last poll, and before has it for the last poll before each gap, by the time of that gap.
	sight  sight
	before map[model.Instant]sight
	// shownAt has when a poll first saw a commit beyond each gap, and belowSince is since when polls see the consumer overtaken.
	shownAt    map[model.Instant]model.Instant
	belowSince model.Instant
	// wasWatched is set if the same exporter has made the last two polls, and saw an offset in the first.
	wasWatched bool
	// mostPerCommit is the highest readPerCommit so far.
	mostPerCommit model.Offset
	// warnedOf is the time of the last gap that has warned as a counted skip.
	warnedOf model.Instant
	// deletion is set until the first commit after it, which ends returnGap. missedBeforeDeletion has the gaps that
	// the simulation has forgotten.
	standing             standing
	deletion             *deletion
	returnGap            sim.Gap
	missedBeforeDeletion []sim.Gap
	// counted has the exceptions that have applied to each gap.
	counted map[excusedGap]bool
}

// sight is how a poll has seen a consumer on a partition.
type sight struct {
	at model.Instant
	// offsetSeenAt is when a poll last saw its committed offset here or beside, or 0.
	offsetSeenAt                   model.Instant
	isNeeded, isRequired, isHidden bool
	// hasSeenTopic is set if a poll has seen its offset on any partition of the topic.
	hasSeenTopic, isRunning bool
	// hasExpired is set if its offset here has expired, or all of those on the topic.
	hasExpired bool
	// These are set, until it runs again, if it was new and soon left, or if its group has had members without it.
	hasOnlyVisited, hasLeftTopic bool
	hasGeneratedID               bool
	// hasAlert is set if the exporter has warned of it. That can only rule an exception out.
	hasAlert bool
	// isInvalid is set if its offset is beyond the log end, or it has none and is stopped or has yet to notice the partition.
	isInvalid bool
	// hasNotBegun is set if it has never committed here, and has read the records from before its start on another partition.
	hasNotBegun bool
	// lag is how many offsets it has yet to read.
	lag model.Offset
	// readPerCommit is how many records it reads between two commits that polls see.
	readPerCommit model.Offset
}

// use is for how long polls have seen a group with members.
type use struct {
	// isNew is set if an earlier poll did not see the group.
	isNew       bool
	first, last model.Instant
}

// NoteNewExporter must be called when an exporter starts without a state file.
func (t *TruthCheck) NoteNewExporter() {
	clear(t.pairs)
	clear(t.uses)
	t.hasPolled = false
}

// noteUses must be called at each poll.
func (t *TruthCheck) noteUses() {
	for _, c := range t.cluster.Consumers {
		u, isKnown := t.uses[c.Group]
		if !isKnown {
			u = use{isNew: t.hasPolled, first: t.cluster.Now}
		}
		if t.cluster.HasMembers(c.Group) {
			u.last = t.cluster.Now
		}
		t.uses[c.Group] = u
	}
	t.hasPolled = true
}

// HasOnlyVisited reports whether polls saw a group appear, and leave within its page threshold.
func (t *TruthCheck) HasOnlyVisited(c *sim.Consumer) bool {
	u, retention := t.uses[c.Group], c.Topic.Partitions[0].Plain.Settings().RetentionMs
	return u.isNew && !c.Assigns && u.last.Sub(u.first) < PageThreshold(retention) && !t.cluster.HasMembers(c.Group)
}

// PairOf returns what the exporter could know about a consumer on a partition.
func (t *TruthCheck) PairOf(c *sim.Consumer, partition int) *WatchedPair {
	id := pairID{c, c.Topic.Config().ID, partition}
	if t.pairs[id] == nil {
		p := c.Topic.Partitions[partition]
		t.pairs[id] = &WatchedPair{
			cluster: t.cluster, consumer: c, number: partition, partition: p, firstStart: p.Log.Start(),
			before: map[model.Instant]sight{}, shownAt: map[model.Instant]model.Instant{}, counted: map[excusedGap]bool{},
		}
		t.pairs[id].firstEnd = endAt(p, t.cluster.Now.Add(-2*t.cluster.Poll))
		if first := t.pairs[pairID{c, id.topic, 0}]; partition > 0 && first.wasWatched && !mayReadOnlySome(c, partition) {
			t.pairs[id].beside, t.pairs[id].hasAppeared, t.pairs[id].sight.hasSeenTopic = first, true, true
		}
	}
	return t.pairs[id]
}

// endAt returns a partition's log end at an earlier time, or its log start if that is higher.
func endAt(p *sim.Partition, at model.Instant) model.Offset {
	start := p.Log.Start()
	hasArrivedLater := func(n int) bool { return p.Arrival(start+model.Offset(n)) > at }
	return start + model.Offset(sort.Search(int(p.Log.End()-start), hasArrivedLater))
}

// noteOlderRead notes a new commit by which a member shows that it reads the records from before its start.
func (t *TruthCheck) noteOlderRead(p *WatchedPair, isFirstPoll bool) {
	c, commit := p.consumer, p.consumer.CommittedOffset(p.number)
	isNewCommit := !isFirstPoll && commit > p.lastCommit
	p.lastCommit = commit
	if !isNewCommit || !c.Running || c.Assigns || commit >= p.firstEnd {
		return
	}
	for i := range c.Offsets {
		if other := t.PairOf(c, i); !c.HasOffset(i) && !other.olderListedFrom.IsKnown() {
			other.olderListedFrom = model.Known(other.partition.Log.Start())
		}
	}
}

// mayReadOnlySome reports whether a consumer with assign() lacks an offset on a partition before some number. Nothing then shows
// that it reads the whole topic, as the manual says.
func mayReadOnlySome(c *sim.Consumer, before int) bool {
	for i := range before {
		if c.Assigns && !c.HasOffset(i) && !c.HasExpired(i) {
			return true
		}
	}
	return false
}

// noteSight takes in a poll.
func (t *TruthCheck) noteSight(p *WatchedPair, isFirstPoll, hasAlert bool) {
	c, s, now := p.consumer, &p.sight, t.cluster.Now
	p.wasWatched = !isFirstPoll && s.offsetSeenAt == now.Add(-t.cluster.Poll)
	t.noteAbsence(p)
	s.at, s.hasAlert = now, hasAlert
	s.isNeeded, s.isRequired, s.isHidden = t.Needs.IsNeeded(c), t.Needs.IsDeclaredRequired(c), slices.Contains(t.Hidden, c.Group)
	s.isInvalid = p.wasWatched && c.CommittedOffset(p.number) > c.Offsets[p.number] && !c.Checkpoints
	end := p.partition.Log.End()
	s.isRunning, s.lag, s.readPerCommit = c.Running, end-c.Offsets[p.number], 0
	if c.Running {
		s.readPerCommit = model.Offset(c.Speed * Seconds(c.CommitEvery+t.cluster.Poll))
	}
	p.mostPerCommit = max(p.mostPerCommit, s.readPerCommit)
	if s.isHidden {
		return
	}

	s.hasSeenTopic = s.hasSeenTopic || c.Committed()
	p.wasSeenAsMember = p.wasSeenAsMember || c.Running && !c.Assigns
	if c.HasOffset(p.number) {
		p.beside, p.hadOffset, s.offsetSeenAt = nil, true, now
		t.noteOlderRead(p, isFirstPoll)
	} else if p.beside != nil && !sharesItsTopic(c) {
		s.offsetSeenAt, s.isInvalid = p.beside.sight.offsetSeenAt, p.hasAppeared || !c.Running
	}
	s.hasNotBegun = !p.hadOffset && p.olderListedFrom.IsKnown()
	t.expectBeside(p)
}

// noteAbsence notes how a consumer came to be away.
func (t *TruthCheck) noteAbsence(p *WatchedPair) {
	c, s := p.consumer, &p.sight
	if s.at == 0 {
		s.hasGeneratedID = generatedID.MatchString(c.Group) || toolName.MatchString(c.Group)
	}
	s.hasExpired = c.HasExpired(p.number) || s.hasSeenTopic && !c.Committed()
	s.hasOnlyVisited = !c.Running && t.HasOnlyVisited(c)
	s.hasLeftTopic = !c.Running && (s.hasLeftTopic || t.cluster.HasMembers(c.Group))
}

// sharesItsTopic reports whether a consumer leaves some partitions to others.
func sharesItsTopic(c *sim.Consumer) bool {
	return slices.Contains(slices.Collect(maps.Values(c.Ignored)), true)
}

// expectBeside expects a consumer that joins its group to read all that arrives from now on, where it has no offset.
func (t *TruthCheck) expectBeside(p *WatchedPair) {
	if p.hadOffset || p.beside != nil || !p.wasSeenAsMember {
		return
	}
	for i := range p.consumer.Offsets {
		if other := t.PairOf(p.consumer, i); other.hadOffset && other.sight.isNeeded {
			p.beside, p.endWhenExpected = other, p.partition.Log.End()
			return
		}
	}
}
