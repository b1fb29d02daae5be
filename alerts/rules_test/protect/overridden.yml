# Holds for the full rules with the overrides in protect_test.go.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: overrides apply to relayed alerts, unless they have no group
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_topics{instance="a"}', values: 1+0x60}
      - {series: 'kafka_retention_protect_extension_start_timestamp_seconds{instance="a", topic="t"}', values: 0+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="billing", topic="t", severity="critical", message="Why."}', values: 200000+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="other", topic="t", severity="critical", message="Why."}', values: 200000+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="HalfUsed", instance="a", consumergroup="billing", topic="t", severity="warning", message="Why."}', values: 200000+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", topic="t", consumergroup="billing", owner="exporter", severity="critical", reason="cap", message="Why."}', values: 1e99+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", topic="t", consumergroup="other", severity="critical", reason="cap", message="Why."}', values: 1e99+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", topic="t", severity="critical", reason="no_controller", message="Why."}', values: 1e99+0x20}
    promql_expr_test:
      - eval_time: 15m
        expr: count by (alertname, consumergroup, severity, owner) (ALERTS{alertstate="firing", topic="t"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionHalfUsed", consumergroup="billing", owner="payments", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="billing", owner="payments", severity="critical"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="billing", owner="payments", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="other", severity="info"}', value: 1}
          - {labels: '{alertname="KafkaRetentionProtectFailing", consumergroup="billing", owner="payments", severity="critical"}', value: 1}
          - {labels: '{alertname="KafkaRetentionProtectFailing", consumergroup="billing", owner="payments", severity="warning"}', value: 1}
          - {labels: '{alertname="KafkaRetentionProtectFailing", consumergroup="other", severity="info"}', value: 1}
          - {labels: '{alertname="KafkaRetentionProtectFailing", severity="critical"}', value: 1}
          - {labels: '{alertname="KafkaRetentionProtectFailing", severity="warning"}', value: 1}
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionHalfUsed
        exp_alerts:
          - exp_labels: {consumergroup: billing, topic: t, owner: payments, severity: warning}
            exp_annotations:
              summary: Consumer group lag has used much of the topic's retention.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
              description: |-
                Group billing on topic t. Time left: 2d 7h 18m 20s.
                Why.
