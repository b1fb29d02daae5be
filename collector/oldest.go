package collector

import (
	"time"

	"kafka-retention-exporter/model"
)

// oldestAsk is what was known of a partition when its oldest record was asked for.
type oldestAsk struct {
	at    time.Time
	start model.Offset
	empty bool
	found bool
}

// readOldest reads the stamp of the record at the log start, which ListOffsets by time 0 answers
// with the right to describe alone. Records do not change, so a partition is asked again only
// when its log start moved, or when it was empty and is no more. Where a log that has records
// gave none (no stamps, or broker.md 9.2), the broker scans a segment in vain each time: that is
// repeated with the sizes.
//
// A tiered partition is not asked: its oldest record is known only if a caller of RecordTimes needed it.
// A topic whose settings are refused may be tiered, so it is asked within the budget for remote lookups.
func (p *poll) readOldest() {
	var asks []offsetAsk
	var remote []remoteLookup
	for a := range p.allAt(timeOldest) {
		switch part, topic := p.parts[a.key], p.topics[a.key.Topic]; {
		case !p.wantsOldest(part):
		case !mayReadRemote(*topic):
			asks = append(asks, a)
		case topic.Unreadable && len(topic.Settings) == 0 && p.online(part):
			remote = append(remote, remoteLookup{TimeQuestion: model.TimeQuestion{Key: a.key, At: timeOldest}, log: leaderLogOf(part), now: p.now})
		}
	}
	p.askLeaders(model.StageTimes, asks, func(part *model.Partition, a offsetAnswer) {
		p.setOldest(part, model.ReadAt(stamped(a), a.read))
	})
	p.askRemote(remote)
	for key, oldest := range p.c.memory.remoteOldest {
		if part := p.parts[key]; part != nil {
			p.setOldest(part, oldest)
		}
	}
	clear(p.c.memory.remoteOldest)
}

func (p *poll) setOldest(part *model.Partition, oldest model.Read[model.Stamped]) {
	part.Oldest = oldest
	record, _ := oldest.Get()
	start, _ := part.LogStart.Get()
	end, _ := part.End.Get()
	if !record.Found || record.Offset >= start { // else it was deleted since the lookup
		p.c.memory.oldest[part.Key] = oldestAsk{time.Now(), start, start == end, record.Found}
	}
}

func (p *poll) wantsOldest(part *model.Partition) bool {
	start, started := part.LogStart.Get() // one that rests has not been seen to move
	end, ended := part.End.FreshSince(p.started)
	if !started || !ended {
		return false
	}
	last, asked := p.c.memory.oldest[part.Key]
	switch {
	case !asked, last.start != start, last.empty && start < end:
		return true
	case last.found || last.empty:
		return false
	}
	return due(last.at, p.c.config.SizesEvery)
}

// stamped reads an answer by time; -1 is "no such record".
func stamped(a offsetAnswer) model.Stamped {
	if a.offset < 0 || a.stamp < 0 {
		return model.Stamped{}
	}
	return model.Stamped{Offset: model.Offset(a.offset), Stamp: model.Instant(a.stamp), Found: true}
}
