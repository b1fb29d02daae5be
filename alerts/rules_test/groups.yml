evaluation_interval: 1m
tests:
  - name: each alert fires after its wait, with its labels and text, and resolves
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="lost", topic="t", severity="critical", message="It skipped 5 records. To read them: rewind", kafka_cluster="east", pod="p"}', values: 290+0x20 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why.", owner="shop"}', values: 7325+0x20 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="warn", topic="t", severity="warning", message="Why."}', values: 123456+0x20 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="a b&c\n", topic="t", severity="info", message="Why."}', values: Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="NotConsumed", consumergroup="left", topic="t", severity="warning", message="Why.", status="left"}', values: 60+0x20 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="FailoverExposed", consumergroup="exposed", topic="t", severity="warning", message="Why."}', values: 645.7+0x20 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="ForecastMissing", consumergroup="hidden", severity="warning", message="Why.", reason="unreadable"}', values: Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="MaxLagExceeded", consumergroup="late", topic="t", severity="warning", message="Why.", owner="shop"}', values: Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf stale}
    alert_rule_test:
      - eval_time: 0m
        alertname: KafkaRetentionMaxLagExceeded
        exp_alerts:
          - exp_labels: {alert: MaxLagExceeded, severity: warning, consumergroup: late, topic: t, owner: shop}
            exp_annotations:
              summary: A record has waited for longer than max_lag.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionMaxLagExceeded.md
              description: |-
                Group late on topic t.
                Why.
                http://localhost:10059/group?name=late
      - eval_time: 0m
        alertname: KafkaRetentionRecordsLost
        exp_alerts:
          - exp_labels: {alert: RecordsLost, severity: critical, consumergroup: lost, topic: t, kafka_cluster: east}
            exp_annotations:
              summary: A consumer group has lost records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
              description: |-
                Group lost on topic t (cluster east). Time left: 4m.
                It skipped 5 records. To read them: rewind
                http://localhost:10059/group?name=lost
      - eval_time: 1m
        alertname: KafkaRetentionLossPredicted
        exp_alerts: []
      - eval_time: 2m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {alert: LossPredicted, severity: critical, consumergroup: page, topic: t, owner: shop}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group page on topic t. Time left: 2h.
                Why.
                http://localhost:10059/group?name=page
      - eval_time: 4m
        alertname: KafkaRetentionHalfUsed
        exp_alerts: []
      - eval_time: 5m
        alertname: KafkaRetentionHalfUsed
        exp_alerts:
          - exp_labels: {alert: HalfUsed, severity: info, consumergroup: "a b&c\n", topic: t}
            exp_annotations:
              summary: Lag has used much of the retention.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
              description: |-
                Group a b&c? on topic t.
                Why.
                http://localhost:10059/group?name=a+b%26c%0A
      - eval_time: 9m
        alertname: KafkaRetentionNotConsumed
        exp_alerts: []
      - eval_time: 10m
        alertname: KafkaRetentionNotConsumed
        exp_alerts:
          - exp_labels: {alert: NotConsumed, severity: warning, consumergroup: left, topic: t, status: left}
            exp_annotations:
              summary: A group is not reading its records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNotConsumed.md
              description: |-
                Group left on topic t. Time left: 1m or less.
                Why.
                http://localhost:10059/group?name=left
      - eval_time: 9m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts: []
      - eval_time: 10m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {alert: FailoverExposed, severity: warning, consumergroup: exposed, topic: t}
            exp_annotations:
              summary: A leader change would lose unread records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md
              description: |-
                Group exposed on topic t. Time left: 1m or less.
                Why.
                http://localhost:10059/group?name=exposed
      - eval_time: 10m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {alert: LossPredicted, severity: critical, consumergroup: page, topic: t, owner: shop}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group page on topic t. Time left: 1h 52m.
                Why.
                http://localhost:10059/group?name=page
          - exp_labels: {alert: LossPredicted, severity: warning, consumergroup: warn, topic: t}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group warn on topic t. Time left: 1d 10h.
                Why.
                http://localhost:10059/group?name=warn
      - eval_time: 14m
        alertname: KafkaRetentionForecastMissing
        exp_alerts: []
      - eval_time: 15m
        alertname: KafkaRetentionForecastMissing
        exp_alerts:
          - exp_labels: {alert: ForecastMissing, severity: warning, consumergroup: hidden, reason: unreadable}
            exp_annotations:
              summary: A group has no forecast.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionForecastMissing.md
              description: |-
                Group hidden.
                Why.
                http://localhost:10059/group?name=hidden
    promql_expr_test:
      - eval_time: 9m
        expr: count by (alertname, consumergroup, severity) (ALERTS{alertstate="firing", consumergroup="warn"})
        exp_samples: []
      - eval_time: 31m
        expr: count by (alertname, consumergroup, severity) (ALERTS{alertstate="firing", consumergroup!=""})
        exp_samples: []

  - name: a new message is not a new alert, and shows at once
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="One."}', values: 9000 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Two."}', values: _ 9000 9000 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Three."}', values: _x3 9600+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="One."}', values: 100+0x2 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Two."}', values: _x3 480+0x20}
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x20}
    promql_expr_test:
      - {eval_time: 20m, expr: 'sum(count_over_time(group(ALERTS{alertstate="firing", alertname="KafkaRetentionLossPredicted"})[20m:1m]))', exp_samples: [{labels: '{}', value: 19}]}
    alert_rule_test:
      - eval_time: 3m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {alert: LossPredicted, severity: critical, consumergroup: g, topic: t}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group g on topic t. Time left: 2h 37m.
                Three.
                http://localhost:10059/group?name=g
      - eval_time: 3m
        alertname: KafkaRetentionRecordsLost
        exp_alerts:
          - exp_labels: {alert: RecordsLost, severity: critical, consumergroup: g, topic: t}
            exp_annotations:
              summary: A consumer group has lost records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
              description: |-
                Group g on topic t. Time left: 5m.
                Two.
                http://localhost:10059/group?name=g

  # The recorded series are those of a Prometheus that stopped after the first evaluation, and so have no stale marker.
  - name: a message from before a restart of Prometheus is no second alert
    interval: 1m
    input_series:
      - {series: 'kafka_retention:alert:min{alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Old."}', values: 9600}
      - {series: 'kafka_retention_verdict_alert{alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="New."}', values: _ 9000+0x20}
      - {series: 'kafka_retention:alert:min{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Old."}', values: 9600}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="New."}', values: _ 9000+0x20}
      - {series: 'kafka_retention:alert:min{alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="Old."}', values: 9600}
      - {series: 'kafka_retention_verdict_alert{alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="New."}', values: _ 9000+0x20}
    promql_expr_test:
      - {eval_time: 2m, expr: 'count(ALERTS{alertstate="firing", consumergroup="g"})', exp_samples: [{labels: '{}', value: 2}]}
      - {eval_time: 5m, expr: 'count(ALERTS{alertstate="firing", consumergroup="g"})', exp_samples: [{labels: '{}', value: 3}]}

  - name: exporters of one cluster give one alert, with the highest severity and its earliest deadline
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="warning", message="A.", pod="a", env="prod"}', values: 2000+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="B.", pod="b", env="prod"}', values: 9000+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="c", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="C.", pod="c", env="prod"}', values: 4800+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="d", alert="LossPredicted", consumergroup="g", topic="t", severity="warning", message="D.", env="test"}', values: 4800+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="A."}', values: 4800+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="B."}', values: 4800+0x20}
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, consumergroup, severity) (ALERTS{alertstate="firing", alertname="KafkaRetentionHalfUsed"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionHalfUsed", consumergroup="g", severity="warning"}', value: 1}
    alert_rule_test:
      - eval_time: 20m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {alert: LossPredicted, severity: critical, consumergroup: g, topic: t, env: prod}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group g on topic t. Time left: 1h.
                C.
                http://localhost:10059/group?name=g
          - exp_labels: {alert: LossPredicted, severity: warning, consumergroup: g, topic: t, env: test}
            exp_annotations:
              summary: A consumer group is predicted to lose records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group g on topic t. Time left: 1h.
                D.
                http://localhost:10059/group?name=g

  - name: a warning stays until its page fires, and then ends
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="one", topic="t", severity="warning", message="Why."}', values: 9000+0x14 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="one", topic="t", severity="critical", message="Why."}', values: _x15 9000+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="sidecars", topic="t", severity="warning", message="Why."}', values: 9000+0x35}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="LossPredicted", consumergroup="sidecars", topic="t", severity="critical", message="Why."}', values: _x15 9000+0x20}
    promql_expr_test:
      - {eval_time: 35m, expr: 'sum(count_over_time(group(ALERTS{alertstate="firing", consumergroup="one"})[35m:1m]))', exp_samples: [{labels: '{}', value: 26}]}
      - {eval_time: 35m, expr: 'sum(count_over_time(group(ALERTS{alertstate="firing", consumergroup="sidecars"})[35m:1m]))', exp_samples: [{labels: '{}', value: 26}]}
      - eval_time: 26m
        expr: count by (alertname, consumergroup, severity) (ALERTS{alertstate="firing", consumergroup!=""})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="one", severity="critical"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="sidecars", severity="critical"}', value: 1}

  - name: a failed scrape does not restart a wait, and a restart under another name resolves nothing
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1 stale 1+0x18 stale}
      - {series: 'kafka_retention_up{instance="b"}', values: _x24 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="lost", topic="t", severity="critical", message="Why."}', values: 9000 stale 9000+0x18 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="RecordsLost", consumergroup="lost", topic="t", severity="critical", message="Why."}', values: _x25 9000+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000 stale 9000+0x18 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: _x25 9000+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="warn", topic="t", severity="warning", message="Why."}', values: 9000 stale 9000+0x18 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="LossPredicted", consumergroup="warn", topic="t", severity="warning", message="Why."}', values: _x25 9000+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="used", topic="t", severity="warning", message="Why."}', values: 9000 stale 9000+0x18 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="HalfUsed", consumergroup="used", topic="t", severity="warning", message="Why."}', values: _x25 9000+0x20}
    promql_expr_test:
      - {eval_time: 40m, expr: 'sum(count_over_time(group(ALERTS{alertstate="firing", consumergroup="lost"})[41m:1m]))', exp_samples: [{labels: '{}', value: 41}]}
      - {eval_time: 40m, expr: 'sum(count_over_time(group(ALERTS{alertstate="firing", consumergroup="page"})[41m:1m]))', exp_samples: [{labels: '{}', value: 39}]}
      - {eval_time: 40m, expr: 'sum(count_over_time(group(ALERTS{alertstate="firing", consumergroup="warn"})[41m:1m]))', exp_samples: [{labels: '{}', value: 31}]}
      - {eval_time: 40m, expr: 'sum(count_over_time(group(ALERTS{alertstate="firing", consumergroup="used"})[41m:1m]))', exp_samples: [{labels: '{}', value: 36}]}

  - name: a verdict that ends before its wait notifies nobody, even if the exporter then stops
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x3 stale}
      - {series: 'kafka_retention_up{instance="b"}', values: 1+0x30}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000 9000 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="LossPredicted", consumergroup="warn", topic="t", severity="warning", message="Why."}', values: 9000+0x8 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="ForecastMissing", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000+0x8 stale}
    promql_expr_test:
      - {eval_time: 30m, expr: 'count_over_time(ALERTS{alertstate="firing", consumergroup!=""}[30m])', exp_samples: []}

  - name: a group of the same name in another cluster shortens no wait
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", kafka_cluster="east"}', values: 1+0x20}
      - {series: 'kafka_retention_up{instance="b", kafka_cluster="west"}', values: 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", kafka_cluster="east", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="b", kafka_cluster="west", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: _x10 9000 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", kafka_cluster="east", alert="LossPredicted", consumergroup="warn", topic="t", severity="warning", message="Why."}', values: 9000+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="b", kafka_cluster="west", alert="LossPredicted", consumergroup="warn", topic="t", severity="warning", message="Why."}', values: _x10 9000+0x2 stale}
    promql_expr_test:
      - {eval_time: 20m, expr: 'count by (kafka_cluster) (count_over_time(ALERTS{alertstate="firing", consumergroup!=""}[20m]))', exp_samples: [{labels: '{kafka_cluster="east"}', value: 2}]}

  - name: a page and its warnings end together, five minutes after their verdict
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000+0x9 stale}
    promql_expr_test:
      - {eval_time: 14m, expr: 'count(ALERTS{alertstate="firing", consumergroup="g"})', exp_samples: [{labels: '{}', value: 2}]}
      - {eval_time: 15m, expr: 'ALERTS{consumergroup="g"}', exp_samples: []}

  - name: when the exporter goes down, its pages outlast the start of ExporterDown
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale}
    promql_expr_test:
      - {eval_time: 15m, expr: 'count(ALERTS{alertstate="firing", alertname="KafkaRetentionExporterDown"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 16m, expr: 'count(ALERTS{alertstate="firing", consumergroup="g"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: every alert fires if the exporter is scraped every four minutes
    interval: 4m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x5}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x5}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000+0x5}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000+0x5}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="NotConsumed", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000+0x5}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="FailoverExposed", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000+0x5}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="ForecastMissing", consumergroup="g", topic="t", severity="warning", message="Why."}', values: 9000+0x5}
    promql_expr_test:
      - {eval_time: 15m, expr: 'count(ALERTS{alertstate="firing", consumergroup!=""})', exp_samples: [{labels: '{}', value: 6}]}
