package main

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// The queries and columns in this file give what the status page shows for a group on a topic. Both dashboards use them.

// worst is the highest value on any partition and exporter.
func (s scope) worst(metric string) string { return maxBy(byGroupAndTopic, s.of(metric)) }

// total adds up the partitions, each of which counts once however many exporters report it.
func (s scope) total(metric string) string {
	return sumBy(byGroupAndTopic, maxBy(byPair, s.of(metric)))
}

func (s scope) written() string {
	return sumOfPartitions(s.of("topic_written_records_per_second"))
}

// sumOfPartitions is total for the series of a topic.
func sumOfPartitions(series string) string {
	return sumBy(byTopic, maxBy(byTopic+", partition", series))
}

func (s scope) deadline() string {
	return minBy(byGroupAndTopic, s.of("verdict_risk_timestamp_seconds"))
}

// priority is the metric that has a series for each row of the status page, and gives their order.
const priority = "group_priority"

// rows has a series for each group and topic. Its value is higher the sooner the row needs a person.
func (s scope) rows() string { return s.worst(priority) }

// judged selects the rows of the exporters that serve verdicts. With others, the absence of a risk proves nothing.
func (s scope) judged() string {
	return fmt.Sprintf("%s and on (%s) %s", s.of(priority), byExporter, clusters.of("verdicts"))
}

// labelsOf takes some labels from one exporter, because replicas that disagree would give two rows.
func labelsOf(labels, series string) string {
	return fmt.Sprintf("topk by (%s) (1, %s)", byGroupAndTopic, maxBy(byGroupAndTopic+", "+labels, series))
}

// severityColumn adds a half while a group is below the log start, and for as long after a loss as its alert lasts.
// The color still shows the severity.
func (s scope) severityColumn() column {
	const lost = "records lost"
	names := words(map[string]string{"0": "no alert", "1": "info", "2": "warning", "3": "critical", "1.5": lost, "2.5": lost, "3.5": lost})
	severity := clusters.of("verdict_severity")
	withLoss := fmt.Sprintf("(%s or %s and on (%s) %s > time() - 900) + 0.5",
		clusters.where(`risk="next_deletion"`).of("verdict_severity"), severity, byGroupAndTopic, s.of("group_last_lost_timestamp_seconds"))
	expr := maxBy(byGroupAndTopic, fmt.Sprintf("%s or %s or 0 * %s", withLoss, severity, s.judged()))
	return value("Severity", units.NoUnit, expr,
		names, colorText(), property("thresholds", steps(from(2, warning), from(3, bad)).T), property("custom.align", "left")).sized(94)
}

// timeLeftColumn has -1 for a group that need not read, and +Inf for one without a risk.
func (s scope) timeLeftColumn() column {
	withoutRisk := fmt.Sprintf("%s unless on (%s) %s", s.judged(), byGroupAndTopic, clusters.where(`risk!=""`).of("verdict_info"))
	expr := minBy(byGroupAndTopic, fmt.Sprintf("%s or on (%s) -%s or Inf + %s",
		timeUntil(s.of("verdict_risk_timestamp_seconds")), byGroupAndTopic, notRequired(), withoutRisk))
	names := append(infAs(noDeadline), valuesAs(map[string]string{"-1": "not required", "0": "at any time"}))
	return value("Time left", units.Seconds, expr, property("mappings", names)).sized(94)
}

// causeNames are the status page's words for the causes whose label value differs.
var causeNames = map[string]string{
	"no_members": "no members", "open_transaction": "open transaction", "slow": "lagging", "behind": "lagging", "reset": "offset reset",
	"stale_offsets": "stale offsets", "left": "left the topic", "never_committed": "never committed", "remainder": "last offsets unread",
}

// standingColumns are those that follow the names. infoLabels are the labels of verdict_info that the table shows.
func (s scope) standingColumns(infoLabels string) []column {
	return []column{
		label("Cause", "cause", append(wrapped(), words(causeNames))...).sized(98),
		s.timeLeftColumn(),
		value("Behind by", units.Seconds, "round("+s.worst("group_lag_seconds")+")").sized(90),
		value("Unread", units.LocaleFormat, s.total("group_lag_records")).sized(98),
		usedColumn(s.worst("group_retention_used_ratio")).sized(114),
		labelSource(labelsOf(infoLabels, s.of("verdict_info"))),
	}
}

// onlyRows limits each column to the rows of the scope, and gives none an empty answer.
func (s scope) onlyRows(columns ...column) []column {
	for i := range columns {
		if c := &columns[i]; c.isJoined() {
			c.expr = fmt.Sprintf("(%s) and on (%s) %s", c.expr, byGroupAndTopic, s.of(priority))
		}
	}
	return neverEmpty(s.rows(), columns...)
}

func clusterColumn() column { return label("Cluster", "kafka_cluster", wrapped()...).sized(72) }

const (
	aboutBehind = "Age of the oldest unread record on the worst partition."
	aboutUnread = "Offsets that are in the log after the committed ones."
	aboutUsed   = "The lag as a share of the retention, by time or size. By default it warns above 50%."
)

// withHalfLine marks half of the retention, and all of it.
func withHalfLine(p *timeseries.PanelBuilder) panel {
	return p.Min(0).AxisSoftMax(1).Thresholds(steps(from(0.5, warning), from(1, bad))).
		ThresholdsStyle(common.NewGraphThresholdsStyleConfigBuilder().Mode(common.GraphThresholdsStyleModeDashed))
}
