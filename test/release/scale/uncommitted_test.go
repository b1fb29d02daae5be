package scale

import (
	"path/filepath"
	"testing"

	"kafka-retention-exporter/metrics"
)

// BenchmarkUncommitted measures stopped groups that have committed on one of a hundred partitions. While the others are quiet,
// it compares them with the latest release. Once records arrive, it compares them with groups that have committed on all.
func BenchmarkUncommitted(b *testing.B) {
	jobOf := func(polls int) job {
		return job{Polls: polls, Detail: metrics.Summary, StateFile: filepath.Join(b.TempDir(), "state")}
	}
	b.Run(string(quiet), func(b *testing.B) {
		c := cluster{layout: defaultConfigs, workload: quiet, topics: 10, readers: 1000, onset: 60}
		release, present := sideBySide(b, buildPrograms(b), c, func() job { return jobOf(8) })
		reportCosts(b, release, present, 1.25)
	})
	b.Run(string(arrived), func(b *testing.B) {
		c := cluster{layout: defaultConfigs, workload: committed, topics: 10, readers: 100, onset: 60}
		const polls = 14 // The state file is then written after the records have arrived.
		withCommits := measureJob(b, c, jobOf(polls))
		c.workload = arrived
		reportCosts(b, withCommits, measureJob(b, c, jobOf(polls)), 1)
	})
}

func reportCosts(b *testing.B, base, measured result, limit float64) {
	b.Logf("\nbase %+v\nmeasured %+v", base, measured)
	b.ReportMetric(0, "ns/op")
	reportRatio(b, "cpu-ratio", measured.CPUMillis/base.CPUMillis, limit)
	reportRatio(b, "peak-ratio", measured.PeakMB/base.PeakMB, limit)
	reportRatio(b, "state-ratio", measured.StateMB/base.StateMB, limit)
}
