package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/predictor/logs/audit"
)

var (
	auditDeadlines = counter("audit_deadlines_total",
		"Deletion forecasts scored against the observed log start. Excludes those interrupted by a config change, a leader change or DeleteRecords.")
	auditViolations = counter("audit_floor_violations_total",
		"Times that records were deleted before the floor, by cause. produce_ceiling means that producers exceeded the assumed peak rate; the other causes, except unexplained, are events that the floor does not cover.", "cause")
	auditHits = counter("audit_band_hits_total",
		"Scored forecasts whose deletion fell within the 90% prediction interval.")
	auditError = prometheus.NewDesc(auditErrorName, auditErrorHelp, nil, nil)
)

const (
	auditErrorName = namespace + "_audit_deadline_error_seconds"
	auditErrorHelp = "Absolute error of the scored forecasts."
)

func auditFamilies() []*family { return []*family{auditDeadlines, auditViolations, auditHits} }

// addAudit adds the accuracy counters of past forecasts. They never go stale.
func addAudit(out sampleSet, v *view.View) {
	a := v.Audit()
	out.add(auditDeadlines, float64(a.Deadlines), nil)
	out.add(auditHits, float64(a.IntervalHits), nil)
	for _, c := range audit.Causes() {
		out.add(auditViolations, float64(a.Violations[c]), out.labels("cause", c.String()))
	}
}

// auditHistogram collects the histogram of forecast errs.
type auditHistogram struct{ view func() *view.View }

// Describe implements prometheus.Collector.
func (e auditHistogram) Describe(ch chan<- *prometheus.Desc) { ch <- auditError }

// Collect implements prometheus.Collector.
func (e auditHistogram) Collect(ch chan<- prometheus.Metric) {
	errs := e.view().Audit().Errors
	buckets := make(map[float64]uint64, len(errs.Bounds))
	for i, bound := range errs.Bounds {
		buckets[float64(bound)/1000] = uint64(errs.Counts[i])
	}
	ch <- prometheus.MustNewConstHistogram(auditError, uint64(errs.All), float64(errs.Sum)/1000, buckets)
}
