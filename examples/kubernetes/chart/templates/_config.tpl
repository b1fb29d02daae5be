{{- /*
The exporter's configuration. Its keys may be nested, dotted or both, so the chart works on
"settings": a dict by flag name.
*/}}

{{- /* Adds section to settings, with prefix before each key. Two forms of one key must have the same value. */}}
{{- define "kafkaRetention.flatten" -}}
{{- range $name, $value := .section -}}
  {{- $key := print $.prefix $name -}}
  {{- if kindIs "map" $value -}}
    {{- include "kafkaRetention.flatten" (dict "section" $value "prefix" (print $key ".") "settings" $.settings "where" $.where) -}}
  {{- else if not (hasKey $.settings $key) -}}
    {{- $_ := set $.settings $key $value -}}
  {{- else if ne (toJson $value) (toJson (get $.settings $key)) -}}
    {{- fail (printf "%s sets %s twice with different values; keep either the nested or the dotted key" $.where $key) -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{- /* Applies config to settings. null removes a key or a section. */}}
{{- define "kafkaRetention.apply" -}}
{{- $own := dict -}}
{{- include "kafkaRetention.flatten" (dict "section" .config "prefix" "" "settings" $own "where" .where) -}}
{{- range $key, $value := $own -}}
  {{- if kindIs "invalid" $value -}}
    {{- range keys $.settings -}}
      {{- if hasPrefix (print $key ".") (print . ".") }}{{ $_ := unset $.settings . }}{{ end -}}
    {{- end -}}
  {{- else -}}
    {{- $_ := set $.settings $key $value -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{- /* A cluster's config.yml. Keys are nested, except below one that has a value itself, as log.dirs does. */}}
{{- define "kafkaRetention.configFile" -}}
{{- $file := dict -}}
{{- range $key, $value := .settings -}}
  {{- $section := $file -}}
  {{- $path := "" -}}
  {{- range initial (splitList "." $key) -}}
    {{- if hasKey $.settings (print $path .) }}{{ break }}{{ end -}}
    {{- if not (hasKey $section .) }}{{ $_ := set $section . (dict) }}{{ end -}}
    {{- $section = get $section . -}}
    {{- $path = print $path . "." -}}
  {{- end -}}
  {{- $_ := set $section (trimPrefix $path $key) $value -}}
{{- end -}}
{{ toYaml $file }}
{{- end }}

{{- /* The value of flag in cluster, from env or else the settings. Empty if neither sets it. */}}
{{- define "kafkaRetention.flag" -}}
{{- $value := get .cluster.settings .flag -}}
{{- $variable := print "KAFKA_RETENTION_EXPORTER_" (.flag | upper | replace "." "_" | replace "-" "_") -}}
{{- range .cluster.env -}}
  {{- if and (eq (toString .name) $variable) .value }}{{ $value = .value }}{{ end -}}
{{- end -}}
{{ toString $value | trim }}
{{- end }}

{{- /* The prefix of all routes, such as /retention, or nothing. Takes a cluster. */}}
{{- define "kafkaRetention.routePrefix" -}}
{{- $external := include "kafkaRetention.flag" (dict "cluster" . "flag" "web.external-url") -}}
{{- $prefix := include "kafkaRetention.flag" (dict "cluster" . "flag" "web.route-prefix") | default (regexReplaceAll "^([A-Za-z]+://)?[^/]*" $external "") -}}
{{ with trimAll "/" $prefix }}/{{ . }}{{ end }}
{{- end }}

{{- /* The URL of a cluster's Service, with the route prefix. Takes a dict with top and cluster. */}}
{{- define "kafkaRetention.serviceURL" -}}
{{- $host := printf "%s.%s.svc" (include "kafkaRetention.serviceName" .) .top.Release.Namespace -}}
{{ lower .cluster.scheme }}://{{ $host }}:{{ int .cluster.port }}{{ include "kafkaRetention.routePrefix" .cluster }}
{{- end }}

{{- /* The path to scrape, including the route prefix. Takes a cluster. */}}
{{- define "kafkaRetention.metricsPath" -}}
{{- $path := include "kafkaRetention.flag" (dict "cluster" . "flag" "web.telemetry-path") | default "/metrics" -}}
{{ include "kafkaRetention.routePrefix" . }}/{{ trimPrefix "/" $path }}
{{- end }}
