package scale

import (
	"path/filepath"
	"testing"

	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/test/helpers/tier"
)

// The large group reads ten times as many topics as the small one.
const smallGroupTopics, largeGroupTopics = 100, 1000

// aboutOneGroup has the requests whose answers cover all topics of the group.
var aboutOneGroup = []string{
	"/api/v1/recovery?group=group-00000", "/api/v1/forecasts", "/api/v1/check", "/api/v1/losses", "/group?name=group-00000", "/metrics",
}

// measureOneGroup follows one stopped group through a retention check that deletes unread records of all its topics.
func measureOneGroup(tb testing.TB, topics int) result {
	c := cluster{layout: shortSegments, workload: spread, topics: topics, readers: 1, onset: checkInterval}
	r := measureJob(tb, c, job{Polls: 4, Detail: metrics.Summary, StateFile: filepath.Join(tb.TempDir(), "state"), Paths: aboutOneGroup})
	if want := topics * partitionsPerTopic; r.PairsWithLoss != want {
		tb.Fatalf("%d pairs have lost records, want %d", r.PairsWithLoss, want)
	}
	return r
}

func TestStateAndAnswersGrowWithTheTopicsOfAGroup(t *testing.T) {
	tier.Full(t)
	const maxGrowth = 10.5 // Linear growth is 10, and larger counts have more digits.
	small, large := measureOneGroup(t, smallGroupTopics), measureOneGroup(t, largeGroupTopics)
	compare := func(what string, smallMB, largeMB float64) {
		growth := largeMB / smallMB
		t.Logf("%s: %.3f MB and %.3f MB, which is %.2f times as much", what, smallMB, largeMB, growth)
		if growth > maxGrowth {
			t.Errorf("%s grows by the factor %.2f, want at most %g", what, growth, maxGrowth)
		}
	}
	compare("the state file", small.StateMB, large.StateMB)
	for _, path := range aboutOneGroup {
		compare(path, float64(small.AnswerBytes[path])/1e6, float64(large.AnswerBytes[path])/1e6)
	}
}

// BenchmarkTopicsOfAGroup fails if the peak memory grows faster than the topics of a group that is losing records.
func BenchmarkTopicsOfAGroup(b *testing.B) {
	small, large := measureOneGroup(b, smallGroupTopics), measureOneGroup(b, largeGroupTopics)
	if small.PeakMB == 0 {
		b.Skip("the peak memory needs /proc")
	}
	b.Logf("\nsmall %+v\nlarge %+v", small, large)
	large.report(b)
	const maxGrowth = largeGroupTopics / smallGroupTopics
	reportRatio(b, "peak-growth", large.PeakMB/small.PeakMB, maxGrowth)
	reportRatio(b, "live-growth", large.LiveMB/small.LiveMB, maxGrowth)
}
