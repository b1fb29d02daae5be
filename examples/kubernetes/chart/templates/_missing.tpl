{{- /*
This follows the last "or" of KafkaRetentionExporterDown, in place of the test that no exporter at all has reported for a day.
It finds each such cluster. An alert that already fires for one goes on with its labels, so that it is not sent again.
The result is empty unless the chart knows the label kafka_cluster.
*/}}
{{- define "kafkaRetention.missingClusters" -}}
{{- $monitor := .Values.serviceMonitor }}
{{- $endpoint := default (dict) $monitor.endpoint }}
{{- $knowsLabel := $monitor.enabled }}
{{- range concat (default (list) $monitor.relabelings) (default (list) $endpoint.relabelings) (default (list) $endpoint.metricRelabelings) }}
  {{- $action := lower (default "" .action) }}
  {{- $setsLabel := or (eq (toString .targetLabel) "kafka_cluster") (eq $action "labelmap") }}
  {{- $namesLabel := regexMatch (printf "^(?:%v)$" (default ".*" .regex)) "kafka_cluster" }}
  {{- $dropsLabel := eq $action (ternary "labeldrop" "labelkeep" $namesLabel) }}
  {{- if or $setsLabel $dropsLabel }}{{ $knowsLabel = false }}{{ end }}
{{- end }}
{{- $absent := list }}
{{- range (include "kafkaRetention.clusters" . | fromYaml).clusters }}
  {{- if int .replicas }}{{ $absent = append $absent (printf "absent_over_time(kafka_retention_up{kafka_cluster=%q}[1d])" .name) }}{{ end }}
{{- end }}
{{- if and $knowsLabel $absent -}}
on (kafka_cluster) (
  group without (alertstate) (ALERTS{alertname="KafkaRetentionExporterDown", alertstate="firing"})
    and on (kafka_cluster) ({{ join " or " $absent }})
  or on (kafka_cluster) ({{ join " or " $absent }})
)
{{- end }}
{{- end }}
