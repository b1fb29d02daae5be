# This case of outage.yml is evaluated less often, because it lasts a day.
evaluation_interval: 4m
tests:
  - name: the alerts of an exporter that is down or cannot reach Kafka stay for a day
    interval: 4m
    input_series:
      - {series: 'kafka_retention_up{instance="a", job="down"}', values: 1 1 stale}
      - {series: 'kafka_retention_up{instance="a", job="cut-off"}', values: 1 1 0+0x380}
      - {series: 'kafka_retention_verdict_alert{instance="a", job="down", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000 9000 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", job="cut-off", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000+0x4 stale}
    promql_expr_test:
      - {eval_time: 24h, expr: 'count(ALERTS{alertstate="firing", consumergroup="g"})', exp_samples: [{labels: '{}', value: 2}]}
      - {eval_time: 24h20m, expr: 'ALERTS{consumergroup="g"}', exp_samples: []}
