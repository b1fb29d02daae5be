package sim

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
)

// Gap is the offsets [From, To), which a consumer passed at an instant without reading them, and has not gone back to.
type Gap struct {
	From, To model.Offset
	At       model.Instant
	// Sought is set if a tool has moved the consumer past records that were still in the log.
	Sought bool
}

// Gaps returns its gaps on a partition, in ascending order.
func (c *Consumer) Gaps(partition int) []Gap {
	if c.partitions == nil {
		return nil
	}
	return c.partitions[partition].gaps
}

// noteGap updates the gaps for a move of the consumer to an offset.
func (c *Consumer) noteGap(partition int, to model.Offset, now model.Instant) {
	sought := !c.Running && to > c.Topic.Partitions[partition].Log.Start()
	gaps := append(c.Gaps(partition), Gap{c.Offsets[partition], to, now, sought})
	for i := range gaps {
		gaps[i].To = min(gaps[i].To, to)
	}
	c.partitions[partition].gaps = slices.DeleteFunc(gaps, func(g Gap) bool { return g.From >= g.To })
}

// Timestamp returns the timestamp at an offset, even if Kafka has deleted it.
func (p *Partition) Timestamp(offset model.Offset) model.Instant {
	next := sort.Search(len(p.batches), func(i int) bool { return p.batches[i].Offset > offset })
	return p.batches[next-1].Timestamp
}

// Arrival returns when an offset was written, even if Kafka has deleted it.
func (p *Partition) Arrival(offset model.Offset) model.Instant {
	next := sort.Search(len(p.batches), func(i int) bool { return p.batches[i].Offset > offset })
	return p.batches[next-1].arrived
}

// InOrder reports whether the offsets [from, to) have no marker, and the timestamps up to them never fall.
func (p *Partition) InOrder(from, to model.Offset) bool {
	for i := 1; i < len(p.batches) && p.batches[i].Offset < to; i++ {
		if p.batches[i].Timestamp < p.batches[i-1].Timestamp {
			return false
		}
	}
	return p.Records(from, to) == to-from
}
