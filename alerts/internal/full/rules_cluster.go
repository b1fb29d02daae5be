package full

import (
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// clusterRules are about topics and volumes.
func clusterRules() []rule {
	return []rule{
		diskFilling(alertconfig.Critical, 5*time.Minute),
		diskFilling(alertconfig.Warning, 10*time.Minute),
		{
			alert: "KafkaRetentionTopicFinding", severity: alertconfig.Info,
			// Healthy topics have the excluded findings: with default settings, on a vendor's broker, or without a consumer.
			expr: func(exprContext) string {
				return promql.Merged("max", `kafka_retention_topic_finding{finding!~"broker_default|broker_unverified|uncovered"}`) + " == 1"
			},
			wait: 15 * time.Minute, keepFiring: 15 * time.Minute,
			summary: "A topic's retention may not work as intended.",
			description: "{{ with $labels.topic }}Topic {{ . }}{{ else }}Many topics{{ end }}" + clusterText +
				" {{ if $labels.topic }}has{{ else }}have{{ end }} the finding {{ $labels.finding }}. " +
				"See /api/v1/check on the exporter for the evidence, and the runbook for the fix.",
		},
	}
}

func diskFilling(s alertconfig.Severity, wait time.Duration) rule {
	return rule{
		alert: "KafkaRetentionDiskFilling", severity: s, escalates: s == alertconfig.Critical, input: volumeTimeToFull,
		expr: func(t exprContext) string {
			limit, _ := t.horizon()
			return anyOf(t.below(limit), offlineVolumeTimeToFull+" < "+limit+horizonMargin+t.andActive(""))
		},
		wait: wait, keepFiring: 15 * time.Minute,
		summary: "A broker's volume will fill up before retention frees space.",
		description: "Broker {{ $labels.broker }}" + clusterText + ", directory {{ $labels.dir }}: the volume is full " +
			"{{ if lt $value 1.0 }}now{{ else }}in " + timeLeftText + "{{ end }}, before retention frees enough space. The broker then takes the directory and all its replicas offline. " +
			"To buy time, check the lag on the largest topics, then lower their retention; see the runbook.",
	}
}
