# KafkaRetentionGroupStopped: a stalled or empty group has unread records that will soon be deleted.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: fires if stalled or empty with lag; silent if consuming, caught up, or far from a loss
    interval: 1m
    input_series:
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="stalled", topic="orders", partition="0"}
        values: 30000+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="stalled", topic="orders", partition="0", state="stalled"}
        values: 1+0x60
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="stalled", topic="orders", partition="0"}
        values: 10+0x60
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="empty", topic="orders", partition="0"}
        values: 30000+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="empty", topic="orders", partition="0", state="empty"}
        values: 1+0x60
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="empty", topic="orders", partition="0"}
        values: 10+0x60
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="progressing", topic="orders", partition="0"}
        values: 30000+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="progressing", topic="orders", partition="0", state="progressing"}
        values: 1+0x60
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="progressing", topic="orders", partition="0"}
        values: 10+0x60
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="done", topic="orders", partition="0"}
        values: 30000+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="done", topic="orders", partition="0", state="empty"}
        values: 1+0x60
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="done", topic="orders", partition="0"}
        values: 0+0x60
      # 30 h exceeds 24 h; Inf means no loss; 8 h exceeds half the 12 h retention of topic short.
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="far", topic="orders", partition="0"}
        values: 108000+60x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="far", topic="orders", partition="0", state="stalled"}
        values: 1+0x60
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="far", topic="orders", partition="0"}
        values: 10+0x60
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="kept", topic="orders", partition="0"}
        values: Inf+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="kept", topic="orders", partition="0", state="stalled"}
        values: 1+0x60
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="kept", topic="orders", partition="0"}
        values: 10+0x60
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="stalled", topic="short", partition="0"}
        values: 30000+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="stalled", topic="short", partition="0", state="stalled"}
        values: 1+0x60
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="stalled", topic="short", partition="0"}
        values: 10+0x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="orders"}
        values: 604800+0x60
      - series: kafka_retention_topic_retention_seconds{job="kre", instance="a", topic="short"}
        values: 43200+0x60
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing", consumergroup!=""}', exp_samples: []}
      - eval_time: 60m
        expr: count by (alertname, consumergroup, topic) (ALERTS{consumergroup!=""})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionGroupStopped", consumergroup="stalled", topic="orders"}', value: 1}
          - {labels: '{alertname="KafkaRetentionGroupStopped", consumergroup="empty", topic="orders"}', value: 1}

  - name: a redeployed group and an intermittent group are silent
    interval: 1m
    input_series:
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 30000+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0", state="progressing"}
        values: 1+0x10 stale _x3 1+0x9 stale _x4 1+0x30
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0", state="empty"}
        values: _x11 1+0x3 stale _x9 1+0x3 stale
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 10+0x60
    promql_expr_test:
      - {eval_time: 60m, expr: 'sum(count_over_time(ALERTS{alertstate="firing", consumergroup!=""}[60m]))', exp_samples: []}

  - name: resolves after the group reads again; a gap does not resolve it
    interval: 1m
    input_series:
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 30000+0x20 stale _x9 30000+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0", state="stalled"}
        values: 1+0x20 stale _x9 1+0x9 stale
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0", state="progressing"}
        values: _x41 1+0x50
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 10+0x20 stale _x9 10+0x60
    promql_expr_test:
      - {eval_time: 55m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionGroupStopped", alertstate="firing"}[45m30s]))', exp_samples: [{labels: '{}', value: 46}]}
      - {eval_time: 57m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}

  - name: silent once records are lost
    interval: 1m
    input_series:
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 600+0x60
      - series: kafka_retention_group_state{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0", state="lost"}
        values: 1+0x60
      - series: kafka_retention_group_lag_records{job="kre", instance="a", consumergroup="billing", topic="orders", partition="0"}
        values: 10+0x60
    promql_expr_test:
      - {eval_time: 60m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}

  - name: two replicas, two clusters, topic granularity, and the text
    interval: 1m
    input_series:
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", pod="x", consumergroup="billing", topic="orders"}
        values: 31200+0x30
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", kafka_cluster="east", instance="b", pod="y", consumergroup="billing", topic="orders"}
        values: 31300+0x30
      - series: kafka_retention_group_state{job="kre", kafka_cluster="east", instance="a", pod="x", consumergroup="billing", topic="orders", state="stalled"}
        values: 1+0x30
      - series: kafka_retention_group_state{job="kre", kafka_cluster="east", instance="b", pod="y", consumergroup="billing", topic="orders", state="empty"}
        values: 1+0x30
      - series: kafka_retention_group_lag_records{job="kre", kafka_cluster="east", instance="a", pod="x", consumergroup="billing", topic="orders"}
        values: 10+0x30
      - series: kafka_retention_group_lag_records{job="kre", kafka_cluster="east", instance="b", pod="y", consumergroup="billing", topic="orders"}
        values: 12+0x30
      - series: kafka_retention_group_stopped_loss_timestamp_seconds{job="kre", kafka_cluster="west", instance="c", pod="z", consumergroup="billing", topic="orders"}
        values: 31300+0x30
      - series: kafka_retention_group_state{job="kre", kafka_cluster="west", instance="c", pod="z", consumergroup="billing", topic="orders", state="caught_up"}
        values: 1+0x30
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="east", instance="a", pod="x", topic="orders"}
        values: 172800+0x30
    alert_rule_test:
      - eval_time: 20m
        alertname: KafkaRetentionGroupStopped
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east, consumergroup: billing, topic: orders}
            exp_annotations:
              summary: Consumer group has stopped, and retention will soon delete its unread records.
              description: |-
                Group billing on topic orders (cluster east) has stopped consuming. In 8h 20m 0s, retention.ms (2d 0h 0m 0s) starts to delete its 12 unread records.
                To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders --add-config retention.ms=345600000
                With Strimzi or Terraform, see the runbook.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionGroupStopped.md

  - name: a whole topic takes its deadline from the stopped partition, not from one that moves
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_state{consumergroup="far", topic="t", state="stalled"}', values: 1+0x10}
      - {series: 'kafka_retention_group_lag_records{consumergroup="far", topic="t"}', values: 50+0x10}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{consumergroup="far", topic="t"}', values: 200000+0x10}
      - {series: 'kafka_retention_group_stopped_loss_timestamp_seconds{consumergroup="far", topic="t"}', values: 3600+0x10}
      - {series: 'kafka_retention_group_state{consumergroup="near", topic="t", state="stalled"}', values: 1+0x10}
      - {series: 'kafka_retention_group_lag_records{consumergroup="near", topic="t"}', values: 50+0x10}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{consumergroup="near", topic="t"}', values: 40000+0x10}
      - {series: 'kafka_retention_group_stopped_loss_timestamp_seconds{consumergroup="near", topic="t"}', values: 3600+0x10}
    promql_expr_test:
      - eval_time: 10m
        expr: pair:kafka_retention_group_stopped_time_to_loss_seconds:min * on (consumergroup) ALERTS{alertname="KafkaRetentionGroupStopped", alertstate="firing"}
        exp_samples: [{labels: '{consumergroup="near"}', value: 39400}]
