{{- if and .Values.serviceAccount.create (not (include "kafkaRetention.disabled" .)) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "kafkaRetention.serviceAccount" . | quote }}
  {{- include "kafkaRetention.metadata" (dict "top" .) | nindent 2 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
