package main

import (
	"fmt"
	"strings"
)

// scope is a list of label matchers.
type scope string

// A variable with one value names its format, because Grafana's default for it puts a backslash before an apostrophe.
const (
	clusters scope = `job=~"$job",kafka_cluster=~"$kafka_cluster"`
	topics         = clusters + `,topic=~"$topic"`
	pairs          = topics + `,consumergroup=~"$group"`
	ownPairs       = pairs + `,owner=~"$owner"` // This is for the metrics that have that label.

	oneGroup    = clusters + ",consumergroup=~`${group:regex}`"
	groupTopics = oneGroup + `,topic=~"$topic"`
)

// orSeveral widens a scope's topics by the alerts about several topics.
func (s scope) orSeveral() scope {
	return scope(strings.Replace(string(s), `topic=~"$topic"`, `topic=~"$topic|[(]several.*"`, 1))
}

// of returns the selector of a metric, named without its prefix.
func (s scope) of(metric string) string {
	return fmt.Sprintf("kafka_retention_%s{%s}", metric, s)
}

// where adds a matcher.
func (s scope) where(matcher string) scope { return s + "," + scope(matcher) }

const (
	byCluster = "kafka_cluster"
	byGroup   = byCluster + ", consumergroup"
	byTopic   = byCluster + ", topic"

	byGroupAndTopic = byGroup + ", topic"
	byPair          = byGroupAndTopic + ", partition"

	byExporter = "job, kafka_cluster, instance"
)

func minBy(labels, expr string) string { return fmt.Sprintf("min by (%s) (%s)", labels, expr) }

func maxBy(labels, expr string) string { return fmt.Sprintf("max by (%s) (%s)", labels, expr) }

func sumBy(labels, expr string) string { return fmt.Sprintf("sum by (%s) (%s)", labels, expr) }

func anyOf(exprs ...string) string { return strings.Join(exprs, " or ") }

// timeUntil is the seconds until a timestamp, or 0 once it has passed.
func timeUntil(timestamp string) string { return fmt.Sprintf("clamp_min((%s) - time(), 0)", timestamp) }

// finite leaves out +Inf.
func finite(expr string) string { return fmt.Sprintf("(%s) < Inf", expr) }

// milliseconds converts Unix seconds to Grafana's timestamp unit.
func milliseconds(timestamp string) string { return fmt.Sprintf("(%s) * 1000", timestamp) }

// overRange applies a function such as avg_over_time to the dashboard's whole range.
func overRange(function, selector string) string {
	return fmt.Sprintf("%s(%s[$__range] @ end())", function, selector)
}

func increase(counter, window string) string { return fmt.Sprintf("increase(%s[%s])", counter, window) }

func rate(counter string) string { return fmt.Sprintf("rate(%s[$__rate_interval])", counter) }

// histogram is a histogram metric. Prometheus stores it as a native histogram, as classic series, or as both,
// depending on the scrape configuration, so each query reads either form.
type histogram struct {
	scope  scope
	metric string
	change func(counter string) string // rate or increase
}

func (h histogram) series(suffix string) string { return h.change(h.scope.of(h.metric + suffix)) }

func (h histogram) quantile(q string, by ...string) string {
	native := sumBy(strings.Join(by, ", "), h.series(""))
	buckets := sumBy(strings.Join(append(by, "le"), ", "), h.series("_bucket"))
	return fmt.Sprintf("(histogram_quantile(%s, %s) or histogram_quantile(%[1]s, %[3]s))", q, native, buckets)
}

func (h histogram) mean() string {
	return fmt.Sprintf("histogram_sum(%s) / histogram_count(%[1]s) or %s / %s", h.series(""), h.series("_sum"), h.series("_count"))
}

// effectiveRetention is how long a topic keeps a record, under whichever limit applies first. retention.ms stands in
// only for a topic without retention.bytes.
func effectiveRetention() string {
	sized := minBy(byTopic, topics.of("partition_effective_retention_seconds"))
	timed := minBy(byTopic, topics.of("topic_retention_seconds"))
	unsized := minBy(byTopic, topics.of("topic_retention_bytes")) + " == Inf"
	return fmt.Sprintf("(%s or (%s and %s))", sized, timed, unsized)
}

// orUnknown gives a stat that shows a label the text "unknown" for an empty result. Grafana would leave it blank.
func orUnknown(expr, label string) string {
	return fmt.Sprintf(`(%s) or on () label_replace(vector(0), %q, "unknown", "", "")`, expr, label)
}
