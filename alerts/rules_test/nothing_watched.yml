# KafkaRetentionNothingWatched: the exporter is healthy but monitors no group, or no topic.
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
            exp_annotations:
              summary: The exporter monitors no groups or no topics.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNothingWatched.md
              description: The exporter in job kre (cluster east) monitors no consumer groups. Check the exporter's ACLs and group filters.

  - name: groups without a topic fire, even with a restored loss counter, and so do sidecars that all have no topic
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="typo", kafka_cluster="typo", instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="typo", kafka_cluster="typo", instance="a", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="typo", kafka_cluster="typo", instance="a"}', values: 0+0x30}
      - {series: 'kafka_retention_group_lost_records_total{job="typo", kafka_cluster="typo", instance="a", consumergroup="g", topic="t"}', values: 5+0x30}
      - {series: 'kafka_retention_up{job="sidecars", kafka_cluster="sidecars", instance="b"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="sidecars", kafka_cluster="sidecars", instance="b", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="sidecars", kafka_cluster="sidecars", instance="b"}', values: 0+0x30}
      - {series: 'kafka_retention_sidecar_up{job="sidecars", kafka_cluster="sidecars", instance="b", broker="1"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="sidecars", kafka_cluster="sidecars", instance="c"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="sidecars", kafka_cluster="sidecars", instance="c", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="sidecars", kafka_cluster="sidecars", instance="c"}', values: 0+0x30}
      - {series: 'kafka_retention_sidecar_up{job="sidecars", kafka_cluster="sidecars", instance="c", broker="2"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="shards", kafka_cluster="shards", instance="d"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="shards", kafka_cluster="shards", instance="d", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="shards", kafka_cluster="shards", instance="d"}', values: 0+0x30}
      - {series: 'kafka_retention_shard{job="shards", kafka_cluster="shards", instance="d"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="shards", kafka_cluster="shards", instance="e"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="shards", kafka_cluster="shards", instance="e", kind="watched"}', values: 0+0x30}
      - {series: 'kafka_retention_topics{job="shards", kafka_cluster="shards", instance="e"}', values: 0+0x30}
      - {series: 'kafka_retention_shard{job="shards", kafka_cluster="shards", instance="e"}', values: 1+0x30}
    alert_rule_test:
      - {eval_time: 14m, alertname: KafkaRetentionNothingWatched, exp_alerts: []}
      - eval_time: 15m
        alertname: KafkaRetentionNothingWatched
        exp_alerts:
          - exp_labels: {severity: warning, job: typo, kafka_cluster: typo}
            exp_annotations:
              summary: The exporter monitors no groups or no topics.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNothingWatched.md
              description: The exporter in job typo (cluster typo) monitors no topics. Check the exporter's ACLs and topic filters.
          - exp_labels: {severity: warning, job: sidecars, kafka_cluster: sidecars}
            exp_annotations:
              summary: The exporter monitors no groups or no topics.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNothingWatched.md
              description: The exporter in job sidecars (cluster sidecars) monitors no topics. Check the exporter's ACLs and topic filters.
          - exp_labels: {severity: warning, job: shards, kafka_cluster: shards}
            exp_annotations:
              summary: The exporter monitors no groups or no topics.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNothingWatched.md
              description: The exporter in job shards (cluster shards) monitors no topics. Check the exporter's ACLs and topic filters.

  - name: an empty shard in a job of its own, a sidecar that leads nothing, and an exporter with a working replica are silent
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="shard-0", kafka_cluster="east", instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="shard-0", kafka_cluster="east", instance="a", kind="watched"}', values: 0+0x30}
      - {series: 'kafka_retention_topics{job="shard-0", kafka_cluster="east", instance="a"}', values: 4+0x30}
      - {series: 'kafka_retention_shard{job="shard-0", kafka_cluster="east", instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="shard-1", kafka_cluster="east", instance="b"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="shard-1", kafka_cluster="east", instance="b", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="shard-1", kafka_cluster="east", instance="b"}', values: 4+0x30}
      - {series: 'kafka_retention_shard{job="shard-1", kafka_cluster="east", instance="b"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="sidecar", kafka_cluster="sidecar", instance="c"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="sidecar", kafka_cluster="sidecar", instance="c", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="sidecar", kafka_cluster="sidecar", instance="c"}', values: 4+0x30}
      - {series: 'kafka_retention_sidecar_up{job="sidecar", kafka_cluster="sidecar", instance="c", broker="1"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="replicas", kafka_cluster="replicas", instance="d"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="replicas", kafka_cluster="replicas", instance="d", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="replicas", kafka_cluster="replicas", instance="d"}', values: 0+0x30}
      - {series: 'kafka_retention_up{job="replicas", kafka_cluster="replicas", instance="e"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="replicas", kafka_cluster="replicas", instance="e", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="replicas", kafka_cluster="replicas", instance="e"}', values: 4+0x30}
    promql_expr_test:
      - {eval_time: 30m, expr: 'count_over_time(ALERTS[30m])', exp_samples: []}

  - name: shards that all have no group fire, and another team's exporter covers for no whole exporter
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="shards", kafka_cluster="shards", instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="shards", kafka_cluster="shards", instance="a", kind="watched"}', values: 0+0x30}
      - {series: 'kafka_retention_topics{job="shards", kafka_cluster="shards", instance="a"}', values: 4+0x30}
      - {series: 'kafka_retention_shard{job="shards", kafka_cluster="shards", instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="shards", kafka_cluster="shards", instance="b"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="shards", kafka_cluster="shards", instance="b", kind="watched"}', values: 0+0x30}
      - {series: 'kafka_retention_topics{job="shards", kafka_cluster="shards", instance="b"}', values: 4+0x30}
      - {series: 'kafka_retention_shard{job="shards", kafka_cluster="shards", instance="b"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="typo", kafka_cluster="east", instance="c"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="typo", kafka_cluster="east", instance="c", kind="watched"}', values: 0+0x30}
      - {series: 'kafka_retention_topics{job="typo", kafka_cluster="east", instance="c"}', values: 4+0x30}
      - {series: 'kafka_retention_up{job="other-team", kafka_cluster="east", instance="d"}', values: 1+0x30}
      - {series: 'kafka_retention_groups{job="other-team", kafka_cluster="east", instance="d", kind="watched"}', values: 3+0x30}
      - {series: 'kafka_retention_topics{job="other-team", kafka_cluster="east", instance="d"}', values: 4+0x30}
    promql_expr_test:
      - eval_time: 15m
        expr: count by (job) (ALERTS{alertstate="firing"})
        exp_samples: [{labels: '{job="shards"}', value: 1}, {labels: '{job="typo"}', value: 1}]
