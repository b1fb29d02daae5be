{{- range (include "kafkaRetention.deployments" . | fromYaml).deployments }}
{{- if and .hasClaim (not .state.claim.existing) }}
{{- $of := dict "top" $ "cluster" . }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "kafkaRetention.claimName" $of | quote }}
  {{- include "kafkaRetention.metadata" $of | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep # the loss records exist nowhere else
spec:
  accessModes:
    {{- toYaml .state.claim.accessModes | nindent 4 }}
  {{- with .state.claim.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ quote .state.claim.size }}
{{- end }}
{{- end }}
