{{- if and .Values.prometheusRule.enabled (not (include "exporter.disabled" .)) }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "exporter.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "exporter.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    {{- $text := .Files.Get (ternary "files/prometheusrule-compact.yml" "files/prometheusrule.yml" (not (empty .Values.prometheusRule.compact))) }}
    {{- with .Values.prometheusRule.exporterUrl }}{{ $text = replace "http://localhost:10059" (trimSuffix "/" .) $text }}{{ end }}
    {{- $shipped := (fromYaml $text).spec.groups }}
    {{- default $shipped .Values.prometheusRule.groups | toYaml | nindent 4 }}
{{- end }}
