package collector

import (
	"maps"
	"time"

	"kafka-retention-exporter/model"
)

// readFollowers reads each follower's own log start offset every ReplicasEvery. A broker that does
// not respond is retried in the next poll.
func (p *poll) readFollowers() {
	for _, o := range fanOut(p, p.followerWork(), requestOffsets) {
		if o.err != nil {
			p.problems.add(model.StageReplicas, o.err, scope{broker: o.broker, count: len(o.work.queries)})
			delete(p.c.state.replicasAt, o.broker.id)
			continue
		}
		found := p.resetSticky(model.StageReplicas, o.broker.id)
		for _, a := range o.result {
			if part := p.parts.Get(a.key); part != nil {
				p.applyFollower(found, o.broker, part, a)
			}
		}
	}
}

func (p *poll) followerWork() map[model.BrokerID]offsetWork {
	work, isDue := map[model.BrokerID]offsetWork{}, map[model.BrokerID]bool{}
	for id := range p.brokers {
		if due(p.c.state.replicasAt[id], p.c.config.ReplicasEvery) && !p.lacks(id, model.FollowerOffsets) {
			isDue[id], p.c.state.replicasAt[id] = true, time.Now()
		}
	}
	if len(isDue) == 0 {
		return work
	}
	for _, part := range p.parts.All() {
		for _, id := range part.Replicas {
			if id == part.Leader || !isDue[id] {
				continue
			}
			w := work[id]
			w.replica = replicaDebugging
			w.queries = append(w.queries, offsetQuery{part.Key, timeEarliest})
			work[id] = w
		}
	}
	return work
}

// applyFollower stores a follower's log start offset. An error code makes it unknown.
func (p *poll) applyFollower(found *problems, b *brokerClient, part *partition, a offsetResult) {
	starts := maps.Clone(part.FollowerLogStart)
	if starts == nil {
		starts = map[model.BrokerID]model.Read[model.Offset]{}
	}
	if a.code == 0 {
		starts[b.id] = model.ReadAt(model.Offset(a.offset), a.read)
	} else {
		delete(starts, b.id)
		found.addCode(model.StageReplicas, a.code, scope{broker: b, topic: part.Key.Topic})
	}
	part.FollowerLogStart = starts
}
