# Holds for the full rules, with and without --portable. The original retention is a day.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: HalfUsed has no gap through a raise and a restore, and ends with the recovery
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_topics{instance="a"}', values: 1+0x60}
      - {series: 'kafka_retention_protect_extension_start_timestamp_seconds{instance="a", topic="t"}', values: _x7 420+0x9 stale}
      - {series: 'kafka_retention_group_retention_used_ratio{instance="a", consumergroup="firing", topic="t", partition="0"}', values: 0.6+0x6 0.2+0x9 1.2+0x23}
      - {series: 'kafka_retention_group_retention_used_ratio{instance="a", consumergroup="firing", topic="t", partition="1"}', values: 0.1+0x40}
      - {series: 'kafka_retention_verdict_alert{alert="HalfUsed", instance="a", consumergroup="firing", topic="t", severity="warning", message="Why."}', values: 9000+0x6 stale}
      - {series: 'kafka_retention_verdict_alert{alert="HalfUsed", instance="a", consumergroup="firing", topic="t", severity="warning", message="Protected."}', values: _x7 90000+0x9 stale}
      - {series: 'kafka_retention_verdict_alert{alert="HalfUsed", instance="a", consumergroup="firing", topic="t", severity="warning", message="Restored."}', values: _x17 9000+0x23}
      - {series: 'kafka_retention_group_retention_used_ratio{instance="a", consumergroup="late", topic="t", partition="0"}', values: 0.4+0x6 0.2+0x12 0.7+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="HalfUsed", instance="a", consumergroup="late", topic="t", severity="warning", message="Why."}', values: _x9 90000+0x31}
      - {series: 'kafka_retention_group_retention_used_ratio{instance="a", consumergroup="recovers", topic="t", partition="0"}', values: 0.6+0x6 0.2+0x33}
      - {series: 'kafka_retention_verdict_alert{alert="HalfUsed", instance="a", consumergroup="recovers", topic="t", severity="warning", message="Why."}', values: 90000+0x12 stale}
    promql_expr_test:
      - eval_time: 40m
        expr: sum by (consumergroup, partition) (count_over_time(ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing", consumergroup="firing"}[41m]))
        exp_samples:
          - {labels: '{consumergroup="firing", partition="0"}', value: 36}
      - eval_time: 40m
        expr: count_over_time(group(ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing", consumergroup="late"})[41m:1m])
        exp_samples:
          - {labels: '{}', value: 27}
      - eval_time: 40m
        expr: count by (consumergroup, partition) (ALERTS{alertname="KafkaRetentionHalfUsed", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="firing", partition="0"}', value: 1}
          - {labels: '{consumergroup="late", partition="0"}', value: 1}

  - name: on an extended topic the verdict decides who is paged
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_topics{instance="a"}', values: 1+0x60}
      - {series: 'kafka_retention_protect_extension_start_timestamp_seconds{instance="a", topic="t"}', values: 0+0x20}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="pages", topic="t", partition="0"}', values: 200000+0x20}
      - {series: 'kafka_retention_group_loss_latest_timestamp_seconds{instance="a", consumergroup="pages", topic="t", partition="0"}', values: 200000+0x20}
      - {series: 'kafka_retention_group_lag_records{instance="a", consumergroup="pages", topic="t", partition="0"}', values: 50+0x20}
      - {series: 'kafka_retention_group_state{instance="a", consumergroup="pages", topic="t", partition="0", state="empty"}', values: 1+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="pages", topic="t", severity="critical", message="Why."}', values: 200000+0x20}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="quiet", topic="t", partition="0"}', values: 5000+0x20}
      - {series: 'kafka_retention_group_loss_latest_timestamp_seconds{instance="a", consumergroup="quiet", topic="t", partition="0"}', values: 5000+0x20}
      - {series: 'kafka_retention_group_lag_records{instance="a", consumergroup="quiet", topic="t", partition="0"}', values: 50+0x20}
      - {series: 'kafka_retention_group_state{instance="a", consumergroup="quiet", topic="t", partition="0", state="empty"}', values: 1+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="quiet", topic="t", severity="warning", message="Why."}', values: 200000+0x13 stale}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="quiet", topic="t", severity="critical", message="Why."}', values: _x14 5000+0x6}
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, consumergroup) (ALERTS{alertstate="firing", severity="critical", topic="t"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionLossPredicted", consumergroup="pages"}', value: 1}
      - eval_time: 15m
        expr: count by (alertname, severity) (count_over_time(ALERTS{alertstate="firing", consumergroup="quiet"}[16m]))
        exp_samples:
          - {labels: '{alertname="KafkaRetentionLossPredicted", severity="warning"}', value: 1}
      - eval_time: 16m
        expr: count by (consumergroup) (ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="critical"})
        exp_samples:
          - {labels: '{consumergroup="pages"}', value: 1}
          - {labels: '{consumergroup="quiet"}', value: 1}

  - name: the rules judge for themselves where no verdict of protect covers an extended topic
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_topics{instance="a"}', values: 1+0x20}
      - {series: 'kafka_retention_protect_extension_start_timestamp_seconds{instance="a", topic="t"}', values: 0+0x20}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="plain", consumergroup="unwatched", topic="t", partition="0"}', values: 5000+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="plain", consumergroup="unwatched", topic="t", severity="warning", message="Why."}', values: 5000+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="elsewhere", topic="other", severity="critical", message="Why."}', values: 5000+0x20}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (consumergroup, partition) (ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing"})
        exp_samples:
          - {labels: '{consumergroup="unwatched", partition="0"}', value: 1}

  - name: a revert pages a quiet group at once, and a page outlasts a restart
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_topics{instance="a"}', values: 1+0x9 stale _x4 1+0x5}
      - {series: 'kafka_retention_protect_extension_start_timestamp_seconds{instance="a", topic="t"}', values: 0+0x4 stale}
      - {series: 'kafka_retention_protect_extension_start_timestamp_seconds{instance="a", topic="u"}', values: 0+0x9 stale _x4 0+0x5}
      - {series: 'kafka_retention_group_loss_timestamp_seconds{instance="a", consumergroup="quiet", topic="t", partition="0"}', values: 200000+0x4 5000+0x15}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="quiet", topic="t", severity="warning", message="Why."}', values: 200000+0x20}
      - {series: 'kafka_retention_verdict_alert{alert="LossPredicted", instance="a", consumergroup="pages", topic="u", severity="critical", message="Why."}', values: 200000+0x9 stale _x4 200000+0x5}
    promql_expr_test:
      - eval_time: 20m
        expr: sum by (consumergroup) (count_over_time(ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="critical"}[21m]))
        exp_samples:
          - {labels: '{consumergroup="pages"}', value: 19}
          - {labels: '{consumergroup="quiet"}', value: 14}
