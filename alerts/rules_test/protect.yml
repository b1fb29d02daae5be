# The texts. The directory protect has the behavior.
rule_files: [../rules.yml]
evaluation_interval: 1m
group_eval_order: [kafka-retention-exporter, kafka-retention-protect, kafka-retention-status, kafka-retention-loss, kafka-retention-cluster, kafka-retention-descriptions]
tests:
  - name: each alert about protect has its labels and text
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", topic="t", consumergroup="g", severity="critical", reason="cap", message="It is at its cap."}', values: Inf Inf Inf}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", severity="warning", reason="state_topic", message="No state topic."}', values: Inf Inf Inf}
      - {series: 'kafka_retention_verdict_alert{alert="Raised", instance="a", topic="t", severity="info", reason="safe", message="The old retention is safe again: restore"}', values: Inf}
      - {series: 'kafka_retention_protect_extensions{instance="b", kafka_cluster="east"}', values: 1 stale}
    alert_rule_test:
      - {eval_time: 1m, alertname: KafkaRetentionProtectFailing, exp_alerts: []}
      - eval_time: 2m
        alertname: KafkaRetentionProtectFailing
        exp_alerts:
          - exp_labels: {topic: t, consumergroup: g, reason: cap, severity: critical}
            exp_annotations:
              summary: Loss protection is failing.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionProtectFailing.md
              description: |-
                Topic t, group "g". It is at its cap.
          - exp_labels: {reason: state_topic, severity: warning}
            exp_annotations:
              summary: Loss protection is failing.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionProtectFailing.md
              description: |-
                No state topic.
          - exp_labels: {topic: t, consumergroup: g, reason: cap, severity: warning}
            exp_annotations:
              summary: Loss protection is failing.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionProtectFailing.md
              description: |-
                Topic t, group "g". It is at its cap.
      - eval_time: 0m
        alertname: KafkaRetentionRaised
        exp_alerts:
          - exp_labels: {topic: t, reason: safe, severity: info}
            exp_annotations:
              summary: A topic's retention was raised.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRaised.md
              description: |-
                Topic t. The old retention is safe again: restore
      - {eval_time: 12m, alertname: KafkaRetentionRaised, exp_alerts: []}
      - {eval_time: 4m, alertname: KafkaRetentionProtectDown, exp_alerts: []}
      - eval_time: 5m
        alertname: KafkaRetentionProtectDown
        exp_alerts:
          - exp_labels: {kafka_cluster: east, severity: critical}
            exp_annotations:
              summary: A topic is extended and protect is down.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionProtectDown.md
              description: |-
                No instance of protect reports (cluster east), and the last one had raised a topic's retention. Nothing raises it further or restores it. Start protect, or run protect release.

  - name: an extended topic has the verdict's message
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_topics{instance="a"}', values: 1+0x60}
      - {series: 'kafka_retention_protect_extension_start_timestamp_seconds{instance="a", topic="t"}', values: _x3 180+0x2}
      - {series: 'kafka_retention_group_retention_used_ratio{instance="a", consumergroup="g", topic="t", partition="0"}', values: 0.6+0x2 0.3+0x2}
      - {series: 'kafka_retention_verdict_alert{alert="HalfUsed", instance="a", consumergroup="g", topic="t", severity="warning", message="It is protected until 1970-01-02 00:05:00 UTC by a raised retention."}', values: _x3 Inf Inf Inf}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="g", topic="t", severity="critical", message="It is protected until 1970-01-02 00:05:00 UTC by a raised retention."}', values: _x3 86700+0x2}
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaRetentionHalfUsed
        exp_alerts:
          - exp_labels: {consumergroup: g, topic: t, partition: "0", severity: warning}
            exp_annotations:
              summary: Consumer group lag has used much of the topic's retention.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionHalfUsed.md
              description: |-
                Group g on topic t, partition 0.
                It is protected until 1970-01-02 00:05:00 UTC by a raised retention.
      - eval_time: 5m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {consumergroup: g, topic: t, severity: critical}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
              description: |-
                Group g on topic t. Time left: 1d 0h 0m 0s.
                It is protected until 1970-01-02 00:05:00 UTC by a raised retention.
