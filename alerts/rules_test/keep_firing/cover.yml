# Which exporter covers for which. The rules do not know the label rack.
# The cases count the evaluations at which an alert has fired, so they show its start and its end.
evaluation_interval: 1m
tests:
  - name: a replica covers whatever its other labels, until it dies too
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="replaced", instance="a", rack="1"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{job="replaced", instance="b", rack="2"}', values: _x22 0 1+0x40}
      - {series: 'kafka_retention_up{job="two", instance="a", rack="1"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{job="two", instance="b", rack="2"}', values: 1+0x60}
      - {series: 'kafka_retention_up{job="cut-off", instance="a", rack="1"}', values: 0+0x60}
      - {series: 'kafka_retention_up{job="cut-off", instance="b", rack="2"}', values: 1+0x60}
      - {series: 'kafka_retention_groups{job="shards", instance="a", rack="1", kind="watched"}', values: 0+0x60}
      - {series: 'kafka_retention_groups{job="shards", instance="b", rack="2", kind="watched"}', values: 3+0x60}
      - {series: 'kafka_retention_up{job="dies", instance="a", kubernetes_pod_name="a", node_name="a", node_ip="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{job="dies", instance="b", kubernetes_pod_name="b", node_name="b", node_ip="b"}', values: _x22 1+0x27 stale}
    promql_expr_test:
      - eval_time: 60m
        expr: &fired sum by (alertname, job, kafka_cluster, broker) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        exp_samples:
          - {labels: '{alertname="KafkaRetentionExporterDown", job="dies"}', value: 6}

  - name: a sidecar's replica is on the same broker
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", instance="a", rack="1"}', values: 1+0x40}
      - {series: 'kafka_retention_sidecar_up{job="kre", instance="a", rack="1", broker="0"}', values: 1+0x40}
      - {series: 'kafka_retention_broker_up{job="kre", instance="a", rack="1", broker="1"}', values: 1+0x40}
      - {series: 'kafka_retention_broker_up{job="kre", instance="a", rack="1", broker="2"}', values: 1+0x40}
      - {series: 'kafka_retention_sidecar_up{job="kre", instance="b", rack="2", broker="1"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_sidecar_up{job="kre", instance="c", rack="3", broker="1"}', values: _x22 1+0x20}
      - {series: 'kafka_retention_sidecar_up{job="kre", instance="d", rack="4", broker="2"}', values: 1+0x19 stale}
    promql_expr_test:
      - eval_time: 40m
        expr: *fired
        exp_samples:
          - {labels: '{alertname="KafkaRetentionExporterDown", job="kre", broker="2"}', value: 16}

  - name: the exporter of another Kafka cluster is no replica, although it has the same job and kafka_cluster
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", instance="a", env="prod"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{job="kre", instance="a", env="prod", cluster_id="A"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{job="kre", instance="b", env="test"}', values: 1+0x60}
      - {series: 'kafka_retention_cluster_info{job="kre", instance="b", env="test", cluster_id="B"}', values: 1+0x60}
    promql_expr_test:
      - eval_time: 60m
        expr: sum by (env) (count_over_time(ALERTS{alertname="KafkaRetentionExporterDown", alertstate="firing"}[2h]))
        exp_samples:
          - {labels: '{env="prod"}', value: 36}

  - name: a successor covers if it first reports up to 15 minutes before or after the last report
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="old", kafka_cluster="overlap"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_cluster_info{job="old", kafka_cluster="overlap", cluster_id="A"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_up{job="new", kafka_cluster="overlap"}', values: _x26 1+0x60}
      - {series: 'kafka_retention_cluster_info{job="new", kafka_cluster="overlap", cluster_id="A"}', values: _x26 1+0x60}
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="east"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_cluster_info{job="kre", kafka_cluster="east", cluster_id="B"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="renamed"}', values: _x42 1+0x40}
      - {series: 'kafka_retention_cluster_info{job="kre", kafka_cluster="renamed", cluster_id="B"}', values: _x42 1+0x40}
      - {series: 'kafka_retention_up{job="old", kafka_cluster="late"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_cluster_info{job="old", kafka_cluster="late", cluster_id="C"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_up{job="new", kafka_cluster="late"}', values: _x53 1+0x30}
      - {series: 'kafka_retention_cluster_info{job="new", kafka_cluster="late", cluster_id="C"}', values: _x53 1+0x30}
    promql_expr_test:
      - eval_time: 80m
        expr: *fired
        exp_samples:
          - {labels: '{alertname="KafkaRetentionExporterDown", job="old", kafka_cluster="late"}', value: 13}

  - name: a successor covers for an exporter that had long been unable to reach Kafka
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="old"}', values: 1+0x9 0+0x29 stale}
      - {series: 'kafka_retention_cluster_info{job="old", cluster_id="A"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_up{job="new"}', values: _x42 1+0x20}
      - {series: 'kafka_retention_cluster_info{job="new", cluster_id="A"}', values: _x42 1+0x20}
    promql_expr_test:
      - {eval_time: 60m, expr: 'ALERTS', exp_samples: []}

  - name: after two renames, only the last name is down
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="first"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{job="first", cluster_id="A"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{job="second"}', values: _x22 1+0x4 stale}
      - {series: 'kafka_retention_cluster_info{job="second", cluster_id="A"}', values: _x22 1+0x4 stale}
      - {series: 'kafka_retention_up{job="third"}', values: _x40 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{job="third", cluster_id="A"}', values: _x40 1+0x19 stale}
    promql_expr_test:
      - eval_time: 80m
        expr: *fired
        exp_samples:
          - {labels: '{alertname="KafkaRetentionExporterDown", job="second"}', value: 13}
          - {labels: '{alertname="KafkaRetentionExporterDown", job="third"}', value: 16}

  - name: a shard, another team's exporter, a sidecar, a clone and another cluster cover for nothing
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="shard-0", instance="a"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_cluster_info{job="shard-0", instance="a", cluster_id="A"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_up{job="shard-1", instance="b"}', values: 1+0x80}
      - {series: 'kafka_retention_cluster_info{job="shard-1", instance="b", cluster_id="A"}', values: 1+0x80}
      # The other team's pod moves at the same time.
      - {series: 'kafka_retention_up{job="other-team", instance="c"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_cluster_info{job="other-team", instance="c", cluster_id="A"}', values: 1+0x39 stale}
      - {series: 'kafka_retention_up{job="other-team", instance="d"}', values: _x42 1+0x40}
      - {series: 'kafka_retention_cluster_info{job="other-team", instance="d", cluster_id="A"}', values: _x42 1+0x40}
      - {series: 'kafka_retention_up{job="sidecars", instance="e"}', values: _x42 1+0x40}
      - {series: 'kafka_retention_cluster_info{job="sidecars", instance="e", cluster_id="A"}', values: _x42 1+0x40}
      - {series: 'kafka_retention_sidecar_up{job="sidecars", instance="e", broker="1"}', values: _x42 1+0x40}
      - {series: 'kafka_retention_up{job="shard-0", kafka_cluster="earlier-clone"}', values: _x23 1+0x60}
      - {series: 'kafka_retention_cluster_info{job="shard-0", kafka_cluster="earlier-clone", cluster_id="A"}', values: _x23 1+0x60}
      - {series: 'kafka_retention_up{job="shard-0", kafka_cluster="later-clone"}', values: _x56 1+0x30}
      - {series: 'kafka_retention_cluster_info{job="shard-0", kafka_cluster="later-clone", cluster_id="A"}', values: _x56 1+0x30}
      - {series: 'kafka_retention_up{job="shard-0", kafka_cluster="another"}', values: _x42 1+0x40}
      - {series: 'kafka_retention_cluster_info{job="shard-0", kafka_cluster="another", cluster_id="B"}', values: _x42 1+0x40}
    promql_expr_test:
      - eval_time: 80m
        expr: *fired
        exp_samples:
          - {labels: '{alertname="KafkaRetentionExporterDown", job="shard-0"}', value: 36}

  - name: an exporter that restarts while another is installed is reported when it dies later
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre"}', values: 1+0x19 stale _ 1+0x27 stale}
      - {series: 'kafka_retention_cluster_info{job="kre", cluster_id="A"}', values: 1+0x19 stale _ 1+0x27 stale}
      - {series: 'kafka_retention_up{job="other-team"}', values: _x18 1+0x50}
      - {series: 'kafka_retention_cluster_info{job="other-team", cluster_id="A"}', values: _x18 1+0x50}
    promql_expr_test:
      - eval_time: 60m
        expr: *fired
        exp_samples:
          - {labels: '{alertname="KafkaRetentionExporterDown", job="kre"}', value: 6}

  - name: a volume's page ends with the cure, after a rename or on another pod
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="old"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{job="old", cluster_id="A"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="old", severity="critical"}', values: 14400+0x19 stale}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{job="old", broker="1", dir="/d"}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_up{job="new"}', values: _x22 1+0x40}
      - {series: 'kafka_retention_cluster_info{job="new", cluster_id="A"}', values: _x22 1+0x40}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="moved", rack="1", severity="critical"}', values: 14400+0x19 stale}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{job="moved", rack="1", broker="1", dir="/d"}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{job="moved", rack="2", broker="1", dir="/d"}', values: _x22 1e12+0x40}
    promql_expr_test:
      - eval_time: 21m
        expr: count by (job) (ALERTS{alertstate="firing", severity="critical"})
        exp_samples:
          - {labels: '{job="old"}', value: 1}
          - {labels: '{job="moved"}', value: 1}
      - {eval_time: 40m, expr: 'ALERTS', exp_samples: []}

  - name: a successor covers for protect only if it runs protect
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="old", kafka_cluster="protected"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{job="old", kafka_cluster="protected", cluster_id="A"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_protect_extensions{job="old", kafka_cluster="protected"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_protect_topics{job="old", kafka_cluster="protected"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{job="new", kafka_cluster="protected"}', values: _x22 1+0x20}
      - {series: 'kafka_retention_cluster_info{job="new", kafka_cluster="protected", cluster_id="A"}', values: _x22 1+0x20}
      - {series: 'kafka_retention_protect_extensions{job="new", kafka_cluster="protected"}', values: _x22 1+0x20}
      - {series: 'kafka_retention_protect_topics{job="new", kafka_cluster="protected"}', values: _x22 1+0x20}
      - {series: 'kafka_retention_up{job="old", kafka_cluster="plain"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{job="old", kafka_cluster="plain", cluster_id="B"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_protect_extensions{job="old", kafka_cluster="plain"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_protect_topics{job="old", kafka_cluster="plain"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{job="new", kafka_cluster="plain"}', values: _x22 1+0x20}
      - {series: 'kafka_retention_cluster_info{job="new", kafka_cluster="plain", cluster_id="B"}', values: _x22 1+0x20}
    promql_expr_test:
      - eval_time: 40m
        expr: *fired
        exp_samples:
          - {labels: '{alertname="KafkaRetentionProtectDown", job="old", kafka_cluster="plain"}', value: 16}
