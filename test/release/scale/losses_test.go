package scale

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
)

// claimMB is the size of the chart's volume claim. It must hold two state files while one replaces the other.
const claimMB = 256 * 1024 * 1024 / 1e6

// BenchmarkLosses compares the cost of many losses with that in the latest release. Stopped or running groups lose records at each
// of four retention checks, or idle groups expire and then lose records for a day. Both exporters run at the same time.
func BenchmarkLosses(b *testing.B) {
	programs := buildPrograms(b)
	for _, w := range []struct {
		cluster   cluster
		job       job
		pairs     int
		peakLimit float64
	}{
		{cluster{layout: shortSegments, workload: stopped, topics: 2000, readers: 5, onset: checkInterval}, job{Polls: 40}, 100_000, 1.2},
		{cluster{layout: shortSegments, workload: overtaken, topics: 400, readers: 5, onset: checkInterval}, job{Polls: 40}, 20_000, 1.2},
		{cluster{layout: hourlySegments, workload: expiring, topics: 1, readers: 65_000}, job{Polls: 10, Interval: 6 * time.Hour}, 65_000, 1.05},
	} {
		b.Run(string(w.cluster.workload), func(b *testing.B) {
			release, present := sideBySide(b, programs, w.cluster, func() job {
				j := w.job
				j.Detail, j.StateFile = metrics.Summary, filepath.Join(b.TempDir(), "state")
				return j
			})
			b.Logf("\nrelease %+v\nits first half %+v\npresent %+v\nits first half %+v", release, *release.Half, present, *present.Half)
			if present.PairsWithLoss != w.pairs {
				b.Errorf("%d pairs have a range, want %d", present.PairsWithLoss, w.pairs)
			}
			b.ReportMetric(0, "ns/op")
			reportRatio(b, "peak-ratio", present.PeakMB/release.PeakMB, w.peakLimit)
			b.ReportMetric(present.LiveMB/release.LiveMB, "live-ratio")
			reportRatio(b, "cpu-ratio", present.CPUMillis/release.CPUMillis, 1.2)
			reportRatio(b, "peak-growth", present.PeakMB/present.Half.PeakMB, 1.1)
			reportRatio(b, "cpu-growth", present.CPUMillis/present.Half.CPUMillis, 1.1)
			reportRatio(b, "alloc-growth", present.AllocatedMB/present.Half.AllocatedMB, 1.1)
			reportRatio(b, "claim-used", 2*present.StateMB/claimMB, 1)
		})
	}
}

// addLosses adds the size of a state file, and counts its losses.
func (r *result) addLosses(t *testing.T, stateFile string) {
	saved, _, err := statefile.Load(stateFile)
	if err != nil {
		t.Fatal(err)
	}
	pairs := map[model.PairKey]bool{}
	for _, loss := range saved.Predictor.Losses {
		pairs[loss.Key()] = true
	}
	info, err := os.Stat(stateFile)
	if err != nil {
		t.Fatal(err)
	}
	r.PairsWithLoss, r.LossRecords, r.StateMB = len(pairs), len(saved.Predictor.Losses), float64(info.Size())/1e6
}
