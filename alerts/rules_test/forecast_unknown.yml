# KafkaRetentionForecastUnknown: a group that had a forecast has none.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: a withdrawn forecast fires after fifteen minutes and until it returns
    interval: 1m
    input_series:
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: Inf+0x80 stale _x199 Inf+0x60
      - series: kafka_retention_group_lost_records_total{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x340
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="4"}
        values: Inf+0x80 stale _x199 Inf+0x60
      - series: kafka_retention_group_lost_records_total{job="kre", kafka_cluster="east", instance="a", consumergroup="billing", topic="orders", partition="4"}
        values: 0+0x340
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", kafka_cluster="west", instance="b", consumergroup="billing", topic="orders", partition="3"}
        values: Inf+0x340
      - series: kafka_retention_group_lost_records_total{job="kre", kafka_cluster="west", instance="b", consumergroup="billing", topic="orders", partition="3"}
        values: 0+0x340
    promql_expr_test:
      - {eval_time: 95m, expr: 'ALERTS{consumergroup!="", alertstate="firing"}', exp_samples: []}
      - {eval_time: 290m, expr: 'sum(count_over_time(ALERTS{consumergroup!="", alertstate="firing"}[194m30s]))', exp_samples: [{labels: '{}', value: 195}]}
      - {eval_time: 292m, expr: 'ALERTS{consumergroup!=""}', exp_samples: []}
    alert_rule_test:
      - eval_time: 200m
        alertname: KafkaRetentionForecastUnknown
        exp_alerts:
          - exp_labels: {severity: info, job: kre, kafka_cluster: east, consumergroup: billing, topic: orders}
            exp_annotations:
              summary: A consumer group no longer has a forecast.
              description: "Group billing on topic orders (cluster east) has no forecast for 2 partitions. kafka_retention_forecasts_unknown counts the reasons, and /api/v1/forecasts on the exporter lists them per partition."
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionForecastUnknown.md

  - name: silent for a group that never had a forecast, a deleted group, a flapping forecast, and one replica without it
    interval: 1m
    input_series:
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="new", topic="orders", partition="3"}
        values: 0+0x180
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="gone", topic="orders", partition="3"}
        values: 0+0x80 stale
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="gone", topic="orders", partition="3"}
        values: Inf+0x80 stale
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="flapping", topic="orders"}
        values: 0+0x180
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="flapping", topic="orders"}
        values: Inf+0x80 stale _x9 Inf stale _x9 Inf stale _x9 Inf+0x60
      - series: kafka_retention_group_lost_records_total{job="kre", instance="a", consumergroup="two", topic="orders", partition="3"}
        values: 0+0x180
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="a", consumergroup="two", topic="orders", partition="3"}
        values: Inf+0x80 stale
      - series: kafka_retention_group_lost_records_total{job="kre", instance="b", consumergroup="two", topic="orders", partition="3"}
        values: 0+0x180
      - series: kafka_retention_group_loss_timestamp_seconds{job="kre", instance="b", consumergroup="two", topic="orders", partition="3"}
        values: Inf+0x180
    promql_expr_test:
      - {eval_time: 180m, expr: 'sum(count_over_time(ALERTS{consumergroup!="", alertstate="firing"}[180m]))', exp_samples: []}

  - name: a pair that waits for its first forecast adds no series
    interval: 1m
    input_series:
      - {series: 'kafka_retention_group_lost_records_total{consumergroup="new", topic="orders", partition="3"}', values: 0+0x3}
    promql_expr_test:
      - {eval_time: 2m, expr: 'pair:kafka_retention_forecast_absent:group', exp_samples: []}
