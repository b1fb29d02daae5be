# Alerts about the exporter itself.
evaluation_interval: 1m
tests:
  - name: failed scrapes fire after five minutes and resolve when the exporter returns
    interval: 1m
    input_series:
      - series: kafka_retention_up{job="kre", kafka_cluster="east", instance="a"}
        values: 1+0x10 stale _x29 1+0x30
      - series: kafka_retention_up{job="kre", kafka_cluster="west", instance="b"}
        values: 1+0x80
    promql_expr_test:
      - {eval_time: 15m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 40m
        expr: ALERTS{alertname="KafkaRetentionExporterDown"}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionExporterDown", alertstate="firing", severity="critical", job="kre", kafka_cluster="east"}
            value: 1
      - {eval_time: 47m, expr: 'ALERTS', exp_samples: []}
    alert_rule_test:
      - eval_time: 16m
        alertname: KafkaRetentionExporterDown
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, kafka_cluster: east}

  - name: one of two replicas is enough, and a redeploy under another pod name is silent
    interval: 1m
    input_series:
      - series: kafka_retention_up{job="kre", instance="a", pod="kre-0"}
        values: 1+0x20 stale
      - series: kafka_retention_up{job="kre", instance="b", pod="kre-1"}
        values: 1+0x60
      - series: kafka_retention_up{job="one", instance="a", pod="one-x"}
        values: 1+0x20 stale
      - series: kafka_retention_up{job="one", instance="b", pod="one-y"}
        values: _x23 1+0x60
    promql_expr_test:
      - {eval_time: 60m, expr: 'sum(count_over_time(ALERTS{alertstate="firing"}[60m]))', exp_samples: []}

  - name: an exporter that fails every other scrape does not flap
    interval: 1m
    input_series:
      - series: kafka_retention_up{job="kre", instance="a"}
        values: 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1
    promql_expr_test:
      - {eval_time: 14m, expr: 'sum(count_over_time(ALERTS{alertstate="firing"}[14m]))', exp_samples: []}

  - name: no exporter was ever scraped
    interval: 1m
    input_series: []
    alert_rule_test:
      - {eval_time: 4m, alertname: KafkaRetentionExporterDown, exp_alerts: []}
      - eval_time: 5m
        alertname: KafkaRetentionExporterDown
        exp_alerts:
          - exp_labels: {severity: critical}

  - name: stale or missing polls fire unless another replica still polls
    interval: 1m
    input_series:
      - series: kafka_retention_up{job="old", instance="a"}
        values: 1+0x11 0+0x18 1+0x31
      - series: kafka_retention_up{job="seldom", instance="a"} # polls every quarter of an hour
        values: 1+0x60
      - series: kafka_retention_last_poll_timestamp_seconds{job="seldom", instance="a"}
        values: 0+0x14 900+0x14 1800+0x30
      - series: kafka_retention_last_poll_timestamp_seconds{job="old", instance="a"}
        values: 0+60x10 600+0x20 1860+60x30
      - series: kafka_retention_up{job="never", instance="a"}
        values: 0+0x60
      - series: kafka_retention_up{job="two", instance="a"}
        values: 0+0x60
      - series: kafka_retention_last_poll_timestamp_seconds{job="two", instance="a"}
        values: 0+0x60
      - series: kafka_retention_up{job="two", instance="b"}
        values: 1+0x60
      - series: kafka_retention_last_poll_timestamp_seconds{job="two", instance="b"}
        values: 0+60x60
    alert_rule_test:
      - {eval_time: 4m, alertname: KafkaRetentionPollStale, exp_alerts: []}
      - eval_time: 10m
        alertname: KafkaRetentionPollStale
        exp_alerts:
          - exp_labels: {severity: critical, job: never}
      - eval_time: 21m
        alertname: KafkaRetentionPollStale
        exp_alerts:
          - {exp_labels: {severity: critical, job: never}}
          - exp_labels: {severity: critical, job: old}
      - eval_time: 40m
        alertname: KafkaRetentionPollStale
        exp_alerts:
          - {exp_labels: {severity: critical, job: never}}

  - name: a poll that fails now and then, and a gap, are silent
    interval: 1m
    input_series:
      - series: kafka_retention_up{job="kre", instance="a"}
        values: 1+0x5 0 1 0 1 stale _x2 1+0x20
      - series: kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}
        values: 0+60x5 300 420 420 540 stale _x2 780+60x20
    promql_expr_test:
      - {eval_time: 30m, expr: 'sum(count_over_time(ALERTS{alertstate="firing"}[30m]))', exp_samples: []}

  - name: two clusters with the same labels fire unless kafka_cluster differs
    interval: 1m
    input_series:
      - series: kafka_retention_up{job="mixed", instance="a"}
        values: 1+0x60
      - series: kafka_retention_cluster_info{job="mixed", instance="a", cluster_id="AAAA"}
        values: 1+0x20 stale _x4 1+0x5 stale
      - series: kafka_retention_cluster_info{job="mixed", instance="b", cluster_id="BBBB"}
        values: 1+0x60
      - series: kafka_retention_cluster_info{job="apart", kafka_cluster="east", instance="a", cluster_id="AAAA"}
        values: 1+0x60
      - series: kafka_retention_cluster_info{job="apart", kafka_cluster="west", instance="b", cluster_id="BBBB"}
        values: 1+0x60
      - series: kafka_retention_cluster_info{job="replicas", instance="a", cluster_id="AAAA"}
        values: 1+0x60
      - series: kafka_retention_cluster_info{job="replicas", instance="b", cluster_id="AAAA"}
        values: 1+0x60
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - {eval_time: 40m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionClustersMixed", alertstate="firing"}[30m30s]))', exp_samples: [{labels: '{}', value: 31}]}
      - {eval_time: 45m, expr: 'ALERTS', exp_samples: []}
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionClustersMixed
        exp_alerts:
          - exp_labels: {severity: warning, job: mixed}

  - name: an unexplained floor violation fires for two hours; an explained one and a restart do not
    interval: 1m
    input_series:
      - series: kafka_retention_up{job="kre", instance="a"}
        values: 1+0x300
      - series: kafka_retention_audit_floor_violations_total{job="kre", kafka_cluster="east", instance="a", cause="unexplained"}
        values: 0+0x20 2+0x10 stale _x4 2+0x250
      - series: kafka_retention_audit_floor_violations_total{job="kre", kafka_cluster="east", instance="b", cause="unexplained"}
        values: 0+0x20 2+0x270
      - series: kafka_retention_audit_floor_violations_total{job="kre", kafka_cluster="west", instance="c", cause="unexplained"}
        values: 3+0x100 0+0x200
      - series: kafka_retention_audit_floor_violations_total{job="kre", kafka_cluster="west", instance="c", cause="config_changed"}
        values: 0+0x20 2+0x280
    promql_expr_test:
      - {eval_time: 20m, expr: 'ALERTS{alertname="KafkaRetentionAuditViolated"}', exp_samples: []}
      - {eval_time: 139m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionAuditViolated", alertstate="firing"}[118m30s]))', exp_samples: [{labels: '{}', value: 119}]}
      - {eval_time: 142m, expr: 'ALERTS{alertname="KafkaRetentionAuditViolated"}', exp_samples: []}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionAuditViolated
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east, cause: unexplained}

  - name: a rolling upgrade; the new pod is on another node
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kubernetes-pods", namespace="kafka", node="n1", pod="kre-a", pod_template_hash="1", instance="a"}', values: 1+0x60 stale}
      - {series: 'kafka_retention_up{job="kubernetes-pods", namespace="kafka", node="n2", pod="kre-b", pod_template_hash="2", instance="b"}', values: _x59 1+0x200}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kubernetes-pods", namespace="kafka", node="n2", pod="kre-b", pod_template_hash="2", instance="b"}', values: _x59 3540+60x200}
    promql_expr_test:
      - {eval_time: 120m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

  - name: a StatefulSet or a chart is upgraded, and the pods' labels are mapped onto the targets
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kubernetes-pods", node="n1", pod="kafka-0", instance="a", apps_kubernetes_io_pod_index="0", statefulset_kubernetes_io_pod_name="kafka-0", controller_revision_hash="kafka-6d5f"}', values: 1+0x60 stale}
      - {series: 'kafka_retention_up{job="kubernetes-pods", node="n1", pod="kafka-0", instance="a", apps_kubernetes_io_pod_index="0", statefulset_kubernetes_io_pod_name="kafka-0", controller_revision_hash="kafka-7c4b"}', values: _x62 1+0x400}
      - {series: 'kafka_retention_up{job="daemons", node="n1", pod="kre-1", instance="a", pod_template_generation="1", app_kubernetes_io_version="0.1.0", helm_sh_chart="kre-0.1.0"}', values: 1+0x60 stale}
      - {series: 'kafka_retention_up{job="daemons", node="n1", pod="kre-2", instance="a", pod_template_generation="2", app_kubernetes_io_version="0.2.0", helm_sh_chart="kre-0.2.0"}', values: _x62 1+0x400}
    promql_expr_test:
      - {eval_time: 400m, expr: 'sum(count_over_time(ALERTS{alertstate="firing"}[400m]))', exp_samples: []}

  - name: a pod with the Prometheus Operator's labels is replaced
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kafka-retention-exporter", namespace="kafka", service="kafka-retention-exporter", endpoint="metrics", container="exporter", pod="kre-a", instance="a"}', values: 1+0x60 stale}
      - {series: 'kafka_retention_up{job="kafka-retention-exporter", namespace="kafka", service="kafka-retention-exporter", endpoint="metrics", container="exporter", pod="kre-b", instance="b"}', values: _x62 1+0x200}
    promql_expr_test:
      - {eval_time: 120m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
