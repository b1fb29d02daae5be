# Example routing for the exporter's alerts. docs/guide/first-day.md says how to merge it into your own file,
# and docs/reference/notifications.md has receivers for PagerDuty and Opsgenie.
templates:
  - alertmanager.example.tmpl

route:
  receiver: chat
  group_by: [alertname, severity, kafka_cluster, namespace, env, region]
  group_wait: 30s
  routes:
    # Info alerts go to a daily digest.
    - matchers: [alertname =~ "KafkaRetention.+", severity = "info"]
      receiver: digest
      group_by: [alertname, kafka_cluster]
      group_wait: 10m
      group_interval: 24h
      repeat_interval: 4d # Alertmanager forgets a notification after five days.
      routes:
        # That a rollback has become safe does not wait for the next day.
        - matchers: [alertname = "KafkaRetentionRaised"]
          group_interval: 1h
    # This cluster never pages, not even if its exporter is down.
    - matchers: [alertname =~ "KafkaRetention.+", severity = "critical", kafka_cluster = "staging"]
      receiver: chat
    # All pages of a consumer group are one incident.
    - matchers: [alertname =~ "KafkaRetention.+", severity = "critical"]
      receiver: pager
      group_by: [kafka_cluster, namespace, env, region, consumergroup]
      group_wait: 30s
      group_interval: 90s # With a minute or less, the ends of two alerts can be sent again and again.
      repeat_interval: 1h
      routes:
        - matchers: [owner = "payments"]
          receiver: payments-pager
        # These often have one cause. Other alerts without a group are one incident for each name.
        - matchers: [alertname =~ "KafkaRetention(ExporterDown|PollStale|ProtectDown)"]
          group_by: [kafka_cluster, namespace, env, region]
        - matchers: [consumergroup = ""]
          group_by: [kafka_cluster, namespace, env, region, alertname]
    # Groups that warn together share one chat message.
    - matchers: [alertname =~ "KafkaRetention.+"]
      receiver: chat
      group_by: [kafka_cluster, namespace, env, region]
      group_wait: 6m # KafkaRetentionLossPredicted waits five minutes longer than KafkaRetentionHalfUsed.
      group_interval: 10m
      repeat_interval: 4h
      routes:
        - matchers: [owner = "payments"]
          receiver: payments-chat
        - matchers: [consumergroup = ""]
          group_by: [kafka_cluster, namespace, env, region, alertname]
          group_wait: 30s
        # Every other owner gets its warnings in the Slack channel of its name.
        - matchers: [owner != ""]
          receiver: owner-chat
          group_by: [kafka_cluster, namespace, env, region, owner]

# If your clusters differ by another label, add it to each equal list, or one cluster will inhibit another.
inhibit_rules:
  # A page replaces the warnings and info alerts of its group, except those that another owner must see.
  - source_matchers: [alertname =~ "KafkaRetention.+", severity = "critical", consumergroup != ""]
    target_matchers: [alertname =~ "KafkaRetention.+", severity =~ "warning|info"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, owner]
  # A loss replaces its prediction, and either replaces the warning about the lag.
  - source_matchers: [alertname = "KafkaRetentionRecordsLost"]
    target_matchers: [alertname =~ "KafkaRetention(LossPredicted|HalfUsed)"]
    equal: &topic [job, namespace, kafka_cluster, env, region, consumergroup, topic]
  - source_matchers: [alertname = "KafkaRetentionLossPredicted", severity = "warning"]
    target_matchers: [alertname =~ "KafkaRetention(HalfUsed|MaxLagExceeded)"]
    equal: *topic
  # The alerts about several topics each have another value in the label topic.
  - source_matchers:
      - alertname =~ "KafkaRetention(RecordsLost|LossPredicted)"
      - severity = "warning"
      - topic =~ "[(]several.*"
    target_matchers: [alertname = "KafkaRetentionHalfUsed"]
    equal: [job, namespace, kafka_cluster, env, region, consumergroup, owner]
  # An alert gets a new reason when its advice changes, and then replaces the earlier one.
  - source_matchers: [alertname = "KafkaRetentionLossPredicted", reason =~ "offsets_expired|needs_reset"]
    target_matchers: [alertname = "KafkaRetentionLossPredicted", reason = ""]
    equal: *topic
  - source_matchers: [alertname = "KafkaRetentionRecordsLost", reason = "skipped"]
    target_matchers: [alertname = "KafkaRetentionRecordsLost", reason = ""]
    equal: *topic
  - source_matchers: [alertname = "KafkaRetentionRaised", reason = "unsafe"]
    target_matchers: [alertname = "KafkaRetentionRaised", reason = "safe"]
    equal: *topic
  # An exporter that may describe no topic has both warnings.
  - source_matchers: [alertname = "KafkaRetentionNothingWatched"]
    target_matchers: [alertname = "KafkaRetentionSetupBroken", reason = "topics_hidden"]
    equal: [job, namespace, kafka_cluster, env, region]
  # The page about a volume replaces its warning.
  - source_matchers: [alertname = "KafkaRetentionDiskFilling", severity = "critical"]
    target_matchers: [alertname = "KafkaRetentionDiskFilling", severity = "warning"]
    equal: [job, namespace, kafka_cluster, env, region, broker, dir]

receivers:
  - name: pager
    webhook_configs:
      - url: http://127.0.0.1:9099/page
  - name: payments-pager
    webhook_configs:
      - url: http://127.0.0.1:9099/payments
  - name: chat
    slack_configs:
      - api_url: http://127.0.0.1:9099/chat
        channel: "#kafka"
        send_resolved: true
        # Any Kafka client can choose a group's name, so these fields escape it and turn off formatting.
        <<: &slack_message
          title: &slack_title >-
            {{ define "kafka_retention.escape" }}{{ template "kafka_retention.escape_slack" . }}{{ end -}}
            {{ template "kafka_retention.title" . }}
          text: >-
            {{ define "kafka_retention.escape" }}{{ template "kafka_retention.escape_slack" . }}{{ end -}}
            {{ template "kafka_retention.text" . }}
          fallback: *slack_title
          mrkdwn_in: [pretext]
  - name: payments-chat
    slack_configs:
      - api_url: http://127.0.0.1:9099/payments-chat
        channel: "#payments"
        send_resolved: true
        <<: *slack_message
  - name: owner-chat
    slack_configs:
      - api_url: http://127.0.0.1:9099/chat
        # An owner that cannot be the name of a channel gets the default channel.
        channel: '#{{ if match "^[a-z0-9_-]{1,80}$" .GroupLabels.owner }}{{ .GroupLabels.owner }}{{ else }}kafka{{ end }}'
        send_resolved: true
        <<: *slack_message
  - name: digest
    slack_configs:
      - api_url: http://127.0.0.1:9099/digest
        channel: "#kafka-digest"
        <<: *slack_message
