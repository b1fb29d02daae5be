# KafkaRetentionHalfUsed: lag has used more than half of the retention, in time or bytes.
rule_files: [../rules.yml]
evaluation_interval: 30s
tests:
  - name: above one half for five minutes; exactly one half, nothing unread and an unknown ratio are silent
    interval: 30s
    input_series:
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="slow", topic="orders", partition="3"}
        values: 0.2+0x20 0.6+0x60
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="half", topic="orders", partition="3"}
        values: 0.5+0x80
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="idle", topic="orders", partition="3"}
        values: 0+0x80
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="new", topic="orders", partition="3"}
        values: _x80
    promql_expr_test:
      - {eval_time: 15m, expr: 'ALERTS{alertstate="firing", consumergroup!=""}', exp_samples: []}
      - eval_time: 15m30s
        expr: ALERTS{consumergroup!=""}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing", severity="warning", job="kre", consumergroup="slow", topic="orders", partition="3"}
            value: 1

  - name: a ratio that oscillates around one half is one alert, resolved five minutes after it falls
    interval: 30s
    input_series:
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        # Sixty minutes, including oscillations slower than the five-minute pending period.
        values: 0.4 0.51 0.49 0.51 0.49 0.51 0.49 0.51 0.49 0.51 0.49 0.51 0.49 0.49+0x30 0.51 0.49+0x30 0.51 0.49 0.51+0x30 0.49 0.51 0.49 0.46+0x8 0.3+0x40
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertstate="firing", consumergroup!=""}', exp_samples: []}
      # It fires at each of the 120 evaluations from 5 m 30 s to 65 m.
      - {eval_time: 65m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing"}[59m45s]))', exp_samples: [{labels: '{}', value: 120}]}
      - {eval_time: 65m30s, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}

  - name: a group below the log start fires only if it has records left to read
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="abandoned", topic="orders", partition="3"}', values: 1+0x30 stale _x9 1+0x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="abandoned", topic="orders", partition="3"}', values: 0+0x30 stale _x9 0+0x60}
      - {series: 'kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="behind", topic="orders", partition="3"}', values: 1+0x100}
      - {series: 'kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="behind", topic="orders", partition="3"}', values: 4+0x100}
    promql_expr_test:
      - {eval_time: 90m, expr: 'count by (consumergroup) (count_over_time(ALERTS{consumergroup!="", alertstate="firing"}[90m]))', exp_samples: [{labels: '{consumergroup="behind"}', value: 1}]}

  - name: a spike is silent
    interval: 30s
    input_series:
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0.1 0.9 0.9 0.1+0x10 0.9 0.1+0x30
    promql_expr_test:
      - {eval_time: 20m, expr: 'sum(count_over_time(ALERTS{alertstate="firing", consumergroup!=""}[20m]))', exp_samples: []}

  - name: ten minutes without a scrape do not resolve it; a deleted group does
    interval: 30s
    input_series:
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0.6+0x20 stale _x19 0.6+0x60
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="deleted", topic="orders", partition="3"}
        values: 0.6+0x20 stale
    promql_expr_test:
      - {eval_time: 40m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing", consumergroup="billing"}[34m15s]))', exp_samples: [{labels: '{}', value: 69}]}
      - {eval_time: 32m, expr: 'ALERTS{alertname="KafkaRetentionHalfUsed", consumergroup="deleted"}', exp_samples: []}

  - name: two replicas are one alert with the larger ratio; clusters stay apart; topic granularity has no partition
    interval: 30s
    input_series:
      - series: kafka_retention_group_retention_used_ratio{job="kre", kafka_cluster="east", instance="a", pod="kre-0", consumergroup="billing", topic="orders"}
        values: 0.45+0x30
      - series: kafka_retention_group_retention_used_ratio{job="kre", kafka_cluster="east", instance="b", pod="kre-1", consumergroup="billing", topic="orders"}
        values: 0.6+0x30
      - series: kafka_retention_group_retention_used_ratio{job="kre", kafka_cluster="west", instance="c", pod="kre-0", consumergroup="billing", topic="orders"}
        values: 0.1+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="east", instance="a", pod="kre-0", topic="orders"}
        values: 86400+0x30
    alert_rule_test:
      - eval_time: 10m
        alertname: KafkaRetentionHalfUsed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east, consumergroup: billing, topic: orders}
            exp_annotations:
              summary: Consumer group lag has used much of the topic's retention.
              description: |-
                Group billing on topic orders (cluster east) has used 60% of the retention. There is no estimate of the time left. Restart or speed up its consumers.
                To buy time, raise the topic's retention. The exporter's status page and the runbook have the command, also for Strimzi.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md

  - name: a batch group is silent until it misses a run, also across missed scrapes and at topic granularity
    interval: 1m
    input_series:
      # On schedule for 30 minutes, with two exporter replicas and ten minutes without either; then it stops.
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", pod="kre-0", consumergroup="nightly", topic="orders", partition="3"}
        values: 0.8+0x10 stale _x9 0.8+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", pod="kre-0", consumergroup="nightly", topic="orders", partition="3", state="batch"}
        values: 1+0x10 stale _x9 1+0x10 stale
      - series: kafka_retention_group_state{job="kre", instance="b", pod="kre-1", consumergroup="nightly", topic="orders", partition="3", state="batch"}
        values: 1+0x10 stale _x9 1+0x10 stale
      - series: kafka_retention_group_state{job="kre", instance="a", pod="kre-0", consumergroup="nightly", topic="orders", partition="3", state="stalled"}
        values: _x31 1+0x60
      # Topic granularity, plus a group on the same topic that is not a batch job.
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", pod="kre-0", consumergroup="hourly", topic="bills"}
        values: 0.8+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", pod="kre-0", consumergroup="hourly", topic="bills", state="batch"}
        values: 1+0x60
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", pod="kre-0", consumergroup="slow", topic="bills"}
        values: 0.8+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", pod="kre-0", consumergroup="slow", topic="bills", state="progressing"}
        values: 1+0x60
    promql_expr_test:
      - {eval_time: 35m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing", consumergroup="nightly"}[35m]))', exp_samples: []}
      - eval_time: 37m
        expr: ALERTS{alertname="KafkaRetentionHalfUsed"}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing", severity="warning", job="kre", consumergroup="nightly", topic="orders", partition="3"}
            value: 1
          - labels: ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing", severity="warning", job="kre", consumergroup="slow", topic="bills"}
            value: 1
      - {eval_time: 60m, expr: 'sum(count_over_time(ALERTS{consumergroup="hourly"}[60m]))', exp_samples: []}

  - name: the description gives the ratio and the time left
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_retention_used_ratio{consumergroup="slow", topic="t"}', values: 0.6123456789+0x10}
      - {series: 'kafka_retention_group_stopped_loss_timestamp_seconds{consumergroup="slow", topic="t"}', values: 35160.4+0x10}
      - {series: 'kafka_retention_group_retention_used_ratio{consumergroup="unrolled", topic="t"}', values: 1.5+0x10}
      - {series: 'kafka_retention_group_stopped_loss_timestamp_seconds{consumergroup="unrolled", topic="t"}', values: 700+0x10}
      - {series: 'kafka_retention_group_retention_used_ratio{consumergroup="due", topic="t"}', values: 1.01+0x10}
      - {series: 'kafka_retention_group_stopped_loss_timestamp_seconds{consumergroup="due", topic="t"}', values: 0+0x10}
      - {series: 'kafka_retention_group_retention_used_ratio{consumergroup="blocked", topic="t"}', values: 0.7+0x10}
      - {series: 'kafka_retention_group_stopped_loss_timestamp_seconds{consumergroup="blocked", topic="t"}', values: 1e10+0x10}
    alert_rule_test:
      - eval_time: 10m
        alertname: KafkaRetentionHalfUsed
        exp_alerts:
          - exp_labels: {severity: warning, consumergroup: slow, topic: t}
            exp_annotations:
              summary: Consumer group lag has used much of the topic's retention.
              description: |-
                Group slow on topic t has used 61.2% of the retention. Without progress, it loses records in 9h 36m 0s. Restart or speed up its consumers.
                To buy time, raise the topic's retention. The exporter's status page and the runbook have the command, also for Strimzi.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
          - exp_labels: {severity: warning, consumergroup: unrolled, topic: t}
            exp_annotations:
              summary: Consumer group lag has used much of the topic's retention.
              description: |-
                Group unrolled on topic t has used 150% of the retention. Without progress, it loses records in 1m 40s. Restart or speed up its consumers.
                To buy time, raise the topic's retention. The exporter's status page and the runbook have the command, also for Strimzi.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
          - exp_labels: {severity: warning, consumergroup: due, topic: t}
            exp_annotations:
              summary: Consumer group lag has used much of the topic's retention.
              description: |-
                Group due on topic t has used 101% of the retention. The next retention check may delete unread records. Restart or speed up its consumers.
                To buy time, raise the topic's retention. The exporter's status page and the runbook have the command, also for Strimzi.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
          - exp_labels: {severity: warning, consumergroup: blocked, topic: t}
            exp_annotations:
              summary: Consumer group lag has used much of the topic's retention.
              description: |-
                Group blocked on topic t has used 70% of the retention. There is no estimate of the time left. Restart or speed up its consumers.
                To buy time, raise the topic's retention. The exporter's status page and the runbook have the command, also for Strimzi.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
