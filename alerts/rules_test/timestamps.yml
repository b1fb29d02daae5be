# Timestamps in seconds are named, and no command covers their apparent age. The test clock starts in 1970, so steps are years.
rule_files: [../rules.yml]
evaluation_interval: 1y
group_eval_order: [kafka-retention-descriptions, kafka-retention-status] # facts of the previous step are a year old
tests:
  - name: timestamps in seconds
    interval: 1y
    input_series:
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", topic="orders"}', values: 604800+0x5}
      - {series: 'kafka_retention_group_next_record_timestamp_seconds{job="kre", consumergroup="billing", topic="orders", partition="0"}', values: 157680+0x5}
      - {series: 'kafka_retention_group_failover_exposed_records{job="kre", consumergroup="billing", topic="orders", partition="0"}', values: 500+0x5}
    alert_rule_test:
      - eval_time: 5y
        alertname: KafkaRetentionFailoverExposed
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, consumergroup: billing, topic: orders, partition: "0"}
            exp_annotations:
              summary: A leader change would lose unread records.
              description: |-
                Group billing on topic orders, partition 0 would lose 500 unread records if the in-sync replica that is furthest ahead became leader: retention.ms (7d 0h 0m 0s) has already deleted them there. Do not move leaders or restart the leader until the group has read past them.
                The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=-1,message.timestamp.type=LogAppendTime
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionFailoverExposed.md
