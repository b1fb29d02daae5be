package collector

import (
	"context"
	"maps"

	"kafka-retention-exporter/model"
)

// SampleOffsets reads the log start, committed offset and high watermark of some pairs between two
// polls, in that order: two ListOffsets per leader and one OffsetFetch per coordinator (per group before
// Kafka 3.0), or DescribeShareGroupOffsets for share groups. It uses the leaders and coordinators of the last poll and skips brokers that failed in it.
// Pairs that could not be read are left out; the next poll reports the cause.
func (c *Collector) SampleOffsets(ctx context.Context, now func() model.Instant, pairs []model.PairKey) []model.OffsetSample {
	c.polling.Lock()
	defer c.polling.Unlock()
	p := newPoll(ctx, c, now)
	defer p.cancel()
	maps.DeleteFunc(p.brokers, func(id model.BrokerID, _ *brokerClient) bool { return c.state.unresponsive[id] })
	p.parts = &partitions{}
	filter := partitionFilter{}
	for _, pair := range pairs {
		if part, ok := p.before.Partitions[pair.PartitionKey]; ok {
			p.parts.Put(part.Key, &partition{Partition: part})
			filter.add(pair)
		}
	}

	starts := p.queryBestEffort(p.allQueries(timeEarliest))
	commits := p.sampleCommits(filter)
	ends := p.queryBestEffort(p.allQueries(timeLatest))
	p.noteUnresponsive()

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

// shareSampleDivisor gives the part of BrokerDeadline for which a sample waits for share groups: 1 s by default.
const shareSampleDivisor = 5

func (p *poll) sampleCommits(partitions partitionFilter) map[model.PairKey]model.Read[model.Offset] {
	work, shareWork := map[model.BrokerID][]string{}, map[model.BrokerID][]string{}
	for group := range partitions {
		switch id, ok := p.c.state.coordinators[group]; {
		case !ok:
		case p.before.Groups[group].Kind == model.KindShare:
			shareWork[id] = append(shareWork[id], group)
		default:
			work[id] = append(work[id], group)
		}
	}
	// Share offsets can be slow, which must not exclude their coordinator from sampling.
	results := fanOutTo(p, p.isolatedBrokers(p.c.config.BrokerDeadline/shareSampleDivisor), shareWork, requestShareOffsets)
	results = append(results, fanOut(p, work, partitions.requestCommits)...)
	commits := map[model.PairKey]model.Read[model.Offset]{}
	for _, o := range results {
		for _, g := range o.result {
			for _, c := range g.commits {
				if g.code == 0 && c.code == 0 && c.commit.Offset >= 0 {
					commits[model.PairKey{Group: g.name, PartitionKey: c.key}] = model.ReadAt(c.commit.Offset, g.read)
				}
			}
		}
	}
	return commits
}

// noteUnresponsive excludes the brokers that failed from sampling, until a poll reaches them again.
func (p *poll) noteUnresponsive() {
	for id, b := range p.brokers {
		p.c.state.unresponsive[id] = b.failed != nil
	}
}

// partitionFilter limits an OffsetFetch to partitions, by group and topic. For a group without an
// entry all offsets are fetched.
type partitionFilter map[string]map[string][]int32

func (f partitionFilter) add(pair model.PairKey) {
	if f[pair.Group] == nil {
		f[pair.Group] = map[string][]int32{}
	}
	f[pair.Group][pair.Topic] = append(f[pair.Group][pair.Topic], pair.Partition)
}
