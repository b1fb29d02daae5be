# Alerts of the kind that teams have for kafka_exporter. The range of the last one is shorter than usual.
groups:
  - name: lag-exporter
    rules:
      - alert: UnderReplicated
        expr: kafka_topic_partition_under_replicated_partition > 0
        for: 10s
      - alert: LagIsLarge
        expr: kafka_consumergroup_lag{consumergroup="archive"} > 1000
        for: 10s
      - alert: NoNewRecords
        expr: changes(kafka_topic_partition_current_offset{topic="clicks"}[2m]) == 0
        for: 10s
