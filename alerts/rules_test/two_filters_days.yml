# The rules remember filters, and their successor, for as long as the target is down.
evaluation_interval: 15m
tests:
  - name: the exporter of the job dead has no successor, and that of the job replaced has one
    interval: 5m
    input_series:
      - {series: 'up{job="dead", instance="a"}', values: 1x11 0x620}
      - {series: 'kafka_retention_up{job="dead", instance="a"}', values: 1x11 stale}
      - {series: 'kafka_retention_exporter_info{job="dead", instance="a", filter_hash="pay"}', values: 1x11 stale}
      - {series: 'kafka_retention_up{job="dead", instance="b"}', values: 1x632}
      - {series: 'kafka_retention_exporter_info{job="dead", instance="b", filter_hash="search"}', values: 1x632}
      - {series: 'up{job="replaced", instance="c"}', values: 1x11 0x620}
      - {series: 'kafka_retention_up{job="replaced", instance="c"}', values: 1x11 stale}
      - {series: 'kafka_retention_exporter_info{job="replaced", instance="c", filter_hash="pay"}', values: 1x11 stale}
      - {series: 'kafka_retention_up{job="replaced", instance="d"}', values: _x12 1x620}
      - {series: 'kafka_retention_exporter_info{job="replaced", instance="d", filter_hash="new"}', values: _x12 1x620}
    promql_expr_test:
      - eval_time: 52h
        expr: sum by (job) (count_over_time(ALERTS{alertname="KafkaRetentionExporterDown", alertstate="firing"}[3d]))
        exp_samples:
          - {labels: '{job="dead"}', value: 204} # from 1h 15m
