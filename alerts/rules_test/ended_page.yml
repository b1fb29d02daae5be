# A page outlasts its verdict by five minutes at any evaluation interval, but its advice does not.
evaluation_interval: 15s
tests:
  - name: a page loses its steps at once, gets them back with its verdict, and resolves five minutes after it
    interval: 15s
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1x60}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Run recover."}', values: 9000x3 stale _x7 9000x3 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="u", severity="critical", message="Run recover."}', values: 9000x15 stale}
    alert_rule_test:
      - eval_time: 1m
        alertname: KafkaRetentionRecordsLost
        exp_alerts:
          - exp_labels: {alert: RecordsLost, severity: critical, consumergroup: g, topic: t}
            exp_annotations:
              summary: A consumer group has lost records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
              description: |-
                Group g on topic t.
                The exporter no longer reports this.
                http://localhost:10059/group?name=g
      - eval_time: 3m
        alertname: KafkaRetentionRecordsLost
        exp_alerts:
          - exp_labels: {alert: RecordsLost, severity: critical, consumergroup: g, topic: t}
            exp_annotations:
              summary: A consumer group has lost records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
              description: |-
                Group g on topic t. Time left: 2h 27m.
                Run recover.
                http://localhost:10059/group?name=g
      - eval_time: 7m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {alert: LossPredicted, severity: critical, consumergroup: g, topic: u}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group g on topic u.
                The exporter no longer reports this.
                http://localhost:10059/group?name=g
    promql_expr_test:
      - {eval_time: 8m30s, expr: 'count(ALERTS{alertstate="firing", consumergroup="g"})', exp_samples: [{labels: '{}', value: 2}]}
      - {eval_time: 9m, expr: 'ALERTS{consumergroup="g"}', exp_samples: []}

  - name: a page that has ended does not keep the warning that follows it from firing
    interval: 15s
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1x80}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000x15 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="warning", message="Why."}', values: _x16 90000x60}
    promql_expr_test:
      - {eval_time: 19m, expr: 'count(ALERTS{alertstate="firing", consumergroup="g", severity="warning"})', exp_samples: [{labels: '{}', value: 1}]}
