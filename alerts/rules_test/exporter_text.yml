# The alerts about the exporter name it and its cluster.
evaluation_interval: 1m
tests:
  - name: an exporter is down, and one without a cluster label cannot reach Kafka
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", job="kre", kafka_cluster="east"}', values: 1 stale}
      - {series: 'kafka_retention_up{instance="b", job="plain"}', values: 0+0x10}
    alert_rule_test:
      - eval_time: 6m
        alertname: KafkaRetentionExporterDown
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: east, severity: critical}
            exp_annotations:
              summary: The Kafka retention exporter is down.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionExporterDown.md
              description: |-
                Prometheus cannot scrape the exporter in job kre (cluster east).
                New losses go unreported.
                1. If it is running, Prometheus' targets page shows why the scrape fails.
                2. Otherwise read the last line of its log, which names any bad flag, file or credential, and restart it.
                3. Until it is back, check that the offsets of your important groups stay above the log start:
                kafka-consumer-groups.sh --bootstrap-server BROKER --describe --group GROUP
                kafka-get-offsets.sh --bootstrap-server BROKER --topic TOPIC --time earliest
      - eval_time: 6m
        alertname: KafkaRetentionPollStale
        exp_alerts:
          - exp_labels: {job: plain, severity: critical}
            exp_annotations:
              summary: The exporter cannot read offsets from Kafka.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionPollStale.md
              description: |-
                The exporter in job plain cannot read offsets from Kafka. New losses go unreported. The exporter's log names the cause. Check that it can reach the brokers' advertised addresses. If Kafka is too slow, raise --poll.interval.

  - name: no exporter was ever scraped
    interval: 1m
    input_series: []
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaRetentionExporterDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The Kafka retention exporter is down.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionExporterDown.md
              description: |-
                Prometheus cannot scrape the exporter.
                New losses go unreported.
                1. If it is running, Prometheus' targets page shows why the scrape fails.
                2. Otherwise read the last line of its log, which names any bad flag, file or credential, and restart it.
                3. Until it is back, check that the offsets of your important groups stay above the log start:
                kafka-consumer-groups.sh --bootstrap-server BROKER --describe --group GROUP
                kafka-get-offsets.sh --bootstrap-server BROKER --topic TOPIC --time earliest

  - name: a sidecar is named by its broker
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", job="kre", kafka_cluster="east"}', values: 1+0x10}
      - {series: 'kafka_retention_sidecar_up{instance="a", job="kre", kafka_cluster="east", broker="0"}', values: 1+0x10}
      - {series: 'kafka_retention_sidecar_up{instance="b", job="kre", kafka_cluster="east", broker="1"}', values: 1 stale}
      - {series: 'kafka_retention_sidecar_up{instance="c", job="kre", kafka_cluster="east", broker="2"}', values: 0+0x10}
      - {series: 'kafka_retention_broker_up{instance="a", job="kre", kafka_cluster="east", broker="1"}', values: 1+0x10}
      - {series: 'kafka_retention_broker_up{instance="a", job="kre", kafka_cluster="east", broker="2"}', values: 1+0x10}
    alert_rule_test:
      - eval_time: 6m
        alertname: KafkaRetentionExporterDown
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: east, severity: critical, broker: "1"}
            exp_annotations:
              summary: The Kafka retention exporter is down.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionExporterDown.md
              description: |-
                Prometheus cannot scrape the sidecar of broker 1 in job kre (cluster east).
                New losses go unreported.
                1. If it is running, Prometheus' targets page shows why the scrape fails.
                2. Otherwise read the last line of its log, which names any bad flag, file or credential, and restart it.
                3. Until it is back, check that the offsets of your important groups stay above the log start:
                kafka-consumer-groups.sh --bootstrap-server BROKER --describe --group GROUP
                kafka-get-offsets.sh --bootstrap-server BROKER --topic TOPIC --time earliest
      - eval_time: 6m
        alertname: KafkaRetentionPollStale
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: east, severity: critical, broker: "2"}
            exp_annotations:
              summary: The exporter cannot read offsets from Kafka.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionPollStale.md
              description: |-
                The sidecar of broker 2 in job kre (cluster east) cannot read offsets from Kafka. New losses go unreported. The exporter's log names the cause. Check that it can reach the brokers' advertised addresses. If Kafka is too slow, raise --poll.interval.

  - name: the warnings and a full volume name the cluster
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{instance="a", job="kre", kafka_cluster="east"}', values: 1+0x15}
      - {series: 'kafka_retention_groups{instance="a", job="kre", kafka_cluster="east", kind="watched"}', values: 0+0x15}
      - {series: 'kafka_retention_state_file_write_failing{instance="a", job="kre", kafka_cluster="east"}', values: 1+0x15}
      - {series: 'kafka_retention_cluster_info{instance="a", job="kre", kafka_cluster="east", cluster_id="A"}', values: 1+0x15}
      - {series: 'kafka_retention_cluster_info{instance="b", job="kre", kafka_cluster="east", cluster_id="B"}', values: 1+0x15}
      - {series: 'kafka_retention_audit_floor_violations_total{instance="a", job="kre", kafka_cluster="east", cause="unexplained"}', values: 0 1+0x14}
      - {series: 'kafka_retention_verdict_threshold_seconds{instance="a", job="kre", kafka_cluster="east", severity="critical"}', values: 14400+0x15}
      - {series: 'kafka_retention_volume_full_timestamp_seconds{instance="a", job="kre", kafka_cluster="east", broker="1", dir="/d"}', values: 8100+0x15}
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionNothingWatched
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: east, severity: warning}
            exp_annotations:
              summary: The exporter monitors no groups or no topics.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionNothingWatched.md
              description: |-
                The exporter in job kre (cluster east) monitors no consumer groups. Check the exporter's ACLs and group filters.
      - eval_time: 15m
        alertname: KafkaRetentionStateFileNotWritten
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: east, severity: warning}
            exp_annotations:
              summary: The exporter cannot write its state file.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionStateFileNotWritten.md
              description: |-
                An exporter in job kre (cluster east) cannot write its state file. The exporter's log names the cause. Fix that before a restart.
      - eval_time: 15m
        alertname: KafkaRetentionClustersMixed
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: east, severity: warning}
            exp_annotations:
              summary: Several Kafka clusters have the same labels.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionClustersMixed.md
              description: |-
                The exporters in job kre (cluster east) monitor 2 Kafka clusters. Give each cluster its own kafka_cluster label.
      - eval_time: 15m
        alertname: KafkaRetentionAuditViolated
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: east, severity: warning, cause: unexplained}
            exp_annotations:
              summary: Records were deleted before their floor.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionAuditViolated.md
              description: |-
                The exporter in job kre (cluster east) saw records deleted before their floor. Do not rely on floors until you know why.
      - eval_time: 15m
        alertname: KafkaRetentionDiskFilling
        exp_alerts:
          - exp_labels: {job: kre, kafka_cluster: east, severity: critical, broker: "1", dir: /d}
            exp_annotations:
              summary: A broker's volume will fill up.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionDiskFilling.md
              description: |-
                Broker 1, directory /d (cluster east). Time left: 2h.
