package model

import "fmt"

// Part says how much of a cluster, or of one topic, an exporter watches.
type Part struct {
	// Shard is set if other exporters watch some of the groups.
	Shard bool
	// LeadersOf is set if the exporter watches only the partitions that this broker leads, and there are others.
	LeadersOf Maybe[BrokerID]
	// Watched counts the partitions that it watches, out of Partitions.
	Watched, Partitions int
}

// Part returns the part of the cluster that the snapshot covers.
func (s *Snapshot) Part() Part {
	partitions := 0
	for _, t := range s.Topics {
		partitions += int(t.Partitions)
	}
	return s.partWith(s.Partitions.Len(), partitions)
}

// PartOf returns the part of one topic that the snapshot covers.
func (s *Snapshot) PartOf(topic string) Part {
	return s.partWith(len(s.Partitions.Topic(topic)), int(s.Topics[topic].Partitions))
}

func (s *Snapshot) partWith(watched, partitions int) Part {
	p := Part{Shard: !s.Shard.Whole(), Watched: watched, Partitions: partitions}
	if p.LacksPartitions() {
		p.LeadersOf = s.Beside
	}
	return p
}

// LacksPartitions reports whether some partitions are not watched.
func (p Part) LacksPartitions() bool { return p.Watched < p.Partitions }

// IsWhole reports whether the exporter leaves nothing to other shards or sidecars.
func (p Part) IsWhole() bool { return !p.Shard && !p.LeadersOf.IsKnown() }

// Share returns the counts as in "2 of 6 partitions".
func (p Part) Share() string { return fmt.Sprintf("%d of %d partitions", p.Watched, p.Partitions) }
