package logstate

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/recordsize"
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
			peak:     p.peak, // The same producers presumably write to the new topic.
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
	leaderBefore, endBefore := p.leader, l.End()
	p.acceptEvidence()
	p.observeLeader(f)
	leader := p.leader.ID.Or(f.Leader) // While the partition has no leader, its last known leader is used.
	broker := brokerOf(s, f, leader)
	p.observeSettings(cache.resolve(s.Topics[f.Key.Topic], f.Leader, broker, l.Settings()), s.At)

	set := l.Settings()
	plain := l.HasSettings() && hasPlainRetention(set)
	p.checks = checktime.Checks{Interval: retention.CheckInterval(broker, set)}
	// The timing of a broker's retention checks is used only if they alone delete the topic's records. set.Nominal
	// means that Apache Kafka's retention rules are not known to apply, so even the check interval is unknown.
	if plain {
		p.checks.Timing = timings.Of(leader)
	} else if set.Nominal {
		p.checks.Interval = 0
	}

	advance = p.observeOffsets(s, f)
	hasNewLeader := leaderBefore.ID.IsKnown() && p.leader != leaderBefore
	if hasNewLeader || l.End() < endBefore {
		p.endDisturbedAt = s.At
	}
	hasSize := p.observeSize(f, s.Started)
	if l.HasSettings() && !p.confirmed.holdsUnder(set) {
		p.confirmed = nil
	}
	if p.restored && s.At.Sub(savedAt) < retention.MaxSavedAge {
		l.KeepSavedSize(savedAt)
	}
	p.restored = false
	p.observeOldest(f.Oldest)
	if !hasSize {
		p.estimateSize(s)
	}
	p.lookups.ObserveTiering(l, f.LocalLogStart)
	p.arrivals = p.arrivals.Update(l, f.Oldest)
	if p.appends != nil {
		p.appends = p.appends.Update(l)
	}
	l.UpdateTimestampDelay()
	p.segments.Extend(l, s.At)

	p.files = nil
	if files := s.LeaderFiles(f); files != nil && plain {
		p.files = files
		p.segments.ObserveFiles(files.Segments)
	}
	if advance != nil && !advance.AtSizeLimit {
		// The rise of the log start was judged with the previous poll's size. Test again with the size just read.
		advance.AtSizeLimit = isFull(l)
	}
	return advance
}

// hasPlainRetention reports whether a topic loses records only through Apache Kafka's periodic check of its local
// segments: it is not compacted, not tiered, and not on a broker that may have other retention rules (Nominal).
func hasPlainRetention(set *model.Settings) bool {
	return !set.Policy.Compacts() && !set.Tiered && !set.Nominal
}

// observeOffsets records the log start offset, the high watermark and the last stable offset that a poll has read.
// It returns the rise of the log start offset, or nil if there was none.
func (p *Partition) observeOffsets(s *model.Snapshot, f *model.Partition) (advance *Advance) {
	start, hasStart := f.LogStart.FreshSince(s.Started)
	end, hasEnd := f.End.FreshSince(s.Started)
	// A log start above the high watermark means that the two came from different leaders, so neither is used.
	if hasStart && hasEnd && start > end {
		hasStart, hasEnd = false, false
	}
	// The previous leader's segment boundaries are dropped once the new leader has returned its log start offset.
	if p.leaderChanged && hasStart {
		p.forgetReplica()
	}
	if stable, ok := f.LastStable.FreshSince(s.Started); ok {
		p.stable = stable
		// p.log.End() is still the previous poll's high watermark. So a transaction counts as open only if it has held
		// back the last stable offset since that poll, and the usual short transactions do not count.
		p.inTransaction = stable < p.log.End()
	}
	if hasEnd {
		p.observeEnd(f.End)
	}
	if hasStart {
		advance = p.observeStart(f, s.At)
	}
	if asOf, ok := f.LogStartAsOf(); ok {
		p.startAsOf = asOf
	}
	return advance
}

// Learn adds the result of a timestamp lookup that was made after poll s, and updates the estimates that depend on it.
func (p *Partition) Learn(s *model.Snapshot, a model.LookupResult) {
	usable := p.lookups.Learn(&p.log, &p.segments, a, s.Started)
	if !usable {
		return
	}
	p.log.UpdateTimestampDelay()
	p.segments.Extend(&p.log, s.At)
	// While lookups of the log's past are deferred or being made up for, a result may reveal a higher peak rate.
	if p.lookups.Deferred() {
		p.peak.ObserveTimestamps(&p.log)
	}
}

// PlanFloorLookups plans the timestamp lookups that tighten the floor of each committed offset, which is the earliest
// time at which retention can delete it. None are needed if the leader's segment files were read. The iterator is
// scratch memory and is overwritten.
func (p *Partition) PlanFloorLookups(it *bounds.Iterator) {
	if p.files == nil {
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

// observeLeader records the partition's leader and leader epoch. Replicas roll their segments at different offsets, so
// a change of leader invalidates p.bounds, the bounds on the segments' base offsets.
func (p *Partition) observeLeader(f *model.Partition) {
	if !f.LeaderKnown {
		return
	}
	wasRemoved := func(id model.BrokerID) bool { return id != f.Leader && !slices.Contains(f.Replicas, id) }
	p.confirmed.drop(wasRemoved)
	changed := p.leader.ID != model.Known(f.Leader)
	if changed && p.leader.ID.IsKnown() {
		p.leaderChanged = true
		p.bounds.Invalidate()
	}
	// Record that the leader may have been a follower until now. That is also possible for an unchanged leader if a
	// leader epoch was skipped, because another broker may have led in between.
	if len(f.Replicas) > 1 && (changed || f.LeaderEpoch > p.leader.Epoch+1) {
		p.bounds.ObserveElection()
	}
	p.leader.ID, p.leader.Epoch = model.Known(f.Leader), f.LeaderEpoch
}

// forgetReplica drops what is known about segment boundaries, because they differ between replicas. All replicas hold
// the same records, so the history of the traffic is kept.
func (p *Partition) forgetReplica() {
	p.leaderChanged = false
	p.log.Bytes().Move() // Later sizes may come from another replica.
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
	// The peak produce rate matters only under retention.bytes. In case that limit has just been set, bring the peak up
	// to date from the known record timestamps.
	if !retention.Sized(old) {
		p.peak.ObserveTimestamps(&p.log)
	}
	if set == nil {
		return
	}
	if set.RetentionMs != old.RetentionMs || set.RetentionBytes != old.RetentionBytes {
		p.observeNewLimits(old, at)
	}
	if rollsDifferently := p.segments.ObserveSettings(&p.log, old); rollsDifferently {
		p.bounds.Invalidate()
	}
}

func (p *Partition) observeEnd(r model.Read[model.Offset]) {
	end, _ := r.Get()
	if end < p.log.End() { // The log was truncated.
		p.forgetReplica()
		p.confirmed = nil
		p.lookups.ForgetResults()
		p.arrivals, p.traffic = nil, nil
	}
	p.bounds.ObserveEnd(&p.log, end)
	p.segments.ObserveEnd(end)
	p.log.ObserveEnd(r)
}

// observeStart records a read of the log start offset. It returns the rise since the previous read, or nil.
func (p *Partition) observeStart(f *model.Partition, now model.Instant) (advance *Advance) {
	l, r := &p.log, f.LogStart
	oldStart, hadStart := l.StartRead().Get()
	previousReadAt, _ := l.StartRead().At()
	l.ObserveStart(r)
	if !hadStart || l.Start() != oldStart {
		p.startSince, _ = r.At()
	}
	// The estimate of the segments' base offsets starts over if there is none yet, or if the log start has fallen.
	restartEstimate := !hadStart || len(p.Bases().All()) == 0 || l.Start() < oldStart
	if hadStart && l.Start() > oldStart {
		due := !restartEstimate && (wasDue(l, p.checks.BrokerTime(p.startSince)) || isMeasuredFull(l, f.Size))
		mayPrecedeSettings := p.settingsSince > previousReadAt // The records may have been due under the previous limits.
		p.deletedEarly = !restartEstimate && !due && !mayPrecedeSettings && limitsExplainAll(l)
		// Retention deletes whole segments at a periodic check. So this deletion shows when the broker runs its checks,
		// and the new log start is a true base offset against which the estimates can be tested.
		if due {
			p.checks.Observe(deletion(l, previousReadAt, p.startSince))
			p.bounds.Validate(l, &p.segments)
			p.compacted.ObserveAdvance(l, now)
		}
		p.unread.observeDeletion(l, recordsize.Deletion{From: oldStart, After: previousReadAt, Until: now, CheckInterval: p.checks.Interval})
		// If the log was emptied, its new start is just the high watermark, and says nothing about segment sizes.
		emptied := l.Start() >= l.End()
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
		p.confirmSegments(advance)
		p.segments.ObserveAdvance(l, advance.ByRetention, now)
	}
	p.segments.ObserveOldest(l)
	l.Times().Trim(l.Start())
	return advance
}

// observeSize records the log's size and updates the estimates of its traffic. It ignores a size that was read before
// polled, the start of the current poll. It reports whether the poll has read the size of the whole log.
func (p *Partition) observeSize(f *model.Partition, polled model.Instant) (isWhole bool) {
	l := &p.log
	size, fresh := f.Size.FreshSince(polled)
	remoteBytes, hasRemote := size.Remote.Get()
	isOnDisk := l.HasSettings() && !l.Settings().Tiered
	isWhole = fresh && size.Still && (hasRemote || isOnDisk)
	if isWhole {
		p.stopEstimating()
	} else if l.SizeIsEstimated() {
		return false
	}
	switch {
	case !l.Settings().Tiered:
		p.remote = nil
	// The broker has reported the size in object storage, and the log start did not move during that read (Still).
	case hasRemote && size.Still:
		if p.remote == nil {
			p.remote = &remoteSize{}
			// Earlier sizes omitted the remote segments. Move keeps the jump in size from counting as appended bytes.
			l.Bytes().Move()
		}
		size.Bytes = p.remote.estimateTotal(size, remoteBytes)
	default: // This tiered log's size covers only its local segments, which begin at the local log start offset.
		localStart, freshLocalStart := f.LocalLogStart.FreshSince(polled)
		size.LogStart = max(size.LogStart, localStart)
		fresh = fresh && freshLocalStart
	}
	if fresh {
		p.addSize(f, size)
	}
	return isWhole
}

// addSize adds a new size read to the histories.
func (p *Partition) addSize(f *model.Partition, size model.SizeRead) {
	l := &p.log
	if p.segments.DetectDeleteRecords(l.Bytes(), size) {
		p.bounds.Invalidate()
		p.confirmed = nil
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
func (p *Partition) observeOldest(r model.Read[model.OffsetAndTimestamp]) {
	oldest, ok := r.Get()
	if start, known := p.log.StartRead().Get(); !ok || !known || oldest.Offset < start {
		return
	}
	p.log.Times().LearnOldest(oldest)
	p.segments.ObserveOldest(&p.log)
	// In a compacted log the oldest record may lie above the log start, because the cleaner has removed those before
	// it.
	if p.log.Settings().Policy.Compacts() {
		p.compacted = p.compacted.WithOldest(oldest)
		p.log.Times().Trim(oldest.Offset)
	}
}
