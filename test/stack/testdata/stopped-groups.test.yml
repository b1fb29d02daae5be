# The series are those of --metrics.detail=summary, which have no partition.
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
            exp_annotations: {summary: Group dead is not reading topic orders.}
          - exp_labels: {job: kre, kafka_cluster: main, consumergroup: hung, topic: orders, severity: warning}
            exp_annotations: {summary: Group hung is not reading topic orders.}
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
            exp_annotations: {summary: Group dead is not reading topic orders.}
      - eval_time: 30m
        alertname: ConsumerGroupStopped
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: main, consumergroup: dead, topic: orders, severity: warning}
            exp_annotations: {summary: Group dead is not reading topic orders.}
      - eval_time: 44m
        alertname: ConsumerGroupStopped
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: main, consumergroup: dead, topic: orders, severity: warning}
            exp_annotations: {summary: Group dead is not reading topic orders.}
      - eval_time: 52m
        alertname: ConsumerGroupStopped
        exp_alerts: []
