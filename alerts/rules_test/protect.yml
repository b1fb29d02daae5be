# The texts. ../protect has the behavior.
evaluation_interval: 1m
tests:
  - name: each alert about protect has its labels and text
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", topic="t", consumergroup="g", severity="critical", reason="cap", message="It is at its cap."}', values: Inf Inf Inf}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", severity="warning", reason="state_topic", message="No state topic."}', values: Inf Inf Inf}
      - {series: 'kafka_retention_verdict_alert{alert="Raised", instance="a", topic="t", severity="info", reason="safe", message="The old retention is safe again: restore"}', values: Inf}
      - {series: 'kafka_retention_protect_extensions{job="kre", instance="b", kafka_cluster="east"}', values: 1 stale}
    alert_rule_test:
      - {eval_time: 1m, alertname: KafkaRetentionProtectFailing, exp_alerts: []}
      - eval_time: 2m
        alertname: KafkaRetentionProtectFailing
        exp_alerts:
          - exp_labels: {alert: ProtectFailing, topic: t, consumergroup: g, reason: cap, severity: critical}
            exp_annotations:
              summary: Loss protection is failing.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionProtectFailing.md
              description: |-
                Topic t, group "g". It is at its cap.
          - exp_labels: {alert: ProtectFailing, reason: state_topic, severity: warning}
            exp_annotations:
              summary: Loss protection is failing.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionProtectFailing.md
              description: |-
                No state topic.
      - eval_time: 0m
        alertname: KafkaRetentionRaised
        exp_alerts:
          - exp_labels: {alert: Raised, topic: t, reason: safe, severity: info}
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
          - exp_labels: {job: kre, kafka_cluster: east, severity: critical}
            exp_annotations:
              summary: A topic is extended and protect is down.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionProtectDown.md
              description: |-
                Protect is down in job kre (cluster east).
                Nothing raises or restores the retention of the topics that it has extended.
                1. Read the last line of its log, and start it again with the same policy and state topic.
                2. Until it is back, watch the groups of those topics. This command lists them:
                kafka-retention-exporter protect status --policy=FILE --kafka.brokers=BROKER
                3. If it is to stay off, run protect release --all with the same options.

  - name: a raise has one reason at a time, and outlasts a gap without its command
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_verdict_alert{alert="Raised", instance="a", topic="t", severity="info", reason="unsafe", message="No."}', values: 1e99+0x4 stale _x9 1e99+0x1 stale}
      - {series: 'kafka_retention_verdict_alert{alert="Raised", instance="a", topic="t", severity="info", reason="safe", message="Restore it."}', values: _x5 1e99+0x1 stale _x3 1e99+0x3 stale}
    alert_rule_test:
      - eval_time: 10m
        alertname: KafkaRetentionRaised
        exp_alerts:
          - exp_labels: {alert: Raised, topic: t, reason: safe, severity: info}
            exp_annotations:
              summary: A topic's retention was raised.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRaised.md
              description: Topic t. The exporter no longer reports this.
    promql_expr_test:
      # It is unsafe in minutes 0 to 4, safe in 5 to 14, and unsafe from 15 until four minutes after its end at 17.
      - eval_time: 30m
        expr: sum by (reason) (count_over_time(ALERTS{alertname="KafkaRetentionRaised", alertstate="firing"}[1h]))
        exp_samples: [{labels: '{reason="unsafe"}', value: 12}, {labels: '{reason="safe"}', value: 10}]
