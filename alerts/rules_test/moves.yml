# The alerts about groups when the exporter's pod is replaced or its job is renamed.
# The cases count the evaluations at which an alert has fired, so they show its start, its end and any gap.
evaluation_interval: 1m
tests:
  - name: a page and a warning go on through a new pod that is critical from its first poll
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b"}', values: _x22 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="One."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Two."}', values: _x22 9100+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a", alert="HalfUsed", consumergroup="used", topic="t", severity="warning", message="One."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b", alert="HalfUsed", consumergroup="used", topic="t", severity="warning", message="Two."}', values: _x22 9100+0x20}
    promql_expr_test:
      - eval_time: 40m
        expr: &evaluations sum without (alertname, alertstate, alert, topic) (count_over_time(ALERTS{alertstate="firing", alertname!="KafkaRetentionExporterTooOld"}[2h]))
        exp_samples:
          - {labels: '{consumergroup="page", severity="critical"}', value: 39}
          - {labels: '{consumergroup="used", severity="warning"}', value: 36}

  - name: a page goes on through two new pods in a row, which are critical only from their second poll
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b"}', values: _x22 0 1 1 stale}
      - {series: 'kafka_retention_up{instance="c", pod="c", kubernetes_pod_name="c", node_name="c", node_ip="c"}', values: _x27 0 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="One."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b", alert="LossPredicted", consumergroup="page", topic="t", severity="warning", message="Two."}', values: _x23 9100 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Two."}', values: _x24 9100 stale}
      - {series: 'kafka_retention_verdict_alert{instance="c", pod="c", kubernetes_pod_name="c", node_name="c", node_ip="c", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Three."}', values: _x29 8900+0x20}
    promql_expr_test:
      - eval_time: 45m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="page", severity="critical"}', value: 44}

  - name: a page goes on if the second pod is replaced before it is critical
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b"}', values: _x22 1 stale}
      - {series: 'kafka_retention_up{instance="c", pod="c", kubernetes_pod_name="c", node_name="c", node_ip="c"}', values: _x25 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="One."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="c", pod="c", kubernetes_pod_name="c", node_name="c", node_ip="c", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Three."}', values: _x26 8900+0x20}
    promql_expr_test:
      - eval_time: 45m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="page", severity="critical"}', value: 44}

  - name: with a pod label that the rules do not know, the page of the new pod replaces that of the old one
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", rack="1"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{instance="b", rack="2"}', values: _x22 1+0x20}
      - {series: 'kafka_retention_verdict_alert{instance="a", rack="1", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{instance="b", rack="2", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: _x22 9000+0x20}
    promql_expr_test:
      - eval_time: 40m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="page", severity="critical", rack="1"}', value: 24}
          - {labels: '{consumergroup="page", severity="critical", rack="2"}', value: 17}

  - name: the alerts of a renamed job end when its successor works, and do not come back when that dies
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="old", instance="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{job="old", instance="a", cluster_id="A"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{job="new", instance="b"}', values: _x22 1+0x27 stale}
      - {series: 'kafka_retention_cluster_info{job="new", instance="b", cluster_id="A"}', values: _x22 1+0x27 stale}
      - {series: 'kafka_retention_verdict_alert{job="old", instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{job="old", instance="a", alert="HalfUsed", consumergroup="used", topic="t", severity="warning", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{job="new", instance="b", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: _x22 9000+0x9 stale}
    promql_expr_test:
      - eval_time: 60m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="page", severity="critical", job="old"}', value: 25}
          - {labels: '{consumergroup="used", severity="warning", job="old"}', value: 22}
          - {labels: '{consumergroup="page", severity="critical", job="new"}', value: 13}
          - {labels: '{severity="critical", job="new"}', value: 6}

  - name: the same holds if only kafka_cluster is renamed
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{kafka_cluster="old", instance="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{kafka_cluster="old", instance="a", cluster_id="A"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_up{kafka_cluster="new", instance="a"}', values: _x20 1+0x40}
      - {series: 'kafka_retention_cluster_info{kafka_cluster="new", instance="a", cluster_id="A"}', values: _x20 1+0x40}
      - {series: 'kafka_retention_verdict_alert{kafka_cluster="old", instance="a", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
    promql_expr_test:
      - eval_time: 60m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="page", severity="critical", kafka_cluster="old"}', value: 23}

  - name: another team's exporter, a sidecar and a clone end no page
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_cluster_info{job="kre", cluster_id="A"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_verdict_alert{job="kre", alert="LossPredicted", consumergroup="page", topic="t", severity="critical", message="Why."}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_up{job="other-team"}', values: 1+0x60}
      - {series: 'kafka_retention_cluster_info{job="other-team", cluster_id="A"}', values: 1+0x60}
      - {series: 'kafka_retention_up{job="sidecars"}', values: _x22 1+0x40}
      - {series: 'kafka_retention_cluster_info{job="sidecars", cluster_id="A"}', values: _x22 1+0x40}
      - {series: 'kafka_retention_sidecar_up{job="sidecars", broker="1"}', values: _x22 1+0x40}
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="clone"}', values: _x40 1+0x20}
      - {series: 'kafka_retention_cluster_info{job="kre", kafka_cluster="clone", cluster_id="A"}', values: _x40 1+0x20}
    promql_expr_test:
      - eval_time: 60m
        expr: *evaluations
        exp_samples:
          - {labels: '{consumergroup="page", severity="critical", job="kre"}', value: 59}
          - {labels: '{severity="critical", job="kre"}', value: 36}
