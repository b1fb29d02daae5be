# The loss alerts of a stale external source say how old its offsets are.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: the page gives the age of the offsets, and goes on after the log start has passed them
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="loader", topic="orders", partition="3"}
        values: 600+0x9 600+60x50
      - series: kafka_retention_group_stale_offset_timestamp_seconds{job="kre", instance="a", consumergroup="loader", topic="orders", partition="3"}
        values: 60+0x60
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, consumergroup: loader, topic: orders, partition: "3"}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group loader on topic orders, partition 3 is predicted to lose records. In 5m 0s, retention starts to delete its unread records. Its offsets are 4m 0s old: the consumer has stopped, or the source of the offsets is itself broken. If the consumer has stopped, unread records may be gone already.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=<twice the current value>
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="critical"})', exp_samples: [{labels: '{}', value: 1}]}
