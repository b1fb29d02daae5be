# Records the metric names of danielqsj/kafka_exporter from this exporter's metrics, so that existing
# dashboards and alerts keep working. Load it only after you stop scraping kafka_exporter.
# Needs --metrics.granularity=partition and --metrics.detail=full (both defaults).
groups:
  - name: kafka-exporter-names
    rules:
      - record: kafka_consumergroup_lag
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version) (kafka_retention_group_lag_records)
      - record: kafka_consumergroup_lag_sum
        expr: sum without (partition) (max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version) (kafka_retention_group_lag_records))
      - record: kafka_consumergroup_current_offset
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version) (kafka_retention_group_committed_offset)
      - record: kafka_consumergroup_current_offset_sum
        expr: sum without (partition) (max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version) (kafka_retention_group_committed_offset))
      - record: kafka_topic_partition_current_offset
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version) (kafka_retention_partition_end_offset)
      - record: kafka_topic_partition_oldest_offset
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version) (kafka_retention_partition_log_start_offset)
      - record: kafka_topic_partitions
        expr: count without (partition) (max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version) (kafka_retention_partition_end_offset))
      - record: kafka_brokers
        expr: sum without (broker) (max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version) (kafka_retention_broker_up))
