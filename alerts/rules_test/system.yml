evaluation_interval: 1m
tests:
  - name: an exporter without verdicts pages; a rolling upgrade does not
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="old", instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="old", instance="b"}', values: 1+0x30}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="old", instance="b", severity="warning"}', values: 86400+0x60}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="old", instance="b", severity="critical"}', values: 14400+0x60}
      - {series: 'kafka_retention_up{job="upgraded", instance="a"}', values: 1+0x7 stale}
      - {series: 'kafka_retention_up{job="upgraded", instance="b"}', values: _x5 0 1+0x30}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="upgraded", instance="b", severity="warning"}', values: _x5 86400+0x60}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="upgraded", instance="b", severity="critical"}', values: _x5 14400+0x60}
    alert_rule_test:
      - eval_time: 9m
        alertname: KafkaRetentionExporterTooOld
        exp_alerts: []
      - eval_time: 10m
        alertname: KafkaRetentionExporterTooOld
        exp_alerts:
          - exp_labels: {severity: critical, job: old}
            exp_annotations:
              summary: An exporter is too old for these rules.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionExporterTooOld.md
              description: |-
                An exporter in job old is too old for these rules, so its losses go unreported. Upgrade the exporter.

  - name: a volume warns and pages by the exporter's thresholds, and stays while it is offline
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_threshold_seconds{instance="a", severity="warning"}', values: 86400+0x60}
      - {series: 'kafka_retention_verdict_threshold_seconds{instance="a", severity="critical"}', values: 14400+0x60}
      - {series: 'kafka_retention_verdict_threshold_seconds{instance="b", severity="warning"}', values: 86400+0x60}
      - {series: 'kafka_retention_verdict_threshold_seconds{instance="b", severity="critical"}', values: 14400+0x60}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{instance="a", broker="1", dir="/d"}', values: 7500+0x12 stale}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{instance="b", broker="1", dir="/d"}', values: 9000+0x12 stale}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{instance="a", broker="2", dir="/d"}', values: Inf 50000+0x14 Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{instance="a", broker="3", dir="/d"}', values: 90000+0x5 stale}
    promql_expr_test:
      - eval_time: 4m
        expr: count by (broker, severity) (ALERTS{alertstate="firing", alertname="KafkaRetentionDiskFilling"})
        exp_samples: []
      - eval_time: 10m
        expr: count by (broker, severity) (ALERTS{alertstate="firing", alertname="KafkaRetentionDiskFilling"})
        exp_samples:
          - {labels: '{broker="1", severity="critical"}', value: 1}
          - {labels: '{broker="1", severity="warning"}', value: 1}
      - eval_time: 11m
        expr: count by (broker, severity) (ALERTS{alertstate="firing", alertname="KafkaRetentionDiskFilling"})
        exp_samples:
          - {labels: '{broker="1", severity="critical"}', value: 1}
          - {labels: '{broker="1", severity="warning"}', value: 1}
          - {labels: '{broker="2", severity="warning"}', value: 1}
      - eval_time: 40m
        expr: count by (broker, severity) (ALERTS{alertstate="firing", alertname="KafkaRetentionDiskFilling"})
        exp_samples:
          - {labels: '{broker="1", severity="critical"}', value: 1}
          - {labels: '{broker="1", severity="warning"}', value: 1}
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaRetentionDiskFilling
        exp_alerts:
          - exp_labels: {severity: critical, broker: "1", dir: /d}
            exp_annotations:
              summary: A broker's volume will fill up.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionDiskFilling.md
              description: |-
                Broker 1, directory /d. Time left: 2h.

  - name: a removed broker's alert ends although another cluster has that broker and directory
    interval: 5m
    input_series:
      - {series: 'kafka_retention_verdict_threshold_seconds{instance="a", kafka_cluster="east", severity="critical"}', values: 14400+0x320}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{instance="a", kafka_cluster="east", broker="3", dir="/d"}', values: 9000+0x5 stale}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{instance="b", kafka_cluster="west", broker="3", dir="/d"}', values: 1e12+0x320}
    promql_expr_test:
      - {eval_time: 1h, expr: 'count(ALERTS{alertname="KafkaRetentionDiskFilling"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 26h, expr: 'ALERTS{alertname="KafkaRetentionDiskFilling"}', exp_samples: []}
