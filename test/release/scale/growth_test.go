package scale

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
)

func (r result) report(b *testing.B) {
	b.ReportMetric(0, "ns/op") // would include the cluster
	b.ReportMetric(r.CPUMillis, "cpu-ms/poll")
	b.ReportMetric(r.AllocatedMB, "alloc-MB/poll")
	b.ReportMetric(r.PeakMB, "peak-MB")
	b.ReportMetric(r.LiveMB, "live-MB")
	b.ReportMetric(float64(r.Series), "series")
}

// BenchmarkWorkload runs the phases of test/bench at its size, for profiling. The incident's figures
// leave out the five calm minutes before it, but its profiles include them.
func BenchmarkWorkload(b *testing.B) {
	for _, w := range []struct {
		cluster cluster
		polls   int
	}{
		{cluster{layout: defaultConfigs, workload: calm, topics: 1000, readers: 1}, 20},
		{cluster{layout: defaultConfigs, workload: incident, topics: 1000, readers: 1, onset: 300}, 10},
		{cluster{layout: defaultConfigs, workload: idle, topics: 1, readers: 65_000}, 4},
	} {
		b.Run(string(w.cluster.workload), func(b *testing.B) { measure(b, w.cluster, w.polls, exporter.Summary).report(b) })
	}
}

// BenchmarkGrowth compares the first ten minutes on 10,000 and 100,000 partitions. Neither cpu-growth
// nor peak-growth should exceed 12.
func BenchmarkGrowth(b *testing.B) {
	const polls = 20
	for _, phase := range []workload{calm, incident} {
		for _, readers := range []int{1, 5} {
			var small result
			for i, topics := range []int{1000, 10_000} {
				b.Run(fmt.Sprintf("%s/groups=%d/partitions=%d", phase, readers, topics*partitionsPerTopic), func(b *testing.B) {
					r := measure(b, cluster{layout: defaultConfigs, workload: phase, topics: topics, readers: readers}, polls, exporter.Summary)
					if r.report(b); i == 0 {
						small = r
					} else if small.PeakMB > 0 {
						b.ReportMetric(r.CPUMillis/small.CPUMillis, "cpu-growth")
						b.ReportMetric(r.PeakMB/small.PeakMB, "peak-growth")
					}
				})
			}
		}
	}
}

// BenchmarkUptime shows how memory levels off as the histories of 1,000 partitions fill up.
func BenchmarkUptime(b *testing.B) {
	const pollsPerHour = 120
	for _, hours := range []int{1, 12, 24} {
		b.Run(fmt.Sprintf("hours=%d", hours), func(b *testing.B) {
			measure(b, cluster{layout: hourlySegments, workload: calm, topics: 100, readers: 1}, hours*pollsPerHour, exporter.Summary).report(b)
		})
	}
}

// BenchmarkDropTopics times the poll that finds a quarter of the topics deleted, responses included.
func BenchmarkDropTopics(b *testing.B) {
	now := func() model.Instant { return model.InstantOf(time.Now()) }
	for _, topics := range []int{500, 1000, 2000} {
		b.Run(fmt.Sprintf("topics=%d", topics), func(b *testing.B) {
			var existing atomic.Int64
			address := serve(b, func() cluster {
				return cluster{layout: defaultConfigs, workload: calm, topics: int(existing.Load()), readers: 1}
			})
			config := collector.Default()
			config.Brokers, config.Dial = []string{address}, dialWithClock
			for b.Loop() {
				b.StopTimer()
				c, err := collector.New(config)
				if err != nil {
					b.Fatal(err)
				}
				existing.Store(int64(topics))
				c.Poll(b.Context(), now)
				existing.Store(int64(topics * 3 / 4))
				b.StartTimer()
				if got := len(c.Poll(b.Context(), now).Topics); got != topics*3/4 {
					b.Errorf("%d of %d topics remain", got, topics)
				}
				c.Close()
			}
		})
	}
}
