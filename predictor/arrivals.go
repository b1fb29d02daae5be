package predictor

import (
	"iter"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// A group that reads a topic is expected to read every record that polls see arrive there, on any partition. Where it has no
// committed offset, this file gives it an assumed one when the first record arrives.

// arrival is a partition that has grown or appeared since the previous poll.
type arrival struct {
	pairstate.NewRecords
	part *partition
}

// observeArrivals must run after the logs have been updated, and before the pairs are. It then knows what earlier polls
// have shown of the groups, and a commit in the same poll is judged. previous is nil at the first poll.
func (p *Predictor) observeArrivals(previous *model.Snapshot) {
	byTopic := map[string][]arrival{}
	for gt := range p.mayLackOffsets(previous) {
		if !has(byTopic, gt.topic) {
			byTopic[gt.topic] = p.arrivalsOn(gt.topic, previous)
		}
		p.observeArrivalsFor(gt, byTopic[gt.topic], previous)
	}
}

// mayLackOffsets returns the groups that had offsets on a topic, but not on every partition that it has now.
func (p *Predictor) mayLackOffsets(previous *model.Snapshot) map[groupTopic]bool {
	found := make(map[groupTopic]bool, len(p.partlyCommitted))
	for _, gt := range p.partlyCommitted {
		found[gt] = true
	}
	for key, m := range p.saved.pairs {
		isConsumerOffset := m.Share == nil && m.SourceAt == 0
		if isConsumerOffset && previous == nil || p.followsSaved(key, &m) {
			found[groupTopicOf(key)] = true
		}
	}
	if p.pairs.anyWithoutOffset() {
		for key, pair := range p.pairs.all {
			if pair.Expired() {
				found[groupTopicOf(key)] = true
			}
		}
	}
	if previous != nil && p.hasNewPartitions(previous) {
		for name, g := range previous.Groups {
			for topic := range g.Offsets.Topics {
				found[groupTopic{name, topic}] = true
			}
		}
	}
	return found
}

func (p *Predictor) hasNewPartitions(previous *model.Snapshot) bool {
	for name, topic := range p.snapshot.Topics {
		if before := previous.Topics[name].Partitions; 0 < before && before < topic.Partitions {
			return true
		}
	}
	return false
}

func (p *Predictor) arrivalsOn(topic string, previous *model.Snapshot) (found []arrival) {
	before := p.partitionsBefore(topic, previous)
	for _, part := range p.partitions.Topic(topic) {
		log := part.state.Log()
		grewAt, hasGrown := log.HighWatermarks().Rose()
		if part.key.Partition >= before {
			found = append(found, arrival{pairstate.NewRecords{From: log.Start(), Appeared: true}, part})
		} else if hasGrown && grewAt >= p.snapshot.Started {
			previousEnd, _, _ := log.HighWatermarks().Around(int64(log.End() - 1))
			found = append(found, arrival{pairstate.NewRecords{From: model.Offset(previousEnd)}, part})
		}
	}
	return found
}

// partitionsBefore returns how many partitions a topic had at the previous poll, or else how many it has now.
func (p *Predictor) partitionsBefore(topic string, previous *model.Snapshot) int32 {
	now := p.snapshot.Topics[topic]
	if previous != nil {
		if before := previous.Topics[topic]; before.ID == now.ID && before.Partitions > 0 {
			return before.Partitions
		}
		return now.Partitions
	}
	// The state file has a history for each partition of that time, unless the exporter watched only some.
	var withHistory int32
	for _, part := range p.partitions.Topic(topic) {
		if firstRead, _, known := part.state.Log().HighWatermarks().First(); known && firstRead < p.snapshot.Started {
			withHistory = part.key.Partition + 1
		}
	}
	if withHistory == 0 || p.snapshot.Beside.IsKnown() {
		return now.Partitions
	}
	return withHistory
}

// observeArrivalsFor passes the arrivals to a group's pairs that have never had an offset.
func (p *Predictor) observeArrivalsFor(gt groupTopic, arrivals []arrival, previous *model.Snapshot) {
	var reader model.Maybe[readerOfTopic]
	for _, a := range arrivals {
		key := gt.pairKey(a.part)
		pair := p.pairs.get(key)
		if pair != nil && pair.Offset().Known || p.saved.pairs[key].ID == a.part.state.ID() && has(p.saved.pairs, key) {
			continue
		}
		if !reader.IsKnown() {
			reader = model.Known(p.readerOf(gt, previous))
		}
		r := reader.Or(readerOfTopic{})
		// Without a poll that saw it in use, a group may be a leftover. It is still expected to find an added partition.
		if r.readsWholeTopic && (r.wasSeenInUse || a.Appeared && previous != nil) {
			p.observeArrival(key, a, r)
		}
	}
}

func (p *Predictor) observeArrival(key model.PairKey, a arrival, r readerOfTopic) {
	if r.isSaved {
		pair := &pairstate.Pair{}
		pair.ObserveArrival(&a.part.state, a.NewRecords, p.hasRunningMember(key))
		if r.expiredAt != 0 && !p.rules.mustRead(groupTopicOf(key)) {
			pair.ExpireAssumed(a.part.state.Log(), r.expiredAt, r.dueAt)
		}
		m := pair.Save(key, p.saved.at)
		m.Ago = p.saved.at.Sub(max(r.expiredAt, r.readAt))
		p.saved.pairs[key] = m
		return
	}
	p.pairWithoutOffset(key, a.part).ObserveArrival(&a.part.state, a.NewRecords, p.hasRunningMember(key))
}

// hasRunningMember reports whether a member has had a partition since the previous poll.
func (p *Predictor) hasRunningMember(key model.PairKey) bool {
	if !p.groups.HasRunSinceLastPoll(key.Group) {
		return false
	}
	assigned := p.groups.Get(key.Group).Assigned
	return assigned == nil || assigned[key.PartitionKey]
}

// readerOfTopic is what the earlier polls have shown of a group on a topic.
type readerOfTopic struct {
	// readsWholeTopic is not set for a group that seems retired, only visits, or need not read. Nor is it for one that never
	// joins and has offsets on only some partitions, which may be all that it reads.
	readsWholeTopic bool
	wasSeenInUse    bool // A poll has seen it with members, or with a new commit.
	isSaved         bool // Its pairs are not tracked at present, but are in Predictor.saved.
	// readAt is when its offsets were last seen. expiredAt is the same if they have all expired, and otherwise 0.
	readAt, expiredAt model.Instant
	dueAt             model.Instant // dueAt is the earliest time at which the last of them could expire, or 0.
}

func (p *Predictor) readerOf(gt groupTopic, previous *model.Snapshot) (r readerOfTopic) {
	g := p.groups.Get(gt.group)
	if g != nil && !usesConsumerOffsets(g) || p.rules.onlyVisits(gt) || p.rules.exempts(gt) {
		return r
	}
	r.wasSeenInUse = p.groups.SeenWithMembers(gt.group)
	neverJoins := p.groups.NeverJoined(gt.group) || g == nil && !r.wasSeenInUse
	offsets, hasLiveOffset := int32(0), false
	for key, pair := range p.pairsOn(gt) {
		if pair.LooksRetired() && !p.rules.mustRead(gt) {
			return readerOfTopic{}
		}
		if pair.HasOffset() || pair.Expired() {
			offsets++
			hasLiveOffset = hasLiveOffset || pair.HasOffset()
			r.wasSeenInUse = r.wasSeenInUse || !pair.Activity().Inactive
			r.isSaved = has(p.saved.pairs, key)
			r.readAt = max(r.readAt, pair.Offset().ReadAt)
			r.dueAt = max(r.dueAt, pair.Expiry())
		}
	}
	if !hasLiveOffset {
		r.expiredAt = r.readAt
	}
	if previous != nil { // A sidecar has no pairs on the partitions of other brokers.
		offsets = max(offsets, int32(len(previous.Groups[gt.group].Offsets.Topic(gt.topic))))
	}
	r.readsWholeTopic = offsets > 0 && (!neverJoins || offsets >= p.partitionsBefore(gt.topic, previous))
	return r
}

// pairsOn yields a group's pairs on the present topic of that name. For a saved pair it yields a copy.
func (p *Predictor) pairsOn(gt groupTopic) iter.Seq2[model.PairKey, *pairstate.Pair] {
	return func(yield func(model.PairKey, *pairstate.Pair) bool) {
		for _, part := range p.partitions.Topic(gt.topic) {
			key := gt.pairKey(part)
			pair := p.pairs.get(key)
			if m, isSaved := p.saved.pairs[key]; pair == nil && isSaved {
				pair = p.saved.restore(m)
			}
			if pair != nil && pair.Offset().Topic == part.state.ID() && !yield(key, pair) {
				return
			}
		}
	}
}

// commitIntervalOn returns the longest usual time between a group's commits on a partition of a topic, or 0.
func (p *Predictor) commitIntervalOn(gt groupTopic) (longest model.Millis) {
	for _, pair := range p.pairsOn(gt) {
		longest = max(longest, pair.Consumer().CommitInterval())
	}
	return longest
}
