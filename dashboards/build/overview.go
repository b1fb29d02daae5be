package main

import (
	"fmt"
	"slices"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// overview builds the dashboard of all groups.
func overview() (classic, error) {
	variables := append(sourceVariables(),
		multiSelect("owner", "Owner", "Owners from the overrides file. All includes the groups without one.", clusters.of("group_info"), "owner"),
		multiSelect("group", "Group", "Consumer groups.", clusters.of("group_lost_records_total"), "consumergroup"),
		multiSelect("topic", "Topic", "Topics.", clusters.of("topic_retention_seconds"), "topic"))
	return page{
		uid: overviewUID, title: "Kafka retention / Overview",
		text:      "Which consumer groups are behind, and which will lose records to retention.",
		variables: variables, alerts: ownPairs.orSeveral().where(`severity="critical"`),
		sections: []section{
			{"", panels(
				groupsWith("Critical", 3, bad), groupsWith("Warning", 2, warning), nextLoss(), withoutForecast(), groupTable(),
				behindBy(),
				withHalfLine(firstRowsChart("Retention used", aboutUsed+" It compares topics with short and long retentions.", units.PercentUnit, pairs.worst("group_retention_used_ratio"))),
				firstRowsChart("Unread offsets", aboutUnread, units.Short, pairs.total("group_lag_records")),
				busiestTopics())},
			{"Topics and volumes", panels(topicTable(), volumes())},
		},
		collapsed: []section{
			{"Losses and findings", panels(lostOverTime(), findings())},
			{"Raised retention (needs the command protect)", panels(extensions())},
		},
	}.build()
}

const aboutUnknown = " Unknown means that none was found, but an exporter is down, cannot reach Kafka or lacks a forecast."

// groupsWith counts as the status page does: each group once, by its highest severity.
func groupsWith(title string, rank int, color string) panel {
	count := fmt.Sprintf("count(%s == %d)", maxBy(byGroup, ownPairs.where(`cause!="abandoned"`).of("verdict_severity")), rank)
	return statPanel(panelInfo{title, "Groups whose most urgent alert has this severity, except abandoned ones." + aboutUnknown, units.NoUnit, 6, 3},
		query{orZero(count, clusters, anyOf(unwatched(clusters), notJudged())), title}).Thresholds(zeroIsGood(color))
}

func nextLoss() panel {
	expected := fmt.Sprintf("%s and on (%s) %s", clusters.of("verdict_risk_timestamp_seconds"), byGroupAndTopic, expectedRows())
	none := unlessAny("Inf + "+clusters.of("up"), anyOf(unwatched(clusters), notJudged()))
	withoutAlert := anyOf(finite(expected), none)
	return statPanel(panelInfo{"Least time left", "Time until the earliest deadline of a group that must read." + aboutUnknown, units.Seconds, 6, 3},
		query{timeUntil("min(" + anyOf(finite(lossAlerts(ownPairs)), withoutAlert) + ")"), "next loss"}).
		Mappings(append(infAs(noDeadline), valuesAs(map[string]string{"0": "at any time"})))
}

func withoutForecast() panel {
	count := "count(" + maxBy(byGroup, notJudged()+" unless on ("+byGroupAndTopic+") "+notRequired()) + ")"
	return statPanel(panelInfo{"Without a forecast", "Groups of any owner that may have unread records and lack a forecast. Exporter health shows the reasons. Unknown means that an exporter is down or cannot reach Kafka.", units.NoUnit, 6, 3},
		query{orZero(count, clusters, unwatched(clusters)), "groups"}).Thresholds(zeroIsGood(warning))
}

// noneReported fills an empty list. It is also true while the exporter is down.
const noneReported = "none reported"

func groupTable() panel {
	detail := link("The group's dashboard", dashboardURL(detailUID)+"&var-group=${__data.fields.Group:percentencode}")
	status := link("Its partitions on the status page", statusPage+"?group=${__data.fields.Group:percentencode}&topic=${__data.fields.Topic:percentencode}")
	columns := slices.Concat(
		[]column{pairs.severityColumn(), label("Group", "consumergroup", append(wrapped(), detail)...), label("Topic", "topic", append(wrapped(), status)...), label("Owner", "owner", wrapped()...).sized(86)},
		pairs.standingColumns("cause"),
		[]column{clusterColumn(), sortKey(labelsOf("owner", ownPairs.of(priority)))})
	return tablePanel(panelInfo{"Groups", "Each group on each topic, the most urgent first. Click a group for its dashboard, or a topic for the partitions.", units.NoUnit, 24, 13},
		nil, ownPairs.onlyRows(columns...)...)
}

// maxSeries limits the lines that a chart draws for one reason.
const maxSeries = 10

// expectedRows leaves out the groups that are not expected to read, whose lag would flatten the other lines of a chart.
func expectedRows() string { return ownPairs.where(`expected="true"`).of(priority) }

// firstRowsChart draws the first rows of the table, and those that were critical earlier.
func firstRowsChart(title, text, unit, expr string) *timeseries.PanelBuilder {
	text = fmt.Sprintf("%s It has the first %d rows of the table that are expected to read, and up to %[2]d more that were critical in the time range.", text, maxSeries)
	first := fmt.Sprintf("topk(%d, %s)", maxSeries, maxBy(byGroupAndTopic, expectedRows()+" @ end()"))
	critical := maxBy(byGroupAndTopic, overRange("max_over_time", ownPairs.of(priority))) + " >= 3"
	expr = fmt.Sprintf("%s\nand (\n  %s\n  or topk(%d, %s\n    unless %[2]s)\n)", expr, first, maxSeries, critical)
	return chart(panelInfo{title, text, unit, 12, 11}, query{expr, pairLegend}).Min(0).LineWidth(2)
}

// behindBy is in minutes, because Grafana puts ticks at round numbers of the unit, and only scales that unit up.
func behindBy() panel {
	return firstRowsChart("Behind by", aboutBehind, units.Minutes, pairs.worst("group_lag_seconds")+" / 60").AxisSoftMax(5)
}

func busiestTopics() panel {
	text := fmt.Sprintf("Records that producers write to the %d topics with the most traffic in the time range, whoever reads them.", maxSeries)
	mean := sumOfPartitions(overRange("avg_over_time", topics.of("topic_written_records_per_second")))
	return chart(panelInfo{"Records written per second", text, units.Short, 12, 11},
		query{fmt.Sprintf("%s and topk(%d, %s)", topics.written(), maxSeries, mean), topicLegend}).Min(0).LineWidth(2)
}

const pairLegend = "{{consumergroup}} / {{topic}} {{kafka_cluster}}"

func lostOverTime() panel {
	return chart(panelInfo{"Records lost", "Offsets that were deleted before a group with an alert had read them. A loss during more than six hours without an exporter is not counted.", units.Short, 24, 6},
		query{lostInStep(), pairLegend}).
		Min(0).DrawStyle(common.GraphDrawStyleBars).FillOpacity(80).NoValue(noneReported).MaxDataPoints(180).
		Legend(legend().Calcs([]string{"sum"})).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdShades).FixedColor(bad))
}

func topicTable() panel {
	return tablePanel(panelInfo{"Topics", "Retention is how long the topic keeps a record: retention.ms, or the time that producers take to write retention.bytes to a partition if that is shorter. By default it is the longest among the partitions with a loss ahead, or among all if there are none. With series by partition, it is that of the busiest one. Size has all replicas.", units.NoUnit, 24, 9},
		ascending("Retention"), neverEmpty(maxBy(byTopic, topics.of("topic_retention_seconds")),
			label("Cluster", "kafka_cluster"), label("Topic", "topic").sized(400),
			value("Retention", units.Seconds, effectiveRetention(), mapped("unlimited")),
			value("Written/s", units.Short, topics.written(), property("decimals", 2)),
			value("Size", units.BytesIEC, maxBy(byTopic, topics.of("topic_size_bytes"))),
		)...)
}

func findings() panel {
	return tablePanel(panelInfo{"Findings", "Topics whose retention may not work as intended. The runbook explains each finding; /api/v1/check on the exporter shows the evidence.", units.NoUnit, 24, 6},
		ascending("Topic"),
		label("Cluster", "kafka_cluster"), label("Topic", "topic"),
		label("Finding", "finding", link("Runbook", runbooks+"KafkaRetentionTopicFinding.md")),
		labelSource(maxBy(byTopic+", finding", topics.of("topic_finding"))),
	).NoValue(noneReported)
}

func volumes() panel {
	const byDir = byCluster + ", broker, dir"
	free := minBy(byDir, clusters.of("volume_free_bytes"))
	return tablePanel(panelInfo{"Volumes", "Free space for each log directory, and the time until it fills up, allowing for retention.", units.NoUnit, 24, 6},
		ascending("Full in"), neverEmpty(free,
			label("Cluster", "kafka_cluster"), label("Broker", "broker"), label("Directory", "dir").sized(500),
			value("Free", units.BytesIEC, free),
			timeLeft("Full in", timeUntil(minBy(byDir, clusters.of("volume_full_timestamp_seconds"))), "never"),
		)...)
}

func extensions() panel {
	end := minBy(byTopic, topics.of("protect_extension_end_timestamp_seconds"))
	notRaised := property("noValue", "not raised")
	return tablePanel(panelInfo{"Extensions", "Topics whose retention the command protect has raised; empty without it. Extra estimates what all replicas hold beyond the original limits, which return at its end at the latest. Click a topic for its groups and problems on the status page.", units.NoUnit, 24, 6},
		ascending("Ends in"), neverEmpty(end,
			label("Cluster", "kafka_cluster"), label("Topic", "topic", link("The topic on the status page", statusPage+"?topic=${__data.fields.Topic:percentencode}")).sized(300),
			value("Extra", units.BytesIEC, maxBy(byTopic, topics.of("protect_extension_extra_bytes")), property("noValue", "unknown")),
			value("Ends in", units.Seconds, timeUntil(end)),
			value("Original time", units.Seconds, minBy(byTopic, topics.of("protect_original_retention_seconds")), mapped("off"), notRaised),
			value("Original bytes", units.BytesIEC, minBy(byTopic, topics.of("protect_original_retention_bytes")), mapped("off"), notRaised),
		)...).NoValue(noneReported)
}
