package collector

import (
	"context"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
)

// sampler reads the offsets of a few pairs between two polls. It has no long wait, because that would delay the samples of
// the other brokers.
type sampler struct {
	topology *topology
	groups   *groupReader

	// skipped are the brokers that have failed or been slow since the last poll began. skippedForShares are those that
	// have failed only for share groups.
	skipped, skippedForShares map[model.BrokerID]bool
	// shareTurn counts the samples of share groups, which take turns if there are many.
	shareTurn int
	// pairs are those of the last sample since the last poll.
	pairs []model.PairKey
	// problems are the failed requests since the last poll, which the next one reports.
	problems problems
}

// SampleOffsets reads the log start, committed offset and high watermark of some pairs between two
// polls, in that order: two ListOffsets per leader and one OffsetFetch per coordinator (per group before
// Kafka 3.0). Each share group needs a DescribeShareGroupOffsets, so a coordinator's share groups take turns if there are many.
//
// It uses the leaders and coordinators of the last poll, and skips brokers that failed in it or needed more than
// BrokerDeadline. Pairs that could not be read are left out. The next poll reports the failed requests.
//
// A poll that waits for a slow broker goes on sampling the same pairs on the others, and returns those samples in
// Snapshot.Samples.
func (c *Collector) SampleOffsets(ctx context.Context, now func() model.Instant, pairs []model.PairKey) []model.OffsetSample {
	c.polling.Lock()
	defer c.polling.Unlock()
	c.sampler.pairs = pairs
	return c.sample(ctx, now, pairs)
}

func (c *Collector) sample(ctx context.Context, now func() model.Instant, pairs []model.PairKey) []model.OffsetSample {
	p := newPoll(ctx, c, now, waits{})
	defer p.cancel()
	return c.sampler.sample(p, pairs)
}

// sampleDuring lets a poll go on with the samples, if some broker was slow in the last one.
func (c *Collector) sampleDuring(p *poll) {
	s := c.sampler
	pairs := s.pairs
	s.pairs = nil
	if len(pairs) > 0 && len(s.skipped) > 0 {
		p.takeSample = func() { p.samples = append(p.samples, c.sample(p.ctx, p.now, pairs)...) }
	}
}

// afterPoll notes which brokers the next samples can use.
func (s *sampler) afterPoll(p *poll) {
	s.skipped, s.skippedForShares = map[model.BrokerID]bool{}, map[model.BrokerID]bool{}
	s.skipSlowBrokers(p)
}

func (s *sampler) skipSlowBrokers(p *poll) {
	for id, b := range p.brokers {
		if b.failed != nil || b.budget <= 0 {
			s.skipped[id] = true
		}
	}
}

// takeProblems returns the failures of the samples since the last call.
func (s *sampler) takeProblems() (found problems) {
	found, s.problems = s.problems, problems{}
	return found
}

func (s *sampler) sample(p *poll, pairs []model.PairKey) []model.OffsetSample {
	maps.DeleteFunc(p.brokers, func(id model.BrokerID, _ *brokerClient) bool { return s.skipped[id] })
	var keys []model.PartitionKey
	filter := partitionFilter{}
	for _, pair := range pairs {
		if s.topology.parts.Get(pair.PartitionKey) != nil {
			keys = append(keys, pair.PartitionKey)
			filter.add(pair)
		}
	}
	parts := s.topology.partitionsOf(keys)
	starts := p.queryOnce(p.brokers, parts, timeEarliest)
	commits := s.readCommits(p, filter)
	ends := p.queryOnce(p.brokers, parts, timeLatest)
	s.skipSlowBrokers(p)
	for _, b := range p.brokers {
		if b.failed != nil {
			s.problems.add(model.StageOffsets, b.failed, scope{broker: b})
		}
	}

	samples := make([]model.OffsetSample, 0, len(pairs))
	for _, pair := range pairs {
		start, hasStart := starts[pair.PartitionKey].Get()
		committed, hasCommit := commits[pair].Get()
		end, hasEnd := ends[pair.PartitionKey].Get()
		if hasStart && hasCommit && hasEnd && 0 <= start && start <= end {
			at, _ := commits[pair].At()
			samples = append(samples, model.OffsetSample{Key: pair, At: at, LogStart: start, Committed: committed, End: end})
		}
	}
	return samples
}

func (s *sampler) readCommits(p *poll, partitions partitionFilter) map[model.PairKey]model.Read[model.Offset] {
	work, shareWork := map[model.BrokerID][]string{}, map[model.BrokerID][]string{}
	for name := range partitions {
		g := s.groups.groups[name]
		id, hasCoordinator := g.lastCoordinator()
		if hasCoordinator && g.Kind != model.KindShare {
			work[id] = append(work[id], name)
		} else if hasCoordinator && !s.skippedForShares[id] {
			shareWork[id] = append(shareWork[id], name)
		}
	}
	commits := map[model.PairKey]model.Read[model.Offset]{}
	add := func(_ *brokerClient, g *groupCommits) {
		for _, c := range g.commits {
			if g.code == 0 && c.code == 0 && c.commit.Offset >= 0 {
				commits[model.PairKey{Group: g.name, PartitionKey: c.key}] = model.ReadAt(c.commit.Offset, g.read)
			}
		}
	}
	p.forEachGroup(p.brokers, work, partitions.requestCommits, add)

	// Share offsets can be slow, which must not exclude their coordinator from the samples of consumer groups.
	isolated := p.isolatedBrokers()
	p.forEachGroup(isolated, s.nextShareTurn(shareWork), requestShareOffsets, add)
	for id := range shareWork {
		if b := isolated[id]; b != nil && b.failed != nil && p.brokers[id].failed == nil {
			s.skippedForShares[id] = true
			s.problems.add(model.StageOffsets, b.failed, scope{broker: b})
		}
	}
	return commits
}

// nextShareTurn keeps as many share groups of each coordinator as can be in flight at once, so that a sample stays short.
func (s *sampler) nextShareTurn(work map[model.BrokerID][]string) map[model.BrokerID][]string {
	s.shareTurn++
	for id, names := range work {
		slices.Sort(names)
		turns := slices.Collect(slices.Chunk(names, maxInFlight))
		work[id] = turns[s.shareTurn%len(turns)]
	}
	return work
}
