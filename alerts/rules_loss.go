package alerts

import "time"

// pairRules are about unread records and the retention that is coming for them.
func pairRules() []rule {
	return []rule{
		recordsLost(),
		{
			alert: "KafkaRetentionLossCertain", severity: Critical, scope: scopePair, base: pairLeftLatest + "{}",
			expr: func(t term) string { return severalRecords(t.within(t.Page, pagePart)) },
			wait: 2 * time.Minute, linger: 15 * time.Minute,
			summary:     "Consumer group is about to lose records to retention, even by the latest estimate.",
			description: losing + lossLate + buyTime,
		},
		lossPredicted(Critical, 2*time.Minute, func(t term) string { return severalRecords(t.within(t.Page, pagePart)) }),
		lossPredicted(Warning, 10*time.Minute, func(t term) string { return t.within(t.Warn, warnPart) }),
		{
			alert: "KafkaRetentionGroupStopped", severity: Warning, scope: scopePair, base: pairLeftIdle + "{}",
			expr: func(t term) string { return t.within(t.Warn, warnPart) },
			wait: 10 * time.Minute, linger: 15 * time.Minute,
			summary:     "Consumer group has stopped, and retention is coming for its unread records.",
			description: who + " reads nothing. " + lossWhen + buyTime,
		},
		{
			alert: "KafkaRetentionHalfUsed", severity: Warning, scope: scopePair, base: pairUsed + "{}",
			// Not only once firing: a ratio that wobbles about the threshold is one alert, not none.
			// A group that works in runs and is on time lets its records get old, and that is no news.
			expr: func(t term) string {
				over, late := t.x+" > "+number(t.Used), "\n  unless "+pairBatch
				return over + late + "\nor\n" + over + usedMargin + late + "\n  " + t.itself("")
			},
			wait: 5 * time.Minute, linger: 5 * time.Minute,
			summary: "Consumer group has used more than its share of the retention.",
			description: topicQueries + pairQueries + whoText +
				" has used {{ $value | humanizePercentage }} of the retention: " + pairRuleText + " is what deletes here, and " + unreadText + " are in front of it." + buyTime,
		},
		{
			alert: "KafkaRetentionFailoverExposed", severity: Warning, scope: scopePair,
			base: "(max without (" + replica + ") (kafka_retention_group_failover_exposed_records{}) unless " + pairRetired + ")",
			expr: func(t term) string { return t.x + " > 0" },
			wait: 10 * time.Minute, linger: 10 * time.Minute,
			summary: "A change of leader would lose unread records.",
			description: topicQueries + whoText + " would lose {{ printf \"%.0f\" $value }} unread records if the in-sync replica that is furthest ahead became leader: " +
				ruleText + " has deleted them there already. Do not move leaders or restart the leader until the group has read past them." + buyTime,
		},
		forecastUnknown(),
	}
}

// severalRecords leaves out groups that are one offset short of the end: on transactional topics that one may be a
// marker and no record, where many clients stay for ever. It is a warning, and nobody is woken for it.
func severalRecords(expr string) string {
	return "(\n" + indent(expr) + "\n)\nunless max without (" + replica + ") (kafka_retention_group_lag_records) == 1"
}

// lossPredicted is one alert at two severities, so that one page tells all about it and the
// critical one mutes the warning.
func lossPredicted(s Severity, wait time.Duration, expr func(term) string) rule {
	return rule{
		alert: "KafkaRetentionLossPredicted", severity: s, scope: scopePair, base: pairLeft + "{}",
		expr: expr, wait: wait, linger: 15 * time.Minute,
		summary:     "Consumer group is predicted to lose records to retention.",
		description: predicted + buyTime,
	}
}

// recordsLost fires when the exporter counts a loss, and stays for as long as the group stands below the log start. It goes by
// when that was and not by the counter, which seems to rise whenever its series comes back: from a replica, a sidecar or a
// member of --cluster.group that was away, or by another granularity.
func recordsLost() rule {
	const last = "kafka_retention_group_last_lost_timestamp_seconds"
	return rule{
		alert: "KafkaRetentionRecordsLost", severity: Critical, scope: scopePair, base: pairLostCount + "{}",
		expr: func(t term) string {
			within := func(d time.Duration) string {
				return "max without (" + replica + ") (last_over_time(" + last + "[" + promDuration(t.window(memory)) + "])) > time() - " + seconds(t.window(d))
			}
			// Also where Prometheus was away meanwhile.
			still := pairLost + "\n  and " + within(24*time.Hour)
			// Who takes over from an exporter, or begins anew without its state, has counted nothing.
			stays := pairLost + "\n  " + t.before(24*time.Hour)
			// Such an exporter also takes the group for abandoned, so only new pages leave retired pairs out.
			inUse := "\n  unless " + pairRetired
			return t.x + "\nand (\n" + indent(within(memory)+inUse+"\nor\n"+still+inUse+"\nor\n"+stays) + "\n)"
		},
		linger:      15 * time.Minute,
		summary:     "Retention has deleted records that the consumer group had not read.",
		description: lostText,
	}
}

// groupRules are about a group as a whole.
func groupRules() []rule {
	return []rule{
		{
			alert: "KafkaRetentionOffsetsExpiring", severity: Warning, scope: scopeGroup,
			// Of a group with members only positions on topics it has left expire, as they should.
			base: "(clamp_min(min without (" + replica + ") (kafka_retention_group_offsets_expire_timestamp_seconds{}) - time(), 0) unless ignoring (topic, partition) " + pairLeftTopic + ")",
			// Half the horizon: where offsets are kept for a day, a nightly job is not news.
			expr: func(t term) string { return t.soon(t.Warn / 2) },
			wait: 10 * time.Minute, linger: 15 * time.Minute,
			summary: "Committed offsets of a consumer group are about to expire.",
			description: "The committed offsets of group {{ $labels.consumergroup }}" + clusterText + " may be deleted by the broker {{ if lt $value 1.0 }}at any moment{{ else }}in " + leftText + "{{ end }}: " +
				"offsets.retention.minutes is the rule. The group then starts where auto.offset.reset says, and skips or repeats records. " +
				"To buy time, start one consumer of the group, or commit its offsets again as they are (the runbook has the command).",
		},
		offsetsExpired(),
	}
}

// offsetsExpired tells for a day that a group has forgotten where it was: until it starts again, its place can be given back.
func offsetsExpired() rule {
	const unread = "kafka_retention_group_expired_unread_records"
	return rule{
		alert: "KafkaRetentionOffsetsExpired", severity: Warning, scope: scopePair,
		base: "sum without (partition) (max without (" + replica + ") (" + unread + "{}))",
		expr: func(t term) string {
			return t.x + "\n  unless sum without (partition) (max without (" + replica + ") (" + unread + " offset " + promDuration(t.window(24*time.Hour)) + "))"
		},
		wait: 5 * time.Minute, linger: 15 * time.Minute,
		summary:     "Committed offsets of a consumer group are gone: it has lost its place.",
		description: expiredText,
	}
}
