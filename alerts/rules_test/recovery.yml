# An alert outlasts its verdict, but its advice does not.
evaluation_interval: 1m
tests:
  - name: a group that has recovered gets no advice, and one that has not keeps it
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="recovered", topic="t", severity="warning", message="Start its consumers."}', values: 9000+0x14 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="recovered", topic="t", severity="warning", message="Start its consumers."}', values: 9000+0x14 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="stopped", topic="t", severity="warning", message="Start its consumers."}', values: 9000+0x30}
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {alert: LossPredicted, severity: warning, consumergroup: recovered, topic: t}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group recovered on topic t.
                The exporter no longer reports this.
                http://localhost:10059/group?name=recovered
          - exp_labels: {alert: LossPredicted, severity: warning, consumergroup: stopped, topic: t}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group stopped on topic t. Time left: 2h 15m.
                Start its consumers.
                http://localhost:10059/group?name=stopped
      - eval_time: 19m
        alertname: KafkaRetentionHalfUsed
        exp_alerts:
          - exp_labels: {alert: HalfUsed, severity: warning, consumergroup: recovered, topic: t}
            exp_annotations:
              summary: Lag has used much of the retention.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
              description: |-
                Group recovered on topic t.
                The exporter no longer reports this.
                http://localhost:10059/group?name=recovered
    promql_expr_test:
      - {eval_time: 20m, expr: 'ALERTS{consumergroup="recovered"}', exp_samples: []}

  - name: a restart ends no warning, however long it takes, and the advice returns with the verdict
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x9 stale _x18 0 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="Start its consumers."}', values: 9000+0x9 stale _x23 9000+0x20}
    alert_rule_test:
      - eval_time: 34m
        alertname: KafkaRetentionHalfUsed
        exp_alerts:
          - exp_labels: {alert: HalfUsed, severity: warning, consumergroup: g, topic: t}
            exp_annotations:
              summary: Lag has used much of the retention.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
              description: |-
                Group g on topic t. Time left: 1h 56m.
                Start its consumers.
                http://localhost:10059/group?name=g
    promql_expr_test:
      - {eval_time: 40m, expr: 'sum(count_over_time(ALERTS{alertstate="firing", consumergroup="g"}[1h]))', exp_samples: [{labels: '{}', value: 36}]}

  - name: a group that recovered while the exporter was down gets no advice when it is back
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x9 stale _x19 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="Start its consumers."}', values: 9000+0x9 stale}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionHalfUsed
        exp_alerts:
          - exp_labels: {alert: HalfUsed, severity: warning, consumergroup: g, topic: t}
            exp_annotations:
              summary: Lag has used much of the retention.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
              description: |-
                Group g on topic t.
                The exporter no longer reports this.
                http://localhost:10059/group?name=g

  - name: a verdict that ends one evaluation before its wait does not fire
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="Start its consumers."}', values: 9000+0x4 stale}
    promql_expr_test:
      - {eval_time: 20m, expr: 'count_over_time(ALERTS{alertstate="firing", consumergroup="g"}[1h])', exp_samples: []}

  - name: a warning that turns into a page is not said to have ended
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000+0x11 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: _x12 9000+0x8}
    promql_expr_test:
      - {eval_time: 20m, expr: 'count_over_time(kafka_retention:alert:min{alert="LossPredicted", message=""}[1h])', exp_samples: []}
