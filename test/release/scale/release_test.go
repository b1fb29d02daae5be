package scale

import (
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/test/helpers/releases"
)

// BenchmarkBesideRelease compares the CPU time, the memory, the allocations and the status page with those of the latest
// release. The groups commit unevenly, and 40 polls then fill the history of their lag.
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
			release, present := sideBySide(b, released, w.cluster, func() job { return job{Polls: w.polls, Detail: exporter.Summary, Lists: 5} })
			b.Logf("\nrelease %+v\npresent %+v", release, present)
			b.ReportMetric(0, "ns/op")
			reportLoad(b, release, present)
			reportRatio(b, "cpu-ratio", present.CPUMillis/release.CPUMillis, 1.1)
			reportRatio(b, "peak-ratio", present.PeakMB/release.PeakMB, w.peakLimit)
			reportRatio(b, "alloc-ratio", present.AllocatedMB/release.AllocatedMB, 1.05)
			reportRatio(b, "list-ratio", present.ListSeconds/release.ListSeconds, 1.5)
		})
	}
}

// BenchmarkShapes compares a poll and its scrape on each shape with the latest release's. Both leave out the first five
// minutes from the CPU time.
func BenchmarkShapes(b *testing.B) {
	const limit = 1.05
	released := buildOnRelease(b)
	for _, s := range shapes {
		for _, w := range []workload{calm, incident} {
			b.Run(s.name+"/"+string(w), func(b *testing.B) {
				release, present := sideBySide(b, released, s.under(w), func() job { return defaultJob(b, 40) })
				b.Logf("\nrelease %+v\npresent %+v", release, present)
				b.ReportMetric(0, "ns/op")
				reportLoad(b, release, present)
				reportRatio(b, "cpu-ratio", present.CPUMillis/release.CPUMillis, limit)
				reportRatio(b, "peak-ratio", present.PeakMB/release.PeakMB, limit)
			})
		}
	}
}

// BenchmarkUptime compares 10,000 pairs with a state file with the latest release's. The groups are calm for 12 hours,
// which fills the histories, and then all alert.
func BenchmarkUptime(b *testing.B) {
	c := cluster{layout: hourlySegments, workload: incident, topics: 1000, readers: 1, onset: 12 * hour}
	release, present := sideBySide(b, buildOnRelease(b), c, func() job {
		return job{Polls: 20, Detail: exporter.Summary, StateFile: filepath.Join(b.TempDir(), "state")}
	})
	b.Logf("\nrelease %+v\nits last calm hour %+v\npresent %+v\nits last calm hour %+v", release, *release.Calm, present, *present.Calm)
	present.report(b)
	b.ReportMetric(present.StateMB, "state-MB")
	b.ReportMetric(present.Calm.PeakMB, "calm-peak-MB")
	reportLoad(b, release, present)
	reportRatio(b, "calm-cpu-ratio", present.Calm.CPUMillis/release.Calm.CPUMillis, 1.1)
	reportRatio(b, "calm-peak-ratio", present.Calm.PeakMB/release.Calm.PeakMB, 1.1)
	reportRatio(b, "cpu-ratio", present.CPUMillis/release.CPUMillis, 1.1)
	reportRatio(b, "peak-ratio", present.PeakMB/release.PeakMB, 1.1)
}

// reportLoad fails the benchmark if the broker has more to do than for the release.
func reportLoad(b *testing.B, release, present result) {
	b.Helper()
	reportRatio(b, "requests-ratio", float64(present.Requests)/float64(release.Requests), 1)
	reportRatio(b, "lookups-ratio", float64(present.Lookups)/float64(release.Lookups), 1)
}

// sideBySide runs the released binary and the present one at the same time, so that a change of the machine's speed affects both.
func sideBySide(b *testing.B, released string, c cluster, newJob func() job) (release, present result) {
	together := newLockstep()
	run := func(side int, binary string) result {
		defer together.leave(side)
		j := newJob()
		j.binary, j.beforeResponse = binary, func(now int64) { together.await(side, now) }
		return measureJob(b, c, j)
	}
	var both sync.WaitGroup
	both.Go(func() { release = run(0, released) })
	both.Go(func() { present = run(1, "") })
	both.Wait()
	if b.Failed() {
		b.FailNow()
	}
	return release, present
}

// buildOnRelease compiles this package as it was in the latest release. That binary runs the present jobs against the
// present clusters, and ignores the fields of a job that it does not know.
func buildOnRelease(b *testing.B) (binary string) {
	const script = `git -C ../../.. archive "$1" | tar -x -C "$2" && go test -C "$2" -vet=off -c -o scale.test ./test/release/scale`
	dir := b.TempDir()
	if out, err := exec.CommandContext(b.Context(), "sh", "-c", script, "sh", releases.Latest().Commit, dir).CombinedOutput(); err != nil {
		b.Fatalf("build the release, which needs the git history: %v\n%s", err, out)
	}
	return filepath.Join(dir, "scale.test")
}
