# An example of a rule of your own. It warns about a consumer group that has stopped reading, however far away a loss
# is. It works with every --metrics.detail, and needs no other rule. Change the name, the wait and the groups as you like.
groups:
  - name: stopped-consumer-groups
    rules:
      - alert: ConsumerGroupStopped
        expr: |
          max by (job, kafka_cluster, consumergroup, topic) (
            # The group has unread records. Add your retired groups to these names of Kafka's tools.
            kafka_retention_group_lag_records{
              consumergroup!~"(console|perf)-(consumer-[0-9]+|share-consumer)|test-group-[0-9]{13}"
            } > 0
            # It is not reading. A group that works off a backlog or waits for its next batch has another state.
            and ignoring (state) kafka_retention_group_state{state=~"empty|stalled|rebalancing|lost"}
            # A status marks a group that is not expected to read, such as one that has left the topic.
            unless ignoring (status) kafka_retention_group_status
          )
        for: 15m
        keep_firing_for: 5m # A restart of the exporter does not end the alert.
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.consumergroup }} is not reading topic {{ $labels.topic }}.
