package full

import (
	"fmt"
	"strings"
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// Recorded series, all merged across exporter replicas. A pair is a group and a partition, or a
// group and a topic if the exporter's series have no partition label.
const (
	topicRetention        = "topic:kafka_retention_topic_retention_seconds:min"
	partitionRetention    = "partition:kafka_retention_partition_effective_retention_seconds:max"
	pairUnsubscribed      = "pair:kafka_retention_group_unsubscribed:max"
	pairRetired           = "pair:kafka_retention_group_retired:max"
	pairLost              = "pair:kafka_retention_group_lost:max"
	pairLostCount         = "pair:kafka_retention_group_lost_records:max"
	pairLastLost          = "pair:kafka_retention_group_last_lost_timestamp_seconds:max"
	pairLagIsOne          = "pair:kafka_retention_group_lag_is_one:max"
	pairTimeToLoss        = "pair:kafka_retention_group_time_to_loss_seconds:min"
	pairTimeToLatestLoss  = "pair:kafka_retention_group_time_to_latest_loss_seconds:min"
	pairStoppedTimeToLoss = "pair:kafka_retention_group_stopped_time_to_loss_seconds:min"
	pairNearLoss          = "pair:kafka_retention_group_near_loss_seconds:min"
	pairBatch             = "pair:kafka_retention_group_batch:max"
	pairUsed              = "pair:kafka_retention_group_retention_used_ratio:max"

	pairExposed       = "pair:kafka_retention_group_failover_exposed_records:max"
	pairUnconsumed    = "pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min"
	pairMissing       = "pair:kafka_retention_forecast_missing:max"
	pairNoForecast    = "pair:kafka_retention_forecast_absent:group"
	pairWithdrawn     = "pair:kafka_retention_forecast_withdrawn:group"
	groupTimeToExpiry = "group:kafka_retention_group_time_to_offsets_expiry_seconds:min"
	groupExpired      = "group_topic:kafka_retention_group_expired_unread_records:sum"
	expiryDeadline    = "group_topic:kafka_retention_time_to_offsets_expiry_seconds:min"
	tombstoneDeadline = "group_topic:kafka_retention_time_to_tombstone_removal_seconds:min"

	volumeTimeToFull        = "volume:kafka_retention_volume_time_to_full_seconds:min"
	offlineVolumeTimeToFull = "volume:kafka_retention_offline_volume_time_to_full_seconds:min"
)

// Exporter metrics that several rules read.
const (
	lagMetric           = "kafka_retention_group_lag_records"
	singleOffsetsMetric = "kafka_retention_group_single_offsets_at_risk"
	lossMetric          = "kafka_retention_group_loss_timestamp_seconds"
	stoppedMetric       = "kafka_retention_group_stopped_loss_timestamp_seconds"
	lostMetric          = "kafka_retention_group_lost_records_total"
	stateMetric         = "kafka_retention_group_state"
	usedMetric          = "kafka_retention_group_retention_used_ratio"
	expiredMetric       = "kafka_retention_group_expired_unread_records"
	missingMetric       = "kafka_retention_forecast_missing"
	staleMetric         = "kafka_retention_group_stale_offset_timestamp_seconds"
	ageLimitMetric      = "kafka_retention_topic_retention_seconds"
	severityMetric      = "kafka_retention_verdict_severity"
	sizeLimitMetric     = "kafka_retention_topic_retention_bytes"
)

const (
	// lookback is how long a value stays in use after its series disappears, so that failed scrapes
	// do not resolve alerts.
	lookback = 15 * time.Minute
)

func record(name, comment, expr string) ruleEntry {
	return ruleEntry{Record: name, Expr: expr, comment: comment}
}

// unlessUnused excludes pairs that the group no longer reads. Records use it for the sake of users'
// own queries. Alerts repeat it, because in a record it matches nothing if the ruler adds labels.
const unlessUnused = "\n  unless " + pairRetired + "\n  unless " + pairUnsubscribed

func (o Options) lossRecords() []ruleEntry {
	const retired = `kafka_retention_group_status{status=~"abandoned|left"}`
	const paging = `ALERTS{alertname="KafkaRetentionLossPredicted", severity="critical"` + firing + "}"
	const unreadable = missingMetric + `{reason=~"stale|.*unreadable"}`
	const batch = stateMetric + `{state="batch"}`
	return []ruleEntry{
		record(topicRetention, "retention.ms, in seconds.", o.withLookback("min", ageLimitMetric)),
		record(partitionRetention, "How long a size-limited partition keeps records.",
			o.withLookback("max", "kafka_retention_partition_effective_retention_seconds")),
		record(pairUnsubscribed, "The group has unsubscribed from the topic. Outlasts a restart of the group.",
			o.withLookback("max", "kafka_retention_group_unsubscribed")+unless(inState(`!~"empty|lost"`))),
		record(pairRetired, "The group is abandoned or has left the topic. Outlasts the pair, so deleting its offsets raises nothing.",
			"max without (status) "+block(agreed(o.last(retired, lookback), "status", lostMetric, retired))),
		record(pairLost, `The committed offset is below the log start. A disconnected replica keeps reporting "lost", so any other state wins.`,
			promql.Merged("max", stateMetric+`{state="lost"}`, "state")+unless(inState(`!="lost"`))),
		record(pairLostCount, "Offsets that were deleted unread.", promql.Merged("max", lostMetric)+unless(pairUnsubscribed)),
		record(pairLastLost, "When a loss was last counted.", promql.Merged("max", o.last("kafka_retention_group_last_lost_timestamp_seconds", lookback))),
		record(pairLagIsOne, "The only unread offset may be a transaction marker, which many clients never commit past.", anyOf(
			promql.Merged("max", lagMetric)+" == 1",
			// The summary adds up the lag. Another sidecar may see a real loss on the same topic.
			promql.Merged("max", singleOffsetsMetric)+unless(promql.Merged("count", lossMetric+`{partition=""} < Inf`)+" > "+promql.Merged("count", singleOffsetsMetric)))),
		record(pairTimeToLoss, "Time to loss: the best estimate.", timeToLoss(o.fresh(lossMetric))),
		record(pairTimeToLatestLoss, "Time to loss: the late end of the prediction interval.", timeToLoss(o.fresh("kafka_retention_group_loss_latest_timestamp_seconds"))),
		record(pairStoppedTimeToLoss, "Time to loss of a stopped group with unread records. A whole topic has the state of the partition that loses first, so it takes that partition's time.",
			timeToLoss(o.fresh(lossMetric+`{partition=""}`, stoppedMetric)+
				"\n  and "+inState(`=~"stalled|empty"`)+"\n  and "+anyReplica(lagMetric+" > 0"))),
		record(pairNearLoss, "The estimates that are near enough to alert, which spares the alerts many scans. One that pages stays while its inputs cannot be read.", anyOf(
			pairTimeToLoss+" < "+o.longestHorizon()+horizonMargin,
			pairNearLoss+andIgnoringAlertLabels+paging+"\n  and "+anyReplica(unreadable, "reason", "alertgroup")+
				unless(pairTimeToLoss)+unless(anyReplica(stateMetric+`{state="caught_up"}`, "state", "alertgroup")))),
		record(pairBatch, "A batch group that is on schedule and has no predicted loss.", anyOf(
			promql.Merged("max", batch, "state")+unless(anyReplica(lossMetric+" < Inf")),
			promql.Merged("max", o.last(batch, lookback), "state")+unless(anyReplica(stateMetric, "state")))),
		record(pairUsed, "Lag as a share of the retention. A lost pair reports 1 even without lag, so that case is excluded.",
			block(o.withLookback("max", usedMetric))+unlessUnused+unless(promql.Merged("max", o.last(lagMetric, lookback))+" == 0")),
	}
}

func (o Options) statusRecords() []ruleEntry {
	ago := func(d time.Duration) string { return " offset " + promql.Duration(o.Window(d)) }
	return []ruleEntry{
		record(pairExposed, "Unread records that an in-sync replica has deleted.", promql.Merged("max", "kafka_retention_group_failover_exposed_records > 0")),
		record(pairUnconsumed, "Time to loss of offsets that the group is not reading.",
			secondsUntil(o.last("kafka_retention_group_unconsumed_loss_timestamp_seconds", promql.ScrapeGap))),
		record(pairMissing, "The pair may have unread records, and no replica has a forecast.",
			agreed(o.last(missingMetric, promql.ScrapeGap), "reason", lossMetric, missingMetric)),
		record(pairWithdrawn, "An earlier forecast is gone. Reads one old sample, because a range would be costly.",
			promql.Merged("group", lossMetric+ago(time.Hour)+unless(anyReplica(lossMetric)))),
		record(pairNoForecast, "The pair has no forecast, and its group had one on the topic. Otherwise each start would record every pair.",
			promql.Merged("group", lostMetric+unless(anyReplica(lossMetric)))+"\n  and ignoring (partition, "+alertLabels+") "+
				block(anyOf(pairWithdrawn, `ALERTS{alertname="`+forecastUnknown().alert+`"`+firing+"}"))),
		record(groupTimeToExpiry, "Time until the broker may delete the committed offsets.", secondsUntil("kafka_retention_group_offsets_expire_timestamp_seconds")),
		deadlineRecord(expiryDeadline, "offsets_expire", alertconfig.Critical, "Time until the offsets expire, if the exporter's verdict pages for that."),
		deadlineRecord(tombstoneDeadline, "tombstones", alertconfig.Info, "Time until compaction may remove unread tombstones, if the exporter's verdict warns of that."),
		record(groupExpired, "Unread records of a group whose offsets disappeared recently.",
			"sum without (partition) ("+promql.Merged("max", expiredMetric)+")"+unless(promql.Merged("max", expiredMetric+ago(24*time.Hour), "partition"))),
	}
}

// deadlineRecord records the time left of the verdicts that have a risk and at least a severity.
// An exporter without verdicts leaves it empty.
func deadlineRecord(name string, risk string, least alertconfig.Severity, comment string) ruleEntry {
	atRisk := fmt.Sprintf("%s{risk=%q} >= %d", severityMetric, risk, least.Rank())
	r := record(name, comment, secondsUntil("kafka_retention_verdict_deadline_timestamp_seconds")+"\n  and "+anyReplica(atRisk, "risk", "cause", "owner"))
	r.Labels = map[string]string{"risk": risk}
	return r
}

func (o Options) volumeRecords() []ruleEntry {
	const full = "kafka_retention_volume_full_timestamp_seconds"
	return []ruleEntry{
		record(volumeTimeToFull, "Time until a volume is full.", secondsUntil(full)),
		record(offlineVolumeTimeToFull, "The last estimate for a volume whose series has disappeared, as that of a full one does.",
			secondsUntil(o.last(full, 24*time.Hour))+unless(promql.Merged("min", full))+unlessReplica(full, "dir")+unlessReplaced),
	}
}

// longestHorizon returns the largest Warn in seconds, including overrides. No Page exceeds it.
func (o Options) longestHorizon() string {
	longest := o.Warn
	for _, v := range o.Overrides {
		longest = max(longest, o.with(v).Warn)
	}
	return promql.Seconds(o.Scaled(longest))
}

// inState is like anyReplica, for the operator and value of a matcher on their state.
func inState(matcher string) string { return anyReplica(stateMetric+"{state"+matcher+"}", "state") }

// fresh takes each series from the first metric that has it, through one failed scrape.
func (o Options) fresh(metrics ...string) string {
	var choices []string
	for _, metric := range metrics {
		choices = append(choices, metric, o.last(metric, promql.ScrapeGap))
	}
	return "(" + strings.Join(choices, " or ") + ")"
}

// timeToLoss returns the seconds until a pair's timestamp. It excludes lost and unused pairs.
func timeToLoss(timestamp string) string {
	return secondsUntil(timestamp+" unless ignoring (state) "+stateMetric+`{state="lost"}`) + unless(pairLost) + unlessUnused
}

// withLookback merges replicas, and falls back on the last value if none has the series.
func (o Options) withLookback(operator, metric string) string {
	return anyOf(promql.Merged(operator, metric), promql.Merged(operator, o.last(metric, lookback)))
}

// agreed merges replicas of a series with one extra label. It drops the series where a replica has
// the witness metric for the pair without metric: that replica knows more.
func agreed(series, label, witness, metric string) string {
	return promql.Merged("max", series) + unless(anyReplica(witness+" unless ignoring ("+label+") "+metric, label))
}
