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

func (s scope) timeLeft() string { return timeUntil(s.deadline()) }

// rows has a series for each group and topic.
func (s scope) rows() string {
	return maxBy(byGroupAndTopic, s.of("group_lost_records_total")+" or "+s.of("verdict_severity"))
}

// rowsOfExportersWith has the rows of the exporters that serve some series. With others, the absence of a risk proves nothing.
func (s scope) rowsOfExportersWith(series string) string {
	return maxBy(byGroupAndTopic, fmt.Sprintf("%s and on (job, kafka_cluster, instance) (%s)", s.of("group_lost_records_total"), series))
}

// labelsOf takes some labels from one exporter, because replicas that disagree would give two rows.
func labelsOf(labels, series string) string {
	return fmt.Sprintf("topk by (%s) (1, %s)", byGroupAndTopic, maxBy(byGroupAndTopic+", "+labels, series))
}

// severityColumn adds a half while an alert reports a loss. The color then still shows the severity.
func (s scope) severityColumn() column {
	const lost = "records lost"
	names := words(map[string]string{"0": "no alert", "1": "info", "2": "warning", "3": "critical", "1.5": lost, "2.5": lost, "3.5": lost})
	expr := fmt.Sprintf("%s + 0.5 and %s and %s > 0 or %[1]s or 0 * %[4]s", s.worst("verdict_severity"),
		s.where(`alert="RecordsLost"`).worst("verdict_alert"), s.worst("group_lost_records_total"), s.rowsOfExportersWith(clusters.of("verdicts")))
	return value("Severity", units.NoUnit, expr,
		names, colorText(), property("thresholds", steps(from(2, warning), from(3, bad)).T), property("custom.align", "left")).sized(94)
}

// timeLeftColumn has -1 for a group that need not read, and +Inf for one without a risk.
func (s scope) timeLeftColumn() column {
	// These metrics came with the same release as verdict_info, which a calm cluster lacks.
	servesRisks := clusters.of("topic_written_records_per_second") + " or " + clusters.of("group_lag_seconds")
	expr := fmt.Sprintf("%s or -%s or Inf + %s unless on (%s) %s", s.timeLeft(), s.where(`required="false"`).worst("group_info"),
		s.rowsOfExportersWith(servesRisks), byGroupAndTopic, s.where(`risk!=""`).of("verdict_info"))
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
		sortKey(s.tableOrder()),
	}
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
