package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/engine/view"
)

var (
	exporterInfo = gauge("exporter_info",
		"Constant 1, labeled with the URL to which alerts link, and with a hash of the filters, which is equal among replicas.", "external_url", "filter_hash")
	lastPoll = gauge("last_poll_timestamp_seconds",
		"End time of the last poll for which kafka_retention_up was 1.")
	pollsTotal = counter("polls_total",
		"Completed polls, including failed ones.")
	pollFailures = counter("poll_failures_total",
		"Polls in which the stage was incomplete.", "stage")
	requestsTotal = counter("kafka_requests_total",
		"Requests sent to brokers, by API.", "api")
	stateFileFailing = gauge("state_file_write_failing",
		"1 while the state file cannot be written, else 0. Absent if the state file is off.")
	forecastsUnknown = gauge("forecasts_unknown",
		"Pairs without a loss time, by reason. A group whose partitions are unknown counts once.", "reason")
)

const (
	durationName = namespace + "_poll_duration_seconds"
	durationHelp = "Duration of polls."
	buildName    = namespace + "_build_info"
)

func selfFamilies() []*family {
	return []*family{exporterInfo, lastPoll, pollsTotal, pollFailures, requestsTotal, stateFileFailing, forecastsUnknown}
}

// addSelf adds the exporter's own metrics.
func addSelf(out sampleSet, v *view.View) {
	out.add(exporterInfo, 1, out.labels("external_url", view.LabelValue(v.Info.URL), "filter_hash", v.Info.FilterHash))
	out.addTime(lastPoll, v.LastWatched, nil)
	out.add(pollsTotal, float64(v.Polls), nil)
	if failing, ok := v.StateFileFailing.Get(); ok {
		out.add(stateFileFailing, boolValue(failing), nil)
	}
	for stage, n := range sortedByKey(v.Failures) {
		out.add(pollFailures, float64(n), out.labels("stage", string(stage)))
	}
	for api, n := range sortedByKey(v.Requests) {
		out.add(requestsTotal, float64(n), out.labels("api", api))
	}
	for reason, n := range sortedByKey(v.Unknown) {
		out.add(forecastsUnknown, float64(n), out.labels("reason", reason.String()))
	}
}

// NewPollDuration returns the poll duration histogram, with classic and native buckets.
func NewPollDuration() prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: durationName, Help: durationHelp,
		Buckets:                         []float64{.01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60},
		NativeHistogramBucketFactor:     1.1,
		NativeHistogramMaxBucketNumber:  100,
		NativeHistogramMinResetDuration: time.Hour,
	})
}
