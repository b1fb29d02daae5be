# KafkaRetentionStateFileNotWritten
evaluation_interval: 1m
tests:
  - name: the writes of one exporter fail for half an hour, those of another for five minutes
    interval: 1m
    input_series:
      - {series: 'kafka_retention_state_file_write_failing{job="kre", kafka_cluster="east", instance="a"}', values: 0+0x4 1+0x29 0+0x25}
      - {series: 'kafka_retention_state_file_write_failing{job="kre", kafka_cluster="west", instance="b"}', values: 0+0x19 1+0x4 0+0x35}
    promql_expr_test:
      - {eval_time: 18m, expr: 'ALERTS{alertname="KafkaRetentionStateFileNotWritten", alertstate="firing"}', exp_samples: []}
      - {eval_time: 45m, expr: 'ALERTS{alertname="KafkaRetentionStateFileNotWritten"}', exp_samples: []}
    alert_rule_test:
      - eval_time: 23m
        alertname: KafkaRetentionStateFileNotWritten
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east}
