{{- if .Values.serviceMonitor.enabled }}
{{- $monitor := .Values.serviceMonitor }}
{{- range (include "kafkaRetention.clusters" . | fromYaml).clusters }}
{{- $of := dict "top" $ "cluster" . }}
{{- $endpoint := dict "port" "metrics" "path" (include "kafkaRetention.metricsPath" .) "scheme" (lower .scheme) }}
{{- with $monitor.interval }}{{ $_ := set $endpoint "interval" . }}{{ end }}
{{- with $monitor.scrapeTimeout }}{{ $_ := set $endpoint "scrapeTimeout" . }}{{ end }}
{{- $endpoint = mergeOverwrite $endpoint (deepCopy (default (dict) $monitor.endpoint)) }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "kafkaRetention.objectName" $of | quote }}
  {{- include "kafkaRetention.metadata" (dict "top" $ "cluster" . "labels" $monitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "kafkaRetention.selector" $of | nindent 6 }}
  endpoints:
    - {{ omit $endpoint "relabelings" | toYaml | indent 6 | trim }}
      relabelings:
        # Must be unique per Kafka cluster; alerts and dashboards rely on it.
        - targetLabel: kafka_cluster
          replacement: {{ quote .name }}
        {{- with concat (default (list) $monitor.relabelings) (default (list) $endpoint.relabelings) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- if dig "kafkaExporter" "enabled" false $monitor }}
    {{- $path := print (include "kafkaRetention.routePrefix" .) "/metrics/kafka_exporter" }}
    - {{ set (omit $endpoint "relabelings") "path" $path | toYaml | indent 6 | trim }}
      relabelings:
        - targetLabel: kafka_cluster
          replacement: {{ quote .name }}
        {{- with concat (default (list) $monitor.relabelings) (default (list) $endpoint.relabelings) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with dig "kafkaExporter" "strimzi" "namespace" "" $monitor }}
        - targetLabel: namespace
          replacement: {{ quote . }}
        - targetLabel: strimzi_io_cluster
          replacement: {{ $monitor.kafkaExporter.strimzi.cluster | default $of.cluster.name | quote }}
        {{- end }}
        - targetLabel: job
          replacement: {{ $monitor.kafkaExporter.job | default (print (include "kafkaRetention.objectName" $of) "-kafka-exporter") | quote }}
    {{- end }}
{{- end }}
{{- end }}
