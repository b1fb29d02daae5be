# An example of a rule of your own. It warns about a consumer group that has stopped reading, however far away a loss
# is. It works with every --metrics.detail, and needs no other rule. Change the wait and the groups as you like.
# The example Alertmanager file knows the alert by its name.
groups:
  - name: stopped-consumer-groups
    rules:
      - alert: ConsumerGroupStopped
        expr: |
          max by (job, namespace, kafka_cluster, env, region, consumergroup, topic, partition) (
            # The group has unread records. Add your retired groups to these names of Kafka's tools.
            kafka_retention_group_lag_records{
              consumergroup!~"(console|perf)-(consumer-[0-9]+|share-consumer)|test-group-[0-9]{13}"
            } > 0
            # It is not reading. A group that works off a backlog or waits for its next batch has another state.
            and ignoring (state) kafka_retention_group_state{state=~"empty|stalled|rebalancing|lost"}
            # A status marks a group that is not expected to read, such as one that has left the topic.
            unless ignoring (status) kafka_retention_group_status
            # A commit lowers the lag, and begins the wait again. Below the log start, a deletion lowers it too.
            unless (
              resets(kafka_retention_group_lag_records[3m]) > 0
              unless ignoring (state) kafka_retention_group_state{state="lost"}
            )
          )
          # This adds the owner from the overrides file. The last operand keeps the groups that have none.
          * on (job, kafka_cluster, consumergroup, topic) group_left (owner)
            topk by (job, kafka_cluster, consumergroup, topic) (1,
              group by (job, kafka_cluster, consumergroup, topic, owner) (
                kafka_retention_verdict_alert{owner!=""}
                or on (job, kafka_cluster, consumergroup, topic) kafka_retention_group_lag_records
              )
            )
        for: 15m
        keep_firing_for: 5m # A restart of the exporter does not end the alert.
        labels:
          severity: warning
        annotations:
          summary: A consumer group has stopped reading.
          description: |-
            Group {{ reReplaceAll "[[:cntrl:]]" "?" $labels.consumergroup }} on topic {{ $labels.topic }}
            {{- with $labels.kafka_cluster }} (cluster {{ . }}){{ end }}.
            It has unread records and is not reading them. Start its consumers, or find out why they do not commit.
