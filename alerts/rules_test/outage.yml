# The alerts of an exporter that is down or cannot reach Kafka.
# The cases count the evaluations at which an alert has fired, so they show its start, its end and any gap.
evaluation_interval: 1m
tests:
  - name: the pages and warnings of an exporter that dies stay, and say that they are old
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="lost", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="warn", topic="t", severity="warning", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="HalfUsed", consumergroup="used", topic="t", severity="warning", message="Why."}', values: 9000+0x19 stale}
    promql_expr_test:
      - eval_time: 60m
        expr: &evaluations sum by (consumergroup) (count_over_time(ALERTS{alertstate="firing", consumergroup!=""}[2h]))
        exp_samples:
          - {labels: '{consumergroup="lost"}', value: 61}
          - {labels: '{consumergroup="page"}', value: 59}
          - {labels: '{consumergroup="warn"}', value: 51}
          - {labels: '{consumergroup="used"}', value: 56}
    alert_rule_test:
      - eval_time: 60m
        alertname: KafkaRetentionRecordsLost
        exp_alerts:
          - exp_labels: {alert: RecordsLost, severity: critical, consumergroup: lost, topic: t}
            exp_annotations:
              summary: A consumer group has lost records.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
              description: |-
                Group lost on topic t. Time left: 1h 30m.
                The exporter is down or cannot reach Kafka, so this is its last report. Why.
                http://localhost:10059/group?name=lost

  - name: a page stays when an exporter without Kafka withdraws its verdicts, restarts and is replaced
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x9 0+0x19 stale _ 0+0x9 stale}
      - {series: 'kafka_retention_up{instance="b"}', values: _x45 0+0x30}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{instance="a"}', values: 0+60x9 540+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x11 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Outdated."}', values: _x12 9000+0x12 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="ProtectFailing", severity="warning", reason="state_topic", message="Why."}', values: _x12 1e99+0x17 stale}
    promql_expr_test:
      - eval_time: 70m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="page"}', value: 69}
      - {eval_time: 70m, expr: 'kafka_retention:alert:min{consumergroup="page", message!~".*Outdated."}', exp_samples: []}

  - name: when the exporter returns, its verdicts decide again
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x9 stale _x19 1+0x30}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="lasts", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale _x19 9000+0x30}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="cured", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale}
    promql_expr_test:
      - eval_time: 60m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="lasts"}', value: 61}
          - {labels: '{consumergroup="cured"}', value: 35}

  - name: a working replica overrules them, and they do not come back when it dies too
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_up{instance="b"}', values: _x30 1+0x1 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="cured", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="lasts", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="RecordsLost", consumergroup="lasts", topic="t", severity="critical", message="Why."}', values: _x30 9000+0x1 stale}
    promql_expr_test:
      - eval_time: 60m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="lasts"}', value: 61}
          - {labels: '{consumergroup="cured"}', value: 35}

  - name: the exporter of another cluster overrules nothing
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", kafka_cluster="east"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_up{instance="a", kafka_cluster="west"}', values: 1+0x40}
      - {series: 'kafka_retention_verdict_alert{instance="a", kafka_cluster="east", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", kafka_cluster="west", alert="RecordsLost", consumergroup="g", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
    promql_expr_test:
      - eval_time: 40m
        expr: sum by (kafka_cluster) (count_over_time(ALERTS{alertstate="firing", consumergroup="g"}[2h]))
        exp_samples:
          - {labels: '{kafka_cluster="east"}', value: 41}
          - {labels: '{kafka_cluster="west"}', value: 25}

  - name: an alert that had ended, had not fired yet or is only info does not stay
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="long-ago", topic="t", severity="critical", message="Why."}', values: 9000+0x4 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="just-before", topic="t", severity="critical", message="Why."}', values: 9000+0x18 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="ForecastMissing", consumergroup="pending", topic="t", severity="warning", message="Why."}', values: _x15 1e99+0x4 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="info", topic="t", severity="info", message="Why."}', values: 9000+0x19 stale}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count_over_time(ALERTS{consumergroup!=""}[30m])', exp_samples: []}
      - {eval_time: 60m, expr: 'count_over_time(ALERTS{alertstate="firing", consumergroup=~"long-ago|pending"}[50m])', exp_samples: []}

  - name: a page that fires just after the exporter has died stays too
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: _x8 9000 9000 stale}
    promql_expr_test:
      - eval_time: 40m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="page"}', value: 31}

  - name: the alerts of a sidecar stay while its broker is up, and those of the other sidecars still end
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x60}
      - {series: 'kafka_retention_up{instance="b"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_up{instance="c"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_sidecar_up{instance="a", broker="0"}', values: 1+0x60}
      - {series: 'kafka_retention_sidecar_up{instance="b", broker="1"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_sidecar_up{instance="c", broker="2"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_broker_up{instance="a", broker="1"}', values: 1+0x19 0 1+0x40}
      - {series: 'kafka_retention_broker_up{instance="a", broker="2"}', values: 1+0x9 0+0x50}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="RecordsLost", consumergroup="cured", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="warning", message="Why."}', values: 9000+0x60}
      - {series: 'kafka_retention_verdict_alert{instance="c", alert="RecordsLost", consumergroup="moved", topic="t", severity="critical", message="Why."}', values: 9000+0x9 stale}
    promql_expr_test:
      - eval_time: 60m
        expr: sum by (consumergroup) (count_over_time(ALERTS{alertstate="firing", consumergroup=~"cured|page"}[2h]))
        exp_samples:
          - {labels: '{consumergroup="cured"}', value: 25}
          - {labels: '{consumergroup="page"}', value: 59}
      - {eval_time: 25m, expr: 'ALERTS{consumergroup="moved"}', exp_samples: []}

  - name: the warnings about the exporter itself stay too
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_state_file_write_failing{instance="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_groups{instance="a", kind="watched"}', values: 0+0x19 stale}
    promql_expr_test:
      - eval_time: 60m
        expr: sum by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        exp_samples:
          - {labels: '{alertname="KafkaRetentionExporterDown"}', value: 36}
          - {labels: '{alertname="KafkaRetentionExporterTooOld"}', value: 51}
          - {labels: '{alertname="KafkaRetentionNothingWatched"}', value: 46}
          - {labels: '{alertname="KafkaRetentionStateFileNotWritten"}', value: 46}

  - name: an alert about the exporter itself that had not fired yet does not stay
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_state_file_write_failing{instance="a"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_groups{instance="a", kind="watched"}', values: 0+0x4 stale}
    promql_expr_test:
      - eval_time: 40m
        expr: sum by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        exp_samples:
          - {labels: '{alertname="KafkaRetentionExporterDown"}', value: 31}
      - {eval_time: 40m, expr: 'ALERTS{alertstate="pending"}', exp_samples: []}
