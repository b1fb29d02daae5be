package collector

import (
	"context"
	"maps"
	"slices"
	"time"

	"kafka-retention-exporter/model"
)

// poll is one Poll, SampleOffsets or RecordTimes: its deadline, broker clients and problems. Only the
// polling goroutine accesses it; the goroutines of fanOut return results.
type poll struct {
	ctx     context.Context
	cancel  context.CancelFunc
	now     func() model.Instant
	started model.Instant
	before  *model.Snapshot

	waits   waits
	budget  time.Duration // of each broker
	brokers map[model.BrokerID]*brokerClient

	// takeSample is set while the poll may take samples, which is until it reads the committed offsets itself.
	takeSample func()
	samples    []model.OffsetSample

	problems   problems
	sticky     stickyProblems
	leaderless map[model.Stage]int // partitions that could not be queried
}

// newPoll prepares the broker clients. It allocates nothing per topic, partition or group, because
// SampleOffsets and RecordTimes call it often and for few partitions.
func newPoll(ctx context.Context, c *Collector, now func() model.Instant, w waits) *poll {
	ctx, cancel := context.WithTimeout(ctx, c.config.longestPoll())
	p := &poll{
		ctx: ctx, cancel: cancel, now: now, started: now(), before: c.last.Load(),
		waits: w, budget: c.config.BrokerDeadline,
		sticky: c.sticky, leaderless: map[model.Stage]int{},
	}
	p.brokers = c.brokers.clients(c.topology.live, nil, w)
	return p
}

// run executes the steps, each of which replaces what it could read. Log start offsets are read before
// committed offsets, and those before high watermarks, so that an offset below the log start is certain and
// lag is never negative. Sizes are read between two reads of the high watermark. Secondary requests come
// last, since a hanging one may use up the poll's time.
func (p *poll) run(c *Collector) {
	c.topology.beginPoll()
	c.commitTimes.beginPoll()
	c.groups.beginPoll()
	c.times.beginPoll()
	c.shard.update()
	if !c.shard.owned.Whole() {
		c.groups.dropOtherShards()
		c.topology.dropUnneededTopics()
	}
	c.topology.refreshIfDue(p)
	c.local.read(p)
	if id, ok := c.local.sidecarOf().Get(); ok {
		c.topology.keepLedBy(id)
	}
	if len(p.brokers) == 0 {
		c.topology.invalidate()
		return
	}
	c.brokers.readVersions(p)
	if c.shard.changed {
		p.discoverShardTopics(c)
	}
	c.sampleDuring(p)
	commitTimes := c.commitTimes.start(p)
	sizes := c.sizes.plan(p, &c.schedule)
	c.offsets.readLogStarts(p, &c.schedule)
	c.commitTimes.await(p, commitTimes)
	listed, complete := c.groups.list(p)
	p.takeSample = nil
	c.offsets.renewLogStarts(p)
	awaitSources := c.sources.start(p)
	c.sources.noteNameConflicts(listed, len(complete) == len(p.brokers))
	c.groups.read(p, listed, complete)
	c.shard.reportProblems(p)
	c.sources.apply(p, awaitSources())
	c.offsets.readEnds(p)
	c.offsets.confirmDeferredLogStarts(p)
	awaitConfigs := c.configs.start(p, &c.schedule) // They use another connection, so slow sizes leave them their time.
	c.sizes.read(p, sizes)
	awaitConfigs() // The settings say which topics are tiered, so they precede any timestamp lookup.
	c.members.read(p, c.groups.groups, listed)
	c.offsets.readLocalStarts(p)
	c.offsets.readFollowers(p)
	c.offsets.readLastStable(p, &c.schedule)
	p.lengthenWaitForLastStep()
	c.times.readOldest(p)
	c.topology.planRefresh(p)
}

// lengthenWaitForLastStep lets a slow broker use the rest of the poll, because no other broker needs that time.
func (p *poll) lengthenWaitForLastStep() {
	for _, b := range p.brokers {
		b.waits.longUntil = b.waits.pollEnd
	}
}

// discoverShardTopics finds the topics of groups that are new to the shard, so that their log start offsets
// can be read before the regular OffsetFetch. It discards its problems, which the regular reads
// report again.
func (p *poll) discoverShardTopics(c *Collector) {
	regular := p.problems
	p.problems = problems{}
	c.groups.readNew(p)
	p.problems = regular
	c.shard.topicsDiscovered()
	c.topology.dropUnneededTopics()
}

// snapshot returns the poll's immutable result.
func (p *poll) snapshot(c *Collector) *model.Snapshot {
	p.reportSticky(c.topology.topics)
	next := &model.Snapshot{
		Started:      p.started,
		Reached:      c.topology.refreshed(),
		Brokers:      p.snapshotBrokers(c),
		TopicsHidden: c.sizes.hiddenTopics,
		Shard:        c.shard.owned,
		Local:        c.local.last,
		Beside:       c.local.sidecarOf(),
		Problems:     slices.DeleteFunc(p.listProblems(), c.brokers.isNotOffered),
		Platform:     c.brokers.platform(p),
		Secured:      c.config.TLS != nil || c.config.SASL != nil,
		Samples:      p.samples,
	}
	c.topology.copyTo(next)
	c.groups.copyTo(next)
	for _, b := range p.brokers {
		next.Reached = next.Reached || b.responded()
	}
	next.MetadataAsOf = p.before.MetadataAsOf
	if next.Reached && !c.topology.failed {
		next.MetadataAsOf = model.Known(p.started)
	}
	next.At = p.now()
	return next
}

// snapshotBrokers returns the live brokers, plus unlisted ones that are still assigned replicas, which
// count as down.
func (p *poll) snapshotBrokers(c *Collector) map[model.BrokerID]model.Broker {
	out := map[model.BrokerID]model.Broker{}
	add := func(id model.BrokerID) {
		if _, ok := out[id]; ok {
			return
		}
		broker := model.Broker{
			ID: id, LastAnswer: p.before.Brokers[id].LastAnswer,
			Settings: c.configs.settings[id], Version: c.brokers.releases[id], Unverified: c.brokers.unverified(id), Dirs: c.sizes.dirs[id],
			Address: c.topology.addressOf(id),
		}
		if b := p.brokers[id]; b != nil && b.responded() {
			broker.LastAnswer = b.lastResponse
			broker.Up = b.failed == nil && !b.isolatedFailed
			broker.SlowestRequest = c.brokers.slowestRequest(b)
		}
		out[id] = broker
	}
	for id := range p.brokers {
		add(id)
	}
	for _, part := range c.topology.parts.All() {
		for _, id := range part.Replicas {
			add(id)
		}
	}
	return out
}

// online reports whether a partition's leader is a live broker. part may be nil.
func (p *poll) online(part *partition) bool {
	return part != nil && part.LeaderKnown && p.brokers[part.Leader] != nil
}

// retainKeys deletes the entries of m whose key is not in live.
func retainKeys[K comparable, V, L any](m map[K]V, live map[K]L) {
	maps.DeleteFunc(m, func(key K, _ V) bool { _, ok := live[key]; return !ok })
}

// with returns a copy of m with one more or one replaced entry. It suits maps that a snapshot shares.
func with[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	out := make(map[K]V, len(m)+1)
	maps.Copy(out, m)
	out[key] = value
	return out
}

// without returns m, or a copy of it if there are keys to drop.
func without[K comparable, V any](m map[K]V, drop func(K) bool) map[K]V {
	for key := range m {
		if drop(key) {
			kept := maps.Clone(m)
			maps.DeleteFunc(kept, func(key K, _ V) bool { return drop(key) })
			return kept
		}
	}
	return m
}

// due reports whether the interval has passed since last. It allows 5 % of jitter, or a slightly
// early poll would delay the read by a whole poll interval.
func due(last time.Time, every time.Duration) bool {
	return last.IsZero() || time.Since(last) >= every-every/20
}
