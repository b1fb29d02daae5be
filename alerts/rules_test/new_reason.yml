# The offsets expire after 10 minutes. The rules are evaluated 29 times from the end of the first wait.
evaluation_interval: 1m
tests:
  - name: a page has no gap when it gets a reason
    interval: 1m
    input_series:
      - {series: kafka_retention_up, values: 1x30}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Start it."}', values: 9000x9 stale}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Reset it.", reason="offsets_expired"}', values: _x10 9000x20}
    promql_expr_test:
      - {eval_time: 30m, expr: 'count_over_time(group(ALERTS{alert="LossPredicted", alertstate="firing"})[30m:1m])', exp_samples: [{labels: '{}', value: 29}]}
      - {eval_time: 12m, expr: 'count(ALERTS{alert="LossPredicted", alertstate="firing"})', exp_samples: [{labels: '{}', value: 2}]}
      - {eval_time: 16m, expr: 'count by (reason) (ALERTS{alert="LossPredicted", alertstate="firing"})', exp_samples: [{labels: '{reason="offsets_expired"}', value: 1}]}
