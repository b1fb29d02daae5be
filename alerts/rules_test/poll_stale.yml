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
  - name: a replica pages only in a job of its own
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
  - name: a shard that keeps its groups pages although another is up, and its pages stay; one that is cut off is taken over
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="answered", instance="a"}', values: 1x40}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="answered", instance="a"}', values: 0+60x40}
      - {series: 'kafka_retention_shard{job="answered", instance="a"}', values: 1x40}
      - {series: 'kafka_retention_up{job="answered", instance="b"}', values: 1x4 0x35}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="answered", instance="b"}', values: 0+60x4 240x35}
      - {series: 'kafka_retention_broker_last_answer_timestamp_seconds{job="answered", instance="b", broker="1"}', values: 0+60x40}
      - {series: 'kafka_retention_broker_up{job="answered", instance="b", broker="1"}', values: 1x40}
      - {series: 'kafka_retention_verdict_alert{job="answered", instance="b", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000x18 stale}
      - {series: 'kafka_retention_up{job="hung", instance="a"}', values: 1x40}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="hung", instance="a"}', values: 0+60x40}
      - {series: 'kafka_retention_shard{job="hung", instance="a"}', values: 1x40}
      - {series: 'kafka_retention_up{job="hung", instance="b"}', values: 1x4 0x35}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="hung", instance="b"}', values: 0+60x4 240x35}
      - {series: 'kafka_retention_broker_last_answer_timestamp_seconds{job="hung", instance="b", broker="1"}', values: 0+60x4 240x35}
      - {series: 'kafka_retention_broker_up{job="hung", instance="b", broker="1"}', values: 1x5 stale}
      - {series: 'kafka_retention_verdict_alert{job="hung", instance="b", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000x18 stale}
      - {series: 'kafka_retention_up{job="cut-off", instance="a"}', values: 1x40}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="cut-off", instance="a"}', values: 0+60x40}
      - {series: 'kafka_retention_shard{job="cut-off", instance="a"}', values: 1x40}
      - {series: 'kafka_retention_up{job="cut-off", instance="b"}', values: 1x4 0x35}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="cut-off", instance="b"}', values: 0+60x4 240x35}
      - {series: 'kafka_retention_broker_last_answer_timestamp_seconds{job="cut-off", instance="b", broker="1"}', values: 0+60x4 240x35}
      - {series: 'kafka_retention_broker_up{job="cut-off", instance="b", broker="1"}', values: 1x4 0x35}
      - {series: 'kafka_retention_verdict_alert{job="cut-off", instance="b", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000x18 stale}
      - {series: 'kafka_retention_up{job="taken-over", instance="a"}', values: 1x40}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="taken-over", instance="a"}', values: 0+60x40}
      - {series: 'kafka_retention_shard{job="taken-over", instance="a"}', values: 1x5 stale}
      - {series: 'kafka_retention_up{job="taken-over", instance="b"}', values: 1x4 0x35}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="taken-over", instance="b"}', values: 0+60x4 240x35}
      - {series: 'kafka_retention_broker_last_answer_timestamp_seconds{job="taken-over", instance="b", broker="1"}', values: 0+60x40}
      - {series: 'kafka_retention_broker_up{job="taken-over", instance="b", broker="1"}', values: 1x40}
      - {series: 'kafka_retention_verdict_alert{job="taken-over", instance="b", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000x18 stale}
    promql_expr_test:
      - {eval_time: 14m, expr: *pages, exp_samples: []}
      - {eval_time: 15m, expr: *pages, exp_samples: &stuck [{labels: '{job="answered"}', value: 1}, {labels: '{job="hung"}', value: 1}]}
      - {eval_time: 40m, expr: *pages, exp_samples: *stuck}
      - {eval_time: 40m, expr: 'count by (job) (ALERTS{consumergroup="g"})', exp_samples: *stuck}
