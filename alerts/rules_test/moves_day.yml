# This case of moves.yml is evaluated less often, because it lasts a day.
evaluation_interval: 4m
tests:
  - name: a renamed job stays silent until the rules have forgotten it
    interval: 4m
    input_series:
      - {series: 'kafka_retention_up{job="old"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_cluster_info{job="old", cluster_id="A"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_up{job="new"}', values: _x5 1+0x380}
      - {series: 'kafka_retention_cluster_info{job="new", cluster_id="A"}', values: _x5 1+0x380}
    promql_expr_test:
      - {eval_time: 25h, expr: 'count_over_time(ALERTS{alertname="KafkaRetentionExporterDown"}[25h])', exp_samples: []}
