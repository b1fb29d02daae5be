# KafkaRetentionNotConsumed and KafkaRetentionForecastMissing, and what the status of a pair does to the other alerts.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: an abandoned group only warns, and deleting it raises nothing
    interval: 1m
    input_series:
      - series: kafka_retention_group_state{instance="a", consumergroup="g", topic="t", state="lost"}
        values: 1+0x20 stale
      - series: kafka_retention_group_lost_records_total{instance="a", consumergroup="g", topic="t"}
        values: 0+9x20 stale
      - series: kafka_retention_group_last_lost_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: 0+60x20 stale
      - series: kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: 0+0x20 stale
      - series: kafka_retention_group_retention_used_ratio{instance="a", consumergroup="g", topic="t"}
        values: 1+0x20 stale
      - series: kafka_retention_group_lag_records{instance="a", consumergroup="g", topic="t"}
        values: 500+0x20 stale
      - series: kafka_retention_group_status{instance="a", consumergroup="g", topic="t", status="abandoned"}
        values: 1+0x20 stale
      - series: kafka_retention_group_unconsumed_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t", status="abandoned"}
        values: 0+0x20 stale
    promql_expr_test:
      - eval_time: 45m
        expr: group by (alertname) (count_over_time(ALERTS{consumergroup="g"}[45m]))
        exp_samples: [{labels: '{alertname="KafkaRetentionNotConsumed"}', value: 1}]
      - eval_time: 45m
        expr: ALERTS{consumergroup="g"}
        exp_samples: []
    alert_rule_test:
      - eval_time: 12m
        alertname: KafkaRetentionNotConsumed
        exp_alerts:
          - exp_labels: {severity: warning, consumergroup: g, topic: t, status: abandoned}
            exp_annotations:
              summary: Retention deletes offsets that a consumer group is not reading.
              description: |-
                Group g on topic t is probably abandoned: it was below a log start when first seen or a new group id has replaced it, and it has had no member and no new offset since. Retention has deleted or is about to delete unread offsets.
                Deleting offsets has no dry run, so list them first: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group 'g'
                Delete the group only if it is retired: repeat the command with --delete in place of --describe.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNotConsumed.md
  - name: an abandoned group that comes back pages at once
    interval: 1m
    input_series:
      - series: kafka_retention_group_state{instance="a", consumergroup="g", topic="t", state="lost"}
        values: 1+0x8 stale
      - series: kafka_retention_group_lost_records_total{instance="a", consumergroup="g", topic="t"}
        values: 0+9x8 stale
      - series: kafka_retention_group_last_lost_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: 0+60x8 stale
      - series: kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: 0+0x8 stale
      - series: kafka_retention_group_retention_used_ratio{instance="a", consumergroup="g", topic="t"}
        values: 1+0x8 stale
      - series: kafka_retention_group_lag_records{instance="a", consumergroup="g", topic="t"}
        values: 500+0x8 stale
      - series: kafka_retention_group_status{instance="a", consumergroup="g", topic="t", status="abandoned"}
        values: 1+0x5 stale
    promql_expr_test:
      - eval_time: 5m
        expr: count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})
        exp_samples: []
      - eval_time: 6m
        expr: count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})
        exp_samples: [{labels: '{}', value: 1}]
  - name: a replica that saw the group fall behind outweighs one that did not
    interval: 1m
    input_series:
      - series: kafka_retention_group_state{instance="a", consumergroup="g", topic="t", state="lost"}
        values: 1+0x3 stale
      - series: kafka_retention_group_lost_records_total{instance="a", consumergroup="g", topic="t"}
        values: 0+9x3 stale
      - series: kafka_retention_group_last_lost_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: 0+60x3 stale
      - series: kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: 0+0x3 stale
      - series: kafka_retention_group_retention_used_ratio{instance="a", consumergroup="g", topic="t"}
        values: 1+0x3 stale
      - series: kafka_retention_group_lag_records{instance="a", consumergroup="g", topic="t"}
        values: 500+0x3 stale
      - series: kafka_retention_group_state{instance="b", consumergroup="g", topic="t", state="lost"}
        values: 1+0x3 stale
      - series: kafka_retention_group_lost_records_total{instance="b", consumergroup="g", topic="t"}
        values: 0+9x3 stale
      - series: kafka_retention_group_last_lost_timestamp_seconds{instance="b", consumergroup="g", topic="t"}
        values: 0+60x3 stale
      - series: kafka_retention_group_loss_timestamp_seconds{instance="b", consumergroup="g", topic="t"}
        values: 0+0x3 stale
      - series: kafka_retention_group_retention_used_ratio{instance="b", consumergroup="g", topic="t"}
        values: 1+0x3 stale
      - series: kafka_retention_group_lag_records{instance="b", consumergroup="g", topic="t"}
        values: 500+0x3 stale
      - series: kafka_retention_group_status{instance="a", consumergroup="g", topic="t", status="abandoned"}
        values: 1+0x3
    promql_expr_test:
      - eval_time: 2m
        expr: count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})
        exp_samples: [{labels: '{}', value: 1}]
  - name: a page keeps firing when the exporter restarts without its state
    interval: 1m
    input_series:
      - series: kafka_retention_group_state{instance="a", consumergroup="g", topic="t", state="lost"}
        values: 1+0x30 stale
      - series: kafka_retention_group_lost_records_total{instance="a", consumergroup="g", topic="t"}
        values: 0+9x30 stale
      - series: kafka_retention_group_last_lost_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: 0+60x30 stale
      - series: kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: 0+0x30 stale
      - series: kafka_retention_group_retention_used_ratio{instance="a", consumergroup="g", topic="t"}
        values: 1+0x30 stale
      - series: kafka_retention_group_lag_records{instance="a", consumergroup="g", topic="t"}
        values: 500+0x30 stale
      - series: kafka_retention_group_status{instance="a", consumergroup="g", topic="t", status="abandoned"}
        values: _x5 1+0x25
    promql_expr_test:
      - eval_time: 30m
        expr: count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})
        exp_samples: [{labels: '{}', value: 1}]
  - name: each status warns within half the retention
    interval: 1m
    input_series:
      - series: kafka_retention_topic_retention_seconds{instance="a", topic="t"}
        values: 7200+0x20
      - series: kafka_retention_group_unconsumed_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t", status="left"}
        values: 3900+0x20
      - series: kafka_retention_group_unconsumed_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t", status="never_committed"}
        values: 3900+0x20
      - series: kafka_retention_group_unconsumed_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t", status="remainder"}
        values: 3900+0x20
    promql_expr_test:
      - eval_time: 4m
        expr: ALERTS{consumergroup="g"}
        exp_samples: []
    alert_rule_test:
      - eval_time: 20m
        alertname: KafkaRetentionNotConsumed
        exp_alerts:
          - exp_labels: {severity: warning, consumergroup: g, topic: t, status: left}
            exp_annotations:
              summary: Retention deletes offsets that a consumer group is not reading.
              description: |-
                Group g on topic t is active but no longer reads this topic: its consumer has died or was removed. Retention starts to delete unread offsets in 45m 0s.
                Deleting offsets has no dry run, so list them first: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group 'g'
                Delete that consumer's offsets only if it is retired: repeat the command with --delete-offsets --topic t in place of --describe.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNotConsumed.md
          - exp_labels: {severity: warning, consumergroup: g, topic: t, status: never_committed}
            exp_annotations:
              summary: Retention deletes offsets that a consumer group is not reading.
              description: |-
                Group g on topic t has never committed an offset on a partition that holds records. Retention starts to delete unread offsets in 45m 0s.
                Check that its consumers know all partitions of the topic.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNotConsumed.md
          - exp_labels: {severity: warning, consumergroup: g, topic: t, status: remainder}
            exp_annotations:
              summary: Retention deletes offsets that a consumer group is not reading.
              description: |-
                Group g on topic t has not committed the last few offsets of an idle log. Retention starts to delete unread offsets in 45m 0s.
                They are probably an aborted transaction. If the topic has no transactions, the consumer is stuck.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNotConsumed.md
  - name: a missing forecast warns despite a failed scrape and healthy partitions, unless a replica has one
    interval: 1m
    input_series:
      - series: kafka_retention_forecast_missing{instance="a", consumergroup="g", topic="t", reason="config_unreadable"}
        values: 1+0x7 stale 1+0x12
      - series: kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="g", topic="t"}
        values: Inf+0x7 stale Inf+0x12
      - series: kafka_retention_forecast_missing{instance="a", consumergroup="covered", topic="t", reason="config_unreadable"}
        values: 1+0x20
      - series: kafka_retention_group_loss_timestamp_seconds{instance="b", consumergroup="covered", topic="t"}
        values: Inf+0x20
    promql_expr_test:
      - eval_time: 14m
        expr: count(ALERTS{alertname="KafkaRetentionForecastMissing", alertstate="firing"})
        exp_samples: []
    alert_rule_test:
      - eval_time: 16m
        alertname: KafkaRetentionForecastMissing
        exp_alerts:
          - exp_labels: {severity: warning, consumergroup: g, topic: t, reason: config_unreadable}
            exp_annotations:
              summary: A consumer group may have unread records and has no forecast.
              description: |-
                Group g on topic t has no forecast, reason config_unreadable. Retention may delete its unread records without a page beforehand. kafka_retention_forecast_missing lists the affected pairs, and the runbook has the fix for each reason.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionForecastMissing.md
