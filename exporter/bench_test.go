package exporter_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// BenchmarkPage measures scrapes of 500 groups on 200 partitions each: the first after a poll,
// which renders the response, and the cached ones.
func BenchmarkPage(b *testing.B) {
	const groups, partitions = 500, 200
	now := model.InstantOf(time.Now())
	snap := exportertest.HealthyCluster(now)
	report := &reporttest.Draft{At: now}
	pair := exportertest.SimpleReport(snap, now).Pairs[0]
	for g := range groups {
		for p := range partitions {
			pair.Key = model.PairKey{Group: fmt.Sprintf("group-%d", g), Topic: "orders", Partition: int32(p)}
			report.Pairs = append(report.Pairs, pair)
		}
	}
	handler := func() http.Handler {
		source := &exportertest.Source{PollFunc: func(context.Context, func() model.Instant) *model.Snapshot { return snap }}
		forecasts := &exportertest.Predictor{ReportFunc: func(*model.Snapshot, model.Instant) *reporttest.Draft { return report }}
		clock := func() time.Time { return time.UnixMilli(int64(now)) }
		r, err := exporter.New(exporter.Config{PollInterval: time.Hour}, source, func() engine.Predictor { return forecasts }, clock, slog.New(slog.DiscardHandler))
		if err != nil {
			b.Fatal(err)
		}
		h, err := r.Handler("/metrics")
		if err != nil {
			b.Fatal(err)
		}
		ctx, cancel := context.WithCancel(b.Context())
		go r.Run(ctx)
		for !r.Ready() {
			time.Sleep(time.Millisecond)
		}
		cancel()
		return h
	}
	scrape := func(h http.Handler) {
		req := httptest.NewRequest(http.MethodGet, "/metrics", nil)
		req.Header.Set("Accept-Encoding", "gzip")
		w := httptest.NewRecorder()
		h.ServeHTTP(w, req)
		if _, err := io.Copy(io.Discard, w.Body); err != nil || w.Code != http.StatusOK {
			b.Fatal(w.Code, err)
		}
	}
	b.Run("rendered", func(b *testing.B) {
		for b.Loop() {
			b.StopTimer()
			h := handler()
			b.StartTimer()
			scrape(h)
		}
	})
	b.Run("cached", func(b *testing.B) {
		h := handler()
		scrape(h)
		for b.Loop() {
			scrape(h)
		}
	})
}

// BenchmarkPublishAndScrape measures what follows the forecasts of 10,000 pairs: findings, the view
// and one gzipped scrape.
func BenchmarkPublishAndScrape(b *testing.B) {
	now := time.Now()
	clock := func() time.Time { return now }
	snap, report := exportertest.Incident(model.InstantOf(now), 10)
	for name, c := range map[string]struct {
		detail metrics.Detail
		format expfmt.FormatType
	}{
		"full":     {metrics.Full, expfmt.TypeOpenMetrics},
		"protobuf": {metrics.Full, expfmt.TypeProtoDelim},
		"summary":  {metrics.Summary, expfmt.TypeOpenMetrics},
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				r := exportertest.NewRig(b, time.Hour, clock, func(model.Instant) *model.Snapshot { return snap })
				r.Predictor.ReportFunc = func(*model.Snapshot, model.Instant) *reporttest.Draft { return report }
				r.Build(exporter.Config{PollInterval: time.Hour, Metrics: exporter.Shape{Detail: c.detail}}, clock)
				r.Start()
				for !r.Runtime.Ready() {
					time.Sleep(time.Millisecond)
				}
				r.Get("/metrics", "Accept", string(expfmt.NewFormat(c.format)), "Accept-Encoding", "gzip")
			}
		})
	}
}
