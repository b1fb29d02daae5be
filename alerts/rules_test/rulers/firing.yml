# The ruler adds its own labels to every series that it writes.
evaluation_interval: 1m
tests:
  - name: the joins work, and the alerts of an exporter that dies stay
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", instance="a"}', values: 1+0x19 stale}
      - {series: 'up{job="kre", instance="a"}', values: 1+0x19 0+0x30}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", instance="a", severity="warning"}', values: 86400+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", instance="a", alert="RecordsLost", consumergroup="lost", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", instance="a", alert="LossPredicted", consumergroup="late", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", instance="a", alert="HalfUsed", consumergroup="slow", topic="t", severity="warning", message="Why."}', values: 9000+0x19 stale}
    promql_expr_test:
      - eval_time: 12m
        expr: &firing count by (alertname, consumergroup) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionRecordsLost", consumergroup="lost"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="late"}', value: 1}
          - {labels: '{alertname="KafkaRetentionHalfUsed", consumergroup="slow"}', value: 1}
      - eval_time: 45m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="KafkaRetentionRecordsLost", consumergroup="lost"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="late"}', value: 1}
          - {labels: '{alertname="KafkaRetentionHalfUsed", consumergroup="slow"}', value: 1}
          - {labels: '{alertname="KafkaRetentionExporterDown"}', value: 1}

  - name: a page is said to have ended only when its verdict has
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1x10}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000x5 stale}
    promql_expr_test:
      - {eval_time: 5m, expr: 'count_over_time(kafka_retention:alert:min{alert="RecordsLost", message=""}[1h])', exp_samples: []}
      - {eval_time: 6m, expr: 'count(kafka_retention:alert:min{alert="RecordsLost", message=""})', exp_samples: [{labels: '{}', value: 1}]}
