# Routing for the alerts of this exporter. To be merged into your Alertmanager's configuration:
# routes under your own root route, the inhibit rules and the receivers as they are.
#
#   amtool check-config alertmanager.example.yml
#   amtool config routes test --config.file=alertmanager.example.yml alertname=KafkaRetentionHalfUsed severity=warning

global:
  resolve_timeout: 5m

templates:
  - alertmanager.example.tmpl

route:
  receiver: chat
  # One message for a group and topic with all its partitions; a repeat only every four hours.
  group_by: [alertname, severity, kafka_cluster, namespace, env, region, consumergroup, topic]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 4h
  routes:
    - matchers: [alertname =~ "KafkaRetention.+"]
      receiver: chat
      routes:
        # The label owner comes from the overrides of `kafka-retention-exporter rules`.
        - matchers: [owner = "payments", severity = "critical"]
          receiver: payments-pager
        - matchers: [owner = "payments"]
          receiver: payments-chat
        # Whoever owns a group by its name can be routed without an override, too.
        - matchers: [consumergroup =~ "billing-.*", severity = "critical"]
          receiver: payments-pager
        - matchers: [severity = "critical"]
          receiver: pager
          repeat_interval: 1h
        # What is worth reading, and never worth a message by itself.
        - matchers: [severity = "info"]
          receiver: digest
          group_by: [alertname, kafka_cluster]
          group_wait: 10m
          group_interval: 24h
          repeat_interval: 7d

# A label that is missing on both sides counts as equal. So each rule names every label by which
# its alerts differ, and none mutes what is about another group, topic, partition or cluster. Where clusters are told
# apart by another label of their targets than these, or several Prometheus servers send here that differ by an
# external label, add it to each list.
inhibit_rules:
  # The same alert, more severe.
  - source_matchers: [severity = "critical", alertname =~ "KafkaRetention(LossPredicted|DiskFilling)"]
    target_matchers: [severity = "warning", alertname =~ "KafkaRetention(LossPredicted|DiskFilling)"]
    equal: [alertname, job, namespace, kafka_cluster, env, region, consumergroup, topic, partition, broker, dir]
  # What is certain was predicted.
  - source_matchers: [alertname = "KafkaRetentionLossCertain"]
    target_matchers: [alertname = "KafkaRetentionLossPredicted"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic, partition]
  # A group that has lost records and is behind again is paged for once: that it goes on is no news.
  - source_matchers: [alertname = "KafkaRetentionRecordsLost"]
    target_matchers: [alertname =~ "KafkaRetention(LossPredicted|LossCertain)"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic, partition]
  # Why the group loses is better news than that it will.
  - source_matchers: [alertname = "KafkaRetentionGroupStopped"]
    target_matchers: [alertname = "KafkaRetentionLossPredicted", severity = "warning"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic, partition]
  # A page about a pair says all that its warnings say.
  - source_matchers: [severity = "critical", alertname =~ "KafkaRetention(LossPredicted|LossCertain|RecordsLost)"]
    target_matchers: [severity = "warning", alertname =~ "KafkaRetention(HalfUsed|GroupStopped)"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic, partition]
  # These warnings say why the forecast is gone.
  - source_matchers: [alertname =~ "KafkaRetention(OffsetsExpired|ForecastMissing)"]
    target_matchers: [alertname = "KafkaRetentionForecastUnknown"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic]
  # Without the exporter or its polls, forecasts are missing by the hundred.
  - source_matchers: [alertname =~ "KafkaRetention(ExporterDown|PollStale)"]
    target_matchers: [alertname = "KafkaRetentionForecastUnknown"]
    equal: [job, namespace, kafka_cluster, env, region]

receivers:
  # A webhook gets the alerts as JSON, with all labels and annotations.
  - name: pager
    webhook_configs:
      - url: http://127.0.0.1:9099/page
        send_resolved: true
  - name: payments-pager
    webhook_configs:
      - url: http://127.0.0.1:9099/payments
        send_resolved: true
  # Anything with a text field takes the templates; Slack is the example.
  - name: chat
    slack_configs:
      - api_url: http://127.0.0.1:9099/chat
        channel: "#kafka"
        send_resolved: true
        title: '{{ template "kafka_retention.title" . }}'
        text: '{{ template "kafka_retention.text" . }}'
  - name: payments-chat
    slack_configs:
      - api_url: http://127.0.0.1:9099/payments-chat
        channel: "#payments"
        send_resolved: true
        title: '{{ template "kafka_retention.title" . }}'
        text: '{{ template "kafka_retention.text" . }}'
  - name: digest
    slack_configs:
      - api_url: http://127.0.0.1:9099/digest
        channel: "#kafka-digest"
        send_resolved: false
        title: '{{ template "kafka_retention.title" . }}'
        text: '{{ template "kafka_retention.text" . }}'
