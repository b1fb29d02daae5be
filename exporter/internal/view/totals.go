package view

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

type lossCounters struct{ lost, skipped monotonic }

// lossTotals holds the counters of each partition on which a group has lost records. A partition
// stays for as long as the group has any pair on the topic, because Prometheus would read a falling
// sum as a reset followed by new losses.
type lossTotals map[groupTopic]map[int32]lossCounters

// with returns a copy updated from the report.
func (t lossTotals) with(report *predictor.Report) lossTotals {
	next := lossTotals{}
	for _, f := range report.All() {
		key := groupTopic{f.Key.Group, f.Key.Topic}
		if f.LostOffsets == 0 && f.SkippedOffsets == 0 && t[key] == nil {
			continue
		}
		if next[key] == nil {
			next[key] = map[int32]lossCounters{}
			maps.Copy(next[key], t[key])
		}
		c := next[key][f.Key.Partition]
		next[key][f.Key.Partition] = lossCounters{c.lost.observe(f.LostOffsets), c.skipped.observe(f.SkippedOffsets)}
	}
	return next
}

// LossTotals returns the offsets that a group has lost and skipped on a topic. Neither falls when a
// pair disappears or exceeds the limit on pairs.
func (s *State) LossTotals(group, topic string) (lost, skipped int64) {
	for _, c := range s.totals[groupTopic{group, topic}] {
		lost += c.lost.beforeReset + c.lost.last
		skipped += c.skipped.beforeReset + c.skipped.last
	}
	return lost, skipped
}
