# The alert with reason="paged" inhibits the HalfUsed warnings of a group that has paged. It holds with and without --portable.
rule_files: [compact.yml]
evaluation_interval: 1m
group_eval_order: [kafka-retention-exporter-health, kafka-retention, kafka-retention-inhibition]
tests:
  - name: it lasts from the page until chat's turn after the warning's end, and a later lag is news again
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1x120}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: _x10 9000x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000x59 stale _x39 9000x20}
    promql_expr_test:
      - eval_time: 11m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples: []
      - eval_time: 12m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g", severity="info"}', value: 1}
      - eval_time: 50m
        expr: ALERTS{severity="critical", consumergroup="g"}
        exp_samples: []
      - eval_time: 50m
        expr: count by (consumergroup) (ALERTS{alert="HalfUsed", severity="warning", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g"}', value: 1}
      - eval_time: 50m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g", severity="info"}', value: 1}
      # The warning has ended. Prometheus repeats that for 15 minutes, and chat has a turn every 10.
      - eval_time: 66m
        expr: count by (consumergroup) (ALERTS{alert="HalfUsed", severity="warning", alertstate="firing"})
        exp_samples: []
      - eval_time: 92m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g", severity="info"}', value: 1}
      - eval_time: 96m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples: []
      - eval_time: 110m
        expr: count by (consumergroup) (ALERTS{alert="HalfUsed", severity="warning", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g"}', value: 1}
      - eval_time: 110m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples: []

  - name: it covers the group's other topics, and no other group or owner
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1x40}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="other", severity="warning", message="Why."}', values: 9000x40}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="theirs", severity="warning", owner="payments", message="Why."}', values: 9000x40}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="unpaged", topic="t", severity="warning", message="Why."}', values: 9000x40}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="no-lag", topic="t", severity="critical", message="Why."}', values: 9000x9 stale}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g", severity="info"}', value: 1}
      - eval_time: 40m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g", severity="info"}', value: 1}

  - name: it outlasts an exporter that is down for half an hour
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1x19 stale _x29 1x30}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000x19 stale _x29 9000x30}
    promql_expr_test:
      - eval_time: 45m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g", severity="info"}', value: 1}
      - eval_time: 80m
        expr: count by (consumergroup, owner, severity) (ALERTS{reason="paged", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="g", severity="info"}', value: 1}
