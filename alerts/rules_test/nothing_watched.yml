# KafkaRetentionNothingWatched: the exporter is healthy but sees no group.
evaluation_interval: 1m
tests:
  - name: fires when the Describe ACL on groups is revoked; silent if a replica sees groups or there are external offsets
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x120}
      - {series: 'kafka_retention_groups{job="kre", kafka_cluster="east", instance="a", kind="seen"}', values: 7+0x29 0+0x60 7+0x30}
      - {series: 'kafka_retention_groups{job="kre", kafka_cluster="east", instance="a", kind="watched"}', values: 7+0x29 0+0x60 7+0x30}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", kafka_cluster="east", instance="a", consumergroup="g", topic="t", partition="0"}', values: 0+0x29 stale}
      - {series: 'kafka_retention_groups{job="kre", kafka_cluster="west", instance="b", kind="watched"}', values: 0+0x120}
      - {series: 'kafka_retention_groups{job="kre", kafka_cluster="west", instance="c", kind="watched"}', values: 2+0x120}
      - {series: 'kafka_retention_groups{job="kre", kafka_cluster="flink", instance="d", kind="watched"}', values: 0+0x120}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", kafka_cluster="flink", instance="d", consumergroup="job", topic="t", partition="0"}', values: 0+0x120}
    promql_expr_test:
      - {eval_time: 44m, expr: 'ALERTS{alertname="KafkaRetentionNothingWatched", alertstate="firing"}', exp_samples: []}
      - {eval_time: 110m, expr: 'ALERTS{alertname="KafkaRetentionNothingWatched"}', exp_samples: []}
    alert_rule_test:
      - eval_time: 60m
        alertname: KafkaRetentionNothingWatched
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east}
