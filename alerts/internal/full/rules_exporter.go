package full

import (
	"strings"
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

func (o Options) replacedRecord() ruleEntry {
	return record(promql.ReplacedRecord, "0 while a job reports, and 1 if it has just stopped and a new job reports the same Kafka cluster.", o.ReplacedExpr())
}

// exporterRules monitor the exporter itself.
func exporterRules() []rule {
	return []rule{
		exporterDown(),
		pollStale(),
		protectDown(),
		nothingWatched(),
		stateFileNotWritten(),
		{
			alert: "KafkaRetentionClustersMixed", severity: alertconfig.Warning,
			// Rules keep every target label, but alert texts show only kafka_cluster, and inhibition
			// compares only the labels it lists.
			expr: func(exprContext) string {
				return "count by (job, kafka_cluster) (count by (job, kafka_cluster, cluster_id) (kafka_retention_cluster_info)) > 1"
			},
			wait: 10 * time.Minute, keepFiring: 10 * time.Minute, waitSpansScrapes: true,
			summary: "Several Kafka clusters are scraped without distinct kafka_cluster labels.",
			description: "Job {{ $labels.job }} shows {{ $value }} Kafka clusters {{ with $labels.kafka_cluster }}with kafka_cluster={{ . }}{{ else }}without the label kafka_cluster{{ end }}. Alerts do not identify their cluster, may inhibit each other across clusters, " +
				"and merge groups of the same name if no label differs. Set a distinct kafka_cluster for each cluster in the scrape configuration.",
		},
		{
			alert: "KafkaRetentionAuditViolated", severity: alertconfig.Warning,
			expr: func(t exprContext) string {
				return `max without (` + promql.Replica + `) (increase(kafka_retention_audit_floor_violations_total{cause="unexplained"}[` + promql.Duration(t.Window(time.Hour)) + "])) > 0"
			},
			keepFiring:  time.Hour,
			summary:     "Records were deleted earlier than the forecast's lower bound, for no known cause.",
			description: "The exporter" + clusterText + " saw records deleted before their floor, the lower bound on the loss time, and found no known cause. Do not rely on floors until this is understood; the runbook says what to collect.",
		},
	}
}

// exporterDown takes the labels of a missing exporter from the last day's scrapes. If there were
// none, it fires without target labels.
func exporterDown() rule {
	return rule{
		alert: "KafkaRetentionExporterDown", severity: alertconfig.Critical,
		expr: func(exprContext) string {
			return "0 * max without (" + promql.Replica + ") (last_over_time(kafka_retention_up[1d]))\n" +
				"  unless max without (" + promql.Replica + ") (kafka_retention_up)" + unlessReplica("kafka_retention_up") + unlessReplaced + "\nor\n" +
				"0 * max without (" + promql.Replica + ") (last_over_time(kafka_retention_sidecar_up[1d]))\n" +
				"  unless max without (" + promql.Replica + ") (kafka_retention_sidecar_up)" + unlessReplica("kafka_retention_sidecar_up") + unwatched + "\nor\n" +
				"absent(last_over_time(kafka_retention_up[1d])) == 1"
		},
		wait: 5 * time.Minute, keepFiring: 5 * time.Minute, waitSpansScrapes: true,
		summary: "The Kafka retention exporter is down.",
		description: "{{ with $labels.job }}Job {{ . }}{{ else }}Prometheus{{ end }}" + clusterText + " cannot scrape any kafka-retention-exporter{{ with $labels.broker }} on broker {{ . }}{{ end }}. " +
			"Restart it or fix the scrape. Until then, new losses go unreported{{ with $labels.broker }} on partitions that this broker leads{{ end }}, and firing alerts use the last known values.",
	}
}

// unwatched restricts sidecar alerts to brokers that another exporter reaches and no cluster-wide
// exporter covers. A dead broker leads no partitions, and losing all exporters raises a single
// alert.
const unwatched = "\n  and on (job, kafka_cluster, broker) kafka_retention_broker_up == 1" +
	"\n  unless on (job, kafka_cluster) (kafka_retention_up == 1 unless ignoring (broker) kafka_retention_sidecar_up)"

// unlessReplaced excludes the exporters that have a successor.
const unlessReplaced = "\n  unless on (job, kafka_cluster) " + promql.Replaced

// unlessReplica excludes the exporters with a replica that meets a condition, whatever its other labels.
// The condition must be about the same broker, if any, and have the same values of any further labels.
func unlessReplica(condition string, labels ...string) string {
	same := strings.Join(append([]string{"job", "kafka_cluster", "broker"}, labels...), ", ")
	return unless("on (" + same + ") (" + condition + " unless on (job, kafka_cluster) " + promql.MixedClusters + ")")
}

func pollStale() rule {
	return rule{
		alert: "KafkaRetentionPollStale", severity: alertconfig.Critical,
		expr: func(t exprContext) string {
			const last = "max without (" + promql.Replica + ") (kafka_retention_last_poll_timestamp_seconds)"
			const up = "max without (" + promql.Replica + ") (kafka_retention_up)"
			// The check of up allows for poll intervals above five minutes.
			stale := "time() - " + last + " > " + promql.Seconds(t.Window(5*time.Minute)) + unless(up+" == 1")
			neverPolled := up + " == 0" + unless(last)
			sidecar := promql.Merged("max", "kafka_retention_sidecar_up") + " == 0"
			return anyOf(
				block(anyOf(stale, neverPolled))+unlessReplica("kafka_retention_up == 1"),
				sidecar+unlessReplica("kafka_retention_sidecar_up == 1")+unwatched)
		},
		wait: 5 * time.Minute, keepFiring: 5 * time.Minute, waitSpansScrapes: true,
		summary: "The exporter is running, but cannot read offsets from Kafka.",
		description: "The exporter{{ with $labels.broker }} on broker {{ . }}{{ end }}" + clusterText + " {{ if $labels.broker }}cannot read offsets, and no other exporter covers the partitions that this broker leads{{ else if gt $value 0.0 }}last read offsets " + timeLeftText + " ago{{ else }}has not been able to read offsets since it started{{ end }}. " +
			"Stale forecasts are withdrawn and new losses go unreported. Check its log for the cause, and that it can reach the brokers' advertised addresses. If Kafka is too slow, raise --poll.interval.",
	}
}

// stateFileNotWritten fires if the writes of any replica fail.
func stateFileNotWritten() rule {
	return rule{
		alert: "KafkaRetentionStateFileNotWritten", severity: alertconfig.Warning,
		expr: func(exprContext) string {
			return "max without (" + promql.Replica + ") (kafka_retention_state_file_write_failing) == 1"
		},
		wait: 15 * time.Minute, keepFiring: 5 * time.Minute,
		summary: "The exporter cannot write its state file.",
		description: "An exporter" + clusterText + " cannot write its state file; its log names the cause. " +
			"Fix that before a restart, which would lose the loss counts and history collected since the last write.",
	}
}

// nothingWatched fires for a healthy exporter without groups or external offsets. Brokers hide
// groups from a principal without the Describe ACL, which would silence every loss alert.
func nothingWatched() rule {
	return rule{
		alert: "KafkaRetentionNothingWatched", severity: alertconfig.Warning,
		expr: func(exprContext) string {
			return "max without (" + promql.Replica + `, kind) (kafka_retention_groups{kind="watched"}) == 0` + "\n" +
				"  unless count without (" + promql.Replica + ", consumergroup, topic, partition) (kafka_retention_group_lost_records_total)" +
				unlessReplica(`kafka_retention_groups{kind="watched"} > 0`)
		},
		wait: 15 * time.Minute, keepFiring: 15 * time.Minute,
		summary: "The exporter reaches the Kafka cluster but monitors no consumer groups.",
		description: "The exporter" + clusterText + " monitors no consumer groups, so no loss alert can fire. " +
			"If the cluster has groups, check the exporter's Describe ACLs and group filters.",
	}
}
