# An exporter that can watch nothing keeps serving, with up at 0 and a last poll that does not advance or is absent.
# The times are those of the runbook. Where there is a last good poll, it is at 4m.
evaluation_interval: 1m
tests:
  - name: from the start
    interval: 1m
    input_series:
      - {series: kafka_retention_up, values: 0x30}
    promql_expr_test:
      - {eval_time: 4m, expr: &pages 'count by (job, broker) (ALERTS{alertname="KafkaRetentionPollStale", alertstate="firing", severity="critical"})', exp_samples: []}
      - {eval_time: 5m, expr: *pages, exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 30m, expr: *pages, exp_samples: [{labels: '{}', value: 1}]}
  - name: later
    interval: 1m
    input_series:
      - {series: kafka_retention_up, values: &upUntil4m 1x4 0x25}
      - {series: kafka_retention_last_poll_timestamp_seconds, values: &pollsUntil4m 0+60x4 240x25}
    promql_expr_test:
      - {eval_time: 14m, expr: *pages, exp_samples: []}
      - {eval_time: 15m, expr: *pages, exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 30m, expr: *pages, exp_samples: [{labels: '{}', value: 1}]}
  - name: a rolling restart hides everything three times, for four minutes each
    interval: 1m
    input_series:
      - {series: kafka_retention_up, values: 1x4 0x3 1 0x3 1 0x3 1x11}
      - {series: kafka_retention_last_poll_timestamp_seconds, values: 0+60x4 240x3 540x4 840x4 1140+60x11}
    promql_expr_test:
      - {eval_time: 30m, expr: 'count_over_time(ALERTS{alertname="KafkaRetentionPollStale", alertstate="firing", severity="critical"}[30m])', exp_samples: []}
  - name: a shard pages only in a job of its own
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="shared", instance="a"}', values: 1x30}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="shared", instance="a"}', values: 0+60x30}
      - {series: 'kafka_retention_up{job="shared", instance="b"}', values: *upUntil4m}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="shared", instance="b"}', values: *pollsUntil4m}
      - {series: 'kafka_retention_up{job="own", instance="c"}', values: *upUntil4m}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="own", instance="c"}', values: *pollsUntil4m}
    promql_expr_test:
      - {eval_time: 30m, expr: *pages, exp_samples: [{labels: '{job="own"}', value: 1}]}
  - name: a sidecar pages for its broker, unless that broker answers nobody
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="j", instance="a"}', values: 1x30}
      - {series: 'kafka_retention_sidecar_up{job="j", instance="a", broker="1"}', values: 1x30}
      - {series: 'kafka_retention_broker_up{job="j", instance="a", broker="2"}', values: 1x30}
      - {series: 'kafka_retention_broker_up{job="j", instance="a", broker="3"}', values: *upUntil4m}
      - {series: 'kafka_retention_up{job="j", instance="b"}', values: *upUntil4m}
      - {series: 'kafka_retention_sidecar_up{job="j", instance="b", broker="2"}', values: *upUntil4m}
      - {series: 'kafka_retention_up{job="j", instance="c"}', values: *upUntil4m}
      - {series: 'kafka_retention_sidecar_up{job="j", instance="c", broker="3"}', values: *upUntil4m}
    promql_expr_test:
      - {eval_time: 9m, expr: *pages, exp_samples: []}
      - {eval_time: 10m, expr: *pages, exp_samples: [{labels: '{job="j", broker="2"}', value: 1}]}
      - {eval_time: 30m, expr: *pages, exp_samples: [{labels: '{job="j", broker="2"}', value: 1}]}
