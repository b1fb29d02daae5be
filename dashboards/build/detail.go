package main

import (
	"fmt"
	"slices"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// groupAndPartition builds the dashboard for one group.
func groupAndPartition() (classic, error) {
	const known = "group_lost_records_total"
	variables := append(sourceVariables(),
		singleSelect("group", "Group", "One consumer group.", clusters.of(known), "consumergroup"),
		multiSelect("topic", "Topic", "Its topics.", oneGroup.of(known), "topic"),
		multiSelect("partition", "Partition", "Filters the row of partitions.", groupTopics.of(known), "partition"))
	return page{
		uid: detailUID, title: "Kafka retention / Group and partition",
		text:      "How far one group is behind on each of its topics, why, and what to do.",
		variables: variables, alerts: groupTopics.orSeveral().where(`severity!="info"`),
		statusQuery:   "group?name=${group:percentencode}",
		overviewQuery: "&${group:queryparam}",
		sections: []section{{"", panels(
			topicsOfGroup(),
			byTopicChart(panelInfo{"Behind by", aboutBehind, units.Seconds, 6, 8}, groupTopics.worst("group_lag_seconds")),
			withHalfLine(byTopicChart(panelInfo{"Retention used", aboutUsed, units.PercentUnit, 6, 8}, groupTopics.worst("group_retention_used_ratio"))),
			byTopicChart(panelInfo{"Unread offsets", aboutUnread, units.Short, 6, 8}, groupTopics.total("group_lag_records")),
			readAndWritten(),
			messages(), // It needs room for a long message, so it comes last.
		)}},
		collapsed: []section{
			{"Time left and members (while the group is behind)", panels(timeLeftAndToCatchUp(), members())},
			{"Partitions" + needsFull, panels(partitions())},
		},
	}.build()
}

func topicsOfGroup() panel {
	trend := label("Trend", "trend", words(map[string]string{"falling_behind": "falling behind", "catching_up": "catching up"}))
	lost := value("Lost", units.LocaleFormat, groupTopics.total("group_lost_records_total"), colorText(), property("thresholds", steps(from(1, bad)).T))
	return tablePanel(panelInfo{"Topics", "The group on each topic, as on the status page. Lost counts the offsets that were deleted unread since the exporter's state began.", units.NoUnit, 24, 5},
		nil, groupTopics.onlyRows(slices.Concat(
			[]column{groupTopics.severityColumn(), {label: "consumergroup", hidden: true}, label("Topic", "topic", wrapped()...)},
			groupTopics.standingColumns("cause, trend"),
			[]column{trend.sized(104), lost.sized(92), clusterColumn(), sortKey(groupTopics.rows())})...)...)
}

func messages() panel {
	alerts := func(matcher string) string { return groupTopics.orSeveral().where(matcher).of("verdict_alert") }
	mostUrgent := fmt.Sprintf("%s or on (%s) %s or on (%[2]s) %[4]s", alerts(`severity="critical"`), byTopic, alerts(`severity="warning"`), alerts(`alert!=""`))
	withoutAlert := fmt.Sprintf("%s unless on (%s) %s", groupTopics.judged(), byTopic, groupTopics.of("verdict_severity"))
	calm := fmt.Sprintf(`label_replace(%s, "message", "The group has no alert on this topic.", "", "")`, withoutAlert)
	return tablePanel(panelInfo{"What to do", "The message of the most urgent alert on each topic. Topics with alerts of the same severity share their messages. The status page has all alerts, and commands to copy.", units.NoUnit, 24, 8},
		ascending("Topic"),
		label("Topic", "topic", wrapped()...).sized(260), label("Message", "message", wrapped()...), clusterColumn(),
		labelSource(fmt.Sprintf("bottomk by (%s) (1, %s)", byTopic, minBy(byTopic+", message", mostUrgent+" or on ("+byTopic+") "+calm))),
	)
}

const topicLegend = "{{topic}} {{kafka_cluster}}"

func byTopicChart(a panelInfo, expr string) *timeseries.PanelBuilder {
	return chart(a, query{expr, topicLegend}).Min(0).LineWidth(2)
}

func timeLeftAndToCatchUp() panel {
	return chart(panelInfo{"Time left", "Time until the group loses records or offsets, while a loss is forecast, and until it has caught up, while it gains on its backlog.", units.Seconds, 12, 8},
		query{finite(timeUntil(groupTopics.deadline())), topicLegend},
		query{groupTopics.worst("group_catch_up_seconds"), "to catch up: " + topicLegend},
	).Min(0).LineWidth(2).NoValue(noneReported)
}

func members() panel {
	const byMember = byCluster + ", member_host, client_id"
	unread := sumBy(byMember, maxBy(byMember+", topic", groupTopics.of("group_member_lag_records")))
	return chart(panelInfo{"Unread offsets by member", "The line of a member that is stuck keeps rising. By default, only topics with an alert count. With --metrics.detail=full, all do.", units.Short, 12, 8},
		query{unread, "{{client_id}} on {{member_host}} {{kafka_cluster}}"}).Min(0).LineWidth(2).NoValue(noneReported)
}

func readAndWritten() panel {
	ofGroup := fmt.Sprintf(" and on (%s) %s", byTopic, groupTopics.of("group_lost_records_total"))
	return chart(panelInfo{"Read and written per second", "Offsets that the group reads and that producers write. It catches up while it reads more.", units.Short, 6, 8},
		query{groupTopics.total("group_read_records_per_second"), "read: " + topicLegend},
		query{topics.written() + ofGroup, "written: " + topicLegend},
	).Min(0).LineWidth(2).OverrideByRegexp("/^written: .*/", []dashboard.DynamicConfigValue{
		property("custom.lineStyle", map[string]any{"fill": "dash", "dash": []int{6, 6}}),
	})
}

func partitions() panel {
	const byPartition = byTopic + ", partition"
	pair := groupTopics.where(`partition=~"$partition"`).of
	return tablePanel(panelInfo{"Partitions", "The forecast for each partition. The estimated loss is when Kafka is expected to delete the segment, which can be later than the group's time left. Earliest deletion is that of an unread record if the group stopped now. Its offsets can expire before that.", units.NoUnit, 24, 9},
		ascending("Estimated loss in"), neverEmpty(maxBy(byPartition, pair("group_lost_records_total")),
			label("Topic", "topic", wrapped()...).sized(330), label("Partition", "partition").sized(90),
			timeLeft("Estimated loss in", timeUntil(minBy(byPartition, pair("group_loss_timestamp_seconds"))), noDeadline),
			timeColumn("Earliest deletion", minBy(byPartition, pair("group_stopped_loss_floor_timestamp_seconds")), "never"),
			value("Committed offset", units.LocaleFormat, maxBy(byPartition, pair("group_committed_offset"))),
			value("Unread", units.LocaleFormat, maxBy(byPartition, pair("group_lag_records"))),
			usedColumn(maxBy(byPartition, pair("group_retention_used_ratio"))),
			value("Lost", units.LocaleFormat, maxBy(byPartition, pair("group_lost_records_total"))),
			clusterColumn(),
		)...)
}
