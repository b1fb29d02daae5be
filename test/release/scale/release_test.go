package scale

import (
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/test/helpers/releases"
)

// BenchmarkBesideRelease compares the CPU time, the memory, the allocations and the status page with those of the latest
// release. The groups commit unevenly, and 40 polls then fill the history of their lag.
func BenchmarkBesideRelease(b *testing.B) {
	programs := buildPrograms(b)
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
			release, present := sideBySide(b, programs, w.cluster, func() job { return job{Polls: w.polls, Detail: metrics.Summary, Lists: 5} })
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
	programs := buildPrograms(b)
	for _, s := range shapes {
		for _, w := range []workload{calm, incident} {
			b.Run(s.name+"/"+string(w), func(b *testing.B) {
				release, present := sideBySide(b, programs, s.under(w), func() job { return defaultJob(b, 40) })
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
	release, present := sideBySide(b, buildPrograms(b), c, func() job {
		return job{Polls: 20, Detail: metrics.Summary, StateFile: filepath.Join(b.TempDir(), "state")}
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
func sideBySide(b *testing.B, programs programs, c cluster, newJob func() job) (release, present result) {
	together := newLockstep()
	run := func(side int, binary string) result {
		defer together.leave(side)
		j := newJob()
		j.binary, j.beforeResponse = binary, func(now int64) { together.await(side, now) }
		return measureJob(b, c, j)
	}
	var both sync.WaitGroup
	both.Go(func() { release = run(0, programs.release) })
	both.Go(func() { present = run(1, programs.present) })
	both.Wait()
	if b.Failed() {
		b.FailNow()
	}
	return release, present
}

// programs are the paths of two test binaries that run jobs.
type programs struct{ release, present string }

// buildPrograms compiles this package as it was in the latest release, and as it is. The release runs the present jobs
// against the present clusters. Neither binary links the commands, which would add 8 MB to its resident memory.
func buildPrograms(b *testing.B) programs {
	const script = `git -C ../../.. archive "$1" | tar -x -C "$2" || exit
		build() { go test -vet=off -c -o "$1" $(ls *.go | grep -vx interfaces_test.go); }
		build "$2/present.test" && cd "$2/test/release/scale" && build "$2/release.test"`
	dir := b.TempDir()
	if out, err := exec.CommandContext(b.Context(), "sh", "-c", script, "sh", releases.Latest().Commit, dir).CombinedOutput(); err != nil {
		b.Fatalf("build the release, which needs the git history: %v\n%s", err, out)
	}
	return programs{filepath.Join(dir, "release.test"), filepath.Join(dir, "present.test")}
}
