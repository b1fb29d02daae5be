# Exporters with different filters share a job. filters_test.go has the cases with successors.
evaluation_interval: 1m
tests:
  - name: the exporter with the page dies while the pod of the other is replaced
    interval: 1m
    input_series:
      - {series: 'up{job="kre", instance="a"}', values: 1x19 0x60}
      - {series: 'kafka_retention_up{job="kre", instance="a"}', values: 1x19 stale}
      - {series: 'kafka_retention_exporter_info{job="kre", instance="a", filter_hash="pay"}', values: 1x19 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", instance="a", alert="LossPredicted", consumergroup="pay", topic="t", severity="critical", message="Why."}', values: 10000x19 stale}
      - {series: 'kafka_retention_up{job="kre", instance="b1"}', values: 1x18 stale}
      - {series: 'kafka_retention_exporter_info{job="kre", instance="b1", filter_hash="search"}', values: 1x18 stale}
      - {series: 'kafka_retention_up{job="kre", instance="b2"}', values: _x22 0 1x57}
      - {series: 'kafka_retention_exporter_info{job="kre", instance="b2", filter_hash="search"}', values: _x22 1x58}
    promql_expr_test:
      - eval_time: 80m
        expr: sum by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        exp_samples:
          - {labels: '{alertname="KafkaRetentionLossPredicted"}', value: 79} # from minute 2
          - {labels: '{alertname="KafkaRetentionExporterDown"}', value: 57} # from minute 24, because the wait begins when b1 ends

  - name: a rollout of filters that exclude the group ends its page, and pages nobody
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", instance="a1"}', values: 1x19 stale}
      - {series: 'kafka_retention_exporter_info{job="kre", instance="a1", filter_hash="pay"}', values: 1x19 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", instance="a1", alert="LossPredicted", consumergroup="pay", topic="t", severity="critical", message="Why."}', values: 10000x19 stale}
      - {series: 'kafka_retention_up{job="kre", instance="a2"}', values: _x22 1x30}
      - {series: 'kafka_retention_exporter_info{job="kre", instance="a2", filter_hash="new"}', values: _x22 1x30}
    promql_expr_test:
      - {eval_time: 28m, expr: ALERTS, exp_samples: []}
      - {eval_time: 50m, expr: 'count_over_time(ALERTS{alert="", alertstate="firing"}[1h])', exp_samples: []}
