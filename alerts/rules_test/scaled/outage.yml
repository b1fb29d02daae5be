# The rules with --scale=1/24, which turns a day into an hour.
evaluation_interval: 30s
tests:
  - name: the page of an exporter that is down stays for an hour, and the exporter is still reported afterwards
    interval: 30s
    input_series:
      - {series: 'kafka_retention_up{job="kre"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000+0x4 stale}
    promql_expr_test:
      - {eval_time: 61m, expr: 'count(ALERTS{alertstate="firing", consumergroup="g"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 64m, expr: 'ALERTS{consumergroup="g"}', exp_samples: []}
      - {eval_time: 70m, expr: 'count by (job) (ALERTS{alertname="KafkaRetentionExporterDown", alertstate="firing"})', exp_samples: [{labels: '{job="kre"}', value: 1}]}
