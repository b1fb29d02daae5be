# KafkaRetentionSetupBroken
evaluation_interval: 1m
tests:
  - name: each reason is one warning for a cluster, even if only one replica has it, and ends with its cure
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="east", instance="b"}', values: 1+0x30}
      - {series: 'kafka_retention_hidden{job="kre", kafka_cluster="east", instance="a", kind="topics"}', values: 4+0x19 0+0x10}
      - {series: 'kafka_retention_hidden{job="kre", kafka_cluster="east", instance="b", kind="topics"}', values: 3+0x19 0+0x10}
      - {series: 'kafka_retention_hidden{job="kre", kafka_cluster="east", instance="a", kind="groups"}', values: 2+0x19 0+0x10}
      - {series: 'kafka_retention_hidden{job="kre", kafka_cluster="east", instance="b", kind="groups"}', values: 0+0x30}
      - {series: 'kafka_retention_overrides_reload_failing{job="kre", kafka_cluster="east", instance="a"}', values: 0+0x30}
      - {series: 'kafka_retention_overrides_reload_failing{job="kre", kafka_cluster="east", instance="b"}', values: 1+0x19 0+0x10}
    alert_rule_test:
      - {eval_time: 14m, alertname: KafkaRetentionSetupBroken, exp_alerts: []}
      - eval_time: 15m
        alertname: KafkaRetentionSetupBroken
        exp_alerts:
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east, reason: topics_hidden}
            exp_annotations:
              summary: The exporter lacks an ACL, or its overrides file is invalid.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionSetupBroken.md
              description: An exporter in job kre (cluster east) may not describe some topics, so their losses go unreported. Its status page lists them. Grant Describe on them, or exclude them with --topic.exclude.
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east, reason: groups_hidden}
            exp_annotations:
              summary: The exporter lacks an ACL, or its overrides file is invalid.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionSetupBroken.md
              description: An exporter in job kre (cluster east) may not describe some consumer groups, so their losses go unreported. Its status page lists them. Grant Describe on them, or exclude them with --group.exclude.
          - exp_labels: {severity: warning, job: kre, kafka_cluster: east, reason: overrides_invalid}
            exp_annotations:
              summary: The exporter lacks an ACL, or its overrides file is invalid.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionSetupBroken.md
              description: An exporter in job kre (cluster east) cannot load its overrides file. It uses the last valid overrides, and its next start will fail. Its log names the mistake.
      - {eval_time: 26m, alertname: KafkaRetentionSetupBroken, exp_alerts: []}

  - name: a new topic that looks hidden, and an edit that is soon corrected, are silent
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x30}
      - {series: 'kafka_retention_hidden{job="kre", kafka_cluster="east", instance="a", kind="topics"}', values: 0 1+0x4 0+0x24}
      - {series: 'kafka_retention_hidden{job="kre", kafka_cluster="east", instance="a", kind="groups"}', values: 0+0x30}
      - {series: 'kafka_retention_overrides_reload_failing{job="kre", kafka_cluster="east", instance="a"}', values: 0 1+0x9 0+0x19}
    promql_expr_test:
      - {eval_time: 30m, expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', exp_samples: []}

  - name: the warning stays while the exporter fails to start with that file
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x19 stale}
      - {series: 'kafka_retention_overrides_reload_failing{job="kre", kafka_cluster="east", instance="a"}', values: 1+0x19 stale}
    promql_expr_test:
      - eval_time: 40m
        expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="KafkaRetentionSetupBroken", reason="overrides_invalid"}', value: 1}
          - {labels: '{alertname="KafkaRetentionExporterDown"}', value: 1}
