{{- /* An upgrade with --reuse-values has no value dashboards. */}}
{{- $dashboards := default (dict) .Values.dashboards }}
{{- if and $dashboards.enabled (not (include "kafkaRetention.disabled" .)) }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
{{- $text := $.Files.Get $path }}
{{- with $dashboards.exporterUrl }}
{{- $text = replace `"http://localhost:10059"` (trimSuffix "/" . | toJson) $text }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- /* The dot keeps the name apart from that of any cluster's ConfigMap. */}}
  name: {{ print (include "kafkaRetention.objectName" (dict "top" $)) "." (base $path | trimSuffix ".json") | quote }}
  {{- $labels := mergeOverwrite (dict "grafana_dashboard" "1") (default (dict) $dashboards.labels) }}
  {{- include "kafkaRetention.metadata" (dict "top" $ "labels" $labels) | nindent 2 }}
  {{- with $dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  kafka-{{ base $path }}: |
    {{- trim $text | nindent 4 }}
{{- end }}
{{- end }}
