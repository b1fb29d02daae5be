# KafkaRetentionLossPredicted: the estimated loss is within min(24 h, retention/2) or min(4 h, retention/6).
# promtool starts time() at 0, so timestamps are small numbers.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: an approaching loss warns at 24 h and pages at 4 h
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 87600+0x40
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="nearer", topic="orders", partition="3"}
        values: 15000+0x40
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="east", instance="a", topic="orders"}
        values: 604800+0x40
    promql_expr_test:
      # 24 h are left at 20 m.
      - {eval_time: 20m, expr: 'ALERTS{consumergroup="billing"}', exp_samples: []}
      - {eval_time: 30m, expr: 'ALERTS{consumergroup="billing", alertstate="firing"}', exp_samples: []}
      - eval_time: 31m
        expr: ALERTS{consumergroup="billing", alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="warning", job="kre", kafka_cluster="east", consumergroup="billing", topic="orders", partition="3"}
            value: 1
      # The other pair has 4 h left at 10 m.
      - {eval_time: 12m, expr: 'ALERTS{alertstate="firing", severity="critical", consumergroup!=""}', exp_samples: []}
      - eval_time: 13m
        expr: count by (alertname, severity) (ALERTS{alertstate="firing", consumergroup="nearer"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionLossPredicted", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", severity="critical"}', value: 1}

  - name: a six-hour retention warns at three hours and pages at one
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 12000+0x250
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 21600+0x250
    promql_expr_test:
      - {eval_time: 20m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}
      - eval_time: 31m
        expr: count by (severity) (ALERTS{alertstate="firing", consumergroup!=""})
        exp_samples: [{labels: '{severity="warning"}', value: 1}]
      - {eval_time: 140m, expr: 'ALERTS{severity="critical", consumergroup!=""}', exp_samples: []}
      - eval_time: 143m
        expr: count by (severity) (ALERTS{alertstate="firing", consumergroup!=""})
        exp_samples:
          - {labels: '{severity="warning"}', value: 1}
          - {labels: '{severity="critical"}', value: 1}

  - name: the fixed horizons apply if retention.ms is off or unknown
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="sized", partition="0"}
        values: 15000+0x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="sized"}
        values: Inf+0x60
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="unread", partition="0"}
        values: 15000+0x60
    promql_expr_test:
      - eval_time: 13m
        expr: count by (topic) (ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="critical"})
        exp_samples:
          - {labels: '{topic="sized"}', value: 1}
          - {labels: '{topic="unread"}', value: 1}

  - name: infinite and unknown loss times are silent
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="fast", topic="orders", partition="3"}
        values: Inf+0x60
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="new", topic="orders", partition="3"}
        values: _x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x60
    promql_expr_test:
      - {eval_time: 60m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}

  - name: a group that catches up resolves it, and once only
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 7200+0x20 Inf+0x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x80
    promql_expr_test:
      - eval_time: 20m
        expr: count by (severity) (ALERTS{alertstate="firing", consumergroup!=""})
        exp_samples:
          - {labels: '{severity="warning"}', value: 1}
          - {labels: '{severity="critical"}', value: 1}
      - eval_time: 35m
        expr: count by (severity) (ALERTS{alertstate="firing", consumergroup!=""})
        exp_samples:
          - {labels: '{severity="warning"}', value: 1}
          - {labels: '{severity="critical"}', value: 1}
      - {eval_time: 37m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}
      - {eval_time: 80m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}

  - name: a flapping estimate does not page
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 7200 Inf 7200 7200 Inf 7200 Inf Inf 7200 7200 Inf 7200 Inf 7200 7200 Inf 7200 Inf
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x20
    promql_expr_test:
      - {eval_time: 17m, expr: 'sum(count_over_time(ALERTS{alertstate="firing", consumergroup!=""}[17m]))', exp_samples: []}

  - name: an estimate that oscillates around the horizon stays one page, and resolves beyond the margin
    interval: 1m
    input_series:
      # Time left: 3 h 50 m; then between 4 h and 5 h for an hour; then 6 h.
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 13800+60x5 16000+60x30 14500+60x30 23400+60x40
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x120
    promql_expr_test:
      - {eval_time: 1m, expr: 'ALERTS{alertstate="firing", severity="critical", consumergroup!=""}', exp_samples: []}
      - eval_time: 67m
        expr: sum(changes(ALERTS_FOR_STATE{severity="critical", consumergroup!=""}[66m]))
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 67m
        expr: count(ALERTS{alertstate="firing", severity="critical", consumergroup!=""})
        exp_samples: [{labels: '{}', value: 1}]
      - {eval_time: 85m, expr: 'ALERTS{severity="critical", consumergroup!=""}', exp_samples: []}

  - name: silent for a pair that is already lost
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 60+0x60
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 60+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3", state="lost"}
        values: 1+0x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x60
    promql_expr_test:
      - {eval_time: 60m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}

  - name: an overdue pair is still predicted
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 60+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x30
    promql_expr_test:
      - eval_time: 20m
        expr: pair:kafka_retention_group_time_to_loss_seconds:min
        exp_samples: [{labels: 'pair:kafka_retention_group_time_to_loss_seconds:min{job="kre", consumergroup="billing", topic="orders", partition="3"}', value: 0}]
      - eval_time: 20m
        expr: count(ALERTS{alertstate="firing", severity="critical", consumergroup!=""})
        exp_samples: [{labels: '{}', value: 1}]

  - name: two replicas are one alert, with the earlier estimate
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", pod="kre-0", consumergroup="billing", topic="orders", partition="3"}
        values: 7200+0x30
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="b", pod="kre-1", consumergroup="billing", topic="orders", partition="3"}
        values: 9000+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", pod="kre-0", topic="orders"}
        values: 604800+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="b", pod="kre-1", topic="orders"}
        values: 604800+0x30
    promql_expr_test:
      - eval_time: 20m
        expr: ALERTS{alertstate="firing", severity="critical", consumergroup!=""}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="critical", job="kre", consumergroup="billing", topic="orders", partition="3"}
            value: 1
      - eval_time: 20m
        expr: pair:kafka_retention_group_time_to_loss_seconds:min
        exp_samples: [{labels: 'pair:kafka_retention_group_time_to_loss_seconds:min{job="kre", consumergroup="billing", topic="orders", partition="3"}', value: 6000}]

  - name: of two clusters with one group name only the one in danger alerts
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 7200+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="east", instance="a", topic="orders"}
        values: 604800+0x30
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", kafka_cluster="west", instance="b", consumergroup="billing", topic="orders", partition="3"}
        values: 7200+0x30
      # Here the same loss time is well beyond half the retention.
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="west", instance="b", topic="orders"}
        values: 3600+0x30
    promql_expr_test:
      - eval_time: 20m
        expr: count by (kafka_cluster) (ALERTS{alertstate="firing", consumergroup!=""})
        exp_samples: [{labels: '{kafka_cluster="east"}', value: 2}]

  - name: topic granularity has no partition
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders"}
        values: 7200+0x30
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders"}
        values: 1200+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x30
    promql_expr_test:
      - eval_time: 20m
        expr: ALERTS{alertstate="firing", severity="critical", consumergroup!=""}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="critical", job="kre", consumergroup="billing", topic="orders"}
            value: 1

  - name: a page outlives ten minutes without a scrape, but not a deleted group
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 7200+0x20 stale _x9 7200+0x10
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="deleted", topic="orders", partition="3"}
        values: 7200+0x20 stale
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x60
    promql_expr_test:
      - eval_time: 30m
        expr: count by (consumergroup) (ALERTS{alertstate="firing", severity="critical", consumergroup!=""})
        exp_samples:
          - {labels: '{consumergroup="billing"}', value: 1}
          - {labels: '{consumergroup="deleted"}', value: 1}
      - eval_time: 38m
        expr: count by (consumergroup) (ALERTS{severity="critical", consumergroup!=""})
        exp_samples: [{labels: '{consumergroup="billing"}', value: 1}]

  - name: the text names the pair, time left, limit, lag and command
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 8400+0x30
      - series: kafka_retention_group_lag_records{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 1200000+0x30
      - series: kafka_retention_group_retention_used_ratio{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0.4+0x30
      - series: kafka_retention_group_next_record_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="east", instance="a", topic="orders"}
        values: 604800+0x30
      - series: kafka_retention_topic_retention_bytes{job="kre", kafka_cluster="east", instance="a", topic="orders"}
        values: 10737418240+0x30
      # The same names on another cluster must not get into the text.
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="west", instance="b", topic="orders"}
        values: 60+0x30
    alert_rule_test:
      - eval_time: 20m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, kafka_cluster: east, consumergroup: billing, topic: orders, partition: "3"}
            exp_annotations: &text
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group billing on topic orders, partition 3 (cluster east) is predicted to lose records. In 2h 0m 0s, retention.bytes (10GiB per partition), currently tighter than retention.ms (7d 0h 0m 0s), starts to delete its 1200000 unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=1209600000,retention.bytes=21474836480
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east, consumergroup: billing, topic: orders, partition: "3"}
            exp_annotations: *text

  - name: the text for an overdue pair with only retention.ms and unknown lag
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders"}
        values: 60+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 86400+0x30
      - series: kafka_retention_topic_retention_bytes{job="kre", instance="a", topic="orders"}
        values: Inf+0x30
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, consumergroup: billing, topic: orders}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group billing on topic orders is predicted to lose records. At the next retention check, retention.ms (1d 0h 0m 0s) starts to delete its unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=172800000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md

  - name: a lag of 1 warns and does not page, since it may be a transaction marker
    interval: 1m
    input_series:
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 86400+0x120
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 9000+0x120
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 9300+0x120
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 1+0x60 2+0x60
    promql_expr_test:
      - eval_time: 60m
        expr: ALERTS{consumergroup="billing", alertstate="firing"}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="warning", job="kre", consumergroup="billing", topic="orders", partition="0"}
            value: 1
      - eval_time: 64m
        expr: count by (alertname) (ALERTS{consumergroup="billing", alertstate="firing", severity="critical"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionLossPredicted"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossCertain"}', value: 1}

  - name: the command covers records that are older than the limit
    interval: 1m
    input_series:
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="ledger"}
        values: 864000+0x30
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="yearend", topic="ledger", partition="0"}
        values: 2.5+0x30
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="yearend", topic="ledger", partition="0"}
        values: 0+0x30
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, consumergroup: yearend, topic: ledger, partition: "0"}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group yearend on topic ledger, partition 0 is predicted to lose records. At the next retention check, retention.ms (10d 0h 0m 0s) starts to delete its unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name ledger --add-config retention.ms=3024000000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md

  - name: no command is suggested if the brokers have different defaults
    interval: 1m
    input_series:
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="split"}
        values: 3600+0x30
      - series: kafka_retention_topic_finding{job="kre", instance="a", topic="split", finding="brokers_disagree"}
        values: 1+0x30
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="split", partition="0"}
        values: 0+0x30
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, consumergroup: billing, topic: split, partition: "0"}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group billing on topic split, partition 0 is predicted to lose records. At the next retention check, retention.ms (1h 0m 0s) starts to delete its unread records.
                To buy time, set the topic's retention above the highest broker default. The defaults differ; see the runbook.
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
