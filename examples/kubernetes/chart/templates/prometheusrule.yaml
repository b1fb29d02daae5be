{{- if and .Values.prometheusRule.enabled (not (include "kafkaRetention.disabled" .)) }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "kafkaRetention.objectName" (dict "top" .) | quote }}
  {{- include "kafkaRetention.metadata" (dict "top" . "labels" .Values.prometheusRule.labels) | nindent 2 }}
spec:
  groups:
    {{- $text := .Files.Get (ternary "files/prometheusrule-compact.yml" "files/prometheusrule.yml" (not (empty .Values.prometheusRule.compact))) }}
    {{- $shipped := toJson (fromYaml $text).spec.groups }}
    {{- with .Values.prometheusRule.exporterUrl }}
    {{- $escaped := trimSuffix "/" . | toJson | trimPrefix `"` | trimSuffix `"` }}
    {{- /* The URL takes the place of each lookup of the exporter's address. */}}
    {{- $shipped = regexReplaceAllLiteral `\{\{ \$job := .*?http://localhost:10059\\" \}\}` $shipped $escaped }}
    {{- end }}
    {{- $groups := default (fromJsonArray $shipped) .Values.prometheusRule.groups | toJson }}
    {{- with include "kafkaRetention.missingClusters" . }}
    {{- $groups = replace "absent(last_over_time(kafka_retention_up[1d]))" (toJson . | trimAll `"`) $groups }}
    {{- end }}
    {{- fromJsonArray $groups | toYaml | nindent 4 }}
{{- end }}
