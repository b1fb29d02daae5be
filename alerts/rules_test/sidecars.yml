# Sidecars (--log.dirs): each is the only exporter for the partitions that its broker leads.
evaluation_interval: 1m
tests:
  - name: fires for a missing sidecar and for one that cannot reach Kafka; silent if the broker is down
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="gone", instance="a", pod="kafka-0"}', values: 1+0x400}
      - {series: 'kafka_retention_up{job="gone", instance="b", pod="kafka-1"}', values: 1+0x60 stale}
      - {series: 'kafka_retention_sidecar_up{job="gone", instance="a", pod="kafka-0", broker="0"}', values: 1+0x400}
      - {series: 'kafka_retention_sidecar_up{job="gone", instance="b", pod="kafka-1", broker="1"}', values: 1+0x60 stale}
      - {series: 'kafka_retention_sidecar_up{job="gone", instance="c", pod="kafka-2", broker="2"}', values: 1+0x60 stale}
      - {series: 'kafka_retention_broker_up{job="gone", instance="a", pod="kafka-0", broker="0"}', values: 1+0x400}
      - {series: 'kafka_retention_broker_up{job="gone", instance="a", pod="kafka-0", broker="1"}', values: 1+0x400}
      - {series: 'kafka_retention_broker_up{job="gone", instance="a", pod="kafka-0", broker="2"}', values: 1+0x60 0+0x340}
      - {series: 'kafka_retention_up{job="cut-off", instance="a"}', values: 1+0x400}
      - {series: 'kafka_retention_up{job="cut-off", instance="b"}', values: 1+0x60 0+0x340}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="cut-off", instance="a"}', values: 0+60x400}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="cut-off", instance="b"}', values: 0+60x60 3600+0x340}
      - {series: 'kafka_retention_sidecar_up{job="cut-off", instance="a", broker="0"}', values: 1+0x400}
      - {series: 'kafka_retention_sidecar_up{job="cut-off", instance="b", broker="1"}', values: 1+0x60 0+0x340}
      - {series: 'kafka_retention_broker_up{job="cut-off", instance="a", broker="1"}', values: 1+0x400}
      - {series: 'kafka_retention_broker_up{job="cut-off", instance="b", broker="1"}', values: 1+0x60 0+0x340}
    promql_expr_test:
      - {eval_time: 64m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - {eval_time: 400m, expr: 'sum by (job, broker) (count_over_time(ALERTS{alertstate="firing"}[400m]))', exp_samples: [{labels: '{job="cut-off", broker="1"}', value: 335}, {labels: '{job="gone", broker="1"}', value: 335}]}
    alert_rule_test:
      - eval_time: 240m
        alertname: KafkaRetentionExporterDown
        exp_alerts:
          - exp_labels: {severity: critical, job: gone, broker: "1"}
      - eval_time: 240m
        alertname: KafkaRetentionPollStale
        exp_alerts:
          - exp_labels: {severity: critical, job: cut-off, broker: "1"}

  - name: losing all sidecars is one alert; silent if a pod is replaced in time or a cluster-wide exporter takes over
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="all", instance="a"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_up{job="all", instance="b"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_sidecar_up{job="all", instance="a", broker="0"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_sidecar_up{job="all", instance="b", broker="1"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_broker_up{job="all", instance="a", broker="1"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_broker_up{job="all", instance="b", broker="0"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_up{job="one", instance="a"}', values: 1+0x60}
      - {series: 'kafka_retention_sidecar_up{job="one", instance="a", broker="0"}', values: 1+0x60}
      - {series: 'kafka_retention_sidecar_up{job="one", instance="b", pod="kafka-1", controller_revision_hash="1", broker="1"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_sidecar_up{job="one", instance="c", pod="kafka-1", controller_revision_hash="2", broker="1"}', values: _x24 1+0x60}
      - {series: 'kafka_retention_broker_up{job="one", instance="a", broker="1"}', values: 1+0x60}
      - {series: 'kafka_retention_up{job="central", instance="a"}', values: _x21 1+0x60}
      - {series: 'kafka_retention_sidecar_up{job="central", instance="b", broker="1"}', values: 1+0x20 stale}
      - {series: 'kafka_retention_broker_up{job="central", instance="a", broker="1"}', values: _x21 1+0x60}
    promql_expr_test:
      - {eval_time: 60m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [{labels: 'ALERTS{alertname="KafkaRetentionExporterDown", alertstate="firing", severity="critical", job="all"}', value: 1}]}
