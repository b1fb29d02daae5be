# KafkaRetentionFailoverExposed: an in-sync replica has deleted what a group has not read.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: exposed for ten minutes, through a gap, and resolved ten minutes after
    interval: 1m
    input_series:
      - series: kafka_retention_group_failover_exposed_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x5 800+0x20 stale _x4 800+0x5 0 800 0+0x30
      # Each replica runs its own retention check, so being ahead for a few minutes is normal.
      - series: kafka_retention_group_failover_exposed_records{job="kre", instance="a", consumergroup="between-checks", topic="orders", partition="3"}
        values: 800+0x5 0+0x5 800+0x5 0+0x60
      - series: kafka_retention_group_failover_exposed_records{job="kre", instance="a", consumergroup="unknown", topic="orders", partition="3"}
        values: _x60
    promql_expr_test:
      - {eval_time: 15m, expr: 'ALERTS{alertstate="firing", consumergroup!=""}', exp_samples: []}
      - eval_time: 16m
        expr: ALERTS{alertstate="firing", consumergroup!=""}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionFailoverExposed", alertstate="firing", severity="warning", job="kre", consumergroup="billing", topic="orders", partition="3"}
            value: 1
      - {eval_time: 49m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionFailoverExposed", alertstate="firing"}[33m30s]))', exp_samples: [{labels: '{}', value: 34}]}
      - {eval_time: 51m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}

  - name: two replicas, two clusters, topic granularity, and the text
    interval: 1m
    input_series:
      - series: kafka_retention_group_failover_exposed_records{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders"}
        values: 800+0x20
      - series: kafka_retention_group_failover_exposed_records{job="kre", kafka_cluster="east", instance="b", consumergroup="billing", topic="orders"}
        values: 700+0x20
      - series: kafka_retention_group_failover_exposed_records{job="kre", kafka_cluster="west", instance="c", consumergroup="billing", topic="orders"}
        values: 0+0x20
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="east", instance="a", topic="orders"}
        values: 86400+0x20
    alert_rule_test:
      - eval_time: 20m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east, consumergroup: billing, topic: orders}
            exp_annotations:
              summary: A leader change would lose unread records.
              description: |-
                Group billing on topic orders (cluster east) would lose 800 unread records if the in-sync replica that is furthest ahead became leader: retention.ms (1d 0h 0m 0s) has already deleted them there. Do not move leaders or restart the leader until the group has read past them.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=172800000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md
