# KafkaRetentionTopicFinding
evaluation_interval: 1m
tests:
  - name: findings that healthy topics have are silent
    interval: 1m
    input_series:
      - {series: 'kafka_retention_topic_finding{instance="a", topic="orders", finding="broker_default"}', values: 1+0x20}
      - {series: 'kafka_retention_topic_finding{instance="a", topic="orders", finding="broker_unverified"}', values: 1+0x20}
      - {series: 'kafka_retention_topic_finding{instance="a", topic="orders", finding="uncovered"}', values: 1+0x20}
    promql_expr_test:
      - {eval_time: 20m, expr: 'ALERTS{topic!=""}', exp_samples: []}

  - name: the summary's series for a finding on many topics
    interval: 5m
    input_series:
      - {series: 'kafka_retention_topic_finding{kafka_cluster="east", finding="retention_short"}', values: 1+0x3}
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionTopicFinding
        exp_alerts:
          - exp_labels: {severity: info, kafka_cluster: east, finding: retention_short}
            exp_annotations:
              summary: A topic's retention may not work as intended.
              description: |-
                Many topics (cluster east) have the finding retention_short.
                The retention is less than twice the lag of a consumer group.
                http://localhost:10059/#findings
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionTopicFinding.md
