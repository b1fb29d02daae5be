package model

import "fmt"

// Part says how much of a cluster, or of one topic, an exporter watches.
type Part struct {
	// Shard is set if other exporters watch some of the groups.
	Shard bool
	// LeadersOf is set if the exporter watches only the partitions that this broker leads, and the cluster has others.
	LeadersOf Maybe[BrokerID]
	// Watched counts the partitions that it watches, out of Partitions.
	Watched, Partitions int
}

// Part returns the part of the cluster that the snapshot covers.
func (s *Snapshot) Part() Part {
	p := Part{Shard: !s.Portion.Whole(), Watched: len(s.Partitions)}
	for _, t := range s.Topics {
		p.Partitions += int(t.Partitions)
	}
	if p.LacksPartitions() {
		p.LeadersOf = s.Beside
	}
	return p
}

// OnTopic returns p, which is the part of s, with the counts of one topic.
func (p Part) OnTopic(s *Snapshot, topic string) Part {
	p.Watched, p.Partitions = 0, int(s.Topics[topic].Partitions)
	for n := range s.Topics[topic].Partitions {
		if _, watched := s.Partitions[PartitionKey{Topic: topic, Partition: n}]; watched {
			p.Watched++
		}
	}
	return p
}

// LacksPartitions reports whether some partitions are not watched.
func (p Part) LacksPartitions() bool { return p.Watched < p.Partitions }

// IsWhole reports whether the exporter leaves nothing to other shards or sidecars.
func (p Part) IsWhole() bool { return !p.Shard && !p.LeadersOf.IsKnown() }

// Share returns the counts as in "2 of 6 partitions".
func (p Part) Share() string { return fmt.Sprintf("%d of %d partitions", p.Watched, p.Partitions) }
