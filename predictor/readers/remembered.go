package readers

// A group is reported for a day after Kafka has dropped it with its offsets. This file then moves those offsets to rs.remembered,
// lists what retention deletes after them, and gives them back to the pairs when the group returns.

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/replacement"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
)

// draftTopics collects the topics that a poll is about to remember.
type draftTopics map[model.ReaderKey]*remembered.Topic

// add adds a pair's offset. Of several topics of the same name, only the first that it gets counts.
func (d draftTopics) add(key model.PairKey, pair *pairstate.Pair, why remembered.WhyNoOffsets) {
	reader := key.Reader()
	if d[reader] == nil {
		d[reader] = &remembered.Topic{Name: key.Topic, ID: pair.TopicID(), Why: why}
	}
	if d[reader].ID == pair.TopicID() {
		d[reader].Add(key.Partition, pair)
	}
}

// remember stores the drafts, apart from the topics that are remembered already. topics has their numbers of partitions.
func (rs *Set) remember(drafts draftTopics, topics map[string]model.Topic) {
	for reader, t := range drafts {
		if rs.remembered.Topic(reader.Group, reader.Topic) != nil {
			continue
		}
		t.Partitions, t.KeptSince = topics[reader.Topic].Partitions, max(t.KeptSince, t.SeenAt)
		if rs.rules.onlyVisits(reader) {
			t.Outlook = max(t.Outlook, remembered.OnlyVisited)
		}
		history := rs.groups.History(reader.Group)
		neverJoins := rs.groups.NeverJoined(reader.Group) || rs.groups.Get(reader.Group) == nil && history.Busy == 0
		t.OnlyOwnPartitions = neverJoins && len(t.Offsets) < int(t.Partitions) && !rs.rules.mustRead(reader)
		if !rs.rules.remembering().Keeps(reader.Group, t, rs.snapshot.At) {
			continue
		}
		if t.Why.NeverCommitted() || t.Outlook == remembered.MayReturn && !t.OnlyOwnPartitions {
			rs.assumeLogEnds(t)
		}
		rs.remembered.Edit(reader.Group, func(g *remembered.Group) {
			g.Began, g.LastMembers, g.Topics = history.Began, history.Busy, append(g.Topics, *t)
		})
	}
}

// assumeLogEnds expects the group to read what arrives from now on, on the partitions of a draft where it has no offset.
func (rs *Set) assumeLogEnds(t *remembered.Topic) {
	for _, part := range rs.logs.Topic(t.Name) {
		if log := part.State.Log(); part.State.ID() == t.ID && log.HasOffsets() {
			t.AddOffset(remembered.Offset{Partition: part.Key.Partition, Offset: log.End(), Assumed: true})
		}
	}
}

func (r *Rules) remembering() remembered.Rules {
	return remembered.Rules{
		IsRequired: func(group, topic string) bool { return r.mustRead(model.ReaderKey{Group: group, Topic: topic}) },
		IsExempt:   func(group, topic string) bool { return r.exempts(model.ReaderKey{Group: group, Topic: topic}) },
		HasGeneratedID: func(group string) bool {
			pattern, _ := replacement.Pattern(group)
			return pattern != group || r.IsToolGroup != nil && r.IsToolGroup(group)
		},
	}
}

// rememberGoneGroups moves the checkpoints of the groups that are no longer reported from rs.saved to rs.remembered.
func (rs *Set) rememberGoneGroups() {
	drafts, goneAt := draftTopics{}, map[string]model.Instant{}
	for key, saved := range rs.saved.pairs {
		at, isGone := rs.groups.GoneSince(key.Group, rs.snapshot.At)
		// A required group is reported again as soon as a poll shows that it still has no offsets.
		if !isGone || !saved.Expired || rs.rules.mustRead(key.Reader()) && !offsetsAreKnown(rs.snapshot, key.Group) {
			continue
		}
		isStoredInKafka := rs.groups.History(key.Group).Expires != model.Forever
		if pair := rs.saved.takePair(key); pair.Expired() && isStoredInKafka {
			drafts.add(key, pair, remembered.OffsetsExpired)
			goneAt[key.Group] = at
			drafts[key.Reader()].KeptSince = at
		}
	}
	rs.remember(drafts, rs.snapshot.Topics)
	for reader := range drafts {
		// Their pairs were dropped before this poll's deletions were listed.
		if t := rs.remembered.Topic(reader.Group, reader.Topic); t != nil {
			rs.listDeleted(reader, t)
		}
	}
	for group, at := range goneAt {
		// All its topics are kept equally long, so that no plan covers only some of them.
		rs.remembered.Edit(group, func(g *remembered.Group) {
			for i := range g.Topics {
				g.Topics[i].KeptSince = max(g.Topics[i].KeptSince, at)
			}
		})
		rs.groups.ForgetGroup(group)
	}
	rs.groups.ForgetGone(rs.snapshot.At)
}

// historyOf returns the checkpoint from which a remembered group goes on.
func historyOf(g *remembered.Group) checkpoint.Group {
	c := checkpoint.Group{Group: g.Name, Began: g.Began, Busy: g.LastMembers, Emptied: g.LastMembers}
	for _, t := range g.Topics {
		c.Gone = max(c.Gone, t.KeptSince)
		switch t.Why {
		case remembered.NoCommitWhileWaiting:
			c.Uncommitted, c.Waiting = append(c.Uncommitted, t.Name), append(c.Waiting, t.Name)
		case remembered.NoCommitOnTopic:
			c.Uncommitted = append(c.Uncommitted, t.Name)
		case remembered.OffsetsExpired, remembered.TopicRecreated:
			c.Former = append(c.Former, t.Name)
		}
	}
	return c
}

// restoreReturningGroups must run before the groups are updated with a poll.
func (rs *Set) restoreReturningGroups() {
	if rs.remembered.IsEmpty() {
		return
	}
	for name := range rs.snapshot.Groups {
		rs.restoreIfUntracked(name)
	}
}

// restoreIfUntracked gives a remembered group that is about to be tracked again its history and its expired offsets.
func (rs *Set) restoreIfUntracked(name string) {
	g := rs.remembered.Group(name)
	if g == nil || rs.groups.Get(name) != nil {
		return
	}
	rs.groups.RestoreUnlessKnown(historyOf(g))
	for i := range g.Topics {
		t := &g.Topics[i]
		if present, exists := rs.snapshot.Topics[t.Name]; exists && t.Why == remembered.OffsetsExpired && !t.IsRecreated(present) {
			rs.restoreExpired(name, t)
		}
	}
}

// restoreExpired turns a remembered topic into expired pairs, on the partitions where the group has no pair.
func (rs *Set) restoreExpired(group string, t *remembered.Topic) {
	present := rs.snapshot.Topics[t.Name]
	for partition := range present.Partitions {
		key := model.PairKey{Group: group, Topic: t.Name, Partition: partition}
		o, isExpected := t.OffsetOn(present, partition)
		if isExpected && !rs.hasNothingAfter(key.PartitionKey, o) && !has(rs.saved.pairs, key) {
			rs.pairs.add(key, t.ExpiredPair(present, o))
		}
	}
	rs.remembered.ForgetTopic(group, t.Name)
}

// hasNothingAfter reports whether an offset is only assumed, and no poll has seen a record arrive from there on.
func (rs *Set) hasNothingAfter(key model.PartitionKey, o remembered.Offset) bool {
	part := rs.logs.Get(key)
	return o.Assumed && (part == nil || part.State.Log().End() <= o.Offset)
}

// resumeRemembered ends the remembering of the topics that a tracked group uses again, or must read.
func (rs *Set) resumeRemembered() {
	if rs.remembered.IsEmpty() {
		return
	}
	for g := range rs.groups.All {
		kept := rs.remembered.Group(g.Name)
		if kept == nil || !offsetsAreKnown(rs.snapshot, g.Name) {
			continue
		}
		if rs.groups.Deleted(g.Name) {
			rs.remembered.Forget(g.Name)
			continue
		}
		for i := range kept.Topics {
			rs.resumeTopic(g.Name, &kept.Topics[i])
		}
	}
}

func (rs *Set) resumeTopic(group string, t *remembered.Topic) {
	reader, listed := model.ReaderKey{Group: group, Topic: t.Name}, rs.snapshot.Groups[group]
	present, exists := rs.snapshot.Topics[t.Name]
	isInUse := rs.hasOffsetOn(reader) || pairstate.Subscribed(&listed, t.Name) || rs.rules.mustRead(reader)
	switch {
	case !exists:
		return
	case !isInUse && pairstate.Unsubscribed(&listed, t.Name) && t.Outlook != remembered.HasLeft:
		rs.remembered.Edit(group, func(g *remembered.Group) { g.Topic(t.Name).Outlook = remembered.HasLeft })
	case !isInUse:
		return
	case t.IsRecreated(present), t.Why.NeverCommitted():
		rs.assumeRemembered(group, t)
	case rs.hasOffsetOn(reader):
		rs.remembered.ForgetTopic(group, t.Name) // The topic was only missing from some polls, or its pairs were never dropped.
	default:
		rs.restoreExpired(group, t)
	}
}

// followRemembered lists what retention has deleted after the remembered offsets. It also tracks a group again once its
// first records begin to wait, and a required group once its topic has been created again.
func (rs *Set) followRemembered() {
	if !expiry.ListedAll(rs.snapshot) {
		return
	}
	var tracked []string
	for group, t := range rs.remembered.WithNews(rs.stateOfTopic) {
		present, exists := rs.snapshot.Topics[t.Name]
		if !exists || !offsetsAreKnown(rs.snapshot, group) {
			continue
		}
		reader := model.ReaderKey{Group: group, Topic: t.Name}
		if t.IsRecreated(present) && rs.rules.mustRead(reader) || rs.recordsBeginToWait(reader, t) {
			tracked = append(tracked, group)
		} else {
			rs.listDeleted(reader, t)
		}
	}
	for _, group := range tracked {
		rs.restoreIfUntracked(group)
		rs.groups.KeepExpired(group, rs.snapshot.At)
	}
}

func (rs *Set) stateOfTopic(topic string) remembered.TopicState {
	state := remembered.TopicState{ID: rs.snapshot.Topics[topic].ID, IsQuiet: true}
	for _, part := range rs.logs.Topic(topic) {
		if grewAt, hasGrown := part.State.Log().HighWatermarks().Rose(); hasGrown && rs.snapshot.At.Sub(grewAt) < quietAfter {
			state.IsQuiet = false
		}
		state.LogStarts += part.State.Log().Start()
	}
	return state
}

// recordsBeginToWait reports whether a group had nothing to read on a topic while it was reported, and has records now.
func (rs *Set) recordsBeginToWait(reader model.ReaderKey, t *remembered.Topic) (hasRecords bool) {
	present := rs.snapshot.Topics[t.Name]
	isExpectedBack := t.Outlook == remembered.MayReturn && rs.followsRemembered(reader.Group, t)
	if t.Why != remembered.OffsetsExpired || t.IsRecreated(present) || !isExpectedBack || rs.groups.Get(reader.Group) != nil {
		return false
	}
	for _, part := range rs.logs.Topic(t.Name) {
		o, isExpected := t.OffsetOn(present, part.Key.Partition)
		log, firstUnread := part.State.Log(), max(o.Offset, o.MarkersTo)
		if !isExpected || log.End() <= firstUnread {
			continue
		}
		cameBy, sawArrival := log.HighWatermarks().Passed(int64(firstUnread) + 1)
		if !sawArrival || cameBy <= t.KeptSince || rs.snapshot.At.Sub(cameBy) >= quietAfter {
			return false
		}
		hasRecords = true
	}
	return hasRecords
}

// followsRemembered reports whether the deletions after a group's remembered offsets are listed.
func (rs *Set) followsRemembered(group string, t *remembered.Topic) bool {
	reader := model.ReaderKey{Group: group, Topic: t.Name}
	mayReturn := !t.KeptUp && rs.snapshot.At.Sub(t.SeenAt) <= losses.MaxAge
	return mayReturn && !rs.rules.exempts(reader) || rs.rules.mustRead(reader)
}

// listDeleted records what retention has deleted after a group's remembered offsets on a topic, if those are followed.
func (rs *Set) listDeleted(reader model.ReaderKey, t *remembered.Topic) {
	present, exists := rs.snapshot.Topics[t.Name]
	if !exists || rs.hasOffsetOn(reader) || !rs.followsRemembered(reader.Group, t) {
		return
	}
	for _, part := range rs.logs.Topic(t.Name) {
		key := reader.Pair(part.Key.Partition)
		o, isExpected := t.OffsetOn(present, key.Partition)
		if t.ReadOlder && o.Assumed && !t.OnlyOwnPartitions && !t.IsRecreated(present) {
			rs.listOlderDeleted(reader, part, model.MaybeOf(o.Offset, isExpected).Or(part.State.Log().End()))
		}
		if !isExpected || rs.partitionWithNews(key, present.ID, max(o.Offset, o.Counted)) == nil {
			continue
		}
		if t.Why.NeverCommitted() {
			rs.listDeletedInDoubt(key, t.AssumedPair(present, o, rs.snapshot.At), part)
			continue
		}
		const hasReturned = false
		found := t.ExpiredPair(present, o).DeletedSinceExpiry(part.State.Log(), hasReturned, rs.snapshot.At)
		if t.IsRecreated(present) {
			markNotExpired(found)
		}
		rs.recordLosses(key, &model.Group{}, found)
	}
}

// standingOfRemembered is standingOf for the newest loss of a pair on a remembered topic.
func (rs *Set) standingOfRemembered(r *losses.Record, t *remembered.Topic) (atGap, unfollowed bool) {
	if !rs.followsRemembered(r.Group, t) {
		return false, r.Uncounted > 0
	}
	o, isExpected := t.OffsetOn(rs.snapshot.Topics[r.Topic], r.Partition)
	return isExpected && o.Offset <= r.Deleted.To, false
}

// IndexOfRemembered returns an index with the pairs of one remembered group, which it builds from the offsets. The index has no
// lists by partition.
func (rs *Set) IndexOfRemembered(g *remembered.Group) *Index {
	x := &Index{Groups: rs.groups, Turns: rs.turns, FirstPoll: rs.firstPoll, Polled: rs.snapshot.Started}
	neverJoined := rs.groups.NeverJoined(g.Name)
	if rs.groups.Get(g.Name) == nil {
		x.Groups, neverJoined = expiry.NewGroups(), g.LastMembers == 0
		x.Groups.Restore(historyOf(g))
		x.Groups.KeepExpired(g.Name, rs.snapshot.At)
	}
	for i := range g.Topics {
		t := &g.Topics[i]
		present, required := rs.snapshot.Topics[t.Name], rs.rules.mustRead(model.ReaderKey{Group: g.Name, Topic: t.Name})
		for _, part := range rs.logs.Topic(t.Name) {
			if o, isExpected := t.OffsetOn(present, part.Key.Partition); isExpected {
				e := Entry{Group: x.Groups.Get(g.Name), Part: part, Pair: rs.pairToPlan(t, o), Required: required, NeverJoined: neverJoined}
				e.Unsubscribed = pairstate.Unsubscribed(e.Group, t.Name)
				if e.Pair.LooksRetired() && !required {
					e.GivenUp = e.Pair
				}
				x.Entries = append(x.Entries, e)
			}
		}
	}
	return x
}

// pairToPlan returns the pair from which the plan for a remembered offset is made.
func (rs *Set) pairToPlan(t *remembered.Topic, o remembered.Offset) *pairstate.Pair {
	present := rs.snapshot.Topics[t.Name]
	if !o.Assumed {
		return t.ExpiredPair(present, o)
	}
	pair := t.AssumedPair(present, o, rs.snapshot.At)
	pair.ObserveCommitOnTopic() // The plan starts from the assumed offset, and itself says if the group may never commit.
	return pair
}
