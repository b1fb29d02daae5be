rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: a page lasts while its pair cannot be read, and a warning does not become one
    interval: 1m
    input_series:
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 43200+0x10 stale
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 3600+0x10 stale _x78 Inf+0x30
      - series: kafka_retention_forecast_missing{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0", reason="stale"}
        values: _x11 1+0x78 stale
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="search", topic="orders", partition="0"}
        values: 12000+0x10 stale
      - series: kafka_retention_forecast_missing{job="kre", instance="a", consumergroup="search", topic="orders", partition="0", reason="stale"}
        values: _x11 1+0x78 stale
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="deleted", topic="orders", partition="0"}
        values: 3600+0x10 stale
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="recovered", topic="orders", partition="0"}
        values: 3600+0x10 stale
      - series: kafka_retention_forecast_missing{job="kre", instance="a", consumergroup="recovered", topic="orders", partition="0", reason="config_unreadable"}
        values: _x11 1+0x110
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="recovered", topic="orders", partition="0", state="caught_up"}
        values: _x40 1+0x80
    promql_expr_test:
      - eval_time: 85m
        expr: count by (consumergroup) (ALERTS{alertname="KafkaRetentionLossPredicted", severity="critical", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="billing"}', value: 1}
      - eval_time: 110m
        expr: ALERTS{alertname="KafkaRetentionLossPredicted"}
        exp_samples: []
