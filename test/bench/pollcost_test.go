package main

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestSmallClusterPollCost checks the costs that do not depend on the machine: requests,
// allocations and bytes.
func TestSmallClusterPollCost(t *testing.T) {
	tier.Run(t)
	tier.Uncached()
	current, err := build(t.Context(), "../..", t.TempDir())
	must(t, err)
	address := laggingCluster(t)
	full, standard := settledScrapes(t, current, address, "full", 8), settledScrapes(t, current, address, "standard", 1)
	perPoll := func(counter string) float64 {
		var rates []float64
		for i, s := range full[1:] {
			rates = append(rates, (s.sum(counter)-full[i].sum(counter))/(pollsOf(s)-pollsOf(full[i])))
		}
		return median(rates)
	}
	last := full[len(full)-1]
	for _, c := range []struct {
		what       string
		got, limit float64
	}{
		{"requests per poll", perPoll("kafka_retention_kafka_requests_total"), 5}, // groups, offsets, ends; configs and log starts because the groups lag and have stopped
		{"allocations per poll", perPoll("go_memstats_mallocs_total"), 8000},
		{"allocated MB per poll", perPoll("go_memstats_alloc_bytes_total") / 1e6, 3},
		{"scrape MB", float64(len(last.text)) / 1e6, 0.3},
		{"compressed scrape kB", float64(last.gzipBytes) / 1e3, 20},
		{"scrape MB at standard detail", float64(len(standard[0].text)) / 1e6, 0.21},
	} {
		t.Logf("%s: %.3f", c.what, c.got)
		if c.got <= 0 || c.got > c.limit {
			t.Errorf("%s: %.3f, want at most %v", c.what, c.got, c.limit)
		}
	}
}

// laggingCluster starts kfake with a day of hourly records and 200 pairs that do not move.
func laggingCluster(t *testing.T) (address string) {
	cluster := kfaketest.Start(t, kfaketest.CheckInterval(5*time.Minute))
	l, err := newLoad(cluster.ListenAddrs()[0], size{10, 10, 10, 2})
	must(t, err)
	defer l.close()
	var timestamps []time.Time
	for age := 24 * time.Hour; age > 0; age -= time.Hour {
		timestamps = append(timestamps, time.Now().Add(-age))
	}
	l.lag = func(group int) int64 { return int64(len(timestamps) - group) }
	must(t, l.createTopics(t.Context(), nil))
	must(t, l.advance(t.Context(), timestamps))
	return cluster.ListenAddrs()[0]
}

// settledScrapes scrapes once per interval and returns n scrapes of different polls. It skips the
// first five polls, which make most of the timestamp lookups.
func settledScrapes(t *testing.T, v version, address, detail string, n int) (scrapes []scrape) {
	exporter, err := newServer(filepath.Join(t.TempDir(), "exporter.log"))
	must(t, err)
	defer exporter.stop()
	must(t, exporter.start(v.binary, "--kafka.brokers="+address, "--poll.interval=1s", "--metrics.detail="+detail))
	must(t, exporter.awaitReady(t.Context()))
	polls := 5.0
	must(t, await(t.Context(), "polls", time.Second, func() (bool, error) {
		s, err := scrapeOf(t.Context(), exporter)
		if pollsOf(s) > polls {
			scrapes, polls = append(scrapes, s), pollsOf(s)
		}
		return len(scrapes) == n, err
	}))
	return scrapes
}

func (s *server) awaitReady(ctx context.Context) error {
	return await(ctx, s.address, 100*time.Millisecond, func() (bool, error) {
		_, err := s.get(ctx, "/-/ready", nil)
		return err == nil, s.exited()
	})
}
