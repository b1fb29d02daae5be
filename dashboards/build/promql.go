package main

import (
	"fmt"
	"strings"
)

// scope is a list of label matchers.
type scope string

// Single-value variables are matched with =, because Grafana escapes regex characters only in
// multi-value ones.
const (
	clusters scope = `job=~"$job",kafka_cluster=~"$kafka_cluster"`
	topics         = clusters + `,topic=~"$topic"`
	pairs          = topics + `,consumergroup=~"$group"`

	oneTopic      = clusters + `,topic="$topic"`
	onePartition  = oneTopic + `,partition="$partition"`
	oneGroup      = clusters + `,consumergroup="$group"`
	oneGroupTopic = oneTopic + `,consumergroup="$group"`
	onePair       = oneGroupTopic + `,partition="$partition"`
)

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
)

func minBy(labels, expr string) string { return fmt.Sprintf("min by (%s) (%s)", labels, expr) }

func maxBy(labels, expr string) string { return fmt.Sprintf("max by (%s) (%s)", labels, expr) }

func sumBy(labels, expr string) string { return fmt.Sprintf("sum by (%s) (%s)", labels, expr) }

// timeUntil is the seconds until a timestamp, or 0 once it has passed.
func timeUntil(timestamp string) string { return fmt.Sprintf("clamp_min((%s) - time(), 0)", timestamp) }

// finite leaves out +Inf.
func finite(expr string) string { return fmt.Sprintf("(%s) < Inf", expr) }

// milliseconds converts Unix seconds to Grafana's timestamp unit.
func milliseconds(timestamp string) string { return fmt.Sprintf("(%s) * 1000", timestamp) }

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

// inUse excludes abandoned and left pairs, as the paging alerts do. They would hide other groups'
// losses.
func inUse(series string) string {
	return withoutRetired(series, func(selector string) string { return selector })
}

// inUseAtEnd is inUse evaluated at the end of the range.
func inUseAtEnd(metric string) string { return withoutRetired(atEnd(pairs.of(metric)), atEnd) }

func withoutRetired(series string, when func(string) string) string {
	for _, retired := range []string{pairs.of("group_unsubscribed"), pairs.where(`status=~"abandoned|left"`).of("group_status")} {
		series += fmt.Sprintf(" unless on (%s) %s", byPair, when(retired))
	}
	return series
}

// effectiveRetention is how long a topic keeps a record, under whichever limit applies first. retention.ms stands in
// only for a topic without retention.bytes. partitions selects the partitions of the topics in all.
func effectiveRetention(all, partitions scope) string {
	sized := minBy(byTopic, partitions.of("partition_effective_retention_seconds"))
	timed := minBy(byTopic, all.of("topic_retention_seconds"))
	unsized := minBy(byTopic, all.of("topic_retention_bytes")) + " == Inf"
	return fmt.Sprintf("(%s or (%s and %s))", sized, timed, unsized)
}

// atEnd evaluates a selector at the end of the range for every step.
func atEnd(metric string) string { return metric + " @ end()" }

// firstN keeps the n series that order (topk or bottomk) picks from ranked. Charts must rank with
// atEnd, so that every step picks the same series.
func firstN(n int, order, labels, ranked, expr string) string {
	return fmt.Sprintf("(%s) and on (%s) %s(%d, %s)", expr, labels, order, n, ranked)
}

// orUnknown gives a stat that shows a label the text "unknown" for an empty result. Grafana would leave it blank.
func orUnknown(expr, label string) string {
	return fmt.Sprintf(`(%s) or on () label_replace(vector(0), %q, "unknown", "", "")`, expr, label)
}

func lines(parts ...string) string { return strings.Join(parts, "\n") }
