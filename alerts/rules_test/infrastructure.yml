# Infrastructure events: replaced pods, replicas that cannot reach Kafka, failed scrapes, and clusters
# that differ only by namespace.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: a disconnected replica that still reports lost hides neither the recovery nor the next loss
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", instance="a"}', values: 1+0x300}
      - {series: 'kafka_retention_up{job="kre", instance="b"}', values: 1+0x20 0+0x280}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}', values: 0+60x300}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kre", instance="b"}', values: 0+60x20 1200+0x280}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: 0+0x10 50+0x290}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: _x11 660+0x290}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="b", consumergroup="g", topic="t", partition="0"}', values: 0+0x10 50+0x290}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="b", consumergroup="g", topic="t", partition="0"}', values: _x11 660+0x290}
      - {series: 'kafka_retention_group_state{job="kre", instance="a", consumergroup="g", topic="t", partition="0", state="lost"}', values: _x11 1+0x18 stale}
      - {series: 'kafka_retention_group_state{job="kre", instance="a", consumergroup="g", topic="t", partition="0", state="progressing"}', values: _x31 1+0x270}
      - {series: 'kafka_retention_group_state{job="kre", instance="b", consumergroup="g", topic="t", partition="0", state="lost"}', values: _x11 1+0x290}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: 660+0x30 Inf+0x88 14400+0x180}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{job="kre", instance="b", consumergroup="g", topic="t", partition="0"}', values: 660+0x300}
      - {series: 'kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: 660+0x30 Inf+0x88 14500+0x180}
      - {series: 'kafka_retention_group_loss_latest_timestamp_seconds{job="kre", instance="b", consumergroup="g", topic="t", partition="0"}', values: 660+0x300}
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="t"}', values: 604800+0x300}
    promql_expr_test:
      # Recovered at 30m, so nothing fires at 100m.
      - {eval_time: 100m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      # It must page an hour before the next loss.
      - {eval_time: 180m, expr: 'count by (alertname) (ALERTS{alertname=~"KafkaRetentionLoss.+", severity="critical", alertstate="firing"})', exp_samples: [{labels: '{alertname="KafkaRetentionLossCertain"}', value: 1}, {labels: '{alertname="KafkaRetentionLossPredicted"}', value: 1}]}

  - name: lost while the pod was replaced
    interval: 1m
    input_series:
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kre", instance="10.0.0.1:10059", pod="kre-a"}', values: 0+60x60 stale}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kre", instance="10.0.0.2:10059", pod="kre-b"}', values: _x64 3840+60x60}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="10.0.0.1:10059", pod="kre-a", consumergroup="g", topic="t", partition="0"}', values: 0+0x60 stale}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="10.0.0.2:10059", pod="kre-b", consumergroup="g", topic="t", partition="0"}', values: _x64 4900+0x60}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="10.0.0.2:10059", pod="kre-b", consumergroup="g", topic="t", partition="0"}', values: _x64 3840+0x60}
      - {series: 'kafka_retention_group_state{job="kre", instance="10.0.0.1:10059", pod="kre-a", consumergroup="g", topic="t", partition="0", state="stalled"}', values: 1+0x60 stale}
      - {series: 'kafka_retention_group_state{job="kre", instance="10.0.0.2:10059", pod="kre-b", consumergroup="g", topic="t", partition="0", state="lost"}', values: _x64 1+0x60}
    promql_expr_test:
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
  - name: lost while a static target was down
    interval: 1m
    input_series:
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}', values: 0+60x60 stale _x3 3840+60x60}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: 0+0x60 stale _x3 4900+0x60}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: _x64 3840+0x60}
      - {series: 'kafka_retention_group_state{job="kre", instance="a", consumergroup="g", topic="t", partition="0", state="lost"}', values: _x64 1+0x60}
    promql_expr_test:
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: a lost group still alerts after twenty minutes without a scrape
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", instance="a"}', values: 1+0x40 stale _x19 1+0x100}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}', values: 0+60x40 stale _x19 3660+60x100}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: 0+0x10 4900+0x29 stale _x19 4900+0x100}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: _x11 660+0x29 stale _x19 660+0x100}
      - {series: 'kafka_retention_group_state{job="kre", instance="a", consumergroup="g", topic="t", partition="0", state="lost"}', values: _x11 1+0x29 stale _x19 1+0x100}
    promql_expr_test:
      - {eval_time: 39m, expr: 'count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 90m, expr: 'count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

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

  - name: clusters that differ only by namespace raise ClustersMixed, and each text uses its own cluster's topic
    interval: 1m
    input_series:
      - {series: 'kafka_retention_cluster_info{job="kafka-retention-exporter", namespace="prod", kafka_cluster="main", instance="a", cluster_id="P"}', values: 1+0x60}
      - {series: 'kafka_retention_cluster_info{job="kafka-retention-exporter", namespace="test", kafka_cluster="main", instance="b", cluster_id="T"}', values: 1+0x60}
      - {series: 'kafka_retention_topic_retention_seconds{job="kafka-retention-exporter", namespace="prod", kafka_cluster="main", instance="a", topic="orders"}', values: 604800+0x60}
      - {series: 'kafka_retention_topic_retention_seconds{job="kafka-retention-exporter", namespace="test", kafka_cluster="main", instance="b", topic="orders"}', values: 3600+0x60}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{job="kafka-retention-exporter", namespace="prod", kafka_cluster="main", instance="a", consumergroup="billing", topic="orders", partition="0"}', values: 10800+0x60}
      - {series: 'kafka_retention_group_lag_records{job="kafka-retention-exporter", namespace="prod", kafka_cluster="main", instance="a", consumergroup="billing", topic="orders", partition="0"}', values: 500+0x60}
    promql_expr_test:
      - {eval_time: 30m, expr: 'count(ALERTS{alertname="KafkaRetentionClustersMixed", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: critical, job: kafka-retention-exporter, namespace: prod, kafka_cluster: main, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group billing on topic orders, partition 0 (cluster main) is predicted to lose records. In 2h 30m 0s, retention.ms (7d 0h 0m 0s) starts to delete its 500 unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=1209600000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
          - exp_labels: {severity: warning, job: kafka-retention-exporter, namespace: prod, kafka_cluster: main, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group billing on topic orders, partition 0 (cluster main) is predicted to lose records. In 2h 30m 0s, retention.ms (7d 0h 0m 0s) starts to delete its 500 unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=1209600000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md

  - name: the warning fires although every eighth scrape fails
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", instance="z"}', values: 1+0x100}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale}
      - {series: 'kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale 54000+0x6 stale}
      - {series: 'kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="g", topic="t", partition="0"}', values: 5+0x6 stale 5+0x6 stale 5+0x6 stale 5+0x6 stale 5+0x6 stale 5+0x6 stale 5+0x6 stale 5+0x6 stale}
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="t"}', values: 604800+0x6 stale 604800+0x6 stale 604800+0x6 stale 604800+0x6 stale 604800+0x6 stale 604800+0x6 stale 604800+0x6 stale 604800+0x6 stale}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{alertname="KafkaRetentionLossPredicted"}', value: 1}]}

  - name: a page goes on through two new pods with Strimzi's labels
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", pod="a", kubernetes_pod_name="a", node_name="a", node_ip="a", consumergroup="g", topic="t", partition="0"}', values: 9000+0x19 stale}
      - {series: 'kafka_retention_up{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b"}', values: _x22 1 1 stale}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="b", pod="b", kubernetes_pod_name="b", node_name="b", node_ip="b", consumergroup="g", topic="t", partition="0"}', values: _x23 9100 stale}
      - {series: 'kafka_retention_up{instance="c", pod="c", kubernetes_pod_name="c", node_name="c", node_ip="c"}', values: _x26 1+0x20}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="c", pod="c", kubernetes_pod_name="c", node_name="c", node_ip="c", consumergroup="g", topic="t", partition="0"}', values: _x27 8900+0x20}
    promql_expr_test:
      - eval_time: 45m
        expr: sum without (alertstate, topic, partition) (count_over_time(ALERTS{alertstate="firing", severity="critical"}[2h]))
        exp_samples:
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="g", severity="critical"}', value: 44}
