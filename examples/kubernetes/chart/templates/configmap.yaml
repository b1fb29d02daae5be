{{- range (include "kafkaRetention.clusters" . | fromYaml).clusters }}
{{- $of := dict "top" $ "cluster" . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kafkaRetention.objectName" $of | quote }}
  {{- include "kafkaRetention.metadata" $of | nindent 2 }}
data:
  config.yml: |
    {{- include "kafkaRetention.configFile" . | nindent 4 }}
  {{- with .overrides }}
  overrides.yml: |
    {{- toYaml (dict "overrides" .) | nindent 4 }}
  {{- end }}
  {{- with .policyFile }}
  protect.yml: |
    {{- . | nindent 4 }}
  {{- end }}
{{- end }}
