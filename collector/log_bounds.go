package collector

import "kafka-retention-exporter/model"

// readLogStarts reads the log start offsets that are due by the read schedule, new, invalidated, or
// needed for a size.
func (p *poll) readLogStarts() {
	var queries []offsetQuery
	for _, part := range p.parts.All() {
		if part.startDue = p.logStartDue(part); part.startDue {
			queries = append(queries, offsetQuery{part.Key, timeEarliest})
		}
	}
	p.queryLeaders(model.StageLogStarts, queries, func(part *partition, a offsetResult) {
		if !p.checkOffset(model.StageLogStarts, a) {
			return
		}
		part.LogStart = model.ReadAt(model.Offset(a.offset), a.read)
		part.startDue = false
	})
}

// logStartDue ignores the schedule if the clock was set back since the last read.
func (p *poll) logStartDue(part *partition) bool {
	at, read := part.LogStart.At()
	return !read || at > p.started || part.startDue || !p.c.state.schedule.LogStartRests(part.Key, p.started)
}

// confirmDeferredLogStarts marks deferred log start offsets as current if the leader returned the partition's
// high watermark in this poll.
func (p *poll) confirmDeferredLogStarts() {
	for _, part := range p.parts.All() {
		if _, ok := part.End.FreshSince(p.started); ok && !part.startDue {
			at, _ := part.End.At()
			part.LogStartHolds = model.Known(at)
		}
	}
}

// readEnds reads the high watermark of every partition. One that decreased means a recreated topic or
// an unclean election, so metadata is refreshed at once.
func (p *poll) readEnds() {
	decreased := false
	p.queryLeaders(model.StageEnds, p.allQueries(timeLatest), func(part *partition, a offsetResult) {
		if !p.checkOffset(model.StageEnds, a) {
			return
		}
		if before, known := part.End.Get(); known && model.Offset(a.offset) < before {
			part.startDue, decreased = true, true
		}
		part.End = model.ReadAt(model.Offset(a.offset), a.read)
	})
	if valid := p.validateEnds(); decreased || !valid {
		p.c.state.metadataDue = true
		p.readMetadata()
	}
}

// readLastStable reads the last stable offsets that the read schedule asks for. It must follow readEnds, so that only
// an open transaction puts one below the high watermark. After a failure the previous value stays, and no problem is
// added: no forecast depends on it.
func (p *poll) readLastStable() {
	var queries []offsetQuery
	for key := range p.c.state.schedule.LastStable {
		queries = append(queries, offsetQuery{key, timeLatest})
	}
	work, _ := p.byLeader(queries)
	for id, w := range work {
		w.isolation = readCommitted
		work[id] = w
	}
	for _, o := range fanOutIsolated(p, work, requestOffsets) {
		for _, a := range o.result {
			if part := p.parts.Get(a.key); part != nil && a.code == 0 && a.offset >= 0 {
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
func (p *poll) validateEnds() bool {
	valid := true
	for _, part := range p.parts.All() {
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
	old, ok := p.before.Partitions[part.Key]
	if !ok || old.TopicID != part.TopicID {
		old = model.Partition{}
	}
	part.LogStart, part.End, part.Size = old.LogStart, old.End, old.Size
	part.startDue = true
	p.problems.addCause(model.StageEnds, causeStartAboveEnd, "the leader returned a log start offset above the high watermark", scope{broker: p.brokers[part.Leader], topic: part.Key.Topic})
}
