package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"
)

// seeStatusPage fills the panels whose metrics need --metrics.detail=full.
const seeStatusPage = "see the status page"

// groupAndPartition builds the dashboard for a single pair.
func groupAndPartition() (classic, error) {
	known := func(s scope) string { return "kafka_retention_group_lost_records_total{" + string(s) + "}" }
	variables := append(sourceVariables(),
		singleSelect("group", "Group", "One consumer group.", known(clusters), "consumergroup"),
		singleSelect("topic", "Topic", "One of its topics.", known(oneGroup), "topic"),
		singleSelect("partition", "Partition", "One of its partitions. Empty with --metrics.detail=summary, where the panels show the worst partition.", known(oneGroupTopic), "partition"))
	return page{
		uid: detailUID, title: "Kafka retention / Group and partition",
		text: "Lag and loss forecast for one group on one partition, or on one topic with --metrics.detail=summary. The time range extends into the future to show the forecast.",
		from: "now-12h", to: "now+12h", variables: variables,
		statusQuery:   "?group=${group:percentencode}&topic=${topic:percentencode}",
		overviewQuery: "&${group:queryparam}&${topic:queryparam}",
		sections: []section{
			{"$group on $topic $partition, now", panels(
				stateNow(), timeLeftNow(), lossNow(), floorNow(), usedNow(), unreadNow(), lostSoFar(), expiryNow())},
			{"Forecast", panels(timeLeftChart())},
			{"Lag and state", panels(lagChart(), ageAgainstRetention(), stateOverTime())},
			{"All partitions of $group on $topic", panels(partitions())},
			{"Forecast accuracy", audit()},
		},
		collapsed: []section{
			{"Offsets, log size and deletions" + needsFull, panels(
				offsetsChart(), nextDeletion(), oldestRecord(), exposedNow(), earliestLoss(), bytesAgainstCap(), intervalChart())},
		},
	}.build()
}

func stateNow() panel {
	return atPresent(statPanel(panelInfo{"State", "The group's state on this partition. Lost takes precedence and ends with a commit at or above the log start.", units.NoUnit, 4, 4},
		query{orUnknown(maxBy("state", onePair.of("group_state")), "state"), "{{state}}"}).TextMode(common.BigValueTextModeName))
}

func timeLeftNow() panel {
	return atPresent(statPanel(panelInfo{"Time left", "Estimated time until retention deletes the first unread record, at the current consumption rate and if the group stopped now.", units.DurationSeconds, 5, 4},
		query{timeUntil(minBy(byCluster, onePair.of("group_loss_timestamp_seconds"))), "at current rate {{kafka_cluster}}"},
		query{timeUntil(minBy(byCluster, onePair.of("group_stopped_loss_timestamp_seconds"))), "if stopped {{kafka_cluster}}"}).
		Mappings(infAs(noLoss)).Thresholds(timeLeftSteps()))
}

func lossNow() panel {
	at := func(name string) string { return milliseconds(minBy(byCluster, onePair.of(name))) }
	return atPresent(statPanel(panelInfo{"Loss time", "Estimated loss time, and the upper end of its 90% prediction interval.", units.DatetimeISO, 9, 4},
		query{at("group_loss_timestamp_seconds"), "estimate {{kafka_cluster}}"},
		query{at("group_loss_latest_timestamp_seconds"), "latest {{kafka_cluster}}"}).
		Mappings(infAs(noLoss)))
}

func earliestLoss() panel {
	return atPresent(statPanel(panelInfo{"Earliest loss time", "Lower end of the 90% prediction interval of the loss time.", units.DatetimeISO, 6, 4},
		query{milliseconds(minBy(byCluster, onePair.of("group_loss_earliest_timestamp_seconds"))), "earliest {{kafka_cluster}}"}).
		Mappings(infAs(noLoss)).NoValue(seeStatusPage))
}

func floorNow() panel {
	return atPresent(statPanel(panelInfo{"Safe until (floor)", "Lower bound on the loss time if the group stopped now. It does not cover config changes, DeleteRecords, or a failover to a replica with a higher log start.", units.DatetimeISO, 6, 4},
		query{milliseconds(minBy(byCluster, onePair.of("group_stopped_loss_floor_timestamp_seconds"))), "floor {{kafka_cluster}}"}).
		Mappings(infAs("forever")))
}

func usedNow() panel {
	return atPresent(statPanel(panelInfo{"Retention used", "Lag as a share of the retention, by time or size, whichever is higher. Above 100%, the next retention check can delete unread records.", units.PercentUnit, 6, 4},
		query{maxBy(byCluster, onePair.of("group_retention_used_ratio")), "used {{kafka_cluster}}"}).Thresholds(usedSteps()))
}

func unreadNow() panel {
	return atPresent(statPanel(panelInfo{"Lag", "Offsets from the committed offset, or the log start if higher, to the high watermark.", units.Short, 6, 4},
		query{maxBy(byCluster, onePair.of("group_lag_records")), "lag {{kafka_cluster}}"}))
}

func lostSoFar() panel {
	return atPresent(statPanel(panelInfo{"Lost so far", "Offsets deleted before the group read them, since the exporter started or, with a state file, since that was created. Estimated for a running consumer.", units.LocaleFormat, 6, 4},
		query{maxBy(byCluster, onePair.of("group_lost_records_total")), "lost {{kafka_cluster}}"}).Thresholds(steps(from(1, bad))))
}

func exposedNow() panel {
	return atPresent(statPanel(panelInfo{"Exposed to failover", "Unread offsets that would be lost if the in-sync replica with the highest log start became leader. Absent if followers cannot be queried, and while 0 with --metrics.detail=summary.", units.Short, 6, 4},
		query{maxBy(byCluster, onePair.of("group_failover_exposed_records")), "exposed {{kafka_cluster}}"}).NoValue("none known").Thresholds(zeroIsGood(warning)))
}

func expiryNow() panel {
	return atPresent(statPanel(panelInfo{"Offsets expire in", "Time until the broker may delete the group's committed offsets (offsets.retention.minutes). The group then falls back on auto.offset.reset.", units.DurationSeconds, 6, 4},
		query{timeUntil(minBy(byCluster, oneGroup.of("group_offsets_expire_timestamp_seconds"))), "expiry {{kafka_cluster}}"}).
		Mappings(infAs("not while active")).Thresholds(timeLeftSteps()))
}

func nextDeletion() panel {
	return atPresent(statPanel(panelInfo{"Next deletion", "Estimated time until the broker next deletes a segment of this partition, read or not.", units.DurationSeconds, 6, 4},
		query{timeUntil(minBy(byCluster, onePartition.of("partition_next_deletion_timestamp_seconds"))), "next deletion {{kafka_cluster}}"}).
		Mappings(infAs("nothing to delete")).NoValue(seeStatusPage))
}

func oldestRecord() panel {
	return atPresent(statPanel(panelInfo{"Oldest record", "Age of the record at the log start of this partition.", units.DurationSeconds, 6, 4},
		query{age(onePartition.of("partition_oldest_record_timestamp_seconds")), "age {{kafka_cluster}}"}).NoValue(seeStatusPage))
}

func age(timestamp string) string { return "time() - " + minBy(byCluster, timestamp) }

// forecastLine is the legend prefix of the lines that extend into the future.
const forecastLine = "forecast: "

// dashed is the style of those lines.
func dashed() []dashboard.DynamicConfigValue {
	return []dashboard.DynamicConfigValue{
		property("custom.lineStyle", map[string]any{"fill": "dash", "dash": []int{6, 6}}), property("custom.lineWidth", 2),
	}
}

func offsetsChart() panel {
	line := func(s scope, metric string) string { return maxBy(byCluster, s.of(metric)) }
	return chart(panelInfo{"Log start, committed offset and end", "Records between the committed offset and the end are unread. Dashed lines extend both at their recent rates. The dashed log start meets the committed offset at the predicted loss time, and is absent if that is infinite or unknown. Only its ends are a forecast: the log start moves by whole segments. Failover start is the highest log start among the in-sync replicas.", units.LocaleFormat, 24, 14},
		query{line(onePartition, "partition_log_start_offset"), "log start {{kafka_cluster}}"},
		query{line(onePair, "group_committed_offset"), "committed {{kafka_cluster}}"},
		query{line(onePartition, "partition_end_offset"), "end {{kafka_cluster}}"},
		query{line(onePartition, "partition_failover_log_start_offset"), "failover start {{kafka_cluster}}"},
		query{projectedLogStart(), forecastLine + "log start {{kafka_cluster}}"},
		query{projectedCommit(), forecastLine + "committed {{kafka_cluster}}"},
		query{projectedEnd(), forecastLine + "end {{kafka_cluster}}"},
	).LineWidth(2).NoValue(seeStatusPage).
		OverrideByRegexp("/^"+forecastLine+"/", dashed()).
		OverrideByRegexp(linesOf("log start"), fixedColor(bad)).OverrideByRegexp(linesOf("committed"), fixedColor("blue")).
		OverrideByRegexp(linesOf("end"), fixedColor(good)).OverrideByRegexp(linesOf("failover start"), fixedColor(warning))
}

// linesOf matches a line and its forecast. It is anchored, because a legend ends with the cluster's name.
func linesOf(name string) string { return "/^(" + forecastLine + ")?" + name + ".*/" }

func fixedColor(name string) []dashboard.DynamicConfigValue {
	return []dashboard.DynamicConfigValue{property("color", map[string]any{"mode": "fixed", "fixedColor": name})}
}

// untilLoss is the time left by one of the pair's loss times, while that is finite.
func untilLoss(metric string) string { return finite(timeUntil(minBy(byCluster, onePair.of(metric)))) }

func timeLeftChart() panel {
	return chart(panelInfo{"Time until a loss", "Time until retention deletes the first unread record: the estimate at the current consumption rate, the estimate if the group stops, and the floor (lower bound). An accurate forecast falls by one second per second, and the dashed line reaches zero at the predicted loss time. Lines end when no loss is predicted.", units.DurationSeconds, 24, 12},
		query{untilLoss("group_loss_timestamp_seconds"), "estimate {{kafka_cluster}}"},
		query{untilLoss("group_stopped_loss_timestamp_seconds"), "if stopped {{kafka_cluster}}"},
		query{untilLoss("group_stopped_loss_floor_timestamp_seconds"), "floor {{kafka_cluster}}"},
		query{projectedTimeLeft(), forecastLine + "estimate {{kafka_cluster}}"},
	).Min(0).LineWidth(2).
		OverrideByRegexp("/^"+forecastLine+"/", dashed()).OverrideByRegexp(linesOf("estimate"), fixedColor(bad))
}

func intervalChart() panel {
	// Grafana finds the other edge of a band by its exact name, so these legends cannot name a cluster.
	bound := func(name string) string { return finite(timeUntil("min(" + onePair.of(name) + ")")) }
	return chart(panelInfo{"Prediction interval", "Estimated time until a loss, with its 90% prediction interval. With several clusters, the interval is that of the first loss.", units.DurationSeconds, 12, 9},
		query{untilLoss("group_loss_timestamp_seconds"), "estimate {{kafka_cluster}}"},
		query{bound("group_loss_earliest_timestamp_seconds"), "earliest"},
		query{bound("group_loss_latest_timestamp_seconds"), "latest"},
	).Min(0).OverrideByName("latest", []dashboard.DynamicConfigValue{property("custom.fillBelowTo", "earliest")})
}

func lagChart() panel {
	return chart(panelInfo{"Lag over time", "Offsets from the committed offset, or the log start if higher, to the high watermark. With --metrics.detail=summary, it is the sum over the topic's partitions.", units.Short, 8, 8},
		query{maxBy(byCluster, onePair.of("group_lag_records")), "lag {{kafka_cluster}}"},
	).Min(0)
}

func bytesAgainstCap() panel {
	return chart(panelInfo{"Log size and retention.bytes", "Log size, retention.bytes if set, and the size of the next deletion. The broker deletes whole segments, so the log can exceed the limit by up to one segment plus the active one.", units.BytesIEC, 12, 9},
		query{maxBy(byCluster, onePartition.of("partition_size_bytes")), "log {{kafka_cluster}}"},
		query{finite(minBy(byCluster, oneTopic.of("topic_retention_bytes"))), "retention.bytes {{kafka_cluster}}"},
		query{maxBy(byCluster, onePartition.of("partition_next_deletion_bytes")), "next deletion {{kafka_cluster}}"},
	).Min(0).NoValue(seeStatusPage)
}

func ageAgainstRetention() panel {
	return chart(panelInfo{"Time lag and retention", "Age of the group's next unread record, and how long the topic keeps a record: retention.ms, or the time that producers take to write retention.bytes if that is shorter.", units.DurationSeconds, 8, 8},
		query{age(onePair.of("group_next_record_timestamp_seconds")), "next unread record {{kafka_cluster}}"},
		query{finite(effectiveRetention(oneTopic, onePartition)), "retention {{kafka_cluster}}"},
	).Min(0)
}

func stateOverTime() panel {
	return timeline(panelInfo{"State over time", "The states the group was in; each row is one state.", units.NoUnit, 8, 8},
		query{maxBy("state", onePair.of("group_state")), "{{state}}"}).
		ShowValue(common.VisibilityModeNever)
}

func partitions() panel {
	const byPartition = byCluster + ", partition"
	pair := func(metric string) string { return oneGroupTopic.of(metric) }
	return atPresent(tablePanel(panelInfo{"Partitions", "The group's forecast for each partition of the topic, earliest loss first. With --metrics.detail=summary there is one row, and the status page has the partitions.", units.NoUnit, 24, 9},
		"Time left",
		label("Cluster", "kafka_cluster"), label("Partition", "partition"), label("State", "state"),
		timeLeft("Time left", timeUntil(minBy(byPartition, pair("group_loss_timestamp_seconds"))), noLoss),
		timeColumn("Loss", minBy(byPartition, pair("group_loss_timestamp_seconds")), "none"),
		timeLeft("If stopped", timeUntil(minBy(byPartition, pair("group_stopped_loss_timestamp_seconds"))), "unlimited"),
		usedColumn(maxBy(byPartition, pair("group_retention_used_ratio"))),
		value("Lag", units.Short, maxBy(byPartition, pair("group_lag_records"))),
		value("Lost so far", units.Short, maxBy(byPartition, pair("group_lost_records_total"))),
		value("Skipped so far", units.Short, maxBy(byPartition, pair("group_skipped_records_total"))+" or 0 * "+maxBy(byPartition, pair("group_lost_records_total"))),
		labelSource(maxBy(byPartition+", state", pair("group_state"))),
	))
}

// audit returns the cluster-wide accuracy panels. They use a fixed window because atPresent sets
// $__range to five minutes.
func audit() []panel {
	const window = "1d"
	counted := func(metric, by string) string { return sumBy(by, increase(clusters.of(metric), window)) }
	const unscored = "no scores"
	errors := histogram{clusters, "audit_deadline_error_seconds", func(counter string) string { return increase(counter, window) }}
	quantile := func(q string) string { return errors.quantile(q, byCluster) + " >= 0" }
	return panels(
		atPresent(statPanel(panelInfo{"Forecasts scored", "Forecast deletion times that were compared with the actual deletion in the last day, summed over the exporters.", units.Short, 4, 4},
			query{"round(" + counted("audit_deadlines_total", byCluster) + ")", "scored {{kafka_cluster}}"}).NoValue(unscored)),
		atPresent(statPanel(panelInfo{"Interval coverage", "Share of scored forecasts whose deletion fell within the 90% prediction interval.", units.PercentUnit, 4, 4},
			query{counted("audit_band_hits_total", byCluster) + " / (" + counted("audit_deadlines_total", byCluster) + " > 0)", "inside {{kafka_cluster}}"}).NoValue(unscored)),
		atPresent(statPanel(panelInfo{"Floor violations", "Deletions before the floor (lower bound) in the last day, by cause. Every cause except unexplained is a documented exception.", units.Short, 11, 4},
			query{"round(" + counted("audit_floor_violations_total", "cause") + ")", "{{cause}}"}).NoValue(unscored)),
		atPresent(statPanel(panelInfo{"Error", "Median and 90th percentile of the absolute error of scored forecasts.", units.DurationSeconds, 5, 4},
			query{quantile("0.5"), "median {{kafka_cluster}}"}, query{quantile("0.9"), "p90 {{kafka_cluster}}"}).NoValue(unscored)),
	)
}
