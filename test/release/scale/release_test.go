package scale

import (
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/test/internal/releases"
)

// BenchmarkBesideRelease compares the memory, the allocations and the status page with those of the latest release. The
// groups commit unevenly, and 40 polls then fill the history of their lag.
func BenchmarkBesideRelease(b *testing.B) {
	released := buildOnRelease(b)
	for _, w := range []struct {
		cluster   cluster
		polls     int
		peakLimit float64
	}{
		{cluster{layout: defaultConfigs, workload: incident, topics: 2000, readers: 5, uneven: true}, 40, 1.05},
		{cluster{layout: defaultConfigs, workload: slowing, topics: 1000, readers: 1, uneven: true}, 60, 1.1},
		{cluster{layout: defaultConfigs, workload: idle, topics: 1, readers: 65_000}, 14, 1.05},
	} {
		b.Run(string(w.cluster.workload), func(b *testing.B) {
			j := job{Polls: w.polls, Detail: exporter.Summary, Lists: 5}
			present := measureJob(b, w.cluster, j)
			j.binary = released
			release := measureJob(b, w.cluster, j)
			b.Logf("\nrelease %+v\npresent %+v", release, present)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(present.CPUMillis/release.CPUMillis, "cpu-ratio")
			reportRatio(b, "peak-ratio", present.PeakMB/release.PeakMB, w.peakLimit)
			reportRatio(b, "alloc-ratio", present.AllocatedMB/release.AllocatedMB, 1.05)
			reportRatio(b, "list-ratio", present.ListSeconds/release.ListSeconds, 1.5)
		})
	}
}

// BenchmarkCalmPoll compares a poll and its scrape on 10,000 calm pairs with the latest release's, by the median of three
// paired runs. The CPU time leaves out the first five minutes.
func BenchmarkCalmPoll(b *testing.B) {
	const runs = 3
	released := buildOnRelease(b)
	c := cluster{layout: defaultConfigs, workload: calm, topics: 1000, readers: 1, onset: 300}
	var cpu, peak []float64
	for range runs {
		release, present := sideBySide(b, released, c, func() job { return job{Polls: 40, Detail: exporter.Summary} })
		b.Logf("\nrelease %+v\npresent %+v", release, present)
		cpu, peak = append(cpu, present.CPUMillis/release.CPUMillis), append(peak, present.PeakMB/release.PeakMB)
	}
	slices.Sort(cpu)
	slices.Sort(peak)
	b.ReportMetric(0, "ns/op")
	reportRatio(b, "cpu-ratio", cpu[runs/2], 1.1)
	reportRatio(b, "peak-ratio", peak[runs/2], 1.1)
}

// sideBySide runs the released binary and the present one at the same time, so that a change of the machine's speed affects both.
func sideBySide(b *testing.B, released string, c cluster, newJob func() job) (release, present result) {
	ofRelease, ofPresent := newJob(), newJob()
	ofRelease.binary = released
	var both sync.WaitGroup
	both.Go(func() { release = measureJob(b, c, ofRelease) })
	both.Go(func() { present = measureJob(b, c, ofPresent) })
	both.Wait()
	if b.Failed() {
		b.FailNow()
	}
	return release, present
}

// buildOnRelease compiles this package's tests with the product code of the latest release.
func buildOnRelease(b *testing.B) (binary string) {
	const script = `git -C ../../.. archive "$1" | tar -x -C "$2" && cp ./*.go "$2/test/release/scale" &&
		go test -C "$2" -vet=off -c -o scale.test ./test/release/scale`
	dir := b.TempDir()
	if out, err := exec.CommandContext(b.Context(), "sh", "-c", script, "sh", releases.Latest().Commit, dir).CombinedOutput(); err != nil {
		b.Fatalf("build the release, which needs the git history: %v\n%s", err, out)
	}
	return filepath.Join(dir, "scale.test")
}
