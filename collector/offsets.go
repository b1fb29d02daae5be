package collector

import (
	"maps"
	"slices"
	"time"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// offsetReader sends ListOffsets to leaders and followers, and sets the offsets of the partitions.
type offsetReader struct {
	config   *Config
	brokers  *brokerInfo
	topology *topology

	followersAt map[model.BrokerID]time.Time // the last read of a broker's follower replicas
}

func (off *offsetReader) prune(s *model.Snapshot) { retainKeys(off.followersAt, s.Brokers) }

// readLogStarts reads the log start offsets that are due by the read schedule, new, invalidated, or
// needed for a size.
func (off *offsetReader) readLogStarts(p *poll, schedule *model.ReadSchedule) {
	var parts []*partition
	for _, part := range off.topology.parts.All() {
		part.startDue = logStartDue(part, schedule, p.started)
		if part.startDue {
			parts = append(parts, part)
		}
	}
	off.queryLogStarts(p, parts, off.topology.internal.addLogStarts)
}

// renewLogStarts reads the log start offsets of fast brokers again after a long wait for a slow one. A deletion and a reset could
// otherwise both lie between the reads of a log start and of a committed offset.
func (off *offsetReader) renewLogStarts(p *poll) {
	var parts []*partition
	now := p.now()
	for _, part := range off.topology.parts.All() {
		readAt, _ := part.LogStart.At()
		hasWaitedLong := readAt >= p.started && now.Sub(readAt).Duration() > p.budget
		if leader := p.brokers[part.Leader]; hasWaitedLong && leader != nil && leader.failed == nil && leader.budget > 0 {
			parts = append(parts, part)
		}
	}
	off.queryLogStarts(p, parts, nil)
}

func (off *offsetReader) queryLogStarts(p *poll, parts []*partition, extend extension) {
	off.queryLeaders(p, model.StageLogStarts, parts, timeEarliest, extend, func(part *partition, a offsetResult) {
		if !p.checkOffset(model.StageLogStarts, a) {
			return
		}
		part.LogStart = model.ReadAt(model.Offset(a.offset), a.read)
		part.startDue = false
	})
}

// logStartDue ignores the schedule if the clock was set back since the last read.
func logStartDue(part *partition, schedule *model.ReadSchedule, now model.Instant) bool {
	at, read := part.LogStart.At()
	return !read || at > now || part.startDue || !schedule.DefersLogStart(part.Key, now)
}

// confirmDeferredLogStarts marks deferred log start offsets as current if the leader returned the partition's
// high watermark in this poll.
func (off *offsetReader) confirmDeferredLogStarts(p *poll) {
	for _, part := range off.topology.parts.All() {
		if _, ok := part.End.FreshSince(p.started); ok && !part.startDue {
			at, _ := part.End.At()
			part.LogStartHolds = model.Known(at)
		}
	}
}

// readEnds reads the high watermark of every partition. One that decreased means a recreated topic or
// an unclean election, so metadata is refreshed at once.
func (off *offsetReader) readEnds(p *poll) {
	decreased := false
	off.queryLeaders(p, model.StageEnds, off.topology.parts.All(), timeLatest, off.topology.internal.addEnds, func(part *partition, a offsetResult) {
		if !p.checkOffset(model.StageEnds, a) {
			return
		}
		if before, known := part.End.Get(); known && model.Offset(a.offset) < before {
			part.startDue, decreased = true, true
		}
		part.End = model.ReadAt(model.Offset(a.offset), a.read)
	})
	valid := off.validateEnds(p)
	if decreased || !valid {
		off.topology.invalidate()
		off.topology.refresh(p)
	}
}

// readLastStable reads the last stable offsets that the read schedule asks for. It must follow readEnds, so that only
// an open transaction puts one below the high watermark. After a failure the previous value stays, and no problem is
// added: no forecast depends on it.
func (off *offsetReader) readLastStable(p *poll, schedule *model.ReadSchedule) {
	work, _ := p.byLeader(off.topology.partitionsOf(slices.Collect(maps.Keys(schedule.LastStable))), timeLatest)
	for _, w := range work {
		w.isolation = readCommitted
	}
	for _, o := range fanOutIsolated(p, work, requestOffsets) {
		for a := range o.result.all {
			if part := off.topology.parts.Get(a.key); part != nil && a.code == 0 && a.offset >= 0 {
				part.LastStable = model.ReadAt(model.Offset(a.offset), a.read)
			}
		}
	}
}

// checkOffset rejects a negative offset that came without an error code, and adds a problem.
func (p *poll) checkOffset(stage model.Stage, a offsetResult) bool {
	if a.offset < 0 {
		p.problems.addCause(stage, causeMissing, "the response has no offset", scope{broker: p.brokers[a.broker], topic: a.key.Topic})
	}
	return a.offset >= 0
}

// validateEnds returns false if a new high watermark is below the log start offset. A new leader then
// returned a stale value for either, and both are discarded.
func (off *offsetReader) validateEnds(p *poll) bool {
	valid := true
	for _, part := range off.topology.parts.All() {
		end, fresh := part.End.FreshSince(p.started)
		if start, known := part.LogStart.Get(); fresh && known && start > end {
			p.discardOffsets(part)
			valid = false
		}
	}
	return valid
}

// discardOffsets restores a partition's offsets and size from the previous snapshot, and adds a problem.
func (p *poll) discardOffsets(part *partition) {
	old, ok := p.before.Partitions.Lookup(part.Key)
	if !ok || old.TopicID != part.TopicID {
		old = model.Partition{}
	}
	part.LogStart, part.End, part.Size = old.LogStart, old.End, old.Size
	part.startDue = true
	p.problems.addCause(model.StageEnds, causeStartAboveEnd, "the leader returned a log start offset above the high watermark", scope{broker: p.brokers[part.Leader], topic: part.Key.Topic})
}

// readLocalStarts reads the local log start offset of tiered partitions whose log start offset was
// read in this poll.
func (off *offsetReader) readLocalStarts(p *poll) {
	var parts []*partition
	for _, part := range off.topology.parts.All() {
		if _, fresh := part.LogStart.FreshSince(p.started); !fresh {
			continue
		}
		leader := p.brokers[part.Leader]
		settings, _ := off.topology.leaderSettings(part).Get()
		tiered := settings.Tiered && !settings.Nominal // as in Apache Kafka, not by a vendor
		if tiered && leader != nil && leader.versions.Supports(platform.LocalLogStart) {
			parts = append(parts, part)
		}
	}
	off.queryLeaders(p, model.StageLogStarts, parts, timeLocalStart, nil, func(part *partition, a offsetResult) {
		part.LocalLogStart = model.ReadAt(model.Offset(a.offset), a.read)
	})
	for _, part := range parts {
		if _, fresh := part.LocalLogStart.FreshSince(p.started); !fresh {
			part.startDue = true // forces a retry in the next poll
		}
	}
}

// readFollowers reads each follower's own log start offset every ReplicasEvery. A broker that does
// not respond is retried in the next poll.
func (off *offsetReader) readFollowers(p *poll) {
	for _, o := range fanOut(p, off.followerWork(p), requestOffsets) {
		if o.err != nil {
			p.problems.add(model.StageReplicas, o.err, scope{broker: o.broker, count: len(o.work.partitions)})
			delete(off.followersAt, o.broker.id)
			continue
		}
		found := p.sticky.reset(model.StageReplicas, o.broker.id)
		for a := range o.result.all {
			if part := off.topology.parts.Get(a.key); part != nil {
				applyFollower(found, o.broker, part, a)
			}
		}
	}
}

func (off *offsetReader) followerWork(p *poll) map[model.BrokerID]*offsetWork {
	work, isDue := map[model.BrokerID]*offsetWork{}, map[model.BrokerID]bool{}
	for id := range p.brokers {
		if due(off.followersAt[id], off.config.ReplicasEvery) && !off.brokers.lacks(id, model.FollowerOffsets) {
			isDue[id], off.followersAt[id] = true, time.Now()
		}
	}
	if len(isDue) == 0 {
		return work
	}
	for _, part := range off.topology.parts.All() {
		for _, id := range part.Replicas {
			if id != part.Leader && isDue[id] {
				w := p.workFor(work, id, 0)
				w.replica = replicaDebugging
				w.add(part.Key, timeEarliest)
			}
		}
	}
	return work
}

// applyFollower stores a follower's log start offset. An error code makes it unknown.
func applyFollower(found *problems, b *brokerClient, part *partition, a offsetResult) {
	if a.code == 0 {
		part.FollowerLogStart = with(part.FollowerLogStart, b.id, model.ReadAt(model.Offset(a.offset), a.read))
		return
	}
	part.FollowerLogStart = without(part.FollowerLogStart, func(id model.BrokerID) bool { return id == b.id })
	found.addCode(model.StageReplicas, a.code, scope{broker: b, topic: part.Key.Topic})
}
