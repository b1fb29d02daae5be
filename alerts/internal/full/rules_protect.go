package full

import (
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// Recorded series for protect. All but topicExtended relay verdict alerts, and have their label message.
const (
	topicExtended    = "topic:kafka_retention_protect_extended:group"
	protectedUsed    = "group_topic:kafka_retention_protected_half_used_seconds:min"
	protectedLoss    = "group_topic:kafka_retention_protected_loss_seconds:min"
	protectedPage    = "group_topic:kafka_retention_protected_critical_loss_seconds:min"
	protectProblem   = "group_topic:kafka_retention_protect_problem_seconds:min"
	protectPage      = "group_topic:kafka_retention_protect_critical_problem_seconds:min"
	topicStillRaised = "topic:kafka_retention_raised_seconds:min"
)

const (
	alertMetric     = "kafka_retention_verdict_alert"
	extensionMetric = "kafka_retention_protect_extension_start_timestamp_seconds"
	// protectReports is on the right of "unless". Every instance of protect that has polled serves its metric.
	protectReports = "on (job, kafka_cluster) kafka_retention_protect_topics"
)

func (o Options) protectRecords() []ruleEntry {
	const page = `, severity="critical"`
	// Only a failed scrape is bridged, so a verdict that ends does not outlast an alert's wait.
	bridged := func(series string) string {
		return series + " or " + o.last(series, promql.ScrapeGap) + " unless " + protectReports
	}
	verdicts := func(alert, matchers string) string {
		return bridged(alertMetric + `{alert="` + alert + `"` + matchers + "}")
	}
	// They outlast the extension by more than any wait, so that the other conditions take over without a gap.
	protected := func(alert, matchers string) string {
		return relayRecord("(" + verdicts(alert, matchers) + ")\n  and ignoring (alert, consumergroup, severity, owner, message) " + o.last(extensionMetric, lookback))
	}
	return []ruleEntry{
		record(topicExtended, "protect has raised the topic's retention.", promql.Merged("group", bridged(extensionMetric))),
		record(protectedUsed, "Time left on an extended topic, if lag has used much of the original retention.", protected("HalfUsed", "")),
		record(protectedLoss, "Time left on an extended topic, if the verdict predicts a loss.", protected("LossPredicted", "")),
		record(protectedPage, "The same, if the verdict pages.", protected("LossPredicted", page)),
		record(protectProblem, "What keeps protect from preventing a loss.", relayRecord(verdicts("ProtectFailing", ""))),
		record(protectPage, "The same, if it pages.", relayRecord(verdicts("ProtectFailing", page))),
	}
}

func (o Options) raisedRecord() ruleEntry {
	return record(topicStillRaised, "Someone raised the retention while a group was at risk.", relayRecord(o.last(alertMetric+`{alert="Raised"}`, promql.ScrapeGap)))
}

// topicMessageText introduces a message about a topic, or about none. The compact rules have the same text.
const topicMessageText = `{{ with $labels.topic }}Topic {{ . }}{{ with $labels.consumergroup }}, group {{ printf "%q" . }}{{ end }}. {{ end }}` + messageText

func protectRules() []rule {
	return []rule{protectFailing(alertconfig.Critical, protectPage), protectFailing(alertconfig.Warning, protectProblem)}
}

// protectFailing waits as long as the page of lossPredicted, so that both arrive in one notification.
func protectFailing(s alertconfig.Severity, relay string) rule {
	return rule{
		alert: "KafkaRetentionProtectFailing", severity: s, escalates: s == alertconfig.Critical, relay: relay, groupIsOptional: true,
		wait: 2 * time.Minute, keepFiring: 15 * time.Minute,
		summary: "Loss protection is failing.", description: topicMessageText,
	}
}

// raised has the label reason, so a rollback that becomes safe is a new alert.
func raised() rule {
	return rule{
		alert: "KafkaRetentionRaised", severity: alertconfig.Info, relay: topicStillRaised, keepFiring: 3 * time.Minute,
		summary: "A topic's retention was raised.", description: topicMessageText,
	}
}

func protectDown() rule {
	return rule{
		alert: "KafkaRetentionProtectDown", severity: alertconfig.Critical,
		expr: func(t exprContext) string {
			return lastExtended(t.Scale) + unless(protectReports, "on (job, kafka_cluster) "+allRestored(), "on (job, kafka_cluster) "+block(promql.ReplacedByProtect))
		},
		wait: 5 * time.Minute, keepFiring: 5 * time.Minute, waitSpansScrapes: true,
		summary: "A topic is extended and protect is down.",
		description: "No instance of protect reports" + clusterText + ", and the last one had raised a topic's retention. " +
			"Nothing raises it further or restores it. Start protect, or run protect release.",
	}
}

// allRestored matches if an exporter shows the original retention on the topics that were extended in the last day.
// All limits of a topic are restored together, so one of them is enough.
func allRestored() string {
	restored := func(unit string) string {
		return "last_over_time(kafka_retention_protect_original_retention_" + unit + "[1d])\n  >= bool on (job, kafka_cluster, topic) group_left () " +
			"max by (job, kafka_cluster, topic) (kafka_retention_topic_retention_" + unit + ")"
	}
	return "min by (job, kafka_cluster) " + block(anyOf(restored("seconds"), restored("bytes"))) + " == 1"
}

// lastExtended matches for a day after the last report of any instance of protect, if that counted an extension.
// The last count of each instance would not do: one that is replaced during an extension ends above 0.
func lastExtended(s promql.Scale) string {
	step := promql.Duration(max(time.Second, s.Scaled(time.Minute).Truncate(time.Second)))
	counts := promql.Merged("max", "last_over_time(kafka_retention_protect_extensions["+step+"])")
	return "last_over_time(" + counts + "[" + promql.Duration(s.Window(24*time.Hour)) + ":" + step + "]) > 0"
}
