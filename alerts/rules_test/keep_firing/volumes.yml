# KafkaRetentionDiskFilling
evaluation_interval: 1m
tests:
  - name: a filling volume warns at 24 h, pages at 4 h, and is silent when retention keeps up
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", instance="a", severity="warning"}', values: 86400+0x160}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", instance="a", severity="critical"}', values: 14400+0x160}
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", instance="a", broker="1", dir="/data"}
        values: 87600+0x40
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", instance="a", broker="2", dir="/data"}
        values: Inf+0x40
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", instance="a", broker="3", dir="/data"}
        values: 15000+0x40
    promql_expr_test:
      # Broker 1 has 24 h left at 20 m, broker 3 has 4 h left at 10 m.
      - {eval_time: 30m, expr: 'ALERTS{alertstate="firing", broker=~"1|2"}', exp_samples: []}
      - eval_time: 31m
        expr: ALERTS{broker=~"1|2"}
        exp_samples:
          - labels: ALERTS{alertname="KafkaRetentionDiskFilling", alertstate="firing", severity="warning", job="kre", broker="1", dir="/data"}
            value: 1
      - {eval_time: 15m, expr: 'ALERTS{alertstate="firing", severity="critical", broker!=""}', exp_samples: []}
      - {eval_time: 16m, expr: 'count(ALERTS{alertstate="firing", severity="critical", broker="3"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: a volume's estimate that flaps or has a gap is one alert, and freed space resolves it
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", kafka_cluster="east", instance="a", severity="warning"}', values: 86400+0x160}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", kafka_cluster="east", instance="a", severity="critical"}', values: 14400+0x160}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", kafka_cluster="east", instance="b", severity="warning"}', values: 86400+0x160}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", kafka_cluster="east", instance="b", severity="critical"}', values: 14400+0x160}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", kafka_cluster="west", instance="c", severity="warning"}', values: 86400+0x160}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", kafka_cluster="west", instance="c", severity="critical"}', values: 14400+0x160}
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", kafka_cluster="east", instance="a", broker="1", dir="/data"}
        values: 7200+0x20 Inf Inf 7200 Inf stale _x5 7200+0x5 Inf+0x60
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", kafka_cluster="east", instance="b", broker="1", dir="/data"}
        values: 7300+0x20 Inf Inf 7300 Inf stale _x5 7300+0x5 Inf+0x60
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", kafka_cluster="west", instance="c", broker="1", dir="/data"}
        values: Inf 7200 Inf 7200 Inf Inf+0x60
    promql_expr_test:
      - {eval_time: 50m, expr: 'sum(count_over_time(ALERTS{alertstate="firing", severity="critical", kafka_cluster="east"}[45m30s]))', exp_samples: [{labels: '{}', value: 46}]}
      - {eval_time: 53m, expr: 'ALERTS{broker!=""}', exp_samples: []}
    alert_rule_test:
      - eval_time: 8m
        alertname: KafkaRetentionDiskFilling
        exp_alerts:
          - exp_labels: {severity: critical, job: kre, kafka_cluster: east, broker: "1", dir: /data}

  - name: a full volume keeps firing after it goes offline; one with free space resolves
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", instance="a", severity="warning"}', values: 86400+0x160}
      - {series: 'kafka_retention_verdict_threshold_seconds{job="kre", instance="a", severity="critical"}', values: 14400+0x160}
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", instance="a", broker="1", dir="/data"}
        values: 3600+0x58 stale
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", instance="a", broker="2", dir="/data"}
        values: 3600+0x58 stale _x60 Inf+0x90
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", instance="a", broker="3", dir="/data"} # fills while the alert is pending
        values: Inf+0x57 3600 stale
      - series: kafka_retention_volume_full_timestamp_seconds{job="kre", instance="a", broker="4", dir="/old"} # a healthy volume that is removed
        values: Inf+0x58 stale
    promql_expr_test:
      - eval_time: 110m
        expr: count by (broker) (ALERTS{alertname="KafkaRetentionDiskFilling", alertstate="firing", severity="critical"})
        exp_samples: [{labels: '{broker="1"}', value: 1}, {labels: '{broker="2"}', value: 1}, {labels: '{broker="3"}', value: 1}]
      - eval_time: 150m
        expr: count by (broker) (ALERTS{alertname="KafkaRetentionDiskFilling", alertstate="firing", severity="critical"})
        exp_samples: [{labels: '{broker="1"}', value: 1}, {labels: '{broker="3"}', value: 1}]
