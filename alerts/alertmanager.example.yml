# Example routing for the exporter's alerts, with or without --compact. Copy the routes
# under your root route, before your own, then add the inhibit rules, receivers and template.
# Add this to the target_matchers of your own inhibit rules, or one group's page may mute another's warnings:
#
#   - alertname !~ "KafkaRetention.+"
#
# To check the result:
#
#   amtool check-config alertmanager.example.yml
#   amtool config routes test --config.file=alertmanager.example.yml alertname=KafkaRetentionHalfUsed severity=warning

global:
  resolve_timeout: 5m

templates:
  - alertmanager.example.tmpl

route:
  receiver: chat
  group_by: [alertname, severity, kafka_cluster, namespace, env, region]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 4h
  routes:
    # This alert exists only for an inhibit rule.
    - matchers: [alertname = "KafkaRetentionHalfUsed", reason = "paged"]
      receiver: nobody
    # Info alerts go to a daily digest.
    - matchers: [alertname =~ "KafkaRetention.+", severity = "info"]
      receiver: digest
      group_by: [alertname, kafka_cluster]
      group_wait: 10m
      group_interval: 24h
      repeat_interval: 4d # Alertmanager forgets a notification after --data.retention, 120h by default
      routes:
        # That a rollback has become safe does not wait for the next day.
        - matchers: [alertname = "KafkaRetentionRaised"]
          group_interval: 1h
    # One page for each consumer group, whatever its topics and alert names. The rules have done the waiting, so a
    # change, such as a loss or the end of a page, is sent at once.
    - matchers: [alertname =~ "KafkaRetention.+", severity = "critical"]
      receiver: pager
      group_by: [kafka_cluster, namespace, env, region, consumergroup]
      group_interval: 30s
      repeat_interval: 1h
      routes:
        - matchers: [consumergroup =~ "billing-.*"]
          receiver: payments-pager
        # The label owner comes from the overrides file.
        - matchers: [owner = "payments"]
          receiver: payments-pager
        - matchers: [owner = "checkout"]
          receiver: pagerduty
        - matchers: [owner = "logistics"]
          receiver: opsgenie
        # These often have one cause.
        - matchers: [alertname =~ "KafkaRetention(ExporterDown|PollStale|ProtectDown)"]
          group_by: [kafka_cluster, namespace, env, region]
        # Other alerts without a group are grouped by name.
        - matchers: [consumergroup = ""]
          group_by: [kafka_cluster, namespace, env, region, alertname]
    # One chat message for all groups that cross a threshold together. group_wait covers the five
    # minutes between KafkaRetentionHalfUsed and the warning KafkaRetentionLossPredicted.
    # ConsumerGroupStopped is the optional rule in examples/prometheus.
    - matchers: [alertname =~ "KafkaRetention.+|ConsumerGroupStopped"]
      receiver: chat
      group_by: [kafka_cluster, namespace, env, region]
      group_wait: 6m
      group_interval: 10m
      routes:
        - matchers: [owner = "payments"]
          receiver: payments-chat
        - matchers: [consumergroup = ""]
          group_by: [kafka_cluster, namespace, env, region, alertname]
          group_wait: 30s

# Each equal list must name every label that distinguishes alerts, or one group or cluster would
# inhibit another. Labels missing on both sides count as equal. If your clusters or Prometheus
# servers differ by another target or external label, add it to every list.
inhibit_rules:
  # A page inhibits the warnings of its group, except those that another owner must see.
  - source_matchers: [alertname =~ "KafkaRetention.+", severity = "critical", consumergroup != ""]
    target_matchers: [alertname =~ "KafkaRetention.+", severity = "warning"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, owner]
  # After its page, a group catches up without a message to chat. Only the compact rules have this source.
  - source_matchers: [alertname = "KafkaRetentionHalfUsed", reason = "paged"]
    target_matchers: [alertname = "KafkaRetentionHalfUsed", severity = "warning"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, owner]
  - source_matchers: [alertname = "KafkaRetentionDiskFilling", severity = "critical"]
    target_matchers: [alertname = "KafkaRetentionDiskFilling", severity = "warning"]
    equal: [job, namespace, kafka_cluster, env, region, broker, dir]
  # A loss replaces its prediction.
  - source_matchers: [alertname = "KafkaRetentionRecordsLost"]
    target_matchers: [alertname =~ "KafkaRetention(LossPredicted|LossCertain)"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic, partition]
  # The page after a reset replaces the one from before it.
  - source_matchers: [alertname = "KafkaRetentionRecordsLost", reason = "skipped"]
    target_matchers: [alertname = "KafkaRetentionRecordsLost", reason = ""]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic]
  # While replicas disagree, or the earlier alert has not ended yet, a rollback is not called safe.
  - source_matchers: [alertname = "KafkaRetentionRaised", reason = "unsafe"]
    target_matchers: [alertname = "KafkaRetentionRaised", reason = "safe"]
    equal: [job, namespace, kafka_cluster, env, region, topic]

  # The rest is needed only without --compact.
  # The page comes with a warning, also if it has no group.
  - source_matchers: [alertname = "KafkaRetentionProtectFailing", severity = "critical"]
    target_matchers: [alertname = "KafkaRetentionProtectFailing", severity = "warning"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic, reason]
  # LossCertain implies LossPredicted.
  - source_matchers: [alertname = "KafkaRetentionLossCertain"]
    target_matchers: [alertname = "KafkaRetentionLossPredicted"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic, partition]
  # GroupStopped is more specific: it names the cause.
  - source_matchers: [alertname = "KafkaRetentionGroupStopped"]
    target_matchers: [alertname = "KafkaRetentionLossPredicted", severity = "warning"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic, partition]
  # These warnings say why the forecast is gone.
  - source_matchers: [alertname =~ "KafkaRetention(OffsetsExpired|ForecastMissing)"]
    target_matchers: [alertname = "KafkaRetentionForecastUnknown"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, topic]
  # An exporter outage would otherwise notify about every group.
  - source_matchers: [alertname =~ "KafkaRetention(ExporterDown|PollStale)"]
    target_matchers: [alertname = "KafkaRetentionForecastUnknown"]
    equal: [job, namespace, kafka_cluster, env, region]

receivers:
  - name: nobody
  # A webhook gets the alerts as JSON, with all labels and annotations. A resolved alert still has its last advice there.
  - name: pager
    webhook_configs:
      - url: http://127.0.0.1:9099/page
        send_resolved: true
  - name: payments-pager
    webhook_configs:
      - url: http://127.0.0.1:9099/payments
        send_resolved: true
  # For these two, set your key and delete the URL. Alertmanager then uses that of the service.
  - name: pagerduty
    pagerduty_configs:
      - url: http://127.0.0.1:9099/pagerduty
        routing_key: YOUR-INTEGRATION-KEY
        severity: critical
        description: '{{ template "kafka_retention.title" . }}'
        details:
          firing: '{{ template "kafka_retention.text" . }}'
          resolved: "" # The default would repeat the advice of the resolved alerts.
  - name: opsgenie
    opsgenie_configs:
      - api_url: http://127.0.0.1:9099/opsgenie/
        api_key: YOUR-API-KEY
        priority: P1
        update_alerts: true # Without it, an open alert would keep its first text after a loss.
        message: >-
          {{ define "kafka_retention.escape" }}{{ template "kafka_retention.escape_opsgenie" . }}{{ end -}}
          {{ template "kafka_retention.title" . }}
        description: '{{ template "kafka_retention.text" . }}'
  # The templates work with any receiver that has a text field. Any Kafka client can choose a group's name, so
  # these receivers escape it, replace the default fallback, which has raw labels, and turn off formatting.
  - name: chat
    slack_configs:
      - api_url: http://127.0.0.1:9099/chat
        channel: "#kafka"
        send_resolved: true
        title: &slack_title >-
          {{ define "kafka_retention.escape" }}{{ template "kafka_retention.escape_slack" . }}{{ end -}}
          {{ template "kafka_retention.title" . }}
        text: &slack_text >-
          {{ define "kafka_retention.escape" }}{{ template "kafka_retention.escape_slack" . }}{{ end -}}
          {{ template "kafka_retention.text" . }}
        fallback: *slack_title
        mrkdwn_in: [pretext]
  - name: payments-chat
    slack_configs:
      - api_url: http://127.0.0.1:9099/payments-chat
        channel: "#payments"
        send_resolved: true
        title: *slack_title
        text: *slack_text
        fallback: *slack_title
        mrkdwn_in: [pretext]
  - name: digest
    slack_configs:
      - api_url: http://127.0.0.1:9099/digest
        channel: "#kafka-digest"
        send_resolved: false
        title: *slack_title
        text: *slack_text
        fallback: *slack_title
        mrkdwn_in: [pretext]
