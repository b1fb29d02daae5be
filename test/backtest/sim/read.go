package sim

import (
	"maps"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// read builds one poll's snapshot in the collector's order: the log start, the committed offsets, the size between two
// reads of the log end, and the log start again. The world's time advances between the reads, by the fraction wait of
// Exporter.Takes in all. A read of offsets or of the size may fail, and its value then stays as in the previous poll.
func (e *exporter) read(w *world, wait float64) *model.Snapshot {
	begin := e.clock(w)
	pause := model.Millis(wait*float64(e.Takes)) / 4
	step := func() { w.advance(w.now.Add(pause)) }

	e.readSettings(w)
	part := e.partition(w)
	sizeDue := e.sizeDue(w)
	start := w.log.Start()
	gotStart := e.readStart(w, &part, sizeDue)
	step()

	e.readGroups(w)
	step()

	endBefore := w.log.End()
	size := w.log.Size()
	produced := w.records.total()
	if gotStart && e.sizeAfterMove(w, start) {
		sizeDue = true
	}
	gotSize := sizeDue && e.succeeds()
	step()

	end := w.log.End()
	gotEnd := e.succeeds()
	if gotEnd {
		e.readEnd(w, &part)
	}
	e.readWide(end, e.clock(w))
	step()

	gotOffsets := gotStart && gotEnd
	e.sized = model.Maybe[model.Bytes]{}
	if gotSize && gotOffsets {
		e.sized = model.Known(produced)
		e.sizedAt = w.now
		read := model.SizeRead{Bytes: size, EndBefore: endBefore, EndAfter: end, LogStart: start, Still: start == w.log.Start()}
		part.Size = model.ReadAt(read, e.clock(w))
		if w.plan.Settings.Tiered { // The simulation has no separate local retention, so both log starts are equal.
			part.LocalLogStart = model.ReadAt(start, e.clock(w))
		}
	}
	e.dropInconsistent(&part)
	e.extendLogStart(&part, begin)
	if gotOffsets && e.oldestOf != start && start < end {
		part.Oldest = model.ReadAt(w.records.firstSince(0, w.log.Start()), e.clock(w))
		e.oldestOf = start
	}
	e.seen = track.Seen{At: begin, Start: start, End: end, Size: size}
	e.readFollower(w, &part)
	e.last = part
	return &model.Snapshot{
		Started: begin, At: e.clock(w), Reached: true,
		Brokers: e.brokers(w), Topics: e.topics(w),
		Partitions: e.partitions(w, part), Groups: e.groups, GroupsSeen: 1,
	}
}

// partition returns the previous poll's partition with the current leader and replicas. If the topic id has changed,
// the earlier readings are dropped. The id is read only every metadataEvery, and after a change of leader.
func (e *exporter) partition(w *world) model.Partition {
	part := e.last
	if e.metaAt == 0 || w.now.Sub(e.metaAt) >= metadataEvery || part.Leader != w.leader {
		e.metaAt, e.topicID = w.now, topicID(w)
	}
	if part.TopicID != e.topicID {
		part = model.Partition{}
		e.oldestOf = -1
		e.sizedAt = 0
		e.followerReadAt = 0
		e.rereadStart = false
	}
	part.Key = key
	part.TopicID = e.topicID
	part.LeaderEpoch = w.epoch
	part.Leader, part.LeaderKnown = w.leader, true
	part.Replicas, part.ISR = []model.BrokerID{leaderID}, []model.BrokerID{leaderID}
	if w.follower != nil {
		part.Replicas, part.ISR = []model.BrokerID{leaderID, followerID}, []model.BrokerID{leaderID, followerID}
	}
	return part
}

func topicID(w *world) model.TopicID { return model.TopicID{1, byte(w.topic)} }

// readSettings reads the topic config from each broker, at most every configsEvery.
func (e *exporter) readSettings(w *world) {
	if e.configAt != 0 && w.now.Sub(e.configAt) < configsEvery && len(e.settings) > 0 {
		return
	}
	e.configAt = w.now
	e.settings = maps.Clone(e.settings)
	for id := range w.nextCheck {
		e.settings[id] = model.ReadAt(w.log.Settings(), e.clock(w))
	}
}

// readFollower reads the follower's log start into part, at most every replicasEvery.
func (e *exporter) readFollower(w *world, part *model.Partition) {
	readRecently := e.followerReadAt != 0 && w.now.Sub(e.followerReadAt) < replicasEvery
	if w.follower == nil || readRecently {
		return
	}
	e.followerReadAt = w.now
	part.FollowerLogStart = map[model.BrokerID]model.Read[model.Offset]{w.other(): model.ReadAt(w.follower.Start(), e.clock(w))}
}

func (e *exporter) brokers(w *world) map[model.BrokerID]model.Broker {
	set := model.BrokerSettings{
		CheckInterval: e.plan.Check, CleanerBackoff: e.plan.Backoff,
		OffsetsRetention: 7 * day, OffsetsCheck: 10 * minute, RemoteTaskMs: remoteTask,
	}
	out := map[model.BrokerID]model.Broker{}
	for id := range w.nextCheck {
		out[id] = model.Broker{ID: id, Up: true, Settings: model.ReadAt(set, e.clock(w))}
	}
	return out
}

func (e *exporter) topics(w *world) map[string]model.Topic {
	return map[string]model.Topic{
		topicName:      {Name: topicName, ID: e.topicID, Partitions: int32(1 + e.plan.Reader.Width), Settings: e.settings},
		neighbourTopic: w.neighbourMetadata(e.clock(w)),
	}
}

// succeeds draws whether a read succeeds.
func (e *exporter) succeeds() bool { return e.random.Float64() >= e.Fails }

// readGroups reads the group and its committed offset. On failure the previous values stay.
func (e *exporter) readGroups(w *world) {
	read := e.succeeds() || e.groups == nil
	e.onOffsetFetch(read)
	if !read {
		e.groups = maps.Clone(e.groups)
		return
	}
	at := e.clock(w)
	g := model.Group{
		Name: groupName, Kind: e.plan.Reader.Kind, State: w.group.groupState(w.now), ProtocolType: e.plan.Reader.Protocol,
		OffsetsRead: model.ReadAt(struct{}{}, at), Offsets: &model.Offsets{},
	}
	if w.group.exists {
		g.Offsets.Put(key, model.ReadAt(model.Commit{Offset: w.group.committed, LeaderEpoch: -1}, at))
	}
	e.groups = map[string]model.Group{groupName: g}
}

// readWide commits the group's Reader.Width further partitions at the log end, so that they have no lag.
func (e *exporter) readWide(end model.Offset, at model.Instant) {
	g := e.groups[groupName]
	g.Offsets = model.OffsetsOf(maps.Collect(g.Offsets.All))
	e.groups[groupName] = g
	for i := range e.plan.Reader.Width {
		g.Offsets.Put(model.PartitionKey{Topic: topicName, Partition: int32(i + 1)}, model.ReadAt(model.Commit{Offset: end, LeaderEpoch: -1}, at))
	}
}

// partitions returns all partitions of the snapshot: the simulated one, Reader.Width copies of it, and each broker's
// neighbour.
func (e *exporter) partitions(w *world, part model.Partition) model.Partitions {
	out := model.PartitionsOf(part)
	for i := range e.plan.Reader.Width {
		k := model.PartitionKey{Topic: topicName, Partition: int32(i + 1)}
		other := part
		other.Key = k
		out.Put(k, other)
	}
	e.readNeighbours(w, out)
	return out
}
