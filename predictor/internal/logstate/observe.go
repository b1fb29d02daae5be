package logstate

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// ObserveTopic starts over, and returns true, if the topic was re-created. Call it before Observe.
func (p *Partition) ObserveTopic(id model.TopicID) (recreated bool) {
	if recreated = p.id != id && p.id != (model.TopicID{}); recreated {
		*p = Partition{previous: &DeletedLog{p.id, p.log.Start(), p.log.End()}, log: history.New(p.log.Poll()), peak: p.peak.ForNewTopic()}
	}
	p.id = id
	return recreated
}

// Observe takes one poll. It returns the log start advance since the previous read, or nil.
func (p *Partition) Observe(s *model.Snapshot, f *model.Partition, timings checktime.Brokers, cache SettingsCache) (advance *Advance) {
	l := &p.log
	restoredAt, _ := l.EndRead().At() // if p.restored
	p.observeLeader(f)
	leader := p.leader.ID.Or(f.Leader) // the last one, while there is none
	broker := brokerOf(s, f, leader)
	p.observeSettings(cache.resolve(s.Topics[f.Key.Topic], f.Leader, broker, l.Settings()), s.At)
	set := l.Settings()
	plain := l.HasSettings() && !set.Policy.Compacts() && !set.Tiered && !set.Nominal
	p.checks = checktime.Checks{Interval: retention.CheckInterval(broker, set)}
	if plain {
		p.checks.Timing = timings.Of(leader)
	} else if set.Nominal {
		p.checks.Interval = 0
	}
	start, hasStart := f.LogStart.FreshSince(s.Started)
	end, hasEnd := f.End.FreshSince(s.Started)
	consistent := !hasStart || !hasEnd || start <= end // otherwise different leaders responded
	if p.leaderChanged && hasStart && consistent {
		p.forgetReplica()
	}
	if stable, ok := f.LastStable.FreshSince(s.Started); ok {
		// Below the previous poll's high watermark, so that the usual short transactions do not count.
		p.stable, p.inTransaction = stable, stable < l.End()
	}
	if hasEnd && consistent {
		p.observeEnd(f.End)
	}
	if hasStart && consistent {
		advance = p.observeStart(f.LogStart, s.At)
	}
	p.startAsOf = model.MaybeOf(f.LogStartAsOf()).Or(p.startAsOf)
	p.observeSize(f, s.Started)
	if p.restored && s.At.Sub(restoredAt) < retention.MaxSavedAge {
		l.KeepSavedSize(restoredAt)
	}
	p.restored = false
	p.observeOldest(f.Oldest)
	p.lookups.ObserveTiering(l, f.LocalLogStart)
	p.arrivals = p.arrivals.Update(l, f.Oldest)
	if p.appends != nil {
		p.appends = p.appends.Update(l)
	}
	l.UpdateDelay()
	p.segments.Extend(l, s.At)

	p.leader.Files = nil
	if files := leaderFiles(s, f); files != nil && plain {
		p.leader.Files = files
		p.segments.ObserveFiles(files.Segments)
	}
	if advance != nil { // this poll's size is known by now
		advance.Full = advance.Full || isFull(l)
	}
	return advance
}

// Learn takes the result of a timestamp lookup made after poll s.
func (p *Partition) Learn(s *model.Snapshot, a model.TimeAnswer) {
	if p.lookups.Learn(&p.log, &p.segments, a, s.Started) {
		p.log.UpdateDelay()
		p.segments.Extend(&p.log, s.At)
		if p.lookups.Deferred() {
			p.peak.ObserveTimestamps(&p.log)
		}
	}
}

// PlanFloorLookups adds the lookups that tighten the floors of the committed offsets. it is scratch memory.
func (p *Partition) PlanFloorLookups(it *bounds.Iterator) {
	if p.leader.Files == nil {
		it.Reset(&p.log, &p.segments, &p.bounds)
		p.lookups.AddSegmentEnds(it)
	}
}

// brokerOf returns the leader. Until its settings are read, it has those of another replica.
func brokerOf(s *model.Snapshot, f *model.Partition, leader model.BrokerID) model.Broker {
	b := s.Brokers[leader]
	for _, id := range f.Replicas {
		if _, read := b.Settings.Get(); read {
			break
		}
		b.Settings = s.Brokers[id].Settings
	}
	return b
}

func (p *Partition) observeLeader(f *model.Partition) {
	if !f.LeaderKnown {
		return
	}
	changed := p.leader.ID != model.Known(f.Leader)
	if changed && p.leader.ID.IsKnown() {
		p.leaderChanged = true
		p.bounds.Invalidate()
	}
	// If an epoch was skipped, another broker may have led in between.
	if len(f.Replicas) > 1 && (changed || f.LeaderEpoch > p.leader.Epoch+1) {
		p.bounds.ObserveElection()
	}
	p.leader.ID, p.leader.Epoch = model.Known(f.Leader), f.LeaderEpoch
}

// forgetReplica drops what differs between replicas, which is their segments. They hold the same bytes, so the
// history of the traffic stays.
func (p *Partition) forgetReplica() {
	p.leaderChanged = false
	p.log.Bytes().Move()
	p.segments.ChangeReplica()
	p.bounds.Invalidate()
}

func (p *Partition) observeSettings(set *model.Settings, at model.Instant) {
	old, known := p.log.Settings(), p.log.HasSettings()
	p.log.Configure(set)
	if set != nil && set != old && *set != *old {
		p.settingsSince = at
	}
	if known && !retention.Sized(old) { // retention.bytes may just have been set
		p.peak.ObserveTimestamps(&p.log)
	}
	if known && set != nil && p.segments.ObserveSettings(&p.log, old) {
		p.bounds.Invalidate()
	}
}

func (p *Partition) observeEnd(r model.Read[model.Offset]) {
	end, _ := r.Get()
	if end < p.log.End() { // truncated
		p.forgetReplica()
		p.lookups.ForgetResults()
		p.arrivals, p.traffic = nil, nil
	}
	p.bounds.ObserveEnd(&p.log, end)
	p.segments.ObserveEnd(end)
	p.log.ObserveEnd(r)
}

func (p *Partition) observeStart(r model.Read[model.Offset], now model.Instant) (advance *Advance) {
	l := &p.log
	old, known := l.StartRead().Get()
	previousRead, _ := l.StartRead().At()
	l.ObserveStart(r)
	if !known || l.Start() != old {
		p.startSince, _ = r.At()
	}
	restart := !known || len(p.Bases().All()) == 0 || l.Start() < old
	if known && l.Start() > old {
		due := !restart && wasDue(l, p.checks.BrokerTime(p.startSince))
		if due {
			p.checks.Observe(deletion(l, previousRead, p.startSince))
			p.bounds.Validate(l, &p.segments)
			p.compacted.ObserveAdvance(l, now)
		}
		emptied := l.Start() >= l.End() // says nothing about bases
		advance = &Advance{
			To: l.Start(), After: previousRead, Until: now, Check: p.checks.Between(previousRead, now), Due: due, Full: isFull(l),
			NearBase: !emptied && p.Bases().Near(l.Start()), AtBase: slices.Contains(p.Bases().All(), l.Start()), Emptied: emptied,
		}
	}
	if restart {
		p.segments.Restart(l.Start(), false)
	} else if advance != nil {
		p.segments.ObserveAdvance(l, advance.Due, now)
	}
	p.segments.ObserveOldest(l)
	l.Times().Trim(l.Start())
	return advance
}

func (p *Partition) observeSize(f *model.Partition, polled model.Instant) {
	l := &p.log
	size, ok := f.Size.FreshSince(polled)
	switch remote, reported := size.Remote.Get(); {
	case !l.Settings().Tiered:
		p.remote = nil
	case reported && size.Still:
		if p.remote == nil {
			p.remote = &remoteSize{}
			l.Bytes().Move() // the difference from earlier sizes is no traffic
		}
		size.Bytes = p.remote.whole(size, remote)
	default: // the size is that of the local segments
		local, fresh := f.LocalLogStart.FreshSince(polled)
		size.LogStart, ok = max(size.LogStart, local), ok && fresh
	}
	if ok && p.segments.DetectDeleteRecords(l.Bytes(), size) {
		p.bounds.Invalidate()
	}
	if !ok || !p.segments.ObserveSize(l, size) {
		return
	}
	if total, ok := l.Bytes().Total(); ok {
		if old, _, known := l.Volume().Last(); known {
			p.bounds.ObserveAppended(total - model.Bytes(old))
		}
		at, _ := f.Size.At()
		l.Volume().Add(at, int64(total))
		p.peak.Observe(l)
		p.traffic = p.traffic.Update(l)
	}
}

func (p *Partition) observeOldest(r model.Read[model.Stamped]) {
	oldest, ok := r.Get()
	if start, known := p.log.StartRead().Get(); !ok || !known || oldest.Offset < start {
		return
	}
	p.log.Times().LearnOldest(oldest)
	p.segments.ObserveOldest(&p.log)
	if p.log.Settings().Policy.Compacts() { // the cleaner has removed all before it
		p.compacted = p.compacted.WithOldest(oldest)
		p.log.Times().Trim(oldest.Offset)
	}
}

// leaderFiles returns the leader's files if this poll read them. Files that differ from its responses are a copy.
func leaderFiles(s *model.Snapshot, f *model.Partition) *model.LocalReplica {
	broker, ok := s.Local.FreshSince(s.Started)
	if !ok || !f.LeaderKnown || broker.ID != f.Leader {
		return nil
	}
	if r := broker.Replicas[f.Key]; r != nil && len(r.Segments) > 0 && r.TopicID == f.TopicID && !r.Differs.IsKnown() {
		return r
	}
	return nil
}
