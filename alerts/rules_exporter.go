package alerts

import "time"

// exporterRules are about the watcher: without it nothing else here can fire.
func exporterRules() []rule {
	return []rule{
		exporterDown(),
		pollStale(),
		nothingWatched(),
		stateFileNotWritten(),
		{
			alert: "KafkaRetentionClustersMixed", severity: Warning, scope: scopeOther,
			// Rules and lookups keep every label of the target, but people are told of this one only, and inhibition has to name
			// those that it compares.
			base: "count by (job, kafka_cluster) (count by (job, kafka_cluster, cluster_id) (kafka_retention_cluster_info{}))",
			expr: func(t term) string { return t.x + " > 1" },
			wait: 10 * time.Minute, linger: 10 * time.Minute, patience: true,
			summary: "Exporters of several Kafka clusters cannot be told apart.",
			description: "Job {{ $labels.job }} shows {{ $value }} Kafka clusters {{ with $labels.kafka_cluster }}that are all called {{ . }}{{ else }}without the label kafka_cluster{{ end }}. Alerts do not say which of them they are about, one cluster's may mute another's, " +
				"and without any label that differs groups of one name are taken for one. Give each cluster's targets a kafka_cluster of its own in the scrape configuration.",
		},
		{
			alert: "KafkaRetentionAuditViolated", severity: Warning, scope: scopeOther,
			expr: func(t term) string {
				return `max without (` + replica + `) (increase(kafka_retention_audit_floor_violations_total{cause="unexplained"}[` + promDuration(t.window(time.Hour)) + "])) > 0"
			},
			linger:      time.Hour,
			summary:     "A promised floor was broken, and no known cause explains it.",
			description: "The exporter" + clusterText + " had promised that records would not be deleted before an instant, and they were. None of the causes that the promise excepts was seen. Do not rely on floors until this is understood; the runbook says what to collect.",
		},
	}
}

// exporterDown compares with what was scraped within the last day: only then are the labels
// known under which an exporter is missing. Where none was, there is nothing to compare with.
func exporterDown() rule {
	return rule{
		alert: "KafkaRetentionExporterDown", severity: Critical, scope: scopeOther,
		expr: func(term) string {
			return "0 * max without (" + replica + ") (last_over_time(kafka_retention_up[1d]))\n" +
				"  unless max without (" + replica + ") (kafka_retention_up)\nor\n" +
				"0 * max without (" + replica + ") (last_over_time(kafka_retention_sidecar_up[1d]))\n" +
				"  unless max without (" + replica + ") (kafka_retention_sidecar_up)\n" + unwatched + "\nor\n" +
				"absent(last_over_time(kafka_retention_up[1d])) == 1"
		},
		wait: 5 * time.Minute, linger: 5 * time.Minute, patience: true,
		summary: "An exporter of Kafka retention is missing, and no other one watches in its place.",
		description: "{{ with $labels.job }}Job {{ . }}{{ else }}Prometheus{{ end }}" + clusterText + " scrapes no kafka-retention-exporter{{ with $labels.broker }} beside broker {{ . }}{{ end }} that answers. " +
			"Until one is back nobody is told when consumer groups lose records{{ with $labels.broker }} of partitions that this broker leads{{ end }}, and alerts that fire go by what was last seen.",
	}
}

// unwatched narrows what is said of sidecars, each of which answers alone for what its broker leads, to brokers that others
// reach and that no exporter for the whole cluster watches: a dead one leads nothing, and where all exporters are gone that is
// said once.
const unwatched = "  and max without (" + replica + ") (kafka_retention_broker_up) == 1\n" +
	"  unless ignoring (broker) max without (" + replica + ") (kafka_retention_up == 1 unless ignoring (broker) kafka_retention_sidecar_up)"

func pollStale() rule {
	return rule{
		alert: "KafkaRetentionPollStale", severity: Critical, scope: scopeOther,
		expr: func(t term) string {
			const last = "max without (" + replica + ") (kafka_retention_last_poll_timestamp_seconds)"
			const up = "max without (" + replica + ") (kafka_retention_up)"
			// Whoever polls seldom is up in between.
			return "time() - " + last + " > " + seconds(t.window(5*time.Minute)) + "\n  unless " + up + " == 1\nor\n" +
				up + " == 0\n  unless " + last + "\nor\n" +
				"max without (" + replica + ") (kafka_retention_sidecar_up) == 0\n" + unwatched
		},
		wait: 5 * time.Minute, linger: 5 * time.Minute, patience: true,
		summary: "The exporter answers, but does not reach the Kafka cluster.",
		description: "The exporter{{ with $labels.broker }} beside broker {{ . }}{{ end }}" + clusterText + " {{ if $labels.broker }}does not reach the cluster, and no other one watches the partitions that this broker leads{{ else if gt $value 0.0 }}last read the cluster " + leftText + " ago{{ else }}has not read the cluster since it started{{ end }}. " +
			"Its forecasts are withdrawn as they become stale; nobody is told when consumer groups lose records.",
	}
}

// stateFileNotWritten fires if the writes of any replica fail.
func stateFileNotWritten() rule {
	return rule{
		alert: "KafkaRetentionStateFileNotWritten", severity: Warning, scope: scopeOther,
		expr: func(term) string {
			return "max without (" + replica + ") (kafka_retention_state_file_write_failing) == 1"
		},
		wait: 15 * time.Minute, linger: 5 * time.Minute,
		summary: "The exporter cannot write its state file.",
		description: "An exporter" + clusterText + " cannot write its state file; its log names the cause. " +
			"A restart would lose the loss counts and history collected since the last write.",
	}
}

// nothingWatched is for an exporter that looks well and has no group: brokers show none to whoever may not describe them, and
// with the groups go all series that the other alerts stand on. Positions from elsewhere are something to watch.
func nothingWatched() rule {
	return rule{
		alert: "KafkaRetentionNothingWatched", severity: Warning, scope: scopeOther,
		expr: func(term) string {
			return "max without (" + replica + `, kind) (kafka_retention_groups{kind="watched"}) == 0` + "\n" +
				"  unless count without (" + replica + ", consumergroup, topic, partition) (kafka_retention_group_lost_records_total)"
		},
		wait: 15 * time.Minute, linger: 15 * time.Minute,
		summary: "The exporter reaches the Kafka cluster, and sees no consumer group to watch.",
		description: "The exporter" + clusterText + " watches no consumer group: there are none, its filters let none through, or it may not describe them. " +
			"As long as that is so, nobody is told when one loses records.",
	}
}

// forecastUnknown compares with one instant an hour ago, not with hours of samples; once firing
// it holds by itself, until the forecast is back or the pair is gone.
func forecastUnknown() rule {
	return rule{
		alert: "KafkaRetentionForecastUnknown", severity: Info, scope: scopePair, base: pairLostCount + "{}",
		expr: func(t term) string {
			const forecast = "kafka_retention_group_loss_timestamp_seconds"
			none := t.x + "\n    unless max without (" + replica + ") (" + forecast + ")"
			had := "\n    and max without (" + replica + ") (" + forecast + " offset " + promDuration(t.window(time.Hour)) + ")"
			return "count without (partition) (\n  " + none + had + "\n)\nor\n" +
				"count without (partition) (\n  " + none + "\n)\n  " + t.itself(firing)
		},
		wait: 15 * time.Minute, linger: 10 * time.Minute,
		summary: "A consumer group that had a forecast has none.",
		description: "Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}" + clusterText + ": of {{ $value }} partition(s) it cannot be told when retention deletes unread records. " +
			"kafka_retention_forecasts_unknown counts the reasons, and /api/v1/forecasts of the exporter names them for each partition.",
	}
}
