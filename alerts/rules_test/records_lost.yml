# KafkaRetentionRecordsLost: fires when a loss is counted, and while the pair stays lost.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: fires at the first loss, stays while lost, resolves after the group recovers
    interval: 1m
    input_series:
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x10 4900+0x200
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: _x11 660+0x200
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3", state="stalled"}
        values: 1+0x10 stale
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3", state="lost"}
        values: _x11 1+0x100 stale
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3", state="progressing"}
        values: _x112 1+0x80
      - series: kafka_retention_group_committed_offset{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 100+0x200
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 8900+0x10 4000+0x200
      - series: kafka_retention_partition_log_start_offset{job="kre", instance="a", topic="orders", partition="3"}
        values: 50+0x10 5000+0x200
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 86400+0x200
    promql_expr_test:
      - {eval_time: 10m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}
      # Still firing, without a gap, long after the loss was counted.
      - {eval_time: 111m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"}[100m30s]))', exp_samples: [{labels: '{}', value: 101}]}
      - {eval_time: 126m, expr: 'count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 128m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}
    alert_rule_test:
      - eval_time: 11m
        alertname: KafkaRetentionRecordsLost
        exp_alerts: &lost
          - exp_labels: {severity: critical, job: kre, consumergroup: billing, topic: orders, partition: "3"}
            exp_annotations:
              summary: Retention has deleted records that the consumer group had not read.
              description: |-
                Group billing on topic orders, partition 3 has lost records: 4900 offsets were deleted before it read them, by retention.ms (1d 0h 0m 0s) or DeleteRecords. Its committed offset is 100, and the log starts at 5000: with auto.offset.reset=earliest it resumes there; with latest it also skips its 4000 unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=172800000
                With Strimzi or Terraform, see the runbook.
                To resume from the log start, stop the group, preview the reset, then repeat it with --execute in place of --dry-run: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group 'billing' --topic orders:3 --reset-offsets --shift-by 0 --dry-run
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
      - {eval_time: 100m, alertname: KafkaRetentionRecordsLost, exp_alerts: *lost}

  - name: silent for state lost without a counted loss, and for a constant counter
    interval: 1m
    input_series:
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="abandoned", topic="orders", partition="3"}
        values: 0+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="abandoned", topic="orders", partition="3", state="lost"}
        values: 1+0x60
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="once", topic="orders", partition="3"}
        values: 5+0x60
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="once", topic="orders", partition="3"}
        values: -2592000+0x60
      - series: kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}
        values: 1+0x60
    promql_expr_test:
      - {eval_time: 60m, expr: 'sum(count_over_time(ALERTS{consumergroup!=""}[60m]))', exp_samples: []}

  - name: a counter reset is silent, and the next loss fires
    interval: 1m
    input_series:
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 5+0x30 0+0x30 7+0x10
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: -2592000+0x30 stale _x30 3720+0x10
      - series: kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}
        values: 1+0x80
    promql_expr_test:
      - {eval_time: 61m, expr: 'sum(count_over_time(ALERTS{consumergroup!=""}[61m]))', exp_samples: []}
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: a counter that first appears at 40 fires if the exporter was already running
    interval: 1m
    input_series:
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="born", topic="orders", partition="3"}
        values: _x30 40+0x40
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="born", topic="orders", partition="3"}
        values: _x30 1800+0x40
      - series: kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}
        values: 1+0x80
    promql_expr_test:
      - {eval_time: 29m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}
      - {eval_time: 30m, expr: 'count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 65m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}

  - name: silent for a counter restored after a restart, or first seen by a new Prometheus
    interval: 1m
    input_series:
      # The pod is replaced after ten minutes; a state file carries the counter over.
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", pod="kre-0", consumergroup="billing", topic="orders", partition="3"}
        values: 40+0x20 stale
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", pod="kre-0", consumergroup="billing", topic="orders", partition="3"}
        values: -2592000+0x20 stale
      - series: kafka_retention_group_lost_records_total{job="kre", instance="b", pod="kre-1", consumergroup="billing", topic="orders", partition="3"}
        values: _x31 40+0x60
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="b", pod="kre-1", consumergroup="billing", topic="orders", partition="3"}
        values: _x31 -2592000+0x60
      - series: kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a", pod="kre-0"}
        values: 1+0x20 stale
      - series: kafka_retention_last_poll_timestamp_seconds{job="kre", instance="b", pod="kre-1"}
        values: _x31 1+0x60
    promql_expr_test:
      - {eval_time: 90m, expr: 'sum(count_over_time(ALERTS{consumergroup!=""}[90m]))', exp_samples: []}

  - name: two replicas that counted differently are one alert, one cluster of two
    interval: 1m
    input_series:
      - series: kafka_retention_group_lost_records_total{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x10 4900+0x20
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: _x11 660+0x20
      - series: kafka_retention_group_lost_records_total{job="kre", kafka_cluster="east", instance="b", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x10 4000+0x20
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", kafka_cluster="east", instance="b", consumergroup="billing", topic="orders", partition="3"}
        values: _x11 660+0x20
      - series: kafka_retention_group_lost_records_total{job="kre", kafka_cluster="west", instance="c", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x30
    promql_expr_test:
      - eval_time: 15m
        expr: ALERTS{consumergroup!=""}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing", severity="critical", job="kre", kafka_cluster="east", consumergroup="billing", topic="orders", partition="3"}
            value: 1

  - name: silent when a paused replica returns; topic granularity has no partition
    interval: 1m
    input_series:
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="billing", topic="orders"}
        values: 40+0x100
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders"}
        values: -2592000+0x100
      - series: kafka_retention_group_lost_records_total{job="kre", instance="b", consumergroup="billing", topic="orders"}
        values: 30+0x20 stale _x4 30+0x80
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="b", consumergroup="billing", topic="orders"}
        values: -2592000+0x20 stale _x4 -2592000+0x80
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="audit", topic="orders"}
        values: 0+0x50 3+0x50
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="audit", topic="orders"}
        values: _x51 3060+0x50
      - series: kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}
        values: 1+0x100
    promql_expr_test:
      - {eval_time: 50m, expr: 'sum(count_over_time(ALERTS{consumergroup!=""}[50m]))', exp_samples: []}
      - eval_time: 52m
        expr: ALERTS{consumergroup!=""}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing", severity="critical", job="kre", consumergroup="audit", topic="orders"}
            value: 1

  - name: ten minutes without a scrape do not resolve it, and a rise across the gap is seen
    interval: 1m
    input_series:
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x10 40+0x30 stale _x9 40+0x10
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: _x11 660+0x30 stale _x9 660+0x10
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="3", state="lost"}
        values: _x11 1+0x30 stale _x9 1+0x10
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="audit", topic="orders", partition="3"}
        values: 0+0x41 stale _x9 8+0x10
      - series: kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="audit", topic="orders", partition="3"}
        values: _x52 2700+0x10
    promql_expr_test:
      - {eval_time: 60m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing", consumergroup="billing"}[48m30s]))', exp_samples: [{labels: '{}', value: 49}]}
      - {eval_time: 53m, expr: 'count(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing", consumergroup="audit"})', exp_samples: [{labels: '{}', value: 1}]}

  # None of these lost anything since last month.
  - name: silent when a counter's series returns or changes labels
    interval: 1m
    input_series:
      # The replica that had counted is away for an hour; the other one was deployed later.
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="replicas", topic="t", partition="0"}', values: 500+0x100 stale _x60 500+0x100}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="replicas", topic="t", partition="0"}', values: -2592000+0x100 stale _x60 -2592000+0x100}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="b", consumergroup="replicas", topic="t", partition="0"}', values: 0+0x300}
      # The same for a sidecar, which has no replica.
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="c", consumergroup="sidecar", topic="t", partition="0"}', values: 500+0x100 stale _x60 500+0x100}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="c", consumergroup="sidecar", topic="t", partition="0"}', values: -2592000+0x100 stale _x60 -2592000+0x100}
      # Another shard takes over the group, then returns it to one that kept its counter.
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="shared", topic="t", partition="0"}', values: 0+0x100 stale}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="b", consumergroup="shared", topic="t", partition="0"}', values: _x101 500+0x100}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="b", consumergroup="shared", topic="t", partition="0"}', values: _x101 -2592000+0x100}
      # The exporter is restarted with --metrics.granularity=topic; or --metrics.max-pairs had left the pair out.
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="shaped", topic="t", partition="0"}', values: 500+0x100 stale}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="shaped", topic="t"}', values: _x101 500+0x100}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="shaped", topic="t"}', values: _x101 -2592000+0x100}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kre", instance="a"}', values: 0+60x300}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="kre", instance="b"}', values: 0+60x300}
    promql_expr_test:
      - {eval_time: 260m, expr: 'sum(count_over_time(ALERTS{consumergroup!=""}[260m]))', exp_samples: []}

  - name: a lost group fires after a takeover by an exporter without the count, and after a Prometheus outage
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="taken-over", topic="t", partition="0"}', values: 0+0x10 4900+0x19 stale}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="taken-over", topic="t", partition="0"}', values: _x11 660+0x19 stale}
      - {series: 'kafka_retention_group_state{job="kre", instance="a", consumergroup="taken-over", topic="t", partition="0", state="lost"}', values: _x11 1+0x19 stale}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="b", consumergroup="taken-over", topic="t", partition="0"}', values: _x32 0+0x200}
      - {series: 'kafka_retention_group_state{job="kre", instance="b", consumergroup="taken-over", topic="t", partition="0", state="lost"}', values: _x32 1+0x200}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="unseen", topic="t", partition="0"}', values: 0+0x10 stale _x59 4900+0x150}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="unseen", topic="t", partition="0"}', values: _x71 1800+0x150}
      - {series: 'kafka_retention_group_state{job="kre", instance="a", consumergroup="unseen", topic="t", partition="0", state="lost"}', values: _x71 1+0x150}
    promql_expr_test:
      - {eval_time: 200m, expr: 'sum by (consumergroup) (count_over_time(ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"}[200m]))', exp_samples: [{labels: '{consumergroup="taken-over"}', value: 190}, {labels: '{consumergroup="unseen"}', value: 130}]}

  - name: the text omits old losses, and suggests no reset for a group that moved on or for a whole topic
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="gone-on", topic="t", partition="0"}', values: 1000000+0x10 1000020+0x20}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="gone-on", topic="t", partition="0"}', values: -2592000+0x10 660+0x20}
      - {series: 'kafka_retention_group_committed_offset{job="kre", instance="a", consumergroup="gone-on", topic="t", partition="0"}', values: 4500+0x12 9000+0x20}
      - {series: 'kafka_retention_partition_log_start_offset{job="kre", instance="a", topic="t", partition="0"}', values: 4000+0x10 5000+0x20}
      - {series: 'kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="whole", topic="t"}', values: 0+0x10 20+0x20}
      - {series: 'kafka_retention_group_last_lost_timestamp_seconds{job="kre", instance="a", consumergroup="whole", topic="t"}', values: _x11 660+0x20}
      - {series: 'kafka_retention_group_state{job="kre", instance="a", consumergroup="whole", topic="t", state="lost"}', values: _x11 1+0x20}
      - {series: 'kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="t"}', values: 604800+0x30}
    alert_rule_test:
      - eval_time: 20m
        alertname: KafkaRetentionRecordsLost
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, consumergroup: gone-on, topic: t, partition: "0"}
            exp_annotations:
              summary: Retention has deleted records that the consumer group had not read.
              description: |-
                Group gone-on on topic t, partition 0 has lost records: in the last day, 20 offsets were deleted before it read them, by retention.ms (7d 0h 0m 0s) or DeleteRecords. It has since moved to offset 9000. If auto.offset.reset=latest moved it, it also skipped records that are still in the log. The status page and /api/v1/losses show their range and the rewind command.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name t --add-config retention.ms=1209600000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
          - exp_labels: {severity: critical, job: kre, consumergroup: whole, topic: t}
            exp_annotations:
              summary: Retention has deleted records that the consumer group had not read.
              description: |-
                Group whole on topic t has lost records: 20 offsets were deleted before it read them, by retention.ms (7d 0h 0m 0s) or DeleteRecords.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name t --add-config retention.ms=1209600000
                With Strimzi or Terraform, see the runbook.
                To resume from the log start, reset only the partitions below it (see the runbook). Resetting the whole topic would rewind the others too.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionRecordsLost.md
