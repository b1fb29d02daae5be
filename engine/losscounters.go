package engine

import (
	"maps"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// monotonic accumulates a counter across its resets. Its total, beforeReset + last, never falls.
type monotonic struct {
	beforeReset int64 // beforeReset is the sum of the values that the counter had just before each reset.
	last        int64 // last is the counter's latest value.
}

// observe returns m updated with the counter's present value n. A value below the previous one counts as a reset.
func (m monotonic) observe(n int64) monotonic {
	if n < m.last {
		m.beforeReset += m.last
	}
	m.last = n
	return m
}

// partitionCounters count, for one group and partition, the offsets that were deleted unread (lost), and those that
// were still in the log when the group jumped over them after a loss (skipped).
type partitionCounters struct{ lost, skipped monotonic }

// lossCounters holds the counters by partition for each group and topic with lost or skipped offsets. It is rebuilt for
// each report. A partition keeps its counters for as long as the group has a forecast on any partition of the topic,
// because Prometheus would read a falling sum as a reset followed by new losses.
type lossCounters map[model.ReaderKey]map[int32]partitionCounters

// add updates c with the lost and skipped offsets in one forecast of a new report. last holds the counters of the
// previous report, from which c continues.
func (c lossCounters) add(f *forecast.Pair, last lossCounters) {
	key := f.Key.Reader()
	if f.Losses.Lost == 0 && f.Losses.Skipped == 0 && last[key] == nil {
		return
	}
	if c[key] == nil {
		c[key] = map[int32]partitionCounters{}
		maps.Copy(c[key], last[key])
	}
	counters := c[key][f.Key.Partition]
	counters.lost = counters.lost.observe(f.Losses.Lost)
	counters.skipped = counters.skipped.observe(f.Losses.Skipped)
	c[key][f.Key.Partition] = counters
}

// LossTotals returns how many offsets of a topic were deleted before a group read them (lost), and how many more the
// group jumped over after a loss (skipped). Neither total falls when a partition disappears from the report.
func (t *Totals) LossTotals(group, topic string) (lost, skipped int64) {
	for _, c := range t.counters[model.ReaderKey{Group: group, Topic: topic}] {
		lost += c.lost.beforeReset + c.lost.last
		skipped += c.skipped.beforeReset + c.skipped.last
	}
	return lost, skipped
}
