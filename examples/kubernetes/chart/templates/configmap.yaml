{{- range (include "exporter.clusters" . | fromYaml).clusters }}
{{- $of := dict "top" $ "cluster" . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "exporter.clusterName" $of }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "exporter.labels" $ | nindent 4 }}
    kafka_cluster: {{ .name }}
data:
  config.yml: |
    {{- toYaml .config | nindent 4 }}
  {{- with .overrides }}
  overrides.yml: |
    {{- toYaml (dict "overrides" .) | nindent 4 }}
  {{- end }}
{{- end }}
