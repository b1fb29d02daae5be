evaluation_interval: 30m
tests:
  - name: ProtectDown ends a day after the last report
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_extensions{instance="a"}', values: 1+0x4 stale}
    promql_expr_test:
      - eval_time: 24h
        expr: count(ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"})
        exp_samples:
          - {labels: '{}', value: 1}
      - {eval_time: 25h, expr: 'ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"}', exp_samples: []}
