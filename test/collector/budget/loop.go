package budget

import (
	"context"
	"log/slog"
	"maps"
	"testing"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
)

// Metered is a collector that records each poll's snapshot and request counts. Timestamp lookups
// count toward the preceding poll. Read the results only after the loop has stopped.
type Metered struct {
	*collector.Collector
	sent         []map[string]int64
	snapshots    []*model.Snapshot
	lookupRounds []lookupRound
}

// Poll records the request counters, then polls.
func (m *Metered) Poll(ctx context.Context, now func() model.Instant) *model.Snapshot {
	m.sent = append(m.sent, m.Requests())
	s := m.Collector.Poll(ctx, now)
	m.snapshots = append(m.snapshots, s)
	return s
}

// lookupRound is one call of RecordTimes.
type lookupRound struct {
	poll, lookups int
	sent          int64
}

// RecordTimes looks up timestamps and records the requests sent.
func (m *Metered) RecordTimes(ctx context.Context, now func() model.Instant, lookups []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	before := m.Requests()["ListOffsets"]
	results, problems := m.Collector.RecordTimes(ctx, now, lookups)
	m.lookupRounds = append(m.lookupRounds, lookupRound{len(m.snapshots), len(lookups), m.Requests()["ListOffsets"] - before})
	return results, problems
}

// oldestStart returns the age of the stalest log start offset in a snapshot.
func oldestStart(s *model.Snapshot) (age model.Millis) {
	for _, p := range s.Partitions.All {
		if at, ok := p.LogStart.At(); ok {
			age = max(age, s.At.Sub(at))
		}
	}
	return age
}

// Start runs the exporter's poll loop on a metered collector until stop is called.
func Start(t *testing.T, config collector.Config, interval time.Duration) (m *Metered, stop func()) {
	t.Helper()
	m = &Metered{}
	logger := slog.New(slog.DiscardHandler)
	a, err := app.NewWithHooks(exporter.Config{Cluster: config, PollInterval: interval}, logger, app.Hooks{
		WrapSource: func(c *collector.Collector) exporter.Source { m.Collector = c; return m },
	})
	if err != nil {
		t.Fatal(err)
	}
	a.Start(t.Context())
	return m, a.Close
}

// PerPoll returns each poll's request counts by API, starting at poll index from.
func (m *Metered) PerPoll(from int) []map[string]int64 {
	var out []map[string]int64
	for i := from; i+1 < len(m.sent); i++ {
		diff := map[string]int64{}
		for api, n := range m.sent[i+1] {
			if d := n - m.sent[i][api]; d > 0 {
				diff[api] = d
			}
		}
		out = append(out, diff)
	}
	return out
}

// Total adds up polls by API.
func Total(polls []map[string]int64) map[string]int64 {
	sum := map[string]int64{}
	for _, p := range polls {
		for api, n := range p {
			sum[api] += n
		}
	}
	return sum
}

// Requests sums the counts of all APIs.
func Requests(byAPI map[string]int64) (n int64) {
	for v := range maps.Values(byAPI) {
		n += v
	}
	return n
}
