# The limits in descriptions and in the suggested command must come from the right cluster, never lower the retention,
# and be valid for the broker. The templates are shared, so each case uses one alert.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: clusters that differ by custom labels, and replica labels that the alert drops
    interval: 1m
    input_series:
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", env="prod", region="eu", instance="a", pod="kre-a", topic="orders"}', values: 604800+0x60}
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", env="prod", region="eu", instance="b", pod="kre-b", topic="orders"}', values: 604800+0x60}
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", env="prod", region="us", instance="c", pod="kre-c", topic="orders"}', values: 7200+0x60}
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", env="test", region="eu", instance="d", pod="kre-d", topic="orders"}', values: 3600+0x60}
      - {series: 'kafka_retention_group_failover_exposed_records{job="kre", env="prod", region="eu", instance="a", pod="kre-a", consumergroup="billing", topic="orders", partition="0"}', values: 500+0x60}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, env: prod, region: eu, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: A leader change would lose unread records.
              description: |-
                Group billing on topic orders, partition 0 would lose 500 unread records if the in-sync replica that is furthest ahead became leader: retention.ms (7d 0h 0m 0s) has already deleted them there. Do not move leaders or restart the leader until the group has read past them.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=1209600000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md

  - name: a limit of 2^63-1 ms counts as off, since doubling it would overflow
    interval: 1m
    input_series:
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}', values: 9223372036854775.807+0x60}
      - {series: 'kafka_retention_topic_retention_bytes{job="kre", instance="a", topic="orders"}', values: 10737418240+0x60}
      - {series: 'kafka_retention_group_failover_exposed_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}', values: 500+0x60}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: A leader change would lose unread records.
              description: |-
                Group billing on topic orders, partition 0 would lose 500 unread records if the in-sync replica that is furthest ahead became leader: retention.bytes (10GiB per partition) has already deleted them there. Do not move leaders or restart the leader until the group has read past them.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.bytes=21474836480
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md

  - name: lowered limits are reported and at least restored
    interval: 1m
    input_series:
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}', values: 604800+0x10 3600+0x50}
      - {series: 'kafka_retention_topic_retention_bytes{job="kre", instance="a", topic="orders"}', values: 10737418240+0x10 1073741824+0x50}
      - {series: 'kafka_retention_group_failover_exposed_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}', values: 500+0x60}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: A leader change would lose unread records.
              description: |-
                Group billing on topic orders, partition 0 would lose 500 unread records if the in-sync replica that is furthest ahead became leader: retention.ms (1h 0m 0s) or retention.bytes (1GiB per partition), whichever comes first, has already deleted them there. Do not move leaders or restart the leader until the group has read past them. retention.ms was lowered from 7d 0h 0m 0s to 1h 0m 0s within the last day. retention.bytes was lowered from 10GiB to 1GiB within the last day.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=604800000,retention.bytes=10737418240
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md

  - name: a slightly lowered limit is doubled
    interval: 1m
    input_series:
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}', values: 7200+0x10 5400+0x50}
      - {series: 'kafka_retention_group_failover_exposed_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}', values: 500+0x60}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: A leader change would lose unread records.
              description: |-
                Group billing on topic orders, partition 0 would lose 500 unread records if the in-sync replica that is furthest ahead became leader: retention.ms (1h 30m 0s) has already deleted them there. Do not move leaders or restart the leader until the group has read past them. retention.ms was lowered from 2h 0m 0s to 1h 30m 0s within the last day.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=10800000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md

  - name: limits that were off, or of 2^63-1, are switched off again
    interval: 1m
    input_series:
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}', values: Inf+0x10 3600+0x50}
      - {series: 'kafka_retention_topic_retention_bytes{job="kre", instance="a", topic="orders"}', values: 9223372036854775807+0x10 1073741824+0x50}
      - {series: 'kafka_retention_group_failover_exposed_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}', values: 500+0x60}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: A leader change would lose unread records.
              description: |-
                Group billing on topic orders, partition 0 would lose 500 unread records if the in-sync replica that is furthest ahead became leader: retention.ms (1h 0m 0s) or retention.bytes (1GiB per partition), whichever comes first, has already deleted them there. Do not move leaders or restart the leader until the group has read past them. retention.ms was lowered from no limit to 1h 0m 0s within the last day. retention.bytes was lowered from no limit to 1GiB within the last day.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=-1,retention.bytes=-1
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md

  - name: a limit that was raised is not lowered
    interval: 1m
    input_series:
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}', values: 3600+0x10 604800+0x50}
      - {series: 'kafka_retention_group_failover_exposed_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}', values: 500+0x60}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: A leader change would lose unread records.
              description: |-
                Group billing on topic orders, partition 0 would lose 500 unread records if the in-sync replica that is furthest ahead became leader: retention.ms (7d 0h 0m 0s) has already deleted them there. Do not move leaders or restart the leader until the group has read past them.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=1209600000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md

  - name: the text names the nearer limit if it is known
    interval: 30s
    input_series:
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="old", topic="orders", partition="0"}
        values: 0.6+0x30
      - series: kafka_retention_group_next_record_timestamp_seconds{job="kre", instance="a", consumergroup="old", topic="orders", partition="0"}
        values: -60000+0x30
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="without-timestamps", topic="orders", partition="0"}
        values: 0.6+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 100000+0x30
      - series: kafka_retention_topic_retention_bytes{job="kre", instance="a", topic="orders"}
        values: 1024+0x30
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="old", topic="orders", partition="0"}
        values: 0+0x30
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="without-timestamps", topic="orders", partition="0"}
        values: 0+0x30
    alert_rule_test:
      - eval_time: 5m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, consumergroup: old, topic: orders, partition: "0"}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group old on topic orders, partition 0 is predicted to lose records. At the next retention check, retention.ms (1d 3h 46m 40s), currently tighter than retention.bytes (1kiB per partition), starts to delete its unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=200000000,retention.bytes=2048
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
          - exp_labels: {severity: critical, job: kre, consumergroup: without-timestamps, topic: orders, partition: "0"}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group without-timestamps on topic orders, partition 0 is predicted to lose records. At the next retention check, retention.ms (1d 3h 46m 40s) or retention.bytes (1kiB per partition), whichever comes first, starts to delete its unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=200000000,retention.bytes=2048
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md

  - name: a lag of 1 is described as a possible transaction marker
    interval: 1m
    input_series:
      - series: kafka_retention_group_retention_used_ratio{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 0.6+0x10
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 1+0x10
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 0+0x30
    alert_rule_test:
      - eval_time: 10m
        alertname: KafkaRetentionLossPredicted
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: Consumer group is predicted to lose records to retention.
              description: |-
                Group billing on topic orders, partition 0 is predicted to lose records. At the next retention check, retention starts to delete its only unread offset (possibly a transaction marker).
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=<twice the current value>
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionLossPredicted.md
