package readers

import (
	"iter"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
)

// A group that reads a topic is expected to read every record that polls see arrive there, on any partition. Where it has no
// committed offset, this file gives it an assumed one when the first record arrives.

// arrival is a partition that has grown or appeared since the previous poll.
type arrival struct {
	pairstate.NewRecords
	part *logs.Partition
}

// observeArrivals must run after the logs have been updated, and before the pairs are. It then knows what earlier polls
// have shown of the groups, and a commit in the same poll is judged. previous is nil at the first poll.
func (rs *Set) observeArrivals(previous *model.Snapshot) {
	byTopic := map[string][]arrival{}
	for reader := range rs.mayLackOffsets(previous) {
		if !has(byTopic, reader.Topic) {
			byTopic[reader.Topic] = rs.arrivalsOn(reader.Topic, previous)
		}
		rs.observeArrivalsFor(reader, byTopic[reader.Topic], previous)
		rs.followOlderRecords(reader)
	}
}

// mayLackOffsets returns the groups that had offsets on a topic, but not on every partition that it has now.
func (rs *Set) mayLackOffsets(previous *model.Snapshot) map[model.ReaderKey]bool {
	found := make(map[model.ReaderKey]bool, len(rs.partlyCommitted))
	for _, reader := range rs.partlyCommitted {
		found[reader] = true
	}
	for key, m := range rs.saved.pairs {
		isConsumerOffset := m.Share == nil && m.SourceAt == 0
		if isConsumerOffset && previous == nil && !m.NoCommitOnTopic {
			found[key.Reader()] = true
		}
	}
	if rs.pairs.anyWithoutOffset() {
		for key, pair := range rs.pairs.all {
			if pair.Expired() {
				found[key.Reader()] = true
			}
		}
	}
	if previous != nil && rs.hasNewPartitions(previous) {
		for name, g := range previous.Groups {
			for topic := range g.Offsets.Topics {
				found[model.ReaderKey{Group: name, Topic: topic}] = true
			}
		}
	}
	return found
}

func (rs *Set) hasNewPartitions(previous *model.Snapshot) bool {
	for name, topic := range rs.snapshot.Topics {
		if before := previous.Topics[name].Partitions; 0 < before && before < topic.Partitions {
			return true
		}
	}
	return false
}

func (rs *Set) arrivalsOn(topic string, previous *model.Snapshot) (found []arrival) {
	before := rs.partitionsBefore(topic, previous)
	for _, part := range rs.logs.Topic(topic) {
		log := part.State.Log()
		grewAt, hasGrown := log.HighWatermarks().Rose()
		if part.Key.Partition >= before {
			found = append(found, arrival{pairstate.NewRecords{From: log.Start(), Appeared: true}, part})
		} else if hasGrown && grewAt >= rs.snapshot.Started {
			previousEnd, _, _ := log.HighWatermarks().Around(int64(log.End() - 1))
			found = append(found, arrival{pairstate.NewRecords{From: model.Offset(previousEnd)}, part})
		}
	}
	return found
}

// partitionsBefore returns how many partitions a topic had at the previous poll, or else how many it has now.
func (rs *Set) partitionsBefore(topic string, previous *model.Snapshot) int32 {
	now := rs.snapshot.Topics[topic]
	if previous != nil {
		if before := previous.Topics[topic]; before.ID == now.ID && before.Partitions > 0 {
			return before.Partitions
		}
		return now.Partitions
	}
	// The state file has a history for each partition of that time, unless the exporter watched only some.
	var withHistory int32
	for _, part := range rs.logs.Topic(topic) {
		if firstRead, _, known := part.State.Log().HighWatermarks().First(); known && firstRead < rs.snapshot.Started {
			withHistory = part.Key.Partition + 1
		}
	}
	if withHistory == 0 || rs.snapshot.Beside.IsKnown() {
		return now.Partitions
	}
	return withHistory
}

// observeArrivalsFor passes the arrivals to a group's pairs that have never had an offset.
func (rs *Set) observeArrivalsFor(reader model.ReaderKey, arrivals []arrival, previous *model.Snapshot) {
	var known model.Maybe[evidence]
	for _, a := range arrivals {
		key := reader.Pair(a.part.Key.Partition)
		pair := rs.pairs.get(key)
		if pair != nil && pair.Offset().Known || rs.saved.pairs[key].ID == a.part.State.ID() && has(rs.saved.pairs, key) {
			continue
		}
		if !known.IsKnown() {
			known = model.Known(rs.evidenceOn(reader, previous))
		}
		r := known.Or(evidence{})
		// Without a poll that saw it in use, a group may be a leftover. It is still expected to find an added partition.
		if r.readsWholeTopic && (r.wasSeenInUse || a.Appeared && previous != nil) {
			rs.observeArrival(key, a, r)
		}
	}
}

func (rs *Set) observeArrival(key model.PairKey, a arrival, r evidence) {
	if r.isSaved {
		pair := &pairstate.Pair{}
		pair.ObserveArrival(&a.part.State, a.NewRecords, rs.hasRunningMember(key))
		if r.expiredAt != 0 && !rs.rules.mustRead(key.Reader()) {
			pair.ExpireAssumed(a.part.State.Log(), r.expiredAt, r.dueAt, rs.sendsEpochs(key.Reader()))
		}
		m := pair.Save(key, rs.saved.at)
		m.Ago = rs.saved.at.Sub(max(r.expiredAt, r.readAt))
		rs.saved.pairs[key] = m
		return
	}
	rs.pairWithoutOffset(key, a.part).ObserveArrival(&a.part.State, a.NewRecords, rs.hasRunningMember(key))
}

// hasRunningMember reports whether a member has had a partition since the previous poll.
func (rs *Set) hasRunningMember(key model.PairKey) bool {
	if !rs.groups.HasRunSinceLastPoll(key.Group) {
		return false
	}
	assigned := rs.groups.Get(key.Group).Assigned
	return assigned == nil || assigned.Has(key.PartitionKey)
}

// evidence is what the earlier polls have shown of a group on a topic.
type evidence struct {
	// readsWholeTopic is not set for a group that seems retired, only visits, or need not read. Nor is it for one that never
	// joins and has offsets on only some partitions, which may be all that it reads.
	readsWholeTopic bool
	wasSeenInUse    bool // A poll has seen it with members, or with a new commit.
	isSaved         bool // Its pairs are not tracked at present, but are in Set.saved.
	// readAt is when its offsets were last seen. expiredAt is the same if they have all expired, and otherwise 0.
	readAt, expiredAt model.Instant
	dueAt             model.Instant // dueAt is the earliest time at which the last of them could expire, or 0.
}

func (rs *Set) evidenceOn(reader model.ReaderKey, previous *model.Snapshot) (r evidence) {
	g := rs.groups.Get(reader.Group)
	if g != nil && !usesConsumerOffsets(g) || rs.rules.onlyVisits(reader) || rs.rules.exempts(reader) {
		return r
	}
	r.wasSeenInUse = rs.groups.SeenWithMembers(reader.Group)
	neverJoins := rs.groups.NeverJoined(reader.Group) || g == nil && !r.wasSeenInUse
	offsets, hasLiveOffset := int32(0), false
	for key, pair := range rs.pairsOn(reader) {
		if pair.LooksRetired() && !rs.rules.mustRead(reader) {
			return evidence{}
		}
		if pair.HasOffset() || pair.Expired() {
			offsets++
			hasLiveOffset = hasLiveOffset || pair.HasOffset()
			r.wasSeenInUse = r.wasSeenInUse || !pair.Activity().Inactive
			r.isSaved = has(rs.saved.pairs, key)
			r.readAt = max(r.readAt, pair.ReadAt())
			r.dueAt = max(r.dueAt, pair.Expiry())
		}
	}
	if !hasLiveOffset {
		r.expiredAt = r.readAt
	}
	if previous != nil { // A sidecar has no pairs on the partitions of other brokers.
		offsets = max(offsets, int32(len(previous.Groups[reader.Group].Offsets.Topic(reader.Topic))))
	}
	r.readsWholeTopic = offsets > 0 && (!neverJoins || offsets >= rs.partitionsBefore(reader.Topic, previous))
	return r
}

// pairsOn yields a group's pairs on the present topic of that name. For a saved pair it yields a copy.
func (rs *Set) pairsOn(reader model.ReaderKey) iter.Seq2[model.PairKey, *pairstate.Pair] {
	return func(yield func(model.PairKey, *pairstate.Pair) bool) {
		stored := rs.pairs.find(reader)
		for _, part := range rs.logs.Topic(reader.Topic) {
			key := reader.Pair(part.Key.Partition)
			pair := stored.pair(key.Partition)
			if m, isSaved := rs.saved.pairs[key]; pair == nil && isSaved {
				pair = rs.saved.restore(m)
			}
			if pair != nil && pair.TopicID() == part.State.ID() && !yield(key, pair) {
				return
			}
		}
	}
}

// sendsEpochs reports whether a group's last commit on some partition of a topic had a leader epoch.
func (rs *Set) sendsEpochs(reader model.ReaderKey) bool {
	for _, pair := range rs.pairsOn(reader) {
		if pair.LastCommit().HasEpoch() {
			return true
		}
	}
	return false
}

// commitIntervalOn returns the longest usual time between a group's commits on a partition of a topic, or 0.
func (rs *Set) commitIntervalOn(reader model.ReaderKey) (longest model.Millis) {
	for _, pair := range rs.pairsOn(reader) {
		longest = max(longest, pair.Consumer().CommitInterval())
	}
	return longest
}
