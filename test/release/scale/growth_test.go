package scale

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/metrics"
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

// BenchmarkWorkload runs each shape alone, for profiling. Its figures leave out the first five minutes, but its
// profiles include them.
func BenchmarkWorkload(b *testing.B) {
	for _, s := range shapes {
		for _, w := range []workload{calm, incident} {
			b.Run(s.name+"/"+string(w), func(b *testing.B) { measureJob(b, s.under(w), defaultJob(b, 40)).report(b) })
		}
	}
}

// BenchmarkGrowth compares the first ten minutes on 10,000 and 100,000 partitions. It fails if the cost grows
// clearly faster than the cluster.
func BenchmarkGrowth(b *testing.B) {
	for _, phase := range []workload{calm, incident} {
		for _, readers := range []int{1, 5} {
			b.Run(fmt.Sprintf("%s/groups=%d", phase, readers), func(b *testing.B) { compareSizes(b, phase, readers) })
		}
	}
}

// compareSizes reports the large cluster's cost as a multiple of the small one's mean cost. A run on the small cluster
// takes only seconds, so its CPU time follows the machine's momentary speed. It is therefore repeated before and after
// the large run.
func compareSizes(b *testing.B, phase workload, readers int) {
	const polls, smallTopics, largeTopics, runsPerSide = 20, 1000, 10_000, 3
	run := func(topics int) (r result) {
		b.Run(fmt.Sprintf("partitions=%d", topics*partitionsPerTopic), func(b *testing.B) {
			r = measure(b, cluster{layout: defaultConfigs, workload: phase, topics: topics, readers: readers}, polls, metrics.Summary)
			r.report(b)
		})
		return r
	}
	var small, large result
	for i := range 2 * runsPerSide {
		if i == runsPerSide {
			large = run(largeTopics)
		}
		r := run(smallTopics)
		small.CPUMillis += r.CPUMillis / (2 * runsPerSide)
		small.PeakMB += r.PeakMB / (2 * runsPerSide)
	}
	b.Run("ratio", func(b *testing.B) {
		if small.PeakMB == 0 || large.PeakMB == 0 {
			b.Skip("the ratio needs both sizes, and /proc for the peak memory")
		}
		b.ReportMetric(0, "ns/op")
		const maxGrowth = 12 // Linear growth is 10.
		maxCPUGrowth := float64(maxGrowth)
		if phase == calm && readers == 1 {
			// Only this small cluster has a heap that may grow by more than a poll allocates. It therefore needs fewer
			// garbage collections for each poll than the large one, which gives up CPU time to save memory.
			maxCPUGrowth = 13
		}
		reportRatio(b, "cpu-growth", large.CPUMillis/small.CPUMillis, maxCPUGrowth)
		reportRatio(b, "peak-growth", large.PeakMB/small.PeakMB, maxGrowth)
	})
}

// reportRatio fails the benchmark if a ratio of two costs is above its limit.
func reportRatio(b *testing.B, name string, ratio, limit float64) {
	b.Helper()
	b.ReportMetric(ratio, name)
	if ratio > limit {
		b.Errorf("%s is %.2f, want at most %g", name, ratio, limit)
	}
}

// BenchmarkDropTopics times the poll that finds a quarter of the topics deleted, responses included.
func BenchmarkDropTopics(b *testing.B) {
	now := func() model.Instant { return model.InstantOf(time.Now()) }
	for _, topics := range []int{500, 1000, 2000} {
		b.Run(fmt.Sprintf("topics=%d", topics), func(b *testing.B) {
			var existing atomic.Int64
			address := serve(b, func(kmsg.Request, int64) cluster {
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
