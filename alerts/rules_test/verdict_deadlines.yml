# The deadlines that only the exporter's verdict knows.
rule_files: [../rules.yml]
evaluation_interval: 1m
group_eval_order: [kafka-retention-exporter, kafka-retention-status, kafka-retention-loss, kafka-retention-cluster, kafka-retention-descriptions]
tests:
  - name: an expiry pages if the verdict does, and tombstones warn; replicas give one alert
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_severity{instance="a", consumergroup="stopped", topic="t", risk="offsets_expire", cause="no_members"}', values: 3+0x12}
      - {series: 'kafka_retention_verdict_severity{instance="b", consumergroup="stopped", topic="t", risk="offsets_expire", cause="no_members"}', values: 3+0x12}
      - {series: 'kafka_retention_verdict_severity{instance="a", consumergroup="abandoned", topic="t", risk="offsets_expire", cause="abandoned"}', values: 2+0x12}
      - {series: 'kafka_retention_verdict_severity{instance="a", consumergroup="table", topic="t", risk="tombstones", cause="slow"}', values: 2+0x12}
      - {series: 'kafka_retention_verdict_severity{instance="a", consumergroup="slow", topic="t", risk="retention", cause="slow"}', values: 3+0x12}
      - {series: 'kafka_retention_verdict_deadline_timestamp_seconds{instance="a", consumergroup="stopped", topic="t"}', values: 4320+0x12}
      - {series: 'kafka_retention_verdict_deadline_timestamp_seconds{instance="b", consumergroup="stopped", topic="t"}', values: 4330+0x12}
      - {series: 'kafka_retention_verdict_deadline_timestamp_seconds{instance="a", consumergroup="abandoned", topic="t"}', values: 4320+0x12}
      - {series: 'kafka_retention_verdict_deadline_timestamp_seconds{instance="a", consumergroup="table", topic="t"}', values: 1320+0x12}
      - {series: 'kafka_retention_verdict_deadline_timestamp_seconds{instance="a", consumergroup="slow", topic="t"}', values: 4320+0x12}
    alert_rule_test:
      - {eval_time: 1m, alertname: KafkaRetentionLossPredicted, exp_alerts: []}
      - eval_time: 12m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: critical, consumergroup: stopped, topic: t, risk: offsets_expire}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group stopped on topic t has stopped with records unread, and its committed offsets expire in 1h 0m 0s. With auto.offset.reset=latest it then skips them.
                Raising the retention does not help. Start a consumer, or save the offsets; see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
          - exp_labels: {severity: warning, consumergroup: table, topic: t, risk: tombstones}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group table on topic t may miss tombstones: compaction can remove unread ones in 10m 0s.
                Restart or speed up its consumers, or raise delete.retention.ms; see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md

  - name: a loss says how long the skipped records can be read
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lost_records_total{instance="a", consumergroup="g", topic="t", partition="0"}', values: 707}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{instance="a", consumergroup="g", topic="t", partition="0"}', values: 0}
      - {series: 'kafka_retention_verdict_severity{instance="a", consumergroup="g", topic="t", risk="skipped_records", cause="reset"}', values: 3}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="It skipped 64,851 records."}', values: 300}
    alert_rule_test:
      - eval_time: 0m
        alertname: KafkaRetentionRecordsLost
        exp_alerts:
          - exp_labels: {severity: critical, consumergroup: g, topic: t, partition: "0"}
            exp_annotations:
              summary: Retention has deleted records that the consumer group had not read.
              description: |-
                Group g on topic t, partition 0 has lost records: a total of 707 offsets were deleted before it read them, by retention or DeleteRecords.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name t --add-config retention.ms=<twice the current value>
                With Strimzi or Terraform, see the runbook.
                The skipped records can be read for 5m 0s. It skipped 64,851 records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
