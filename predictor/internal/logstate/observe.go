package logstate

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// ObserveTopic records the topic's id, and reports whether the topic was re-created under the same name. In that case
// the partition forgets the old log, apart from its last offsets and its peak traffic. Call it before Observe.
func (p *Partition) ObserveTopic(id model.TopicID) (recreated bool) {
	recreated = p.id != id && p.id != (model.TopicID{})
	if recreated {
		*p = Partition{
			previous: &DeletedLog{p.id, p.log.Start(), p.log.End()},
			log:      history.New(p.log.Poll()),
			peak:     p.peak.ForNewTopic(),
		}
	}
	p.id = id
	return recreated
}

// Observe updates the partition from f, its entry in the snapshot s of one poll. It returns the rise of the log start
// offset since the previous read, or nil if there was none. timings holds when each broker runs its retention checks,
// and cache lets partitions share equal settings.
func (p *Partition) Observe(s *model.Snapshot, f *model.Partition, timings checktime.Brokers, cache SettingsCache) (advance *Advance) {
	l := &p.log
	savedAt, _ := l.EndRead().At() // Just after Restore, the last read of the high watermark has the checkpoint's time.
	p.observeLeader(f)
	leader := p.leader.ID.Or(f.Leader) // While the partition has no leader, this is the last one.
	broker := brokerOf(s, f, leader)
	p.observeSettings(cache.resolve(s.Topics[f.Key.Topic], f.Leader, broker, l.Settings()), s.At)

	set := l.Settings()
	plain := l.HasSettings() && hasPlainRetention(set)
	p.checks = checktime.Checks{Interval: retention.CheckInterval(broker, set)}
	if plain {
		p.checks.Timing = timings.Of(leader)
	} else if set.Nominal {
		p.checks.Interval = 0
	}

	advance = p.observeOffsets(s, f)
	p.observeSize(f, s.Started)
	if p.restored && s.At.Sub(savedAt) < retention.MaxSavedAge {
		l.KeepSavedSize(savedAt)
	}
	p.restored = false
	p.observeOldest(f.Oldest)
	p.lookups.ObserveTiering(l, f.LocalLogStart)
	p.arrivals = p.arrivals.Update(l, f.Oldest)
	if p.appends != nil {
		p.appends = p.appends.Update(l)
	}
	l.UpdateTimestampDelay()
	p.segments.Extend(l, s.At)

	p.leader.Files = nil
	if files := leaderFiles(s, f); files != nil && plain {
		p.leader.Files = files
		p.segments.ObserveFiles(files.Segments)
	}
	if advance != nil && !advance.AtSizeLimit {
		advance.AtSizeLimit = isFull(l) // The size that this poll has read may show what the previous size did not.
	}
	return advance
}

// hasPlainRetention reports whether a topic loses records only through Apache Kafka's periodic check of its local
// segments: it is not compacted, not tiered, and not on a broker with other retention rules.
func hasPlainRetention(set *model.Settings) bool {
	return !set.Policy.Compacts() && !set.Tiered && !set.Nominal
}

// observeOffsets records the log start offset, the high watermark and the last stable offset that a poll has read.
// It returns the rise of the log start offset, or nil if there was none.
func (p *Partition) observeOffsets(s *model.Snapshot, f *model.Partition) (advance *Advance) {
	start, hasStart := f.LogStart.FreshSince(s.Started)
	end, hasEnd := f.End.FreshSince(s.Started)
	if hasStart && hasEnd && start > end { // Different leaders have responded, so neither offset is used.
		hasStart, hasEnd = false, false
	}
	if p.leaderChanged && hasStart { // The new leader has returned its log start offset.
		p.forgetReplica()
	}
	if stable, ok := f.LastStable.FreshSince(s.Started); ok {
		p.stable = stable
		// The comparison is with the previous poll's high watermark, so that the usual short transactions do not count.
		p.inTransaction = stable < p.log.End()
	}
	if hasEnd {
		p.observeEnd(f.End)
	}
	if hasStart {
		advance = p.observeStart(f.LogStart, s.At)
	}
	if asOf, ok := f.LogStartAsOf(); ok {
		p.startAsOf = asOf
	}
	return advance
}

// Learn adds the result of a timestamp lookup that was made after poll s, and updates the estimates that depend on it.
func (p *Partition) Learn(s *model.Snapshot, a model.TimeAnswer) {
	usable := p.lookups.Learn(&p.log, &p.segments, a, s.Started)
	if !usable {
		return
	}
	p.log.UpdateTimestampDelay()
	p.segments.Extend(&p.log, s.At)
	if p.lookups.Deferred() {
		p.peak.ObserveTimestamps(&p.log)
	}
}

// PlanFloorLookups plans the timestamp lookups that tighten the earliest possible deletion time of each committed
// offset. None are needed if the leader's segment files were read. The iterator is scratch memory and is overwritten.
func (p *Partition) PlanFloorLookups(it *bounds.Iterator) {
	if p.leader.Files == nil {
		it.Reset(&p.log, &p.segments, &p.bounds)
		p.lookups.AddSegmentEnds(it)
	}
}

// brokerOf returns the broker that leads a partition. If that broker's settings have not been read yet, the result has
// the settings of another replica's broker instead.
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

// forgetReplica drops what is known about segment boundaries, because they differ between replicas. All replicas hold
// the same records, so the history of the traffic is kept.
func (p *Partition) forgetReplica() {
	p.leaderChanged = false
	p.log.Bytes().Move()
	p.segments.ChangeReplica()
	p.bounds.Invalidate()
}

// observeSettings records the topic's settings as of a poll. set is nil if they are unknown.
func (p *Partition) observeSettings(set *model.Settings, at model.Instant) {
	old, hadSettings := p.log.Settings(), p.log.HasSettings()
	p.log.Configure(set)
	if set != nil && set != old && *set != *old {
		p.settingsSince = at
	}
	if !hadSettings {
		return
	}
	if !retention.Sized(old) { // If retention.bytes has just been set, the peak traffic is needed from this poll on.
		p.peak.ObserveTimestamps(&p.log)
	}
	if set == nil {
		return
	}
	if rollsDifferently := p.segments.ObserveSettings(&p.log, old); rollsDifferently {
		p.bounds.Invalidate()
	}
}

func (p *Partition) observeEnd(r model.Read[model.Offset]) {
	end, _ := r.Get()
	if end < p.log.End() { // The log was truncated.
		p.forgetReplica()
		p.lookups.ForgetResults()
		p.arrivals, p.traffic = nil, nil
	}
	p.bounds.ObserveEnd(&p.log, end)
	p.segments.ObserveEnd(end)
	p.log.ObserveEnd(r)
}

// observeStart records a read of the log start offset. It returns the rise since the previous read, or nil.
func (p *Partition) observeStart(r model.Read[model.Offset], now model.Instant) (advance *Advance) {
	l := &p.log
	oldStart, hadStart := l.StartRead().Get()
	previousReadAt, _ := l.StartRead().At()
	l.ObserveStart(r)
	if !hadStart || l.Start() != oldStart {
		p.startSince, _ = r.At()
	}
	restartEstimate := !hadStart || len(p.Bases().All()) == 0 || l.Start() < oldStart
	if hadStart && l.Start() > oldStart {
		due := !restartEstimate && wasDue(l, p.checks.BrokerTime(p.startSince))
		if due {
			p.checks.Observe(deletion(l, previousReadAt, p.startSince))
			p.bounds.Validate(l, &p.segments)
			p.compacted.ObserveAdvance(l, now)
		}
		emptied := l.Start() >= l.End() // The start of an empty log says nothing about segment boundaries.
		advance = &Advance{
			To:          l.Start(),
			After:       previousReadAt,
			Until:       now,
			Check:       p.checks.OnlyCheckBetween(previousReadAt, now),
			ByRetention: due,
			AtSizeLimit: isFull(l),
			NearBase:    !emptied && p.Bases().NearBase(l.Start()),
			AtBase:      slices.Contains(p.Bases().All(), l.Start()),
			Emptied:     emptied,
		}
	}
	if restartEstimate {
		const knownToBeBase = false // The log start is only assumed to be the base offset of a segment.
		p.segments.Restart(l.Start(), knownToBeBase)
	} else if advance != nil {
		p.segments.ObserveAdvance(l, advance.ByRetention, now)
	}
	p.segments.ObserveOldest(l)
	l.Times().Trim(l.Start())
	return advance
}

// observeSize records the log's size, if the poll that started at polled has read it, and updates the traffic estimates.
func (p *Partition) observeSize(f *model.Partition, polled model.Instant) {
	l := &p.log
	size, fresh := f.Size.FreshSince(polled)
	remoteBytes, hasRemote := size.Remote.Get()
	switch {
	case !l.Settings().Tiered:
		p.remote = nil
	case hasRemote && size.Still: // The log start offset did not move while the size was read.
		if p.remote == nil {
			p.remote = &remoteSize{}
			l.Bytes().Move() // Earlier sizes were only local, so the difference from them must not count as traffic.
		}
		size.Bytes = p.remote.estimateTotal(size, remoteBytes)
	default: // The size covers only the local segments, which begin at the local log start offset.
		localStart, freshLocalStart := f.LocalLogStart.FreshSince(polled)
		size.LogStart = max(size.LogStart, localStart)
		fresh = fresh && freshLocalStart
	}
	if !fresh {
		return
	}
	if p.segments.DetectDeleteRecords(l.Bytes(), size) {
		p.bounds.Invalidate()
	}
	if usable := p.segments.ObserveSize(l, size); !usable {
		return
	}
	total, ok := l.Bytes().Total()
	if !ok {
		return
	}
	if previousTotal, _, known := l.AppendedBytes().Last(); known {
		p.bounds.ObserveAppended(total - model.Bytes(previousTotal))
	}
	readAt, _ := f.Size.At()
	l.AppendedBytes().Add(readAt, int64(total))
	p.peak.Observe(l)
	p.traffic = p.traffic.Update(l)
}

// observeOldest records the offset and timestamp of the log's oldest record, unless that record has since been deleted.
func (p *Partition) observeOldest(r model.Read[model.Stamped]) {
	oldest, ok := r.Get()
	if start, known := p.log.StartRead().Get(); !ok || !known || oldest.Offset < start {
		return
	}
	p.log.Times().LearnOldest(oldest)
	p.segments.ObserveOldest(&p.log)
	if p.log.Settings().Policy.Compacts() { // The log cleaner has removed every record below the oldest one.
		p.compacted = p.compacted.WithOldest(oldest)
		p.log.Times().Trim(oldest.Offset)
	}
}

// leaderFiles returns the segment files of the partition's leader, or nil unless this poll has read them. Files that
// disagree with the broker's responses are only a copy of the log, and are not returned.
func leaderFiles(s *model.Snapshot, f *model.Partition) *model.LocalReplica {
	broker, ok := s.Local.FreshSince(s.Started)
	if !ok || !f.LeaderKnown || broker.ID != f.Leader {
		return nil
	}
	replica := broker.Replicas[f.Key]
	if replica == nil || len(replica.Segments) == 0 {
		return nil
	}
	if replica.TopicID != f.TopicID || replica.Differs.IsKnown() {
		return nil
	}
	return replica
}
