# Topics and volumes.
rule_files: [../rules.yml]
evaluation_interval: 1m
tests:
  - name: a filling volume warns at 24 h, pages at 4 h, and is silent when retention keeps up
    interval: 1m
    input_series:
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
            exp_annotations:
              summary: A broker's volume will fill up before retention frees space.
              description: "Broker 1 (cluster east), directory /data: the volume is full in 1h 52m 0s, before retention frees enough space. The broker then takes the directory and all its replicas offline. To buy time, check the lag on the largest topics, then lower their retention; see the runbook."
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionDiskFilling.md

  - name: a full volume keeps firing after it goes offline; one with free space resolves
    interval: 1m
    input_series:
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

  - name: a finding fires after fifteen minutes, once for two replicas, and resolves
    interval: 1m
    input_series:
      - series: kafka_retention_topic_finding{job="kre", kafka_cluster="east", instance="a", topic="orders", finding="inert_retention"}
        values: 1+0x30 stale _x5 1+0x5 stale
      - series: kafka_retention_topic_finding{job="kre", kafka_cluster="east", instance="b", topic="orders", finding="inert_retention"}
        values: 1+0x30 stale _x5 1+0x5 stale
      - series: kafka_retention_topic_finding{job="kre", kafka_cluster="west", instance="c", topic="orders", finding="inert_retention"}
        values: 1 stale 1 stale 1 stale 1 stale
      - series: kafka_retention_topic_retention_seconds{job="kre", kafka_cluster="east", instance="a", topic="orders"}
        values: Inf+0x60
    promql_expr_test:
      - {eval_time: 14m, expr: 'ALERTS{alertstate="firing", topic!=""}', exp_samples: []}
      - {eval_time: 57m, expr: 'sum(count_over_time(ALERTS{alertname="KafkaRetentionTopicFinding", alertstate="firing"}[42m30s]))', exp_samples: [{labels: '{}', value: 43}]}
      - {eval_time: 58m, expr: 'ALERTS{topic!=""}', exp_samples: []}
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionTopicFinding
        exp_alerts:
          - exp_labels: {severity: info, job: kre, kafka_cluster: east, topic: orders, finding: inert_retention}
            exp_annotations:
              summary: A topic's retention may not work as intended.
              description: Topic orders (cluster east) has the finding inert_retention. See /api/v1/check on the exporter for the evidence, and the runbook for the fix.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionTopicFinding.md

  - name: findings that healthy topics have are silent
    interval: 1m
    input_series:
      - {series: 'kafka_retention_topic_finding{instance="a", topic="orders", finding="broker_default"}', values: 1+0x20}
      - {series: 'kafka_retention_topic_finding{instance="a", topic="orders", finding="broker_unverified"}', values: 1+0x20}
      - {series: 'kafka_retention_topic_finding{instance="a", topic="orders", finding="uncovered"}', values: 1+0x20}
    promql_expr_test:
      - {eval_time: 20m, expr: 'ALERTS{topic!=""}', exp_samples: []}

  - name: the summary's series for a finding on many topics
    interval: 5m
    input_series:
      - {series: 'kafka_retention_topic_finding{kafka_cluster="east", finding="retention_short"}', values: 1+0x3}
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionTopicFinding
        exp_alerts:
          - exp_labels: {severity: info, kafka_cluster: east, finding: retention_short}
            exp_annotations:
              summary: A topic's retention may not work as intended.
              description: Many topics (cluster east) have the finding retention_short. See /api/v1/check on the exporter for the evidence, and the runbook for the fix.
              runbook_url: http://localhost:10059/runbooks/KafkaRetentionTopicFinding.md
