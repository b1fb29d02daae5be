{{- define "exporter.name" -}}
{{ default .Chart.Name .Values.nameOverride }}
{{- end }}

{{- define "exporter.fullname" -}}
{{ default .Release.Name .Values.fullnameOverride | trunc 22 | trimSuffix "-" }}
{{- end }}

{{- define "exporter.serviceAccount" -}}
{{- if .Values.serviceAccount.create -}}
{{ default (include "exporter.fullname" .) .Values.serviceAccount.name }}
{{- else -}}
{{ default "default" .Values.serviceAccount.name }}
{{- end -}}
{{- end }}

{{- define "exporter.labels" -}}
app.kubernetes.io/name: {{ include "exporter.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- with .Values.labels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /* Selector labels for one cluster's pods. Takes a dict with top and cluster. */}}
{{- define "exporter.selector" -}}
app.kubernetes.io/name: {{ include "exporter.name" .top }}
app.kubernetes.io/instance: {{ .top.Release.Name }}
kafka_cluster: {{ .cluster.name }}
{{- end }}

{{- define "exporter.clusterName" -}}
{{ printf "%s-%s" (include "exporter.fullname" .top) .cluster.name }}
{{- end }}

{{- /* Not empty if enabled is false. An upgrade with --reuse-values may lack the key. */}}
{{- define "exporter.disabled" -}}
{{ if eq (toString .Values.enabled) "false" }}true{{ end }}
{{- end }}

{{- /* The path to scrape, including the route prefix. Takes a cluster's config. */}}
{{- define "exporter.metricsPath" -}}
{{- $external := dig "web" "external-url" (get . "web.external-url") . | default "" -}}
{{- $prefix := dig "web" "route-prefix" (get . "web.route-prefix") . | default (urlParse $external).path -}}
{{- $path := dig "web" "telemetry-path" (get . "web.telemetry-path") . | default "/metrics" -}}
{{ with trimAll "/" $prefix }}/{{ . }}{{ end }}{{ $path }}
{{- end }}

{{- /* Validates the clusters and returns them, merged with the defaults, as YAML under "clusters". */}}
{{- define "exporter.clusters" -}}
{{- $all := list -}}
{{- $names := list -}}
{{- $shared := pick .Values "env" "envFrom" "podSecurityContext" "securityContext" -}}
{{- range ternary .Values.clusters (list) (empty (include "exporter.disabled" .)) -}}
  {{- if has .name $names }}{{ fail (printf "two clusters are named %s" .name) }}{{ end -}}
  {{- $names = append $names .name -}}
  {{- $c := mergeOverwrite (deepCopy $shared) (deepCopy $.Values.defaults) (deepCopy .) -}}
  {{- if not (or (dig "kafka" "brokers" "" $c.config) (get $c.config "kafka.brokers") (get $c.config "command-config") $c.env $c.envFrom) }}{{ fail (printf "cluster %s has no config.kafka.brokers" .name) }}{{ end -}}
  {{- if and $c.state.enabled $c.state.claim.enabled (gt (int $c.replicas) 1) }}{{ fail (printf "cluster %s: %d replicas cannot share one state claim" .name (int $c.replicas)) }}{{ end -}}
  {{- $web := mergeOverwrite (deepCopy (dig "web" (dict) $c.config)) (dict "listen-address" (printf ":%d" (int $c.port))) -}}
  {{- $_ := set $c.config "web" $web -}}
  {{- if $c.state.enabled -}}
    {{- $state := mergeOverwrite (dict "file" "/var/lib/kafka-retention-exporter/state") (dig "state" (dict) $c.config) -}}
    {{- $_ := set $c.config "state" $state -}}
  {{- end -}}
  {{- if $c.overrides -}}
    {{- if or (dig "alerts" "overrides" "" $c.config) (get $c.config "alerts.overrides") }}{{ fail (printf "cluster %s has both overrides and config.alerts.overrides" .name) }}{{ end -}}
    {{- $_ := set $c.config "alerts" (merge (dict "overrides" "/etc/kafka-retention-exporter/overrides.yml") (dig "alerts" (dict) $c.config)) -}}
  {{- end -}}
  {{- $all = append $all $c -}}
{{- end -}}
{{ toYaml (dict "clusters" $all) }}
{{- end }}
