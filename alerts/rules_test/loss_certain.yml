# KafkaRetentionLossCertain: the late end of the prediction interval is within min(4 h, retention/6).
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: fires only when the latest loss time is within the horizon
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 7200+0x100
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: Inf+0x30 20000+0x30 9000+0x40
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x100
    promql_expr_test:
      - {eval_time: 60m, expr: 'ALERTS{alertname="KafkaRetentionLossCertain"}', exp_samples: []}
      - {eval_time: 63m, expr: 'ALERTS{alertname="KafkaRetentionLossCertain", alertstate="firing"}', exp_samples: []}
      - eval_time: 64m
        expr: ALERTS{alertname="KafkaRetentionLossCertain"}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionLossCertain", alertstate="firing", severity="critical", job="kre", consumergroup="billing", topic="orders", partition="3"}
            value: 1

  - name: silent if the latest loss time is +Inf or beyond a sixth of a short retention
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="fast", topic="orders", partition="3"}
        values: 7200+0x60
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="fast", topic="orders", partition="3"}
        values: Inf+0x60
      # One hour left of a three-hour retention.
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="slow", topic="short", partition="3"}
        values: 3600+60x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="short"}
        values: 10800+0x60
    promql_expr_test:
      - {eval_time: 60m, expr: 'ALERTS{alertname="KafkaRetentionLossCertain"}', exp_samples: []}

  - name: resolves fifteen minutes after the group recovers, not during a gap, and does not flap
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 7200+0x10 stale _x9 7200+0x5 Inf 7200 Inf 7200 Inf Inf+0x40
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x80
    promql_expr_test:
      # It fires at each of the 44 evaluations from 2 m to 45 m.
      - {eval_time: 45m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionLossCertain", alertstate="firing"}[43m30s]))', exp_samples: [{labels: '{}', value: 44}]}
      - {eval_time: 46m, expr: 'ALERTS{alertname="KafkaRetentionLossCertain"}', exp_samples: []}

  - name: two replicas, two clusters, no partition
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders"}
        values: 7200+0x20
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", kafka_cluster="east", instance="b", consumergroup="billing", topic="orders"}
        values: 7300+0x20
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", kafka_cluster="west", instance="c", consumergroup="billing", topic="orders"}
        values: Inf+0x20
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertname="KafkaRetentionLossCertain"}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionLossCertain", alertstate="firing", severity="critical", job="kre", kafka_cluster="east", consumergroup="billing", topic="orders"}
            value: 1

  - name: silent for a pair that is already lost
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 60+0x20
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3", state="lost"}
        values: 1+0x20
    promql_expr_test:
      - {eval_time: 20m, expr: 'ALERTS{alertname="KafkaRetentionLossCertain"}', exp_samples: []}

  - name: the text
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 4200+0x20
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 500+0x20
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: Inf+0x20
      - series: kafka_retention_topic_retention_bytes{job="kre", instance="a", topic="orders"}
        values: 1073741824+0x20
    alert_rule_test:
      - eval_time: 10m
        alertname: KafkaRetentionLossCertain
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, consumergroup: billing, topic: orders, partition: "3"}
            exp_annotations:
              summary: Consumer group is about to lose records to retention, even by the optimistic estimate.
              description: |-
                Group billing on topic orders, partition 3 is predicted to lose records. Within 1h 0m 0s, retention.bytes (1GiB per partition) starts to delete its 500 unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.bytes=2147483648
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossCertain.md
