package engine

import (
	"maps"

	"kafka-retention-exporter/predictor"
)

type groupTopic struct{ group, topic string }

// monotonic accumulates a counter across its resets.
type monotonic struct{ beforeReset, last int64 }

func (m monotonic) observe(n int64) monotonic {
	if n < m.last {
		m.beforeReset += m.last
	}
	m.last = n
	return m
}

type partitionCounters struct{ lost, skipped monotonic }

// lossCounters holds the counters of each partition on which a group has lost records. A partition
// stays for as long as the group has any pair on the topic, because Prometheus would read a falling
// sum as a reset followed by new losses.
type lossCounters map[groupTopic]map[int32]partitionCounters

// add takes a pair of a new report. last holds the counters of the report before.
func (c lossCounters) add(f *predictor.Forecast, last lossCounters) {
	key := groupTopic{f.Key.Group, f.Key.Topic}
	if f.LostOffsets == 0 && f.SkippedOffsets == 0 && last[key] == nil {
		return
	}
	if c[key] == nil {
		c[key] = map[int32]partitionCounters{}
		maps.Copy(c[key], last[key])
	}
	p := c[key][f.Key.Partition]
	c[key][f.Key.Partition] = partitionCounters{p.lost.observe(f.LostOffsets), p.skipped.observe(f.SkippedOffsets)}
}

// LossTotals returns the offsets that a group has lost and skipped on a topic. Neither falls when a
// pair disappears.
func (t *Totals) LossTotals(group, topic string) (lost, skipped int64) {
	for _, c := range t.counters[groupTopic{group, topic}] {
		lost += c.lost.beforeReset + c.lost.last
		skipped += c.skipped.beforeReset + c.skipped.last
	}
	return lost, skipped
}
