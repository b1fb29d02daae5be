# Series without a partition are those of --metrics.detail=summary.
rule_files: [../../../examples/prometheus/stopped-groups.rules.yml]
evaluation_interval: 1m
tests:
  - name: a group without members and a stalled one each warn once, with two replicas
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="dead", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="dead", topic="orders", state="empty"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="b", consumergroup="dead", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="b", consumergroup="dead", topic="orders", state="empty"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="hung", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="hung", topic="orders", state="stalled"}', values: 1x60}
    alert_rule_test:
      - eval_time: 14m
        alertname: ConsumerGroupStopped
        exp_alerts: []
      - eval_time: 15m
        alertname: ConsumerGroupStopped
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: main, consumergroup: dead, topic: orders, severity: warning}
            exp_annotations:
              summary: A consumer group has stopped reading.
              description: |-
                Group dead on topic orders (cluster main).
                It has unread records and is not reading them. Start its consumers, or find out why they do not commit.
          - exp_labels: {job: kre, kafka_cluster: main, consumergroup: hung, topic: orders, severity: warning}
            exp_annotations:
              summary: A consumer group has stopped reading.
              description: |-
                Group hung on topic orders (cluster main).
                It has unread records and is not reading them. Start its consumers, or find out why they do not commit.
  - name: groups that read, or are not expected to, do not warn
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="backlog", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="backlog", topic="orders", state="progressing"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="nightly", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="nightly", topic="orders", state="batch"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="idle", topic="orders"}', values: 0x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="idle", topic="orders", state="empty"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="moved", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="moved", topic="orders", state="stalled"}', values: 1x60}
      - {series: 'kafka_retention_group_status{job="kre", kafka_cluster="main", instance="a", consumergroup="moved", topic="orders", status="left"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="retired", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="retired", topic="orders", state="lost"}', values: 1x60}
      - {series: 'kafka_retention_group_status{job="kre", kafka_cluster="main", instance="a", consumergroup="retired", topic="orders", status="abandoned"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="console-consumer-4711", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="console-consumer-4711", topic="orders", state="empty"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="console-share-consumer", topic="orders"}', values: 500x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="console-share-consumer", topic="orders", state="empty"}', values: 1x60}
    alert_rule_test:
      - eval_time: 60m
        alertname: ConsumerGroupStopped
        exp_alerts: []
  - name: the alert outlasts a restart of the exporter and a loss, and ends when the group reads
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="dead", topic="orders"}', values: 500x24 stale _ _ 500x32}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="dead", topic="orders", state="empty"}', values: 1x24 stale _ _ 1x6 stale}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="dead", topic="orders", state="lost"}', values: _x35 1x9 stale}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="dead", topic="orders", state="progressing"}', values: _x45 1x15}
    alert_rule_test:
      - eval_time: 27m
        alertname: ConsumerGroupStopped
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: main, consumergroup: dead, topic: orders, severity: warning}
            exp_annotations:
              summary: A consumer group has stopped reading.
              description: |-
                Group dead on topic orders (cluster main).
                It has unread records and is not reading them. Start its consumers, or find out why they do not commit.
      - eval_time: 30m
        alertname: ConsumerGroupStopped
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: main, consumergroup: dead, topic: orders, severity: warning}
            exp_annotations:
              summary: A consumer group has stopped reading.
              description: |-
                Group dead on topic orders (cluster main).
                It has unread records and is not reading them. Start its consumers, or find out why they do not commit.
      - eval_time: 44m
        alertname: ConsumerGroupStopped
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: main, consumergroup: dead, topic: orders, severity: warning}
            exp_annotations:
              summary: A consumer group has stopped reading.
              description: |-
                Group dead on topic orders (cluster main).
                It has unread records and is not reading them. Start its consumers, or find out why they do not commit.
      - eval_time: 52m
        alertname: ConsumerGroupStopped
        exp_alerts: []
  - name: a sink that commits every 10 minutes does not warn, even if its partitions commit in turns
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="sink", topic="orders"}', values: 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="sink", topic="orders", state="stalled"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="behind", topic="orders"}', values: 100+100x9 600+100x9 1100+100x9 1600+100x9 2100+100x9 2600+100x9}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="behind", topic="orders", state="empty"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="in-turns", topic="orders", partition="0"}', values: 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="in-turns", topic="orders", partition="0", state="stalled"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="in-turns", topic="orders", partition="1"}', values: 100+100x2 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="in-turns", topic="orders", partition="1", state="stalled"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="in-turns", topic="orders", partition="2"}', values: 100+100x5 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="in-turns", topic="orders", partition="2", state="stalled"}', values: 1x60}
    promql_expr_test:
      - eval_time: 59m
        expr: count_over_time(ALERTS{alertstate="firing"}[1h])
        exp_samples: []
  - name: a sink that stops warns, as do one stalled partition and a group whose lag falls by deletions
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="sink", topic="orders"}', values: 100+100x9 100+100x50}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="sink", topic="orders", state="stalled"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="poisoned", topic="orders", partition="0"}', values: 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="poisoned", topic="orders", partition="0", state="caught_up"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="poisoned", topic="orders", partition="1"}', values: 100+100x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="poisoned", topic="orders", partition="1", state="stalled"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="losing", topic="orders"}', values: 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9 100+100x9}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="losing", topic="orders", state="lost"}', values: 1x60}
    promql_expr_test:
      - eval_time: 15m
        expr: count by (consumergroup, partition) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="poisoned", partition="1"}', value: 1}
          - {labels: '{consumergroup="losing"}', value: 1}
      - eval_time: 28m
        expr: count by (consumergroup, partition) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="poisoned", partition="1"}', value: 1}
          - {labels: '{consumergroup="losing"}', value: 1}
          - {labels: '{consumergroup="sink"}', value: 1}
  - name: the alert has the owner, and stays the same alert when the verdict begins to warn
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="a", consumergroup="billing", topic="orders"}', values: 100+100x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="a", consumergroup="billing", topic="orders", state="empty"}', values: 1x60}
      - {series: 'kafka_retention_group_lag_records{job="kre", kafka_cluster="main", instance="b", consumergroup="billing", topic="orders"}', values: 100+100x60}
      - {series: 'kafka_retention_group_state{job="kre", kafka_cluster="main", instance="b", consumergroup="billing", topic="orders", state="empty"}', values: 1x60}
      - {series: 'kafka_retention_verdict_alert{job="kre", kafka_cluster="main", instance="a", consumergroup="billing", topic="orders", owner="payments", severity="info"}', values: 1x29 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", kafka_cluster="main", instance="b", consumergroup="billing", topic="orders", owner="payments", severity="info"}', values: 1x31 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", kafka_cluster="main", instance="a", consumergroup="billing", topic="orders", owner="payments", alert="HalfUsed", severity="warning"}', values: _x30 90000x30}
    promql_expr_test:
      - eval_time: 59m
        expr: sum by (owner) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        exp_samples:
          - {labels: '{owner="payments"}', value: 45}
