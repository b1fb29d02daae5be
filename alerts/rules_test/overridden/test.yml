# The rules as rendered with overrides.yml.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: overridden pairs use only their own thresholds
    interval: 1m
    input_series:
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="billing-eu", topic="orders", partition="0"}
        values: 0.7+0x60
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="billing-eu", topic="payments", partition="0"}
        values: 0.7+0x60
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="billing-us", topic="orders", partition="0"}
        values: 0.9+0x60
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing-eu", topic="orders", partition="0"}
        values: 60000+0x60
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing-eu", topic="payments", partition="0"}
        values: 60000+0x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x60
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, consumergroup, topic, owner, severity) (ALERTS{consumergroup!=""})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionHalfUsed", consumergroup="billing-eu", topic="payments", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionHalfUsed", consumergroup="billing-us", topic="orders", severity="warning", owner="payments"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="billing-eu", topic="payments", severity="warning"}', value: 1}

  - name: a severity cap leaves one warning of two severities, and a capped loss keeps firing
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="moved", topic="b", partition="0"}
        values: 7200+0x120
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="moved", topic="b", partition="0"}
        values: 0+0x60 10+0x60
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="moved", topic="b", partition="0"}
        values: _x61 3660+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="moved", topic="b", partition="0", state="lost"}
        values: _x61 1+0x60
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, severity) (ALERTS{consumergroup!=""})
        exp_samples: [{labels: '{alertname="KafkaRetentionLossPredicted", severity="warning"}', value: 1}]
      - eval_time: 120m
        expr: count by (alertname, severity) (ALERTS{consumergroup!=""})
        exp_samples: [{labels: '{alertname="KafkaRetentionRecordsLost", severity="warning"}', value: 1}]

  - name: a missing forecast fires once for any number of partitions
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing-eu", topic="orders", partition="0"}
        values: Inf+0x80 stale
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="billing-eu", topic="orders", partition="0"}
        values: 0+0x120
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing-eu", topic="orders", partition="1"}
        values: Inf+0x80 stale
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="billing-eu", topic="orders", partition="1"}
        values: 0+0x120
    promql_expr_test:
      - eval_time: 110m
        expr: ALERTS{consumergroup!=""}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionForecastUnknown", alertstate="firing", severity="info", owner="payments", job="kre", consumergroup="billing-eu", topic="orders"}
            value: 1

  - name: the first match wins, and only an entry without a topic covers a group-wide alert
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="billing-eu", topic="orders"}', values: 25000+0x15}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="billing-eu", topic="t", owner="target"}', values: 25000+0x15}
      - {series: 'kafka_retention_group_offsets_expire_timestamp_seconds{instance="a", consumergroup="billing-eu"}', values: 100000+0x15}
      - {series: 'kafka_retention_group_offsets_expire_timestamp_seconds{instance="a", consumergroup="other"}', values: 100000+0x15}
    promql_expr_test:
      - eval_time: 15m
        expr: count by (alertname, topic, owner, severity) (ALERTS{consumergroup!="", alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionLossPredicted", topic="orders", owner="payments", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", topic="t", owner="target", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", topic="t", owner="target", severity="critical"}', value: 1}
          - {labels: '{alertname="KafkaRetentionOffsetsExpiring", owner="billing", severity="warning"}', value: 1}

  - name: a capped group never pages, even when first seen, and keeps its hysteresis
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lost_records_total{instance="a", consumergroup="quiet", topic="t"}', values: 5+0x20}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{instance="a", consumergroup="quiet", topic="t"}', values: 0+0x20}
      - {series: 'kafka_retention_group_retention_used_ratio{instance="a", consumergroup="quiet", topic="t"}', values: 0.6+0x2 0.48+0x18}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="quiet", topic="t"}', values: 3000+0x20}
      - {series: 'kafka_retention_group_lost_records_total{instance="a", consumergroup="other", topic="t"}', values: 5+0x20}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{instance="a", consumergroup="other", topic="t"}', values: 0+0x20}
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, owner, severity) (last_over_time(ALERTS{consumergroup!="", alertstate="firing"}[1h]))
        exp_samples:
          - {labels: '{alertname="KafkaRetentionRecordsLost", owner="a \"$1\" team", severity="info"}', value: 1}
          - {labels: '{alertname="KafkaRetentionHalfUsed", owner="a \"$1\" team", severity="info"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", owner="a \"$1\" team", severity="info"}', value: 1}
          - {labels: '{alertname="KafkaRetentionRecordsLost", severity="critical"}', value: 1}

  - name: an expiry pages only within the page threshold, and not a capped group
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_severity{consumergroup="quiet", topic="t", risk="offsets_expire"}', values: 3+0x5}
      - {series: 'kafka_retention_verdict_severity{consumergroup="billing-eu", topic="t", risk="offsets_expire"}', values: 3+0x5}
      - {series: 'kafka_retention_verdict_severity{consumergroup="other", topic="t", risk="offsets_expire"}', values: 3+0x5}
      - {series: 'kafka_retention_verdict_deadline_timestamp_seconds{consumergroup="quiet", topic="t"}', values: 3000+0x5}
      - {series: 'kafka_retention_verdict_deadline_timestamp_seconds{consumergroup="billing-eu", topic="t"}', values: 25000+0x5}
      - {series: 'kafka_retention_verdict_deadline_timestamp_seconds{consumergroup="other", topic="t"}', values: 25000+0x5}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (consumergroup, severity) (ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing"})
        exp_samples: [{labels: '{consumergroup="billing-eu", severity="critical"}', value: 1}]

  - name: a horizon beyond the default warns
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_loss_timestamp_seconds{consumergroup="early", topic="t"}', values: 300000+0x12}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{consumergroup="other", topic="t"}', values: 300000+0x12}
    promql_expr_test:
      - eval_time: 12m
        expr: count by (consumergroup) (ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing"})
        exp_samples: [{labels: '{consumergroup="early"}', value: 1}]

  - name: a group that is not required only informs, whatever entry sets its other values
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="old-reports", topic="t"}', values: 3600+0x15}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="old-but-needed", topic="t"}', values: 3600+0x15}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="billing-old", topic="orders"}', values: 3600+0x15}
    promql_expr_test:
      - eval_time: 15m
        expr: count by (consumergroup, owner, severity) (ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="old-reports", owner="archive", severity="info"}', value: 1}
          - {labels: '{consumergroup="old-but-needed", owner="archive", severity="warning"}', value: 1}
          - {labels: '{consumergroup="old-but-needed", owner="archive", severity="critical"}', value: 1}
          - {labels: '{consumergroup="billing-old", owner="payments", severity="info"}', value: 1}
