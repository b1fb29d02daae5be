{{- /* Template names are shared with a parent chart and its other dependencies, hence the prefix. */}}

{{- /* Not empty if enabled is false. An upgrade with --reuse-values may lack the key. */}}
{{- define "kafkaRetention.disabled" -}}
{{ if eq (toString .Values.enabled) "false" }}true{{ end }}
{{- end }}

{{- /* Validates the clusters and returns them as YAML under "clusters": merged with the defaults, with settings in place of config, with hasClaim, and with policyFile if protect is on. */}}
{{- define "kafkaRetention.clusters" -}}
{{- $all := list -}}
{{- $names := list -}}
{{- $shared := pick .Values "env" "envFrom" "podSecurityContext" "securityContext" -}}
{{- range ternary .Values.clusters (list) (empty (include "kafkaRetention.disabled" .)) -}}
  {{- if has .name $names }}{{ fail (printf "two clusters are named %s" .name) }}{{ end -}}
  {{- $names = append $names .name -}}
  {{- $c := mergeOverwrite (deepCopy $shared) (deepCopy (omit $.Values.defaults "config")) (deepCopy (omit . "config")) -}}
  {{- $_ := set $c "hasClaim" (and $c.state.enabled $c.state.claim.enabled) -}}

  {{- $settings := dict -}}
  {{- include "kafkaRetention.apply" (dict "settings" $settings "config" $.Values.defaults.config "where" "defaults.config") -}}
  {{- include "kafkaRetention.apply" (dict "settings" $settings "config" .config "where" (print "cluster " .name)) -}}
  {{- if not (or (get $settings "kafka.brokers") (get $settings "command-config") $c.env $c.envFrom) }}{{ fail (printf "cluster %s has no config.kafka.brokers" .name) }}{{ end -}}
  {{- if hasKey $settings "web.listen-address" }}{{ fail (printf "cluster %s: set port instead of config.web.listen-address" .name) }}{{ end -}}
  {{- $_ := set $settings "web.listen-address" (printf ":%d" (int $c.port)) -}}
  {{- /* The exporter's default name depends on the port, but a claim must keep its state when the port changes. */}}
  {{- if not (hasKey $settings "state.file") -}}
    {{- $_ = set $settings "state.file" ($c.state.enabled | empty | ternary "none" "/var/lib/kafka-retention-exporter/state") -}}
  {{- end -}}
  {{- if $c.overrides -}}
    {{- if get $settings "alerts.overrides" }}{{ fail (printf "cluster %s has both overrides and config.alerts.overrides" .name) }}{{ end -}}
    {{- $_ = set $settings "alerts.overrides" "/etc/kafka-retention-exporter/overrides.yml" -}}
  {{- end -}}
  {{- $_ = set $c "settings" $settings -}}
  {{- /* The exporter's default is its host's name, but nothing resolves the name of a pod. */}}
  {{- $external := get $settings "web.external-url" | toString | trim -}}
  {{- if or (not $external) (hasPrefix "/" $external) -}}
    {{- $_ = set $settings "web.external-url" (include "kafkaRetention.serviceURL" (dict "top" $ "cluster" $c)) -}}
  {{- end -}}
  {{- if dig "protect" "enabled" false $c -}}
    {{- if not (dig "protect" "policy" "rules" "" $c) }}{{ fail (printf "cluster %s has protect.enabled and no protect.policy.rules" .name) }}{{ end -}}
    {{- if include "kafkaRetention.flag" (dict "cluster" $c "flag" "cluster.group") }}{{ fail (printf "cluster %s: protect must see all groups and cannot be sharded; remove config.cluster.group" .name) }}{{ end -}}
    {{- $_ = set $c "policyFile" (toYaml $c.protect.policy) -}}
  {{- end -}}
  {{- $all = append $all $c -}}
{{- end -}}
{{ toYaml (dict "clusters" $all) }}
{{- end }}

{{- /*
Returns a copy of a cluster for each of its Deployments, as YAML under "deployments".
Replicas with a claim get a Deployment each, and all but the first have a podIndex. The first is the same as a single
replica, so it keeps its claim when the number changes. A StatefulSet could not take over that claim.
*/}}
{{- define "kafkaRetention.deployments" -}}
{{- $all := list -}}
{{- range $cluster := (include "kafkaRetention.clusters" . | fromYaml).clusters -}}
  {{- if and .hasClaim (gt (int .replicas) 1) -}}
    {{- range $index := until (int .replicas) -}}
      {{- $replica := deepCopy $cluster -}}
      {{- $_ := set $replica "replicas" 1 -}}
      {{- if gt $index 0 -}}
        {{- $_ = set $replica "podIndex" (toString $index) -}}
        {{- $_ = unset $replica.state.claim "existing" -}}
      {{- end -}}
      {{- $all = append $all $replica -}}
    {{- end -}}
  {{- else -}}
    {{- $all = append $all $cluster -}}
  {{- end -}}
{{- end -}}
{{ toYaml (dict "deployments" $all) }}
{{- end }}
