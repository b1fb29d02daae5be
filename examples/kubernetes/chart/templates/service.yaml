{{- range (include "kafkaRetention.clusters" . | fromYaml).clusters }}
{{- $of := dict "top" $ "cluster" . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kafkaRetention.serviceName" $of | quote }}
  {{- include "kafkaRetention.metadata" (dict "top" $ "cluster" . "labels" (include "kafkaRetention.selector" $of | fromYaml)) | nindent 2 }}
  {{- with .serviceAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    {{- include "kafkaRetention.selector" $of | nindent 4 }}
  ports:
    - name: metrics
      port: {{ .port }}
      targetPort: metrics
{{- end }}
