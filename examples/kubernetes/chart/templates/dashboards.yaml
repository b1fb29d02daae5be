{{- /* An upgrade with --reuse-values has no value dashboards. */}}
{{- $dashboards := default (dict) .Values.dashboards }}
{{- if and $dashboards.enabled (not (include "kafkaRetention.disabled" .)) }}
{{- /* A dashboard has one URL, so it has a default only if there is one cluster. */}}
{{- $url := $dashboards.exporterUrl }}
{{- $clusters := (include "kafkaRetention.clusters" . | fromYaml).clusters }}
{{- if and (not $url) (eq (len $clusters) 1) }}
{{- $url = include "kafkaRetention.flag" (dict "cluster" (first $clusters) "flag" "web.external-url") }}
{{- if not (or (contains "://" $url) (hasPrefix "/" $url)) }}{{ $url = print "http://" $url }}{{ end }}
{{- end }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
{{- $text := $.Files.Get $path }}
{{- with $url }}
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
