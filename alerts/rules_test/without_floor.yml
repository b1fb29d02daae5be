rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: a forecast by time only has no floor, and warns and pages like any other
    interval: 1m
    input_series:
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 86400+0x15
      - series: kafka_retention_topic_forecast_basis{job="kre", instance="a", topic="orders", basis="time_only"}
        values: 1+0x15
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 500+0x15
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 0.92+0x15
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 7200+0x15
      - series: kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 7500+0x15
    promql_expr_test:
      - eval_time: 15m
        expr: count by (alertname, severity) (ALERTS{consumergroup="billing", alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionHalfUsed", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", severity="critical"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossCertain", severity="critical"}', value: 1}
