package scale

import (
	"testing"

	"kafka-retention-exporter/metrics"
)

// BenchmarkKafkaExporter reports what a scrape of the metrics of kafka_exporter after each poll adds to the cost of 10,000
// pairs, and how long a scrape of 100,000 pairs takes.
func BenchmarkKafkaExporter(b *testing.B) {
	b.Run("pairs=10000", func(b *testing.B) {
		const runs = 6
		c := cluster{layout: defaultConfigs, workload: calm, topics: 1000, readers: 1}
		var with, without result
		for range runs {
			without.add(measureJob(b, c, job{Polls: 20, Detail: metrics.Summary}))
			with.add(measureJob(b, c, job{Polls: 20, Detail: metrics.Summary, KafkaExporter: true}))
		}
		b.ReportMetric(0, "ns/op")
		reportRatio(b, "requests-ratio", float64(with.Requests)/float64(without.Requests), 1)
		reportRatio(b, "cpu-ratio", with.CPUMillis/without.CPUMillis, 1.5)
		reportRatio(b, "peak-ratio", with.PeakMB/without.PeakMB, 1.25)
	})
	b.Run("pairs=100000", func(b *testing.B) {
		c := cluster{layout: defaultConfigs, workload: calm, topics: 10_000, readers: 1}
		r := measureJob(b, c, job{Polls: 4, Detail: metrics.Summary, KafkaExporter: true})
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(r.KafkaExporterSeconds, "s/scrape")
	})
}

// add sums the costs that the benchmark compares.
func (r *result) add(other result) {
	r.Requests += other.Requests
	r.CPUMillis += other.CPUMillis
	r.PeakMB += other.PeakMB
}

func TestKafkaExporterSendsNoRequest(t *testing.T) {
	c := cluster{layout: defaultConfigs, workload: calm, topics: 5, readers: 1}
	without := measureJob(t, c, job{Polls: 10, Detail: metrics.Summary})
	with := measureJob(t, c, job{Polls: 10, Detail: metrics.Summary, KafkaExporter: true})
	if without.Requests == 0 || with.Requests != without.Requests {
		t.Errorf("%d requests with scrapes, and %d without", with.Requests, without.Requests)
	}
}
