package main

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// overview builds the dashboard of all groups.
func overview() (classic, error) {
	variables := append(sourceVariables(),
		multiSelect("group", "Group", "Consumer groups.", string("kafka_retention_group_lost_records_total{"+clusters+"}"), "consumergroup"),
		multiSelect("topic", "Topic", "Topics.", string("kafka_retention_topic_retention_seconds{"+clusters+"}"), "topic"))
	return page{
		uid: overviewUID, title: "Kafka retention / Overview",
		text: "Which consumer groups lose records to retention, and when.",
		from: "now-24h", to: "now", variables: variables,
		sections: []section{
			{"Verdicts", panels(verdictTable())},
			{"Now", panels(nextLoss(), lostNow(), withinADay(), halfUsed(), recordsLost(), unknownNow())},
			{"Predicted losses", panels(forecastTable())},
			{"Groups over time", panels(timeLeftByGroup(), usedOverTime(), timeLeftIfStopped(), lostOverTime(), states())},
			{"Topics and volumes", panels(findings(), settings(), volumes())},
		},
		collapsed: []section{
			{"Raised retention (needs the command protect)", panels(extensions())},
			{"Prediction intervals and topic configs" + needsFull, panels(intervalTable(), topicConfigs())},
		},
	}.build()
}

const perTopic = " With --metrics.detail=summary, a group counts once per topic."

// loss is each pair's earliest loss time across exporter replicas.
func loss() string { return minBy(byPair, inUse(pairs.of("group_loss_timestamp_seconds"))) }

// aboutCounts ends the description of each count of groups.
const aboutCounts = " A group counts once for each topic." + aboutUnknown

const aboutUnknown = " Groups that need not read are left out. Unknown means that none was found, but an exporter is down, cannot reach Kafka or lacks a forecast."

// aboutEarlyLosses is the limit of [mustRead].
const aboutEarlyLosses = " A group that need not read still counts while its lag is below half of the retention."

func nextLoss() panel {
	next := fmt.Sprintf("min(%s)", untilNextLoss())
	return statPanel(panelInfo{"Next loss", "Estimated time until the next loss that is still to come, by retention or by an expiry of offsets. Zero means that it is due now. More than a day is shown only while every exporter reaches Kafka and no forecast is missing. Groups that need not read are left out." + aboutEarlyLosses, units.DurationSeconds, 4, 4},
		query{fmt.Sprintf("%s < %d or %s", next, day, unlessAny(next, unknowns())), "next loss"}).
		Mappings(infAs(noLoss)).Thresholds(timeLeftSteps())
}

func lostNow() panel {
	lost := countGroups(fmt.Sprintf("%s or (%s)", lossAlerts(), alerting(belowLogStart())))
	return statPanel(panelInfo{"Lost", "Groups that are below the log start, or have lost records in the last 15 minutes." + aboutCounts, units.NoUnit, 4, 4},
		query{orZero(lost, clusters, unknowns()), "lost"}).Thresholds(zeroIsGood(bad))
}

func withinADay() panel {
	soon := fmt.Sprintf("count(%s < %d)", untilNextLoss(), day)
	return statPanel(panelInfo{"Loss within a day", "Groups whose next loss is due now or within 24 hours, whether or not they have lost records before." + aboutCounts + aboutEarlyLosses, units.NoUnit, 4, 4},
		query{orZero(soon, clusters, unknowns()), "within a day"}).Thresholds(zeroIsGood(warning))
}

func halfUsed() panel {
	// The ratio of a group below the log start does not measure its lag.
	half := fmt.Sprintf("(%s) unless on (%s) %s", alerting(overHalf()), byGroupAndTopic, belowLogStart())
	return statPanel(panelInfo{"Half used", "Groups that have an alert and whose lag exceeds half the topic's retention, by time or size, except those below the log start." + aboutCounts, units.NoUnit, 4, 4},
		query{orZero(countGroups(half), clusters, unknowns()), "half used"}).Thresholds(zeroIsGood(warning))
}

func recordsLost() panel {
	lost := fmt.Sprintf("sum_over_time(%s[$__range:$__interval])", lostInStep())
	// The last step ends up to one interval ago, so a loss that has just been reported may not be counted yet.
	gaps := fmt.Sprintf("%s or %s", unknowns(), lossAlerts())
	return statPanel(panelInfo{"Records lost in the range", "Offsets deleted before a group read them, in the selected time range. A loss during more than six hours without an exporter is not counted." + aboutUnknown, units.LocaleFormat, 4, 4},
		query{orZero(fmt.Sprintf("sum(%s)", lost), clusters, gaps), "records"}).Thresholds(zeroIsGood(bad)).
		MaxDataPoints(day / 120) // a step of two minutes in the default range
}

func unknownNow() panel {
	unknown := fmt.Sprintf("sum(%s)", maxBy(byCluster+", reason", clusters.of("forecasts_unknown")))
	return statPanel(panelInfo{"Without a forecast", "Group-partition pairs with an unknown loss time, regardless of the group and topic filters. Exporter health shows the reasons.", units.NoUnit, 4, 4},
		query{orZero(unknown, clusters, unwatched(clusters)), "pairs"}).Thresholds(zeroIsGood(warning))
}

// noneReported fills an empty list. It is also true while the exporter is down.
const noneReported = "none reported"

// maxRows keeps the browser responsive on large clusters.
const maxRows = 500

func verdictTable() panel {
	severity := firstN(maxRows, "topk", byGroupAndTopic, maxBy(byGroupAndTopic, pairs.of("verdict_severity")), maxBy(byGroupAndTopic+", risk, cause", pairs.of("verdict_severity")))
	left := timeUntil(minBy(byGroupAndTopic, pairs.of("verdict_deadline_timestamp_seconds"))) + " and on (" + byGroupAndTopic + ") (" + severity + ")"
	names := []map[string]any{{"type": "value", "options": map[string]any{
		"1": map[string]any{"text": "info"}, "2": map[string]any{"text": "warning", "color": warning}, "3": map[string]any{"text": "critical", "color": bad},
	}}}
	return tablePanel(panelInfo{"Groups at risk", fmt.Sprintf("The exporter's verdict on up to %d groups and topics: the earliest way to lose records, its cause and the time left. Empty on a healthy cluster, and while no exporter reports. Click a group for the status page, which has the command.", maxRows), units.NoUnit, 24, 7},
		"Time left",
		label("Cluster", "kafka_cluster"), label("Group", "consumergroup", link("The group on the status page", statusPage+"?group=${__data.fields.Group:percentencode}")), label("Topic", "topic"),
		value("Severity", units.NoUnit, severity, property("mappings", names), colorText()),
		value("Time left", units.DurationSeconds, left, mapped(noLoss), property("noValue", "unknown")),
		label("Risk", "risk"), label("Cause", "cause"),
	).NoValue(noneReported)
}

// soonest keeps the pairs with the earliest losses.
func soonest(expr string) string { return firstN(maxRows, "bottomk", byPair, loss(), expr) }

func forecastTable() panel {
	detail := link("Group and partition", dashboardURL(detailUID)+
		"&var-group=${__data.fields.Group:percentencode}&var-topic=${__data.fields.Topic:percentencode}&var-partition=${__data.fields.Partition:percentencode}")
	status := link("Partitions on the status page", statusPage+"?group=${__data.fields.Group:percentencode}&topic=${__data.fields.Topic:percentencode}")
	return tablePanel(panelInfo{"Forecasts", fmt.Sprintf("Up to %d group-partition pairs, earliest loss by retention first. Groups at risk also has expiring offsets. Time left and Loss assume the current consumption rate. Latest is the upper end of the 90%% prediction interval. If stopped is the time left if the group stopped now, and Floor is the lower bound on that loss time. Click a group for details, or a topic for its partitions on the status page.", maxRows) + perTopic, units.NoUnit, 24, 11},
		"Time left",
		label("Cluster", "kafka_cluster"), label("Group", "consumergroup", detail), label("Topic", "topic", status), label("Partition", "partition"), label("State", "state"),
		timeLeft("Time left", soonest(timeUntil(loss())), noLoss),
		timeColumn("Loss", soonest(loss()), "none"),
		timeColumn("Latest", soonest(minBy(byPair, pairs.of("group_loss_latest_timestamp_seconds"))), "none"),
		timeLeft("If stopped", soonest(timeUntil(minBy(byPair, pairs.of("group_stopped_loss_timestamp_seconds")))), "unlimited"),
		timeColumn("Floor", soonest(minBy(byPair, pairs.of("group_stopped_loss_floor_timestamp_seconds"))), "forever"),
		usedColumn(soonest(maxBy(byPair, pairs.of("group_retention_used_ratio")))),
		value("Lag", units.Short, soonest(maxBy(byPair, pairs.of("group_lag_records")))),
		labelSource(soonest(maxBy(byPair+", state", pairs.of("group_state")))),
	)
}

func intervalTable() panel {
	return tablePanel(panelInfo{"Prediction intervals", fmt.Sprintf("The loss time of up to %d group-partition pairs, with the ends of its 90%% prediction interval.", maxRows), units.NoUnit, 16, 9},
		"Loss",
		label("Cluster", "kafka_cluster"), label("Group", "consumergroup"), label("Topic", "topic"), label("Partition", "partition"),
		timeColumn("Earliest", soonest(minBy(byPair, pairs.of("group_loss_earliest_timestamp_seconds"))), "none"),
		timeColumn("Loss", soonest(loss()), "none"),
		timeColumn("Latest", soonest(minBy(byPair, pairs.of("group_loss_latest_timestamp_seconds"))), "none"),
	)
}

// maxSeries limits the groups in one chart.
const maxSeries = 30

func timeLeftByGroup() panel {
	lossAtEnd := minBy(byGroup, inUseAtEnd("group_loss_timestamp_seconds"))
	left := timeUntil(minBy(byGroup, withDeadlines(inUse(pairs.of("group_loss_timestamp_seconds")))))
	known := fmt.Sprintf("%s < %d or (%[1]s unless on (%[3]s) %s)", left, day, byGroup, pairs.of("forecast_missing"))
	return statusHistory(panelInfo{"Time left by group", fmt.Sprintf("Time until the first loss, for the %d groups with the earliest loss by retention. Red: lost or within four hours. Orange: within a day. Green: later or never. Gaps are unknown.", maxSeries), units.DurationSeconds, 24, 10},
		query{firstN(maxSeries, "bottomk", byGroup, lossAtEnd, known), "{{consumergroup}} {{kafka_cluster}}"}).
		Mappings(infAs(noLoss)).Thresholds(timeLeftSteps())
}

func usedOverTime() panel {
	most := maxBy(byGroupAndTopic, inUseAtEnd("group_retention_used_ratio"))
	return chart(panelInfo{"Retention used", fmt.Sprintf("Lag as a share of the retention on the worst partition of each group and topic, for the current top %d. Above 100%%, the next retention check can delete unread records.", maxSeries), units.PercentUnit, 12, 9},
		query{firstN(maxSeries, "topk", byGroupAndTopic, most, maxBy(byGroupAndTopic, inUse(pairs.of("group_retention_used_ratio")))), "{{consumergroup}} / {{topic}} {{kafka_cluster}}"}).
		Min(0).Thresholds(steps(from(0.5, warning), from(1, bad))).
		ThresholdsStyle(common.NewGraphThresholdsStyleConfigBuilder().Mode(common.GraphThresholdsStyleModeDashed))
}

func timeLeftIfStopped() panel {
	const metric = "group_stopped_loss_timestamp_seconds"
	return chart(panelInfo{"Time left if stopped", fmt.Sprintf("How long an outage each group can survive without a loss, for the %d groups with the least time. Lines end when retention is unlimited.", maxSeries), units.DurationSeconds, 12, 9},
		query{firstN(maxSeries, "bottomk", byGroup, minBy(byGroup, inUseAtEnd(metric)), finite(timeUntil(minBy(byGroup, inUse(pairs.of(metric)))))), "{{consumergroup}} {{kafka_cluster}}"}).
		Min(0)
}

func lostOverTime() panel {
	return chart(panelInfo{"Records lost", "Offsets that retention deleted before the group had read them, per step of the chart, by group and topic. It has the groups that had an alert in the range.", units.Short, 12, 8},
		query{sumBy(byGroupAndTopic, lostInStep()), "{{consumergroup}} / {{topic}} {{kafka_cluster}}"}).
		Min(0).DrawStyle(common.GraphDrawStyleBars).FillOpacity(80).NoValue(noneReported).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdShades).FixedColor(bad))
}

func states() panel {
	return chart(panelInfo{"Pairs by state", "Number of group-partition pairs in each state. Stalled and empty groups are not consuming. Groups that need not read are left out." + aboutEarlyLosses + perTopic, units.NoUnit, 12, 8},
		query{fmt.Sprintf("count by (state) (%s)", maxBy(byPair+", state", mustRead(pairs.of("group_state")))), "{{state}}"}).
		Min(0).FillOpacity(40).Stacking(common.NewStackingConfigBuilder().Mode(common.StackingModeNormal))
}

func findings() panel {
	return tablePanel(panelInfo{"Findings", "Topics whose retention may not work as intended. The runbook explains each finding; /api/v1/check on the exporter shows the evidence.", units.NoUnit, 8, 9},
		"Topic",
		label("Cluster", "kafka_cluster"), label("Topic", "topic"),
		label("Finding", "finding", link("Runbook", runbooks+"KafkaRetentionTopicFinding.md")),
		labelSource(maxBy(byTopic+", finding", topics.of("topic_finding"))),
	).NoValue(noneReported)
}

func settings() panel {
	return tablePanel(panelInfo{"Effective retention", "Retention is how long the topic keeps a record: retention.ms, or the time that producers take to write retention.bytes to a partition if that is shorter. It is that of the busiest partition. With --metrics.detail=summary it is the longest among the partitions with a loss ahead, or among all if there are none. Off means unlimited, or disabled by the cleanup policy.", units.NoUnit, 8, 9},
		"Retention",
		label("Cluster", "kafka_cluster"), label("Topic", "topic"),
		value("Retention", units.DurationSeconds, effectiveRetention(topics, topics), mapped("unlimited")),
		value("retention.ms", units.DurationSeconds, minBy(byTopic, topics.of("topic_retention_seconds")), mapped("off")),
		value("retention.bytes", units.BytesIEC, minBy(byTopic, topics.of("topic_retention_bytes")), mapped("off")),
	)
}

func topicConfigs() panel {
	return tablePanel(panelInfo{"Topic configs", "The cleanup policy and timestamp type of each topic, and whether it uses tiered storage.", units.NoUnit, 8, 9},
		"Topic",
		label("Cluster", "kafka_cluster"), label("Topic", "topic"),
		label("Policy", "cleanup_policy"), label("Timestamp type", "timestamp_type"), label("Tiered", "tiered"),
		labelSource(maxBy(byTopic+", cleanup_policy, timestamp_type, tiered", topics.of("topic_info"))),
	)
}

func extensions() panel {
	end := minBy(byTopic, topics.of("protect_extension_end_timestamp_seconds"))
	notRaised := property("noValue", "not raised")
	return tablePanel(panelInfo{"Extensions", "Topics whose retention the command protect has raised; empty without it. Extra estimates what all replicas hold beyond the original limits, which return at End at the latest. Click a topic for its groups and problems on the status page.", units.NoUnit, 24, 6},
		"End",
		label("Cluster", "kafka_cluster"), label("Topic", "topic", link("The topic on the status page", statusPage+"?topic=${__data.fields.Topic:percentencode}")),
		value("Extra", units.BytesIEC, maxBy(byTopic, topics.of("protect_extension_extra_bytes")), property("noValue", "unknown")),
		value("End", units.DatetimeISO, milliseconds(end)), value("Ends in", units.DurationSeconds, timeUntil(end)),
		value("Original time", units.DurationSeconds, minBy(byTopic, topics.of("protect_original_retention_seconds")), mapped("off"), notRaised),
		value("Original bytes", units.BytesIEC, minBy(byTopic, topics.of("protect_original_retention_bytes")), mapped("off"), notRaised),
	).NoValue(noneReported)
}

func volumes() panel {
	const byDir = byCluster + ", broker, dir"
	return tablePanel(panelInfo{"Volumes", "Free space for each log directory, and the time until it fills up, allowing for retention.", units.NoUnit, 8, 9},
		"Full in",
		label("Cluster", "kafka_cluster"), label("Broker", "broker"), label("Directory", "dir"),
		value("Free", units.BytesIEC, minBy(byDir, clusters.of("volume_free_bytes"))),
		timeLeft("Full in", timeUntil(minBy(byDir, clusters.of("volume_full_timestamp_seconds"))), "never"),
	)
}
