package collector

import (
	"maps"
	"time"

	"kafka-retention-exporter/model"
)

// sizePlan lists the partitions whose size a poll reads. It is made first, because each size needs
// a log start offset from the same poll.
type sizePlan struct {
	wanted []model.PartitionKey // may repeat
	all    bool
}

// planSizes selects all partitions every SizesEvery, new ones at once, and others as the read
// schedule says. It skips brokers whose DescribeLogDirs failed recently.
func (p *poll) planSizes() sizePlan {
	plan := sizePlan{all: due(p.c.state.sizesAt, p.c.config.SizesEvery)}
	if plan.all {
		p.c.state.sizesAt = time.Now()
	}
	for _, part := range p.parts.All() {
		if !p.online(part) || p.dirsPaused(part.Leader) {
			continue
		}
		at, sized := part.Size.At()
		sized = sized && at <= p.started // otherwise the clock was set back
		needed := p.sizeLimited(part) && !p.c.state.schedule.SizeRests(part.Key, p.started) || p.c.state.schedule.SizesNow[part.Key]
		_, failed := p.c.state.dirsFailedAt[part.Leader]
		if plan.all || !sized || needed || failed {
			plan.wanted, part.startDue = append(plan.wanted, part.Key), true
		}
	}
	return plan
}

// addAdvanced adds the partitions with retention.bytes whose log start just advanced: their size is
// then exactly the bytes from a known segment base.
func (p *poll) addAdvanced(plan sizePlan) sizePlan {
	if plan.all {
		return plan
	}
	for _, part := range p.parts.All() {
		start, fresh := part.LogStart.FreshSince(p.started)
		if !fresh || !p.sizeLimited(part) {
			continue
		}
		before, known := p.before.Partitions[part.Key].LogStart.Get()
		if known && start != before && p.online(part) && !p.dirsPaused(part.Leader) {
			plan.wanted = append(plan.wanted, part.Key)
		}
	}
	return plan
}

// readSizes describes the log dirs and then reads high watermarks and log start offsets again,
// which brackets each size.
func (p *poll) readSizes(plan sizePlan) {
	sizes := p.readLogDirs(p.dirsWork(plan.wanted, plan.all))
	ends, starts := make([]offsetQuery, 0, len(sizes)), make([]offsetQuery, 0, len(sizes))
	for _, part := range p.parts.All() {
		if _, sized := sizes[part]; sized {
			ends, starts = append(ends, offsetQuery{part.Key, timeLatest}), append(starts, offsetQuery{part.Key, timeEarliest})
		}
	}
	endsAfter, startsAfter := p.queryBestEffort(ends), p.queryBestEffort(starts)
	for part, size := range sizes {
		end, hasEnd := endsAfter[part.Key]
		start, hasStart := startsAfter[part.Key]
		if hasEnd && hasStart {
			p.applySize(part, size, end, start)
		}
	}
}

// sizeLimited reports whether retention.bytes applies on the partition's leader.
func (p *poll) sizeLimited(part *partition) bool {
	t := p.topics[part.Key.Topic]
	if t == nil {
		return false
	}
	settings, ok := t.Settings[part.Leader].Get()
	_, limited := settings.SizeLimit()
	return ok && limited
}

// applySize stores a size with the offsets that bracket it, and adopts the newer high watermark.
// The newer log start offset is only compared: the snapshot's must be older than its committed
// offsets.
func (p *poll) applySize(part *partition, size model.Read[model.SizeRead], endAfter, startAfter model.Read[model.Offset]) {
	before, hasEnd := part.End.FreshSince(p.started)
	start, hasStart := part.LogStart.FreshSince(p.started)
	after, _ := endAfter.Get()
	if !hasEnd || !hasStart || after < before {
		return
	}
	read, _ := size.Get()
	at, _ := size.At()
	startAgain, _ := startAfter.Get()
	part.End = endAfter
	read.EndBefore, read.EndAfter = before, after
	read.LogStart, read.Still = start, start == startAgain
	part.Size = model.ReadAt(read, at)
}

// dirsPaused reports whether a broker does not offer DescribeLogDirs, or it failed within ConfigsEvery.
// A missing ACL or a hung disk rarely changes between polls.
func (p *poll) dirsPaused(id model.BrokerID) bool {
	at, failed := p.c.state.dirsFailedAt[id]
	return failed && !due(at, p.c.config.ConfigsEvery) || p.lacks(id, model.LogSizes)
}

// applyDirs updates the volumes in the response and keeps the others. It replaces their replica
// lists only if all partitions were requested.
func (p *poll) applyDirs(b *brokerClient, response dirsResponse, everything bool) {
	dirs := maps.Clone(p.dirs[b.id])
	if dirs == nil {
		dirs = map[string]model.Volume{}
	}
	for dir, v := range response.volumes {
		if !everything {
			v.Replicas = dirs[dir].Replicas
		}
		dirs[dir] = v
	}
	p.dirs[b.id] = dirs
}
