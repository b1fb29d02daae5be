// Package metrics defines the exporter's Prometheus metrics. It takes a view of the engine's result, and gives the page
// of /metrics in each exposition format. It only shows values, and decides no severity.
//
// An unknown value is an absent series, never NaN, -1 or a guessed 0. A pair without a loss time
// is counted by reason in kafka_retention_forecasts_unknown. The loss time is +Inf if no loss is
// expected, and in the past if records are already lost.
//
// kafka_exporter.go has the metrics of another exporter, which follow its conventions and have a path of their own.
//
// To add a metric, declare it in the file for its subject (groups.go, partitions.go, topics.go and
// so on), append it to that file's list of families, and add its samples in that file's add
// function. If it has a partition label, define in bytopic.go how it aggregates. Omit it
// from the summary unless an alert needs it.
package metrics
