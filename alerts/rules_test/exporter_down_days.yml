# KafkaRetentionExporterDown after the first day. The exporters die after half an hour.
# The cases are evaluated less often, because they last two days.
evaluation_interval: 5m
tests:
  - name: the page lasts for as long as the target is down, unless another exporter covers or the broker is down too
    interval: 5m
    input_series:
      # This cluster works throughout.
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="west", instance="w"}', values: 1+0x600}
      - {series: 'up{job="kre", kafka_cluster="west", instance="w"}', values: 1+0x600}
      # These targets stay down. One gets a new pod that never works, and one has no kafka_cluster.
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x5 stale}
      - {series: 'up{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x5 0+0x600}
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="new-pod", instance="b"}', values: 1+0x5 stale}
      - {series: 'up{job="kre", kafka_cluster="new-pod", instance="b"}', values: 1+0x5 0+0x299 stale}
      - {series: 'up{job="kre", kafka_cluster="new-pod", instance="c"}', values: _x306 0+0x600}
      - {series: 'kafka_retention_up{job="unlabelled", instance="d"}', values: 1+0x5 stale}
      - {series: 'up{job="unlabelled", instance="d"}', values: 1+0x5 0+0x600}
      # This target is removed after 30 hours.
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="removed", instance="e"}', values: 1+0x5 stale}
      - {series: 'up{job="kre", kafka_cluster="removed", instance="e"}', values: 1+0x5 0+0x353 stale}
      # This exporter returns after 30 hours.
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="returned", instance="f"}', values: 1+0x5 stale _x353 1+0x300}
      - {series: 'up{job="kre", kafka_cluster="returned", instance="f"}', values: 1+0x5 0+0x353 1+0x300}
      # This exporter is removed from a job in which an unrelated target is down.
      - {series: 'kafka_retention_up{job="pods", instance="g"}', values: 1+0x5 stale}
      - {series: 'up{job="pods", instance="g"}', values: 1+0x5 stale}
      - {series: 'up{job="pods", instance="unrelated"}', values: 0+0x600}
      # A replica and a successor cover, although the old targets stay in the configuration.
      - {series: 'kafka_retention_up{job="replicas", kafka_cluster="replicas", instance="h"}', values: 1+0x5 stale}
      - {series: 'up{job="replicas", kafka_cluster="replicas", instance="h"}', values: 1+0x5 0+0x600}
      - {series: 'kafka_retention_up{job="replicas", kafka_cluster="replicas", instance="i"}', values: 1+0x600}
      - {series: 'kafka_retention_up{job="old", kafka_cluster="moved", instance="j"}', values: 1+0x5 stale}
      - {series: 'up{job="old", kafka_cluster="moved", instance="j"}', values: 1+0x5 0+0x600}
      - {series: 'kafka_retention_cluster_info{job="old", kafka_cluster="moved", instance="j", cluster_id="A"}', values: 1+0x5 stale}
      - {series: 'kafka_retention_up{job="new", kafka_cluster="moved", instance="k"}', values: _x6 1+0x600}
      - {series: 'kafka_retention_cluster_info{job="new", kafka_cluster="moved", instance="k", cluster_id="A"}', values: _x6 1+0x600}
      # Broker 1 is down with its sidecar. Broker 2 is up without its sidecar, and broker 3 returns without it after 40 hours.
      - {series: 'kafka_retention_up{job="sidecars", kafka_cluster="sidecars", instance="l"}', values: 1+0x600}
      - {series: 'kafka_retention_sidecar_up{job="sidecars", kafka_cluster="sidecars", instance="l", broker="0"}', values: 1+0x600}
      - {series: 'kafka_retention_up{job="sidecars", kafka_cluster="sidecars", instance="m"}', values: 1+0x5 stale}
      - {series: 'up{job="sidecars", kafka_cluster="sidecars", instance="m"}', values: 1+0x5 0+0x600}
      - {series: 'kafka_retention_sidecar_up{job="sidecars", kafka_cluster="sidecars", instance="m", broker="1"}', values: 1+0x5 stale}
      - {series: 'kafka_retention_broker_up{job="sidecars", kafka_cluster="sidecars", instance="l", broker="1"}', values: 1+0x5 0+0x600}
      - {series: 'kafka_retention_up{job="sidecars", kafka_cluster="sidecars", instance="n"}', values: 1+0x5 stale}
      - {series: 'up{job="sidecars", kafka_cluster="sidecars", instance="n"}', values: 1+0x5 0+0x600}
      - {series: 'kafka_retention_sidecar_up{job="sidecars", kafka_cluster="sidecars", instance="n", broker="2"}', values: 1+0x5 stale}
      - {series: 'kafka_retention_broker_up{job="sidecars", kafka_cluster="sidecars", instance="l", broker="2"}', values: 1+0x600}
      - {series: 'kafka_retention_up{job="sidecars", kafka_cluster="sidecars", instance="o"}', values: 1+0x5 stale}
      - {series: 'up{job="sidecars", kafka_cluster="sidecars", instance="o"}', values: 1+0x5 0+0x600}
      - {series: 'kafka_retention_sidecar_up{job="sidecars", kafka_cluster="sidecars", instance="o", broker="3"}', values: 1+0x5 stale}
      - {series: 'kafka_retention_broker_up{job="sidecars", kafka_cluster="sidecars", instance="l", broker="3"}', values: 1+0x5 0+0x473 1+0x150}
    promql_expr_test:
      # The alerts fire from 35m on, which is 587 evaluations until 49h25m.
      - eval_time: 49h25m
        expr: sum by (job, kafka_cluster, broker) (count_over_time(ALERTS{alertstate="firing"}[3d])) > 400
        exp_samples:
          - {labels: '{job="kre", kafka_cluster="east"}', value: 587}
          - {labels: '{job="kre", kafka_cluster="new-pod"}', value: 587}
          - {labels: '{job="unlabelled"}', value: 587}
          - {labels: '{job="sidecars", kafka_cluster="sidecars", broker="2"}', value: 587}
      - eval_time: 29h
        expr: count by (job, kafka_cluster) (ALERTS{alertstate="firing", kafka_cluster=~"removed|returned"} or ALERTS{job="pods"})
        exp_samples:
          - {labels: '{job="kre", kafka_cluster="removed"}', value: 1}
          - {labels: '{job="kre", kafka_cluster="returned"}', value: 1}
      - {eval_time: 30h15m, expr: 'ALERTS{kafka_cluster=~"removed|returned"}', exp_samples: []}
      - {eval_time: 40h10m, expr: 'count(ALERTS{alertstate="firing", broker="3"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 49h25m, expr: 'count_over_time(ALERTS{kafka_cluster=~"west|replicas|moved"}[3d])', exp_samples: []}
      - {eval_time: 49h25m, expr: 'count_over_time(ALERTS{job="sidecars", broker!~"2|3"}[3d])', exp_samples: []}

  - name: the exporter of another cluster with the same job and kafka_cluster does not begin to cover after a day
    interval: 5m
    input_series:
      - {series: 'kafka_retention_up{job="kre", instance="a", env="prod"}', values: 1+0x5 stale}
      - {series: 'kafka_retention_cluster_info{job="kre", instance="a", env="prod", cluster_id="A"}', values: 1+0x5 stale}
      - {series: 'up{job="kre", instance="a", env="prod"}', values: 1+0x5 0+0x320}
      - {series: 'kafka_retention_up{job="kre", instance="b", env="test"}', values: 1+0x320}
      - {series: 'kafka_retention_cluster_info{job="kre", instance="b", env="test", cluster_id="B"}', values: 1+0x320}
    promql_expr_test:
      - eval_time: 26h
        expr: sum by (env) (count_over_time(ALERTS{alertname="KafkaRetentionExporterDown", alertstate="firing"}[3d]))
        exp_samples: [{labels: '{env="prod"}', value: 306}]

  - name: the only exporter stays one alert, which names its job
    interval: 5m
    input_series:
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x5 stale}
      - {series: 'up{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x5 0+0x320}
    promql_expr_test:
      - eval_time: 26h
        expr: sum by (job) (count_over_time(ALERTS{alertstate="firing"}[3d]))
        exp_samples: [{labels: '{job="kre"}', value: 306}]
