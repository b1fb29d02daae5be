# Made by: kafka-retention-exporter rules. Change thresholds by its flags, not here.
# Needs Prometheus 2.42 or newer (keep_firing_for).
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: kafka-retention-exporter
  labels:
    app.kubernetes.io/name: kafka-retention-exporter
spec:
  groups:
    - name: kafka-retention-exporter
      rules:
        - alert: KafkaRetentionExporterDown
          expr: |-
            0 * max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_up[1d]))
              unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_up)
            or
            0 * max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_sidecar_up[1d]))
              unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_sidecar_up)
              and max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_broker_up) == 1
              unless ignoring (broker) max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_up == 1 unless ignoring (broker) kafka_retention_sidecar_up)
            or
            absent(last_over_time(kafka_retention_up[1d])) == 1
          for: 5m
          keep_firing_for: 5m
          labels:
            severity: critical
          annotations:
            description: '{{ with $labels.job }}Job {{ . }}{{ else }}Prometheus{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} scrapes no kafka-retention-exporter{{ with $labels.broker }} beside broker {{ . }}{{ end }} that answers. Until one is back nobody is told when consumer groups lose records{{ with $labels.broker }} of partitions that this broker leads{{ end }}, and alerts that fire go by what was last seen.'
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionExporterDown.md
            summary: An exporter of Kafka retention is missing, and no other one watches in its place.
        - alert: KafkaRetentionPollStale
          expr: |-
            time() - max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_last_poll_timestamp_seconds) > 300
              unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_up) == 1
            or
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_up) == 0
              unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_last_poll_timestamp_seconds)
            or
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_sidecar_up) == 0
              and max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_broker_up) == 1
              unless ignoring (broker) max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_up == 1 unless ignoring (broker) kafka_retention_sidecar_up)
          for: 5m
          keep_firing_for: 5m
          labels:
            severity: critical
          annotations:
            description: The exporter{{ with $labels.broker }} beside broker {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} {{ if $labels.broker }}does not reach the cluster, and no other one watches the partitions that this broker leads{{ else if gt $value 0.0 }}last read the cluster {{ $value | printf "%.0f" | humanizeDuration }} ago{{ else }}has not read the cluster since it started{{ end }}. Its forecasts are withdrawn as they become stale; nobody is told when consumer groups lose records.
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionPollStale.md
            summary: The exporter answers, but does not reach the Kafka cluster.
        - alert: KafkaRetentionNothingWatched
          expr: |-
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, kind) (kafka_retention_groups{kind="watched"}) == 0
              unless count without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, consumergroup, topic, partition) (kafka_retention_group_lost_records_total)
          for: 15m
          keep_firing_for: 15m
          labels:
            severity: warning
          annotations:
            description: 'The exporter{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} watches no consumer group: there are none, its filters let none through, or it may not describe them. As long as that is so, nobody is told when one loses records.'
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionNothingWatched.md
            summary: The exporter reaches the Kafka cluster, and sees no consumer group to watch.
        - alert: KafkaRetentionStateFileNotWritten
          expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_state_file_write_failing) == 1
          for: 15m
          keep_firing_for: 5m
          labels:
            severity: warning
          annotations:
            description: An exporter{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} cannot write its state file; its log names the cause. A restart would lose the loss counts and history collected since the last write.
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionStateFileNotWritten.md
            summary: The exporter cannot write its state file.
        - alert: KafkaRetentionClustersMixed
          expr: count by (job, kafka_cluster) (count by (job, kafka_cluster, cluster_id) (kafka_retention_cluster_info)) > 1
          for: 10m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            description: Job {{ $labels.job }} shows {{ $value }} Kafka clusters {{ with $labels.kafka_cluster }}that are all called {{ . }}{{ else }}without the label kafka_cluster{{ end }}. Alerts do not say which of them they are about, one cluster's may mute another's, and without any label that differs groups of one name are taken for one. Give each cluster's targets a kafka_cluster of its own in the scrape configuration.
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionClustersMixed.md
            summary: Exporters of several Kafka clusters cannot be told apart.
        - alert: KafkaRetentionAuditViolated
          expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (increase(kafka_retention_audit_floor_violations_total{cause="unexplained"}[1h])) > 0
          keep_firing_for: 1h
          labels:
            severity: warning
          annotations:
            description: The exporter{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} had promised that records would not be deleted before an instant, and they were. None of the causes that the promise excepts was seen. Do not rely on floors until this is understood; the runbook says what to collect.
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionAuditViolated.md
            summary: A promised floor was broken, and no known cause explains it.
    - name: kafka-retention-loss
      rules:
        - record: topic:kafka_retention_topic_retention_seconds:min
          expr: |-
            min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_topic_retention_seconds)
            or
            min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_topic_retention_seconds[15m]))
        - record: partition:kafka_retention_partition_effective_retention_seconds:max
          expr: |-
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_partition_effective_retention_seconds)
            or
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_partition_effective_retention_seconds[15m]))
        - record: pair:kafka_retention_group_unsubscribed:max
          expr: |-
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_unsubscribed)
            or
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_group_unsubscribed[15m]))
              unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, state) (kafka_retention_group_state{state!~"empty|lost"})
        - record: pair:kafka_retention_group_retired:max
          expr: |-
            max without (status) (
              max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_group_status{status=~"abandoned|left"}[15m]))
                unless ignoring (status) max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_lost_records_total unless ignoring (status) kafka_retention_group_status{status=~"abandoned|left"})
            )
            or
            pair:kafka_retention_group_unsubscribed:max
        - record: pair:kafka_retention_group_lost:max
          expr: |-
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, state) (kafka_retention_group_state{state="lost"})
              unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, state) (kafka_retention_group_state{state!="lost"})
        - record: pair:kafka_retention_group_lost_records:max
          expr: |-
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_lost_records_total)
              unless pair:kafka_retention_group_unsubscribed:max
        - record: pair:kafka_retention_group_time_to_loss_seconds:min
          expr: |-
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) ((kafka_retention_group_loss_timestamp_seconds or last_over_time(kafka_retention_group_loss_timestamp_seconds[2m])) unless ignoring (state) kafka_retention_group_state{state="lost"}) - time(), 0)
              unless pair:kafka_retention_group_lost:max
              unless pair:kafka_retention_group_retired:max
        - record: pair:kafka_retention_group_time_to_latest_loss_seconds:min
          expr: |-
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) ((kafka_retention_group_loss_latest_timestamp_seconds or last_over_time(kafka_retention_group_loss_latest_timestamp_seconds[2m])) unless ignoring (state) kafka_retention_group_state{state="lost"}) - time(), 0)
              unless pair:kafka_retention_group_lost:max
              unless pair:kafka_retention_group_retired:max
        - record: pair:kafka_retention_group_stopped_time_to_loss_seconds:min
          expr: |-
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) ((kafka_retention_group_stopped_loss_timestamp_seconds or last_over_time(kafka_retention_group_stopped_loss_timestamp_seconds[2m])) unless ignoring (state) kafka_retention_group_state{state="lost"}) - time(), 0)
              unless pair:kafka_retention_group_lost:max
              unless pair:kafka_retention_group_retired:max
              and max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, state) (kafka_retention_group_state{state=~"stalled|empty"})
              and max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_lag_records) > 0
        - record: pair:kafka_retention_group_batch:max
          expr: |-
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, state) (kafka_retention_group_state{state="batch"})
              unless min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_loss_timestamp_seconds) < Inf
            or
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, state) (last_over_time(kafka_retention_group_state{state="batch"}[15m]))
              unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, state) (kafka_retention_group_state)
        - record: pair:kafka_retention_group_retention_used_ratio:max
          expr: |-
            (
              max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_retention_used_ratio)
              or
              max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_group_retention_used_ratio[15m]))
            )
            unless pair:kafka_retention_group_retired:max
            unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_group_lag_records[15m])) == 0
        - alert: KafkaRetentionRecordsLost
          expr: |-
            pair:kafka_retention_group_lost_records:max
            and (
              max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_group_last_lost_timestamp_seconds[15m])) > time() - 900
                unless pair:kafka_retention_group_retired:max
              or
              pair:kafka_retention_group_lost:max
                and max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_group_last_lost_timestamp_seconds[15m])) > time() - 86400
                unless pair:kafka_retention_group_retired:max
              or
              pair:kafka_retention_group_lost:max
                and ignoring (alertname, alertstate, severity, owner) last_over_time(ALERTS{alertname="KafkaRetentionRecordsLost", severity="critical", alertstate="firing"}[24h])
            )
          keep_firing_for: 15m
          labels:
            severity: critical
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              {{- $unread := printf "max(kafka_retention_group_lag_records{%s})" $pair | query -}}
              {{- $lead := printf "max(kafka_retention_group_retention_used_ratio{%s}) - clamp_min(time() - min(kafka_retention_group_next_record_timestamp_seconds{%s}), 0) / min(kafka_retention_topic_retention_seconds{%s})" $pair $pair $topic | query -}}
              {{- $start := printf "max(kafka_retention_partition_log_start_offset{%s,partition=%q})" $topic $labels.partition | query -}}
              {{- $position := printf "min(kafka_retention_group_committed_offset{%s})" $pair | query -}}
              {{- $lately := printf "max(kafka_retention_group_lost_records_total{%s} - min_over_time(kafka_retention_group_lost_records_total{%s}[1d])) > 0" $pair $pair | query -}}
              {{- $lost := printf "max(pair:kafka_retention_group_lost:max{%s})" $pair | query -}}
              {{- $below := false }}{{ if and $start $position }}{{ $below = lt ($position | first | value) ($start | first | value) }}{{ end -}}
              Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.partition }}, partition {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} has lost records: {{ if $lately }}{{ if lt ($lately | first | value) $value }}in the last day {{ end }}{{ $lately | first | value | printf "%.0f" }}{{ else if gt $value 0.0 }}in all {{ printf "%.0f" $value }}{{ else }}some{{ end }} offsets were deleted before it read them, by {{ if and $age $size $lead }}{{ if gt ($lead | first | value) 0.001 }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), now nearer than retention.ms ({{ $age | first | value | humanizeDuration }}),{{ else }}retention.ms ({{ $age | first | value | humanizeDuration }}), now nearer than retention.bytes ({{ $size | first | value | humanize1024 }}B a partition),{{ end }}{{ else }}{{ if and $age $size }}retention.ms ({{ $age | first | value | humanizeDuration }}) or retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), whichever comes first,{{ else if $age }}retention.ms ({{ $age | first | value | humanizeDuration }}){{ else if $size }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition){{ else }}retention{{ end }}{{ end }} or by request.{{ if $below }} It stands at offset {{ $position | first | value | printf "%.0f" }}, and the log starts at {{ $start | first | value | printf "%.0f" }}: restarted with auto.offset.reset=earliest it reads on from there, with latest it skips {{ if $unread }}{{ if eq ($unread | first | value) 1.0 }}at most {{ end }}{{ $unread | first | value | printf "%.0f" }}{{ else }}its{{ end }} unread records{{ if $unread }}{{ if eq ($unread | first | value) 1.0 }} (it may be the marker of a transaction){{ end }}{{ end }} as well.{{ else if and $start $position }} It has moved on since, to offset {{ $position | first | value | printf "%.0f" }}. If auto.offset.reset=latest took it there, it has also skipped records that are still in the log: the status page and /api/v1/losses have the range and the command that rewinds to it.{{ end }}{{ $ageWas := 0.0 }}{{ $sizeWas := 0.0 }}{{ if not $differ }}{{ if $age }}{{ $ageWas = printf "max(max_over_time(topic:kafka_retention_topic_retention_seconds:min{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $size }}{{ $sizeWas = printf "max(max_over_time(kafka_retention_topic_retention_bytes{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $age }}{{ if gt $ageWas ($age | first | value) }} retention.ms was lowered from {{ if lt $ageWas 1e11 }}{{ $ageWas | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age | first | value | humanizeDuration }} within the last day.{{ end }}{{ end }}{{ if $size }}{{ if gt $sizeWas ($size | first | value) }} retention.bytes was lowered from {{ if lt $sizeWas 1e18 }}{{ $sizeWas | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size | first | value | humanize1024 }}B within the last day.{{ end }}{{ end }}{{ end }}
              {{ if and $age (printf "min(kafka_retention_group_next_record_timestamp_seconds{%s}) < 1e7 and vector(time()) > 1e8" $pair | query) }}The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config retention.ms=-1,message.timestamp.type=LogAppendTime{{ else if $differ }}To buy time, raise the limits as the runbook says: the brokers' defaults differ, and what is more for one may be less for another.{{ else }}To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config {{ if $age }}retention.ms={{ printf "1000 * clamp_min(min(kafka_retention_topic_retention_seconds{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $ageWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if and $age $size }},{{ end }}{{ if $size }}retention.bytes={{ printf "clamp_min(min(kafka_retention_topic_retention_bytes{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $sizeWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if not (or $age $size) }}retention.ms=<twice what it is>{{ end }}{{ end }}{{ if $below }}
              To go on from the log start, with the group stopped: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group '{{ reReplaceAll "'" "'\\''" $labels.consumergroup }}' --topic {{ $labels.topic }}:{{ $labels.partition }} --reset-offsets --to-earliest --execute{{ else if and $lost (not $labels.partition) }}
              To go on from the log start, reset only the partitions that stand below it: a reset of the whole topic would take the others back as well. The runbook shows how to find them.{{ end }}
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionRecordsLost.md
            summary: Retention has deleted records that the consumer group had not read.
        - alert: KafkaRetentionLossCertain
          expr: |-
            (
              pair:kafka_retention_group_time_to_latest_loss_seconds:min < 14400
                unless pair:kafka_retention_group_time_to_latest_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min / 6
                unless pair:kafka_retention_group_time_to_latest_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max / 6
              or
              pair:kafka_retention_group_time_to_latest_loss_seconds:min < 14400 * 1.3
                unless pair:kafka_retention_group_time_to_latest_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min * 1.3 / 6
                unless pair:kafka_retention_group_time_to_latest_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max * 1.3 / 6
                and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionLossCertain", severity="critical", alertstate="firing"}
            )
            unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_lag_records) == 1
          for: 2m
          keep_firing_for: 15m
          labels:
            severity: critical
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              {{- $unread := printf "max(kafka_retention_group_lag_records{%s})" $pair | query -}}
              {{- $lead := printf "max(kafka_retention_group_retention_used_ratio{%s}) - clamp_min(time() - min(kafka_retention_group_next_record_timestamp_seconds{%s}), 0) / min(kafka_retention_topic_retention_seconds{%s})" $pair $pair $topic | query -}}
              Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.partition }}, partition {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} is losing the race against retention. {{ if lt $value 1.0 }}At the next retention pass{{ else }}Within {{ $value | printf "%.0f" | humanizeDuration }}{{ end }} {{ if and $age $size $lead }}{{ if gt ($lead | first | value) 0.001 }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), now nearer than retention.ms ({{ $age | first | value | humanizeDuration }}),{{ else }}retention.ms ({{ $age | first | value | humanizeDuration }}), now nearer than retention.bytes ({{ $size | first | value | humanize1024 }}B a partition),{{ end }}{{ else }}{{ if and $age $size }}retention.ms ({{ $age | first | value | humanizeDuration }}) or retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), whichever comes first,{{ else if $age }}retention.ms ({{ $age | first | value | humanizeDuration }}){{ else if $size }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition){{ else }}retention{{ end }}{{ end }} begins to delete what it has not read; at stake are {{ if $unread }}{{ if eq ($unread | first | value) 1.0 }}at most {{ end }}{{ $unread | first | value | printf "%.0f" }}{{ else }}its{{ end }} unread records{{ if $unread }}{{ if eq ($unread | first | value) 1.0 }} (it may be the marker of a transaction){{ end }}{{ end }}.{{ $ageWas := 0.0 }}{{ $sizeWas := 0.0 }}{{ if not $differ }}{{ if $age }}{{ $ageWas = printf "max(max_over_time(topic:kafka_retention_topic_retention_seconds:min{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $size }}{{ $sizeWas = printf "max(max_over_time(kafka_retention_topic_retention_bytes{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $age }}{{ if gt $ageWas ($age | first | value) }} retention.ms was lowered from {{ if lt $ageWas 1e11 }}{{ $ageWas | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age | first | value | humanizeDuration }} within the last day.{{ end }}{{ end }}{{ if $size }}{{ if gt $sizeWas ($size | first | value) }} retention.bytes was lowered from {{ if lt $sizeWas 1e18 }}{{ $sizeWas | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size | first | value | humanize1024 }}B within the last day.{{ end }}{{ end }}{{ end }}
              {{ if and $age (printf "min(kafka_retention_group_next_record_timestamp_seconds{%s}) < 1e7 and vector(time()) > 1e8" $pair | query) }}The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config retention.ms=-1,message.timestamp.type=LogAppendTime{{ else if $differ }}To buy time, raise the limits as the runbook says: the brokers' defaults differ, and what is more for one may be less for another.{{ else }}To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config {{ if $age }}retention.ms={{ printf "1000 * clamp_min(min(kafka_retention_topic_retention_seconds{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $ageWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if and $age $size }},{{ end }}{{ if $size }}retention.bytes={{ printf "clamp_min(min(kafka_retention_topic_retention_bytes{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $sizeWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if not (or $age $size) }}retention.ms=<twice what it is>{{ end }}{{ end }}
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionLossCertain.md
            summary: Consumer group is about to lose records to retention, even by the latest estimate.
        - alert: KafkaRetentionLossPredicted
          expr: |-
            (
              pair:kafka_retention_group_time_to_loss_seconds:min < 14400
                unless pair:kafka_retention_group_time_to_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min / 6
                unless pair:kafka_retention_group_time_to_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max / 6
              or
              pair:kafka_retention_group_time_to_loss_seconds:min < 14400 * 1.3
                unless pair:kafka_retention_group_time_to_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min * 1.3 / 6
                unless pair:kafka_retention_group_time_to_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max * 1.3 / 6
                and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionLossPredicted", severity="critical", alertstate="firing"}
            )
            unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_lag_records) == 1
          for: 2m
          keep_firing_for: 15m
          labels:
            severity: critical
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              {{- $unread := printf "max(kafka_retention_group_lag_records{%s})" $pair | query -}}
              {{- $lead := printf "max(kafka_retention_group_retention_used_ratio{%s}) - clamp_min(time() - min(kafka_retention_group_next_record_timestamp_seconds{%s}), 0) / min(kafka_retention_topic_retention_seconds{%s})" $pair $pair $topic | query -}}
              Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.partition }}, partition {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} is losing the race against retention. {{ if lt $value 1.0 }}At the next retention pass{{ else }}In {{ $value | printf "%.0f" | humanizeDuration }}{{ end }} {{ if and $age $size $lead }}{{ if gt ($lead | first | value) 0.001 }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), now nearer than retention.ms ({{ $age | first | value | humanizeDuration }}),{{ else }}retention.ms ({{ $age | first | value | humanizeDuration }}), now nearer than retention.bytes ({{ $size | first | value | humanize1024 }}B a partition),{{ end }}{{ else }}{{ if and $age $size }}retention.ms ({{ $age | first | value | humanizeDuration }}) or retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), whichever comes first,{{ else if $age }}retention.ms ({{ $age | first | value | humanizeDuration }}){{ else if $size }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition){{ else }}retention{{ end }}{{ end }} begins to delete what it has not read; at stake are {{ if $unread }}{{ if eq ($unread | first | value) 1.0 }}at most {{ end }}{{ $unread | first | value | printf "%.0f" }}{{ else }}its{{ end }} unread records{{ if $unread }}{{ if eq ($unread | first | value) 1.0 }} (it may be the marker of a transaction){{ end }}{{ end }}.{{ $ageWas := 0.0 }}{{ $sizeWas := 0.0 }}{{ if not $differ }}{{ if $age }}{{ $ageWas = printf "max(max_over_time(topic:kafka_retention_topic_retention_seconds:min{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $size }}{{ $sizeWas = printf "max(max_over_time(kafka_retention_topic_retention_bytes{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $age }}{{ if gt $ageWas ($age | first | value) }} retention.ms was lowered from {{ if lt $ageWas 1e11 }}{{ $ageWas | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age | first | value | humanizeDuration }} within the last day.{{ end }}{{ end }}{{ if $size }}{{ if gt $sizeWas ($size | first | value) }} retention.bytes was lowered from {{ if lt $sizeWas 1e18 }}{{ $sizeWas | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size | first | value | humanize1024 }}B within the last day.{{ end }}{{ end }}{{ end }}
              {{ if and $age (printf "min(kafka_retention_group_next_record_timestamp_seconds{%s}) < 1e7 and vector(time()) > 1e8" $pair | query) }}The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config retention.ms=-1,message.timestamp.type=LogAppendTime{{ else if $differ }}To buy time, raise the limits as the runbook says: the brokers' defaults differ, and what is more for one may be less for another.{{ else }}To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config {{ if $age }}retention.ms={{ printf "1000 * clamp_min(min(kafka_retention_topic_retention_seconds{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $ageWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if and $age $size }},{{ end }}{{ if $size }}retention.bytes={{ printf "clamp_min(min(kafka_retention_topic_retention_bytes{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $sizeWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if not (or $age $size) }}retention.ms=<twice what it is>{{ end }}{{ end }}
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionLossPredicted.md
            summary: Consumer group is predicted to lose records to retention.
        - alert: KafkaRetentionLossPredicted
          expr: |-
            pair:kafka_retention_group_time_to_loss_seconds:min < 86400
              unless pair:kafka_retention_group_time_to_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min / 2
              unless pair:kafka_retention_group_time_to_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max / 2
            or
            pair:kafka_retention_group_time_to_loss_seconds:min < 86400 * 1.3
              unless pair:kafka_retention_group_time_to_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min * 1.3 / 2
              unless pair:kafka_retention_group_time_to_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max * 1.3 / 2
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionLossPredicted", severity="warning", alertstate="firing"}
          for: 10m
          keep_firing_for: 15m
          labels:
            severity: warning
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              {{- $unread := printf "max(kafka_retention_group_lag_records{%s})" $pair | query -}}
              {{- $lead := printf "max(kafka_retention_group_retention_used_ratio{%s}) - clamp_min(time() - min(kafka_retention_group_next_record_timestamp_seconds{%s}), 0) / min(kafka_retention_topic_retention_seconds{%s})" $pair $pair $topic | query -}}
              Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.partition }}, partition {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} is losing the race against retention. {{ if lt $value 1.0 }}At the next retention pass{{ else }}In {{ $value | printf "%.0f" | humanizeDuration }}{{ end }} {{ if and $age $size $lead }}{{ if gt ($lead | first | value) 0.001 }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), now nearer than retention.ms ({{ $age | first | value | humanizeDuration }}),{{ else }}retention.ms ({{ $age | first | value | humanizeDuration }}), now nearer than retention.bytes ({{ $size | first | value | humanize1024 }}B a partition),{{ end }}{{ else }}{{ if and $age $size }}retention.ms ({{ $age | first | value | humanizeDuration }}) or retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), whichever comes first,{{ else if $age }}retention.ms ({{ $age | first | value | humanizeDuration }}){{ else if $size }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition){{ else }}retention{{ end }}{{ end }} begins to delete what it has not read; at stake are {{ if $unread }}{{ if eq ($unread | first | value) 1.0 }}at most {{ end }}{{ $unread | first | value | printf "%.0f" }}{{ else }}its{{ end }} unread records{{ if $unread }}{{ if eq ($unread | first | value) 1.0 }} (it may be the marker of a transaction){{ end }}{{ end }}.{{ $ageWas := 0.0 }}{{ $sizeWas := 0.0 }}{{ if not $differ }}{{ if $age }}{{ $ageWas = printf "max(max_over_time(topic:kafka_retention_topic_retention_seconds:min{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $size }}{{ $sizeWas = printf "max(max_over_time(kafka_retention_topic_retention_bytes{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $age }}{{ if gt $ageWas ($age | first | value) }} retention.ms was lowered from {{ if lt $ageWas 1e11 }}{{ $ageWas | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age | first | value | humanizeDuration }} within the last day.{{ end }}{{ end }}{{ if $size }}{{ if gt $sizeWas ($size | first | value) }} retention.bytes was lowered from {{ if lt $sizeWas 1e18 }}{{ $sizeWas | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size | first | value | humanize1024 }}B within the last day.{{ end }}{{ end }}{{ end }}
              {{ if and $age (printf "min(kafka_retention_group_next_record_timestamp_seconds{%s}) < 1e7 and vector(time()) > 1e8" $pair | query) }}The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config retention.ms=-1,message.timestamp.type=LogAppendTime{{ else if $differ }}To buy time, raise the limits as the runbook says: the brokers' defaults differ, and what is more for one may be less for another.{{ else }}To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config {{ if $age }}retention.ms={{ printf "1000 * clamp_min(min(kafka_retention_topic_retention_seconds{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $ageWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if and $age $size }},{{ end }}{{ if $size }}retention.bytes={{ printf "clamp_min(min(kafka_retention_topic_retention_bytes{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $sizeWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if not (or $age $size) }}retention.ms=<twice what it is>{{ end }}{{ end }}
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionLossPredicted.md
            summary: Consumer group is predicted to lose records to retention.
        - alert: KafkaRetentionGroupStopped
          expr: |-
            pair:kafka_retention_group_stopped_time_to_loss_seconds:min < 86400
              unless pair:kafka_retention_group_stopped_time_to_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min / 2
              unless pair:kafka_retention_group_stopped_time_to_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max / 2
            or
            pair:kafka_retention_group_stopped_time_to_loss_seconds:min < 86400 * 1.3
              unless pair:kafka_retention_group_stopped_time_to_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min * 1.3 / 2
              unless pair:kafka_retention_group_stopped_time_to_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max * 1.3 / 2
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionGroupStopped", severity="warning", alertstate="firing"}
          for: 10m
          keep_firing_for: 15m
          labels:
            severity: warning
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              {{- $unread := printf "max(kafka_retention_group_lag_records{%s})" $pair | query -}}
              {{- $lead := printf "max(kafka_retention_group_retention_used_ratio{%s}) - clamp_min(time() - min(kafka_retention_group_next_record_timestamp_seconds{%s}), 0) / min(kafka_retention_topic_retention_seconds{%s})" $pair $pair $topic | query -}}
              Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.partition }}, partition {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} reads nothing. {{ if lt $value 1.0 }}At the next retention pass{{ else }}In {{ $value | printf "%.0f" | humanizeDuration }}{{ end }} {{ if and $age $size $lead }}{{ if gt ($lead | first | value) 0.001 }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), now nearer than retention.ms ({{ $age | first | value | humanizeDuration }}),{{ else }}retention.ms ({{ $age | first | value | humanizeDuration }}), now nearer than retention.bytes ({{ $size | first | value | humanize1024 }}B a partition),{{ end }}{{ else }}{{ if and $age $size }}retention.ms ({{ $age | first | value | humanizeDuration }}) or retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), whichever comes first,{{ else if $age }}retention.ms ({{ $age | first | value | humanizeDuration }}){{ else if $size }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition){{ else }}retention{{ end }}{{ end }} begins to delete what it has not read; at stake are {{ if $unread }}{{ if eq ($unread | first | value) 1.0 }}at most {{ end }}{{ $unread | first | value | printf "%.0f" }}{{ else }}its{{ end }} unread records{{ if $unread }}{{ if eq ($unread | first | value) 1.0 }} (it may be the marker of a transaction){{ end }}{{ end }}.{{ $ageWas := 0.0 }}{{ $sizeWas := 0.0 }}{{ if not $differ }}{{ if $age }}{{ $ageWas = printf "max(max_over_time(topic:kafka_retention_topic_retention_seconds:min{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $size }}{{ $sizeWas = printf "max(max_over_time(kafka_retention_topic_retention_bytes{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $age }}{{ if gt $ageWas ($age | first | value) }} retention.ms was lowered from {{ if lt $ageWas 1e11 }}{{ $ageWas | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age | first | value | humanizeDuration }} within the last day.{{ end }}{{ end }}{{ if $size }}{{ if gt $sizeWas ($size | first | value) }} retention.bytes was lowered from {{ if lt $sizeWas 1e18 }}{{ $sizeWas | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size | first | value | humanize1024 }}B within the last day.{{ end }}{{ end }}{{ end }}
              {{ if and $age (printf "min(kafka_retention_group_next_record_timestamp_seconds{%s}) < 1e7 and vector(time()) > 1e8" $pair | query) }}The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config retention.ms=-1,message.timestamp.type=LogAppendTime{{ else if $differ }}To buy time, raise the limits as the runbook says: the brokers' defaults differ, and what is more for one may be less for another.{{ else }}To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config {{ if $age }}retention.ms={{ printf "1000 * clamp_min(min(kafka_retention_topic_retention_seconds{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $ageWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if and $age $size }},{{ end }}{{ if $size }}retention.bytes={{ printf "clamp_min(min(kafka_retention_topic_retention_bytes{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $sizeWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if not (or $age $size) }}retention.ms=<twice what it is>{{ end }}{{ end }}
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionGroupStopped.md
            summary: Consumer group has stopped, and retention is coming for its unread records.
        - alert: KafkaRetentionHalfUsed
          expr: |-
            pair:kafka_retention_group_retention_used_ratio:max > 0.5
              unless pair:kafka_retention_group_batch:max
            or
            pair:kafka_retention_group_retention_used_ratio:max > 0.5 * 0.9
              unless pair:kafka_retention_group_batch:max
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionHalfUsed", severity="warning"}
          for: 5m
          keep_firing_for: 5m
          labels:
            severity: warning
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              {{- $unread := printf "max(kafka_retention_group_lag_records{%s})" $pair | query -}}
              {{- $lead := printf "max(kafka_retention_group_retention_used_ratio{%s}) - clamp_min(time() - min(kafka_retention_group_next_record_timestamp_seconds{%s}), 0) / min(kafka_retention_topic_retention_seconds{%s})" $pair $pair $topic | query -}}
              Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.partition }}, partition {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} has used {{ $value | humanizePercentage }} of the retention: {{ if and $age $size $lead }}{{ if gt ($lead | first | value) 0.001 }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), now nearer than retention.ms ({{ $age | first | value | humanizeDuration }}),{{ else }}retention.ms ({{ $age | first | value | humanizeDuration }}), now nearer than retention.bytes ({{ $size | first | value | humanize1024 }}B a partition),{{ end }}{{ else }}{{ if and $age $size }}retention.ms ({{ $age | first | value | humanizeDuration }}) or retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), whichever comes first,{{ else if $age }}retention.ms ({{ $age | first | value | humanizeDuration }}){{ else if $size }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition){{ else }}retention{{ end }}{{ end }} is what deletes here, and {{ if $unread }}{{ if eq ($unread | first | value) 1.0 }}at most {{ end }}{{ $unread | first | value | printf "%.0f" }}{{ else }}its{{ end }} unread records{{ if $unread }}{{ if eq ($unread | first | value) 1.0 }} (it may be the marker of a transaction){{ end }}{{ end }} are in front of it.{{ $ageWas := 0.0 }}{{ $sizeWas := 0.0 }}{{ if not $differ }}{{ if $age }}{{ $ageWas = printf "max(max_over_time(topic:kafka_retention_topic_retention_seconds:min{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $size }}{{ $sizeWas = printf "max(max_over_time(kafka_retention_topic_retention_bytes{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $age }}{{ if gt $ageWas ($age | first | value) }} retention.ms was lowered from {{ if lt $ageWas 1e11 }}{{ $ageWas | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age | first | value | humanizeDuration }} within the last day.{{ end }}{{ end }}{{ if $size }}{{ if gt $sizeWas ($size | first | value) }} retention.bytes was lowered from {{ if lt $sizeWas 1e18 }}{{ $sizeWas | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size | first | value | humanize1024 }}B within the last day.{{ end }}{{ end }}{{ end }}
              {{ if and $age (printf "min(kafka_retention_group_next_record_timestamp_seconds{%s}) < 1e7 and vector(time()) > 1e8" $pair | query) }}The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config retention.ms=-1,message.timestamp.type=LogAppendTime{{ else if $differ }}To buy time, raise the limits as the runbook says: the brokers' defaults differ, and what is more for one may be less for another.{{ else }}To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config {{ if $age }}retention.ms={{ printf "1000 * clamp_min(min(kafka_retention_topic_retention_seconds{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $ageWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if and $age $size }},{{ end }}{{ if $size }}retention.bytes={{ printf "clamp_min(min(kafka_retention_topic_retention_bytes{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $sizeWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if not (or $age $size) }}retention.ms=<twice what it is>{{ end }}{{ end }}
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionHalfUsed.md
            summary: Consumer group has used more than its share of the retention.
        - alert: KafkaRetentionFailoverExposed
          expr: (max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_failover_exposed_records) unless pair:kafka_retention_group_retired:max) > 0
          for: 10m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.partition }}, partition {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} would lose {{ printf "%.0f" $value }} unread records if the in-sync replica that is furthest ahead became leader: {{ if and $age $size }}retention.ms ({{ $age | first | value | humanizeDuration }}) or retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), whichever comes first,{{ else if $age }}retention.ms ({{ $age | first | value | humanizeDuration }}){{ else if $size }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition){{ else }}retention{{ end }} has deleted them there already. Do not move leaders or restart the leader until the group has read past them.{{ $ageWas := 0.0 }}{{ $sizeWas := 0.0 }}{{ if not $differ }}{{ if $age }}{{ $ageWas = printf "max(max_over_time(topic:kafka_retention_topic_retention_seconds:min{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $size }}{{ $sizeWas = printf "max(max_over_time(kafka_retention_topic_retention_bytes{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}{{ if $age }}{{ if gt $ageWas ($age | first | value) }} retention.ms was lowered from {{ if lt $ageWas 1e11 }}{{ $ageWas | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age | first | value | humanizeDuration }} within the last day.{{ end }}{{ end }}{{ if $size }}{{ if gt $sizeWas ($size | first | value) }} retention.bytes was lowered from {{ if lt $sizeWas 1e18 }}{{ $sizeWas | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size | first | value | humanize1024 }}B within the last day.{{ end }}{{ end }}{{ end }}
              {{ if and $age (printf "min(kafka_retention_group_next_record_timestamp_seconds{%s}) < 1e7 and vector(time()) > 1e8" $pair | query) }}The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config retention.ms=-1,message.timestamp.type=LogAppendTime{{ else if $differ }}To buy time, raise the limits as the runbook says: the brokers' defaults differ, and what is more for one may be less for another.{{ else }}To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config {{ if $age }}retention.ms={{ printf "1000 * clamp_min(min(kafka_retention_topic_retention_seconds{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $ageWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if and $age $size }},{{ end }}{{ if $size }}retention.bytes={{ printf "clamp_min(min(kafka_retention_topic_retention_bytes{%s}) * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1))), %f)" $topic $pair $sizeWas | query | first | value | printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1" }}{{ end }}{{ if not (or $age $size) }}retention.ms=<twice what it is>{{ end }}{{ end }}
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionFailoverExposed.md
            summary: A change of leader would lose unread records.
        - alert: KafkaRetentionForecastUnknown
          expr: |-
            count without (partition) (
              pair:kafka_retention_group_lost_records:max
                unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_loss_timestamp_seconds)
                and max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_loss_timestamp_seconds offset 1h)
            )
            or
            count without (partition) (
              pair:kafka_retention_group_lost_records:max
                unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_loss_timestamp_seconds)
            )
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionForecastUnknown", severity="info", alertstate="firing"}
          for: 15m
          keep_firing_for: 10m
          labels:
            severity: info
          annotations:
            description: 'Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }}: of {{ $value }} partition(s) it cannot be told when retention deletes unread records. kafka_retention_forecasts_unknown counts the reasons, and /api/v1/forecasts of the exporter names them for each partition.'
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionForecastUnknown.md
            summary: A consumer group that had a forecast has none.
        - alert: KafkaRetentionOffsetsExpiring
          expr: |-
            (clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_offsets_expire_timestamp_seconds) - time(), 0) unless ignoring (topic, partition) pair:kafka_retention_group_unsubscribed:max) < 43200
            or
            (clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_offsets_expire_timestamp_seconds) - time(), 0) unless ignoring (topic, partition) pair:kafka_retention_group_unsubscribed:max) < 43200 * 1.3
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionOffsetsExpiring", severity="warning", alertstate="firing"}
          for: 10m
          keep_firing_for: 15m
          labels:
            severity: warning
          annotations:
            description: 'The committed offsets of group {{ $labels.consumergroup }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} may be deleted by the broker {{ if lt $value 1.0 }}at any moment{{ else }}in {{ $value | printf "%.0f" | humanizeDuration }}{{ end }}: offsets.retention.minutes is the rule. The group then starts where auto.offset.reset says, and skips or repeats records. To buy time, start one consumer of the group, or commit its offsets again as they are (the runbook has the command).'
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionOffsetsExpiring.md
            summary: Committed offsets of a consumer group are about to expire.
        - alert: KafkaRetentionOffsetsExpired
          expr: |-
            sum without (partition) (max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_expired_unread_records))
              unless sum without (partition) (max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_expired_unread_records offset 24h))
          for: 5m
          keep_firing_for: 15m
          labels:
            severity: warning
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              {{- $gone := printf "kafka_retention_group_expired_unread_records{%s,consumergroup=%q}" $topic $labels.consumergroup -}}
              {{- $read := printf "sum(clamp_min(max by (partition) (last_over_time(kafka_retention_group_committed_offset{%s,consumergroup=%q}[2d])) - on (partition) max by (partition) (kafka_retention_partition_log_start_offset{%s}), 0) and on (partition) %s)" $topic $labels.consumergroup $topic $gone | query -}}
              Group {{ $labels.consumergroup }} has lost its place on topic {{ $labels.topic }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }}: the broker has no committed offsets of it any more, they expired or were deleted. When it starts, auto.offset.reset=latest skips {{ printf "%.0f" $value }} unread records, and earliest reads {{ if $read }}{{ $read | first | value | printf "%.0f" }} records{{ else }}all that is there{{ end }} a second time. Set its offsets before that: the runbook says how to find them.
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionOffsetsExpired.md
            summary: 'Committed offsets of a consumer group are gone: it has lost its place.'
    - name: kafka-retention-status
      rules:
        - record: pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min
          expr: clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_group_unconsumed_loss_timestamp_seconds[2m])) - time(), 0)
        - record: pair:kafka_retention_forecast_missing:max
          expr: |-
            max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_forecast_missing[2m]))
              unless ignoring (reason) max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_group_loss_timestamp_seconds unless ignoring (reason) kafka_retention_forecast_missing)
        - alert: KafkaRetentionNotConsumed
          expr: |-
            pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min < 86400
              unless pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min / 2
              unless pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max / 2
            or
            pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min < 86400 * 1.3
              unless pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min >= ignoring (consumergroup, partition, status) group_left () topic:kafka_retention_topic_retention_seconds:min * 1.3 / 2
              unless pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min >= ignoring (consumergroup, status) group_left () partition:kafka_retention_partition_effective_retention_seconds:max * 1.3 / 2
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionNotConsumed", severity="warning", alertstate="firing"}
          for: 10m
          keep_firing_for: 15m
          labels:
            severity: warning
          annotations:
            description: |-
              Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}{{ with $labels.partition }}, partition {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }}{{ if eq $labels.status "abandoned" }} is probably abandoned: it was below a log start when first seen, and has had no member and no new offset since. Retention {{ if lt $value 1.0 }}has deleted or is about to delete unread offsets{{ else }}begins to delete unread offsets in {{ $value | printf "%.0f" | humanizeDuration }}{{ end }}.
              If the group is retired: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --delete --group '{{ reReplaceAll "'" "'\\''" $labels.consumergroup }}'{{ else if eq $labels.status "left" }} goes on without this topic: its consumer has died or was removed. Retention {{ if lt $value 1.0 }}has deleted or is about to delete unread offsets{{ else }}begins to delete unread offsets in {{ $value | printf "%.0f" | humanizeDuration }}{{ end }}.
              If leaving the topic was intended: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --delete-offsets --topic {{ $labels.topic }} --group '{{ reReplaceAll "'" "'\\''" $labels.consumergroup }}'{{ else if eq $labels.status "never_committed" }} has never committed an offset on a partition that holds records. Retention {{ if lt $value 1.0 }}has deleted or is about to delete unread offsets{{ else }}begins to delete unread offsets in {{ $value | printf "%.0f" | humanizeDuration }}{{ end }}.
              Check that its consumers know all partitions of the topic.{{ else }} has not committed the last few offsets of an idle log. Retention {{ if lt $value 1.0 }}has deleted or is about to delete unread offsets{{ else }}begins to delete unread offsets in {{ $value | printf "%.0f" | humanizeDuration }}{{ end }}.
              They are probably an aborted transaction. If the topic has no transactions, the consumer is stuck.{{ end }}
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionNotConsumed.md
            summary: Retention deletes offsets that a consumer group is not reading.
        - alert: KafkaRetentionForecastMissing
          expr: count without (partition) (pair:kafka_retention_forecast_missing:max)
          for: 15m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            description: Group {{ $labels.consumergroup }}{{ with $labels.topic }} on topic {{ . }}{{ end }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} has no forecast, reason {{ $labels.reason }}. Retention may delete its unread records without a page beforehand. kafka_retention_forecast_missing lists the affected pairs.
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionForecastMissing.md
            summary: A consumer group may have unread records and has no forecast.
    - name: kafka-retention-cluster
      rules:
        - alert: KafkaRetentionDiskFilling
          expr: |-
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_volume_full_timestamp_seconds) - time(), 0) < 14400
            or
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_volume_full_timestamp_seconds) - time(), 0) < 14400 * 1.3
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionDiskFilling", severity="critical", alertstate="firing"}
            or
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_volume_full_timestamp_seconds[24h])) - time(), 0) < 14400 * 1.3
              unless min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_volume_full_timestamp_seconds)
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionDiskFilling", severity="critical"}
          for: 5m
          keep_firing_for: 15m
          labels:
            severity: critical
          annotations:
            description: 'Broker {{ $labels.broker }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }}, directory {{ $labels.dir }}: the volume is full {{ if lt $value 1.0 }}now{{ else }}in {{ $value | printf "%.0f" | humanizeDuration }}{{ end }}, before retention frees enough. The broker then takes the directory offline, with every replica in it. To buy time, give the largest topics a lower retention, after looking at who has not read them yet (the runbook has the commands).'
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionDiskFilling.md
            summary: A volume of a broker fills before retention frees it.
        - alert: KafkaRetentionDiskFilling
          expr: |-
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_volume_full_timestamp_seconds) - time(), 0) < 86400
            or
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_volume_full_timestamp_seconds) - time(), 0) < 86400 * 1.3
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionDiskFilling", severity="warning", alertstate="firing"}
            or
            clamp_min(min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (last_over_time(kafka_retention_volume_full_timestamp_seconds[24h])) - time(), 0) < 86400 * 1.3
              unless min without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_volume_full_timestamp_seconds)
              and ignoring (alertname, alertstate, severity, owner) ALERTS{alertname="KafkaRetentionDiskFilling", severity="warning"}
          for: 10m
          keep_firing_for: 15m
          labels:
            severity: warning
          annotations:
            description: 'Broker {{ $labels.broker }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }}, directory {{ $labels.dir }}: the volume is full {{ if lt $value 1.0 }}now{{ else }}in {{ $value | printf "%.0f" | humanizeDuration }}{{ end }}, before retention frees enough. The broker then takes the directory offline, with every replica in it. To buy time, give the largest topics a lower retention, after looking at who has not read them yet (the runbook has the commands).'
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionDiskFilling.md
            summary: A volume of a broker fills before retention frees it.
        - alert: KafkaRetentionTopicFinding
          expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart) (kafka_retention_topic_finding) == 1
          for: 15m
          keep_firing_for: 15m
          labels:
            severity: info
          annotations:
            description: |-
              {{- $topic := printf "topic=%q" $labels.topic -}}
              {{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
              {{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
              {{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
              {{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
              {{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
              Topic {{ $labels.topic }}{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }} has the finding {{ $labels.finding }}.{{ if or $age $size }} By {{ if and $age $size }}retention.ms ({{ $age | first | value | humanizeDuration }}) or retention.bytes ({{ $size | first | value | humanize1024 }}B a partition), whichever comes first,{{ else if $age }}retention.ms ({{ $age | first | value | humanizeDuration }}){{ else if $size }}retention.bytes ({{ $size | first | value | humanize1024 }}B a partition){{ else }}retention{{ end }} its records are deleted.{{ end }} The exporter's /api/v1/check shows the evidence, and the runbook says what the finding means and how to put it right.
            runbook_url: https://github.com/kafka-retention-exporter/kafka-retention-exporter/blob/main/alerts/runbooks/KafkaRetentionTopicFinding.md
            summary: Retention of a topic behaves otherwise than it looks.
