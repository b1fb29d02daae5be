# The wait of a page.
# Each case counts the evaluations at which the page has fired, so it shows the start, the end and any gap.
evaluation_interval: 30s
tests:
  - name: with under ten minutes left, a page fires at once
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 599+0x40}
    promql_expr_test:
      - {eval_time: 0m, expr: &evaluations 'count_over_time(ALERTS{severity="critical", consumergroup="g", env=""}[1h])', exp_samples: [{labels: &page '{alertname="KafkaRetentionLossPredicted", alertstate="firing", alert="LossPredicted", consumergroup="g", topic="t", severity="critical"}', value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 41}]}

  - name: with twelve minutes left, a page waits
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 720+30x40}
    promql_expr_test:
      - {eval_time: 2m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 37}]}

  - name: without a deadline, a page waits
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 1e99+0x40}
    promql_expr_test:
      - {eval_time: 2m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 37}]}

  - name: a page stops waiting when the time left falls below ten minutes
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 630+0x40}
    promql_expr_test:
      - {eval_time: 1m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 39}]}

  - name: an urgent page stays when the time left rises before the wait is over
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="One."}', values: 300 stale}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Two."}', values: _ 9000+0x40}
    promql_expr_test:
      - {eval_time: 0m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 41}]}

  - name: a page stays while the time left crosses ten minutes again and again
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000+0x5 400 9000 400+0x9 9000+0x30}
    promql_expr_test:
      - {eval_time: 2m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 37}]}

  - name: a verdict that returns during the hold does not wait again
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 300 stale _x7 9000+0x40}
    promql_expr_test:
      - {eval_time: 0m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 41}]}

  - name: an urgent page ends once, after the hold
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 300+0x1 stale}
    promql_expr_test:
      - {eval_time: 0m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 5m30s, expr: *evaluations, exp_samples: [{labels: *page, value: 12}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 12}]}

  - name: a verdict that ends during the wait pages nobody
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000 9000 stale}
    promql_expr_test:
      - {eval_time: 20m, expr: *evaluations, exp_samples: []}

  - name: a gap of one poll begins the wait again
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000 9000 9000 stale 9000+0x40}
    promql_expr_test:
      - {eval_time: 4m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 33}]}

  - name: a warning is no part of the wait, however little time is left
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 300+0x5 stale}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: _x6 9000+0x40}
    promql_expr_test:
      - {eval_time: 5m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 31}]}

  - name: an urgent page in another environment shortens no wait
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why.", env="test"}', values: 300+0x40}
    promql_expr_test:
      - {eval_time: 2m, expr: *evaluations, exp_samples: [{labels: *page, value: 1}]}
      - {eval_time: 20m, expr: *evaluations, exp_samples: [{labels: *page, value: 37}]}

  - name: a new reason under an open page does not wait
    interval: 30s
    input_series:
      - {series: kafka_retention_up, values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Start it."}', values: 9000+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", reason="offsets_expired", message="Reset it."}', values: _x10 9000+0x30}
    promql_expr_test:
      - {eval_time: 5m, expr: 'count by (reason) (ALERTS{alert="LossPredicted", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}, {labels: '{reason="offsets_expired"}', value: 1}]}
      - {eval_time: 11m, expr: 'count by (reason) (ALERTS{alert="LossPredicted", alertstate="firing"})', exp_samples: [{labels: '{reason="offsets_expired"}', value: 1}]}
