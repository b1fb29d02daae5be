package sim

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
)

// span is the offsets [from, to).
type span struct{ from, to model.Offset }

// noteRead adds some offsets to those that the consumer has read. The spans stay sorted, and never touch.
func (s *partitionState) noteRead(from, to model.Offset) {
	if last := len(s.read) - 1; last >= 0 && s.read[last].to == from {
		s.read[last].to = to
		return
	}
	all := append(s.read, span{from, to})
	slices.SortFunc(all, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	s.read = all[:1]
	for _, next := range all[1:] {
		if last := &s.read[len(s.read)-1]; next.from <= last.to {
			last.to = max(last.to, next.to)
		} else {
			s.read = append(s.read, next)
		}
	}
}

// NeverRead counts the records among the offsets [from, to) of a partition that the consumer has not read.
func (c *Consumer) NeverRead(partition int, from, to model.Offset) model.Offset {
	p := c.Topic.Partitions[partition]
	records := p.Records(from, max(from, to))
	for _, read := range c.partitions[partition].read {
		if first, last := max(from, read.from), min(to, read.to); first < last {
			records -= p.Records(first, last)
		}
	}
	return records
}

// Reread counts the times that the consumer has read a record of a partition again.
func (c *Consumer) Reread(partition int) model.Offset {
	records := c.RecordsRead(partition)
	for _, read := range c.partitions[partition].read {
		records -= c.Topic.Partitions[partition].Records(read.from, read.to)
	}
	return records
}

// StartedTwin returns a copy of a consumer that has been restarted now, and has read all that it could. The cluster does not
// know the copy, so the consumer and its offsets stay as they are.
func (c *Cluster) StartedTwin(consumer *Consumer) *Consumer {
	twin := *consumer
	twin.Offsets, twin.partitions = slices.Clone(consumer.Offsets), slices.Clone(consumer.partitions)
	twin.Running, twin.Paused, twin.Skipped, twin.CommitEvery = false, nil, nil, 0
	for i := range twin.partitions {
		twin.partitions[i].gaps, twin.partitions[i].read = nil, nil
	}
	twin.resume()
	twin.Running, twin.Speed = true, 1e9
	twin.consume(c.Now, c.Tick)
	return &twin
}

// FirstRead returns the lowest offset that the consumer has read on a partition, or else where it stands.
func (c *Consumer) FirstRead(partition int) model.Offset {
	if read := c.partitions[partition].read; len(read) > 0 {
		return read[0].from
	}
	return c.Offsets[partition]
}
