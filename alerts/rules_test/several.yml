# An alert about several topics has another label topic for each severity.
evaluation_interval: 1m
tests:
  - name: a page that has just replaced a warning fires although its exporter dies
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="both", topic="(several: LossPredicted, warning)", severity="warning", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="both", topic="(several: LossPredicted, critical)", severity="critical", message="Why."}', values: _x20 9000 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="warning", topic="(several: LossPredicted, warning)", severity="warning", message="Why."}', values: 9000+0x20 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="warning", topic="t", severity="critical", message="Why."}', values: _x20 9000 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="warning", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="(several: LossPredicted, critical)", severity="critical", message="Why."}', values: _x20 9000 stale}
    promql_expr_test:
      - eval_time: 40m
        expr: count by (consumergroup) (kafka_retention:kept_alert{severity="critical"} and on (consumergroup, topic) ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="both"}', value: 1}
          - {labels: '{consumergroup="warning"}', value: 1}
          - {labels: '{consumergroup="page"}', value: 1}
