package collector

import (
	"context"
	"slices"
	"time"

	"kafka-retention-exporter/model"
)

// timeReader performs timestamp lookups, and sets the oldest record of the partitions.
type timeReader struct {
	config   *Config
	topology *topology
	offsets  *offsetReader

	remote *remoteLookups
	waited time.Duration                                               // the part of remoteWait that is used up
	oldest map[model.PartitionKey]model.Read[model.OffsetAndTimestamp] // from remote lookups, for the next snapshot
	// series has the broker clients of the last lookups, whose context had seriesDeadline.
	series         map[model.BrokerID]*brokerClient
	seriesDeadline time.Time
}

func newTimeReader(config *Config, top *topology, offsets *offsetReader, client *remoteClient) *timeReader {
	return &timeReader{config: config, topology: top, offsets: offsets, remote: newRemoteLookups(client), oldest: map[model.PartitionKey]model.Read[model.OffsetAndTimestamp]{}}
}

func (tr *timeReader) beginPoll() { tr.waited = 0 }

func (tr *timeReader) prune(s *model.Snapshot) { tr.remote.prune(s) }

func (tr *timeReader) dropTopics(removed map[string]bool) {
	tr.oldest = without(tr.oldest, func(k model.PartitionKey) bool { return removed[k.Topic] })
}

// RecordTimes performs timestamp lookups on the leaders known from the last poll. Each round is one
// ListOffsets per leader. Several lookups on one partition take as many rounds, since a request
// cannot name it twice. The call takes at most as long as a poll. With SlowBrokerDeadline, the calls whose contexts
// have the same deadline share each broker's budget, so that a slow broker leaves time for the others. Failed lookups have no result and are reported as problems.
//
// Lookups on tiered topics run in the background within a budget per broker, and may call now after
// RecordTimes has returned. A slow one yields neither a result nor a problem: the next call for
// that partition returns its result.
func (c *Collector) RecordTimes(ctx context.Context, now func() model.Instant, queries []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	c.polling.Lock()
	defer c.polling.Unlock()
	p := newPoll(ctx, c, now, c.config.waitsOfLookups(ctx, c.previousPoll))
	defer p.cancel()
	if deadline, limited := ctx.Deadline(); limited && c.config.hasLongWait() {
		c.times.continueSeries(p, deadline)
	}
	results := slices.Grow([]model.LookupResult(nil), len(queries))
	for _, round := range rounds(queries) {
		local, remote := c.times.splitRemote(p, round)
		results = c.times.lookUpLocal(p, results, local)
		results = append(results, c.times.lookUpRemote(p, remote)...)
	}
	return results, p.listProblems()
}

// continueSeries gives each broker the budget that the last lookups with the same deadline have left it.
func (tr *timeReader) continueSeries(p *poll, deadline time.Time) {
	for id, b := range p.brokers {
		if last := tr.series[id]; last != nil && deadline.Equal(tr.seriesDeadline) {
			b.budget = last.budget
		}
	}
	tr.series, tr.seriesDeadline = p.brokers, deadline
}

// lookUpLocal sends one round and appends to results.
func (tr *timeReader) lookUpLocal(p *poll, results []model.LookupResult, round []model.TimestampLookup) []model.LookupResult {
	for _, o := range fanOut(p, tr.timesWork(p, round), requestOffsets) {
		if o.err != nil {
			p.problems.add(model.StageTimes, o.err, scope{broker: o.broker, count: len(o.work.partitions)})
			continue
		}
		responded := 0
		for a := range o.result.all {
			responded++
			if a.code == 0 {
				if i, requested := slices.BinarySearchFunc(round, a.key, byPartition); requested {
					results = append(results, model.LookupResult{TimestampLookup: round[i], OffsetAndTimestamp: recordOf(a), Asked: a.read})
				}
				continue
			}
			if leaderMayHaveMoved(a.code) {
				tr.topology.invalidate()
			}
			p.problems.addCode(model.StageTimes, a.code, scope{broker: o.broker, topic: a.key.Topic})
		}
		if missing := len(o.work.partitions) - responded; missing > 0 {
			p.problems.addCause(model.StageTimes, causeMissing, detailMissingPartitions, scope{broker: o.broker, count: missing})
		}
	}
	return results
}

func byPartition(q model.TimestampLookup, key model.PartitionKey) int { return q.Key.Compare(key) }

func (tr *timeReader) timesWork(p *poll, round []model.TimestampLookup) map[model.BrokerID]*offsetWork {
	work := map[model.BrokerID]*offsetWork{}
	for _, q := range round {
		part := tr.topology.parts.Get(q.Key)
		if !p.online(part) {
			p.leaderless[model.StageTimes]++
			continue
		}
		p.workFor(work, part.Leader, len(round)).add(q.Key, int64(q.At))
	}
	return work
}

// rounds splits lookups into the fewest batches that name each partition at most once, each sorted
// by partition.
func rounds(queries []model.TimestampLookup) (out [][]model.TimestampLookup) {
	rest := slices.Clone(queries)
	slices.SortStableFunc(rest, func(a, b model.TimestampLookup) int { return a.Key.Compare(b.Key) })
	for len(rest) > 0 {
		var more []model.TimestampLookup
		round := rest[:0]
		for _, q := range rest {
			if n := len(round); n > 0 && round[n-1].Key == q.Key {
				more = append(more, q)
				continue
			}
			round = append(round, q)
		}
		out, rest = append(out, round), more
	}
	return out
}

// AwaitRecordTimes is RecordTimes for callers that can wait for tiered topics. It returns when
// every lookup has finished or failed, or when ctx ends. It keeps to the same budget and blocks no
// poll.
func (c *Collector) AwaitRecordTimes(ctx context.Context, now func() model.Instant, queries []model.TimestampLookup) (results []model.LookupResult, found []model.Problem) {
	topics, open := c.last.Load().Topics, slices.Clone(queries)
	lookUp := func() {
		got, more := c.RecordTimes(ctx, now, open)
		results, found = append(results, got...), append(found, more...)
		open = slices.DeleteFunc(pendingLookups(open, got), func(q model.TimestampLookup) bool { return !mayReadRemote(topics[q.Key.Topic]) })
	}
	// A partition that was busy with an earlier lookup needs another turn.
	for before := -1; len(results) > before && len(open) > 0 && ctx.Err() == nil; {
		before = len(results)
		lookUp()
		if len(open) > 0 {
			c.times.remote.await(ctx, open, (*remoteQueue).progressing)
			lookUp()
		}
	}
	return results, found
}

// remoteWait is the total time that a poll and the RecordTimes calls after it wait for remote lookups.
// It lets a few lagging partitions make several lookups per poll. Long queues are not waited for.
const remoteWait = 250 * time.Millisecond

// mayReadRemote reports whether a timestamp lookup may read remote storage: the topic is tiered, or its
// settings are unknown.
func mayReadRemote(t model.Topic) bool {
	for _, read := range t.Settings {
		if s, _ := read.Get(); s.Tiered {
			return true
		}
	}
	return len(t.Settings) == 0
}

func pendingLookups(queries []model.TimestampLookup, results []model.LookupResult) []model.TimestampLookup {
	done := make(map[model.TimestampLookup]bool, len(results))
	for _, a := range results {
		done[a.TimestampLookup] = true
	}
	return slices.DeleteFunc(queries, func(q model.TimestampLookup) bool { return done[q] })
}

// splitRemote separates the lookups that may read remote storage from the others. It overwrites queries.
func (tr *timeReader) splitRemote(p *poll, queries []model.TimestampLookup) (local []model.TimestampLookup, remote []remoteLookup) {
	local = queries[:0]
	for _, q := range queries {
		if part := tr.topology.parts.Get(q.Key); p.online(part) && mayReadRemote(p.before.Topics[q.Key.Topic]) {
			remote = append(remote, remoteLookup{TimestampLookup: q, log: leaderLogOf(&part.Partition), now: p.now})
		} else {
			local = append(local, q)
		}
	}
	return local, remote
}

// lookUpRemote submits lookups and returns the results that are ready for their partitions, which may
// be those of earlier lookups.
func (tr *timeReader) lookUpRemote(p *poll, lookups []remoteLookup) []model.LookupResult {
	if len(lookups) == 0 {
		return nil
	}
	queries := make([]model.TimestampLookup, len(lookups))
	for i, l := range lookups {
		queries[i] = l.TimestampLookup
	}
	tr.remote.submit(lookups)

	began := time.Now()
	ctx, cancel := context.WithTimeout(p.ctx, remoteWait-tr.waited)
	defer cancel()
	tr.remote.await(ctx, queries, (*remoteQueue).nearlyDone)
	tr.waited += time.Since(began)

	results, found := tr.remote.collect(queries)
	for _, one := range found {
		p.problems.addCause(one.Stage, one.Cause, one.Detail, scope{broker: p.brokers[one.Broker], topic: one.Topic, count: one.Count})
	}
	for _, a := range results {
		if a.At == timeOldest {
			tr.oldest[a.Key] = model.ReadAt(a.OffsetAndTimestamp, a.Asked)
		}
	}
	return results
}

// oldestLookup is a partition's state at the last lookup of its oldest record.
type oldestLookup struct {
	at    time.Time
	start model.Offset
	empty bool
	found bool
	// dated is set if the log may have timestamps: an earlier lookup found a record, or there was none. at is then the
	// first of those that have found none since.
	dated bool
}

// readOldest reads the timestamp of the record at the log start, using ListOffsets with timestamp
// 0, which needs only the Describe ACL. It is repeated when the log start advances or an empty log
// gets records. If a non-empty log yields nothing, as with records without timestamps, each attempt
// costs the broker a segment scan, so it is repeated only every SizesEvery. A log with timestamps
// yields nothing from DeleteRecords until the next retention check (see model.LookupResult), so any log
// is first asked at every poll, for up to SizesEvery.
//
// Tiered partitions are skipped: their oldest record is known only if a caller of RecordTimes
// needed it. A topic with unreadable settings may be tiered, so it uses the budget for remote
// lookups.
func (tr *timeReader) readOldest(p *poll) {
	var local []*partition
	var remote []remoteLookup
	for _, part := range tr.topology.parts.All() {
		if !tr.oldestDue(p, part) {
			continue
		}
		switch topic := tr.topology.topics[part.Key.Topic]; {
		case !mayReadRemote(*topic):
			local = append(local, part)
		case topic.Unreadable && len(topic.Settings) == 0 && p.online(part):
			remote = append(remote, remoteLookup{Key: part.Key, At: timeOldest, log: leaderLogOf(&part.Partition), now: p.now})
		}
	}
	tr.offsets.queryLeaders(p, model.StageTimes, local, timeOldest, nil, func(part *partition, a offsetResult) {
		tr.setOldest(part, model.ReadAt(recordOf(a), a.read))
	})
	tr.lookUpRemote(p, remote)
	for key, oldest := range tr.oldest {
		if part := tr.topology.parts.Get(key); part != nil {
			tr.setOldest(part, oldest)
		}
	}
	clear(tr.oldest)
}

func (tr *timeReader) setOldest(part *partition, oldest model.Read[model.OffsetAndTimestamp]) {
	part.Oldest = oldest
	record, _ := oldest.Get()
	start, _ := part.LogStart.Get()
	end, _ := part.End.Get()
	if record.Found && record.Offset < start { // it was deleted since the lookup
		return
	}
	last, asked := part.oldestLookup.Get()
	next := oldestLookup{time.Now(), start, start == end, record.Found, !asked || last.found || last.dated}
	if repeated := last.dated && !last.found && !last.empty && last.start == start; repeated && !record.Found {
		if next.dated = !due(last.at, tr.config.SizesEvery); next.dated {
			next.at = last.at
		}
	}
	part.oldestLookup = model.Known(next)
}

func (tr *timeReader) oldestDue(p *poll, part *partition) bool {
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
	return last.dated || due(last.at, tr.config.SizesEvery)
}

// recordOf converts the result of a timestamp lookup, in which -1 means no such record.
func recordOf(a offsetResult) model.OffsetAndTimestamp {
	if a.offset < 0 || a.timestamp < 0 {
		return model.OffsetAndTimestamp{}
	}
	return model.OffsetAndTimestamp{Offset: model.Offset(a.offset), Timestamp: model.Instant(a.timestamp), Found: true}
}
