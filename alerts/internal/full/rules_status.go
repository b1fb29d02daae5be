package full

import (
	"time"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// statusRules warn about risks to a group that the loss alerts do not cover.
func statusRules() []rule {
	return []rule{failoverExposed(), forecastUnknown(), offsetsExpiring(), offsetsExpired(), notConsumed(), forecastMissing()}
}

func failoverExposed() rule {
	const (
		exposed = pairText + ` would lose {{ printf "%.0f" $value }} unread records if the in-sync replica that is furthest ahead became leader: `
		deleted = " has already deleted them there. Do not move leaders or restart the leader until the group has read past them."
	)
	return rule{
		alert: "KafkaRetentionFailoverExposed", severity: alertconfig.Warning, input: pairExposed,
		expr: func(t exprContext) string { return t.input + unlessUnused },
		wait: 10 * time.Minute, keepFiring: 10 * time.Minute,
		summary:     "A leader change would lose unread records.",
		description: exposed + "retention" + deleted + plainBuyTime,
		detailed:    lossFacts(nil) + exposed + pairRuleText + deleted + buyTime,
	}
}

// forecastUnknown fires when a forecast is withdrawn, until it returns or the pair disappears.
func forecastUnknown() rule {
	return rule{
		alert: "KafkaRetentionForecastUnknown", severity: alertconfig.Info, input: pairNoForecast, countsPartitions: true,
		expr: func(t exprContext) string {
			none := t.input + unless(pairUnsubscribed)
			return anyOf(countPartitions(none+"\n  and "+pairWithdrawn), countPartitions(none)+t.andActive(firing))
		},
		wait: 15 * time.Minute, keepFiring: 10 * time.Minute,
		summary: "A consumer group no longer has a forecast.",
		description: "Group " + groupName + " on topic {{ $labels.topic }}" + clusterText + " has no forecast for {{ if gt $value 1.0 }}{{ $value }} partitions{{ else }}at least one partition{{ end }}. " +
			"kafka_retention_forecasts_unknown counts the reasons, and /api/v1/forecasts on the exporter lists them per partition.",
	}
}

func offsetsExpiring() rule {
	return rule{
		alert: "KafkaRetentionOffsetsExpiring", severity: alertconfig.Warning, input: groupTimeToExpiry,
		// Half the horizon, so that a nightly job does not alert when offsets are kept for a day.
		// A group with members loses only its offsets on unsubscribed topics, which is intended.
		expr: func(t exprContext) string {
			return block(t.below(t.limit(warnThreshold())+" / 2")) + unless("ignoring (topic, partition) "+pairUnsubscribed)
		},
		wait: 10 * time.Minute, keepFiring: 15 * time.Minute,
		summary: "Committed offsets of a consumer group are about to expire.",
		description: "The committed offsets of group " + groupName + clusterText + " may be deleted by the broker {{ if lt $value 1.0 }}at any moment{{ else }}in " + timeLeftText + "{{ end }} " +
			"(offsets.retention.minutes). The group then falls back on auto.offset.reset and skips or repeats records. " +
			"To buy time, start one consumer of the group, or save and recommit its offsets; see the runbook.",
	}
}

// offsetsExpired fires for a day after a group's offsets disappear, so that they can be restored
// before it starts again.
func offsetsExpired() rule {
	return rule{
		alert: "KafkaRetentionOffsetsExpired", severity: alertconfig.Warning, input: groupExpired,
		expr: func(t exprContext) string { return t.input },
		wait: 5 * time.Minute, keepFiring: 15 * time.Minute,
		summary:     "Committed offsets of a consumer group have expired or were deleted.",
		description: expiredText("the whole log"),
		detailed:    detailedExpiredText(),
	}
}

func notConsumed() rule {
	const (
		preview = "Deleting offsets has no dry run, so list them first: " + groupsTool + " --describe" + groupOption + "\n"
		deleted = " Retention {{ if lt $value 1.0 }}has deleted or is about to delete unread offsets{{ else }}starts to delete unread offsets in " + timeLeftText + "{{ end }}.\n"
	)
	return rule{
		alert: "KafkaRetentionNotConsumed", severity: alertconfig.Warning, input: pairUnconsumed,
		expr: exprContext.withinHorizon,
		wait: 10 * time.Minute, keepFiring: 15 * time.Minute,
		summary: "Retention deletes offsets that a consumer group is not reading.",
		description: pairText + `{{ if eq $labels.status "abandoned" }}` +
			" is probably abandoned: it was below a log start when first seen or a new group id has replaced it, and it has had no member and no new offset since." + deleted +
			preview + "Delete the group only if it is retired: repeat the command with --delete in place of --describe." +
			`{{ else if eq $labels.status "left" }}` +
			" is active but no longer reads this topic: its consumer has died or was removed." + deleted +
			preview + "Delete that consumer's offsets only if it is retired: repeat the command with --delete-offsets --topic {{ $labels.topic }} in place of --describe." +
			`{{ else if eq $labels.status "never_committed" }}` +
			" has never committed an offset on a partition that holds records." + deleted +
			"Check that its consumers know all partitions of the topic." +
			"{{ else }} has not committed the last few offsets of an idle log." + deleted +
			"They are probably an aborted transaction. If the topic has no transactions, the consumer is stuck.{{ end }}",
	}
}

func forecastMissing() rule {
	return rule{
		alert: "KafkaRetentionForecastMissing", severity: alertconfig.Warning, input: pairMissing, countsPartitions: true,
		expr: func(t exprContext) string { return countPartitions(t.input) },
		wait: 15 * time.Minute, keepFiring: 10 * time.Minute, waitSpansScrapes: true,
		summary: "A consumer group may have unread records and has no forecast.",
		description: "Group " + groupName + "{{ with $labels.topic }} on topic {{ . }}{{ end }}" + clusterText +
			" has no forecast, reason {{ $labels.reason }}. " +
			`{{ if eq $labels.reason "stale" }}Its offsets or those of the log are old, and their source may be broken. {{ end }}` +
			"Retention may delete its unread records without a page beforehand. " + missingMetric + " lists the affected pairs, and the runbook has the fix for each reason.",
	}
}
