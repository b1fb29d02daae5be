package collector

import (
	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// readLocalStarts reads the local log start offset of tiered partitions whose log start offset was
// read in this poll.
func (p *poll) readLocalStarts() {
	var queries []offsetQuery
	for _, part := range p.parts.All() {
		leader := p.brokers[part.Leader]
		_, fresh := part.LogStart.FreshSince(p.started)
		if fresh && leader != nil && leader.versions.Supports(platform.LocalLogStart) && p.tiered(part) {
			queries = append(queries, offsetQuery{part.Key, timeLocalStart})
		}
	}
	if len(queries) == 0 {
		return
	}
	p.queryLeaders(model.StageLogStarts, queries, func(part *partition, a offsetResult) {
		part.LocalLogStart = model.ReadAt(model.Offset(a.offset), a.read)
	})
	for _, a := range queries {
		if part := p.parts.Get(a.key); part != nil {
			if _, fresh := part.LocalLogStart.FreshSince(p.started); !fresh {
				part.startDue = true // forces a retry in the next poll
			}
		}
	}
}

// tiered reports whether a partition uses Apache Kafka's tiered storage, rather than none or a vendor's.
func (p *poll) tiered(part *partition) bool {
	t := p.topics[part.Key.Topic]
	if t == nil {
		return false
	}
	settings, ok := t.Settings[part.Leader].Get()
	return ok && settings.Tiered && !settings.Nominal
}
