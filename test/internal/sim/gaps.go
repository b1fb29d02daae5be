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
	gaps := append(c.Gaps(partition), Gap{c.Offsets[partition], to, now})
	for i := range gaps {
		gaps[i].To = min(gaps[i].To, to)
	}
	c.partitions[partition].gaps = slices.DeleteFunc(gaps, func(g Gap) bool { return g.From >= g.To })
}

// Timestamp returns the timestamp at an offset, even if Kafka has deleted it.
func (p *Partition) Timestamp(offset model.Offset) model.Instant {
	next := sort.Search(len(p.batches), func(i int) bool { return p.batches[i].Offset > offset })
	return p.batches[next-1].Stamp
}
