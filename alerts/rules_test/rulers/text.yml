# A description finds its facts although the ruler adds labels.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: the text has the limit, lag and command, and no control character
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_loss_latest_timestamp_seconds{instance="a", consumergroup="a\nb", topic="t"}', values: 840+0x5}
      - {series: 'kafka_retention_group_lag_records{instance="a", consumergroup="a\nb", topic="t"}', values: 70+0x5}
      - {series: 'kafka_retention_topic_retention_seconds{instance="a", topic="t"}', values: 86400+0x5}
    alert_rule_test:
      - eval_time: 4m
        alertname: KafkaRetentionLossCertain
        exp_alerts:
          - exp_labels: {severity: critical, consumergroup: "a\nb", topic: t, owner: team-t, ruler: a, alertgroup: kafka-retention-loss}
            exp_annotations:
              summary: Consumer group is about to lose records to retention, even by the optimistic estimate.
              description: |-
                Group a?b on topic t is predicted to lose records. Within 10m 0s, retention.ms (1d 0h 0m 0s) starts to delete its 70 unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name t --add-config retention.ms=172800000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossCertain.md
