package collector

import (
	"time"

	"kafka-retention-exporter/model"
)

// oldestLookup is a partition's state at the last lookup of its oldest record.
type oldestLookup struct {
	at    time.Time
	start model.Offset
	empty bool
	found bool
}

// readOldest reads the timestamp of the record at the log start, using ListOffsets with timestamp
// 0, which needs only the Describe ACL. It is repeated when the log start advances or an empty log
// gets records. If a non-empty log yields nothing, as with records without timestamps, each attempt
// costs the broker a segment scan, so it is repeated only every SizesEvery.
//
// Tiered partitions are skipped: their oldest record is known only if a caller of RecordTimes
// needed it. A topic with unreadable settings may be tiered, so it uses the budget for remote
// lookups.
func (p *poll) readOldest() {
	var queries []offsetQuery
	var remote []remoteLookup
	for _, part := range p.parts.All() {
		if !p.oldestDue(part) {
			continue
		}
		switch topic := p.topics[part.Key.Topic]; {
		case !mayReadRemote(*topic):
			queries = append(queries, offsetQuery{part.Key, timeOldest})
		case topic.Unreadable && len(topic.Settings) == 0 && p.online(part):
			remote = append(remote, remoteLookup{TimeQuestion: model.TimeQuestion{Key: part.Key, At: timeOldest}, log: leaderLogOf(&part.Partition), now: p.now})
		}
	}
	p.queryLeaders(model.StageTimes, queries, func(part *partition, a offsetResult) {
		p.setOldest(part, model.ReadAt(recordOf(a), a.read))
	})
	p.lookUpRemote(remote)
	for key, oldest := range p.c.state.remoteOldest {
		if part := p.parts.Get(key); part != nil {
			p.setOldest(part, oldest)
		}
	}
	clear(p.c.state.remoteOldest)
}

func (p *poll) setOldest(part *partition, oldest model.Read[model.Stamped]) {
	part.Oldest = oldest
	record, _ := oldest.Get()
	start, _ := part.LogStart.Get()
	end, _ := part.End.Get()
	if !record.Found || record.Offset >= start { // else it was deleted since the lookup
		part.oldestLookup = model.Known(oldestLookup{time.Now(), start, start == end, record.Found})
	}
}

func (p *poll) oldestDue(part *partition) bool {
	start, hasStart := part.LogStart.Get() // may be from an earlier poll if its read is deferred
	end, hasEnd := part.End.FreshSince(p.started)
	if !hasStart || !hasEnd {
		return false
	}
	last, known := part.oldestLookup.Get()
	switch {
	case !known, last.start != start, last.empty && start < end:
		return true
	case last.found || last.empty:
		return false
	}
	return due(last.at, p.c.config.SizesEvery)
}

// recordOf converts the result of a timestamp lookup, in which -1 means no such record.
func recordOf(a offsetResult) model.Stamped {
	if a.offset < 0 || a.timestamp < 0 {
		return model.Stamped{}
	}
	return model.Stamped{Offset: model.Offset(a.offset), Stamp: model.Instant(a.timestamp), Found: true}
}
