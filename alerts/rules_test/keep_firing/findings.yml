# KafkaRetentionTopicFinding
evaluation_interval: 1m
tests:
  - name: a finding fires after fifteen minutes, once for two replicas, and resolves
    interval: 1m
    input_series:
      - series: kafka_retention_topic_finding{job="kre", kafka_cluster="east", instance="a", topic="orders", finding="inert_retention"}
        values: 1+0x30 stale _x5 1+0x5 stale
      - series: kafka_retention_topic_finding{job="kre", kafka_cluster="east", instance="b", topic="orders", finding="inert_retention"}
        values: 1+0x30 stale _x5 1+0x5 stale
      - series: kafka_retention_topic_finding{job="kre", kafka_cluster="west", instance="c", topic="orders", finding="inert_retention"}
        values: 1 stale 1 stale 1 stale 1 stale
    promql_expr_test:
      - {eval_time: 14m, expr: 'ALERTS{alertstate="firing", topic!=""}', exp_samples: []}
      - {eval_time: 57m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionTopicFinding", alertstate="firing"}[42m30s]))', exp_samples: [{labels: '{}', value: 43}]}
      - {eval_time: 58m, expr: 'ALERTS{topic!=""}', exp_samples: []}
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionTopicFinding
        exp_alerts:
          - exp_labels: {severity: info, job: kre, kafka_cluster: east, topic: orders, finding: inert_retention}
            exp_annotations:
              summary: A topic's retention may not work as intended.
              description: |-
                Topic orders (cluster east) has the finding inert_retention.
                A retention is set, but the cleanup policy deletes nothing.
                http://localhost:10059/#findings
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionTopicFinding.md
