{{- /*
Names and labels. A name that Kubernetes accepts must stay as it is: a renamed claim starts
empty, and an upgrade cannot change a selector. Templates for one cluster take a dict with top and cluster.
*/}}

{{- /* A DNS label that starts with a letter: the readable part of text, and a hash of identity. */}}
{{- define "kafkaRetention.hashedName" -}}
{{- $readable := regexReplaceAll "[^a-z0-9]+" (lower .text) "-" | trimAll "-" -}}
{{- if not (regexMatch "^[a-z]" $readable) }}{{ $readable = print "kre-" $readable }}{{ end -}}
{{ $readable | trunc 54 | trimSuffix "-" }}-{{ sha256sum .identity | trunc 8 }}
{{- end }}

{{- /* The name of a cluster's objects, or without a cluster, of the shared ones. */}}
{{- define "kafkaRetention.objectName" -}}
{{- $prefix := default .top.Release.Name .top.Values.fullnameOverride -}}
{{- $suffix := "" -}}
{{- with .cluster }}{{ $suffix = print "-" .name }}{{ end -}}
{{- $name := include "kafkaRetention.shortName" . -}}
{{- if or .top.Values.uniqueNames (not (regexMatch `^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$` $name)) -}}
  {{- $name = include "kafkaRetention.hashedName" (dict "text" (print $prefix $suffix) "identity" (join "/" (list .top.Release.Name .top.Chart.Name $suffix))) -}}
{{- end -}}
{{ $name }}
{{- end }}

{{- /* The name without uniqueNames. A cluster's name has up to 40 characters, and a Service's 63. */}}
{{- define "kafkaRetention.shortName" -}}
{{ default .top.Release.Name .top.Values.fullnameOverride | trunc 22 | trimSuffix "-" }}{{ with .cluster }}-{{ .name }}{{ end }}
{{- end }}

{{- /* Unlike other objects, a Service may not start with a digit or have dots. */}}
{{- define "kafkaRetention.serviceName" -}}
{{- $name := include "kafkaRetention.objectName" . -}}
{{ regexMatch "^[a-z][-a-z0-9]*$" $name | ternary $name (include "kafkaRetention.hashedName" (dict "text" $name "identity" $name)) }}
{{- end }}

{{- /* Returns name, with the podIndex if there is one. The hash keeps replica 1 of "main" apart from a cluster "main-1". */}}
{{- define "kafkaRetention.replicaName" -}}
{{- if .podIndex -}}
{{ include "kafkaRetention.hashedName" (dict "text" (print .name "-" .podIndex) "identity" (print .name "/" .podIndex)) }}
{{- else -}}
{{ .name }}
{{- end -}}
{{- end }}

{{- define "kafkaRetention.deploymentName" -}}
{{ include "kafkaRetention.replicaName" (dict "name" (include "kafkaRetention.objectName" .) "podIndex" .cluster.podIndex) }}
{{- end }}

{{- /* A release that turns uniqueNames on keeps the claims that it has. */}}
{{- define "kafkaRetention.claimName" -}}
{{- $name := include "kafkaRetention.deploymentName" . -}}
{{- if and .top.Values.uniqueNames .top.Release.IsUpgrade -}}
  {{- $short := include "kafkaRetention.replicaName" (dict "name" (include "kafkaRetention.shortName" .) "podIndex" .cluster.podIndex) -}}
  {{- $claim := lookup "v1" "PersistentVolumeClaim" .top.Release.Namespace $short -}}
  {{- $ofRelease := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $claim) .top.Release.Name -}}
  {{- $ofChart := regexMatch (print "^" .top.Chart.Name "-[0-9]+[.]") (dig "metadata" "labels" "helm.sh/chart" "" $claim) -}}
  {{- if and $ofRelease $ofChart }}{{ $name = $short }}{{ end -}}
{{- end -}}
{{ $name }}
{{- end }}

{{- /* Returns name if it is a DNS label that the pod does not use yet, and records the result in the dict taken. */}}
{{- define "kafkaRetention.volumeName" -}}
{{- $name := .name -}}
{{- if or (hasKey .taken $name) (not (regexMatch "^[a-z][-a-z0-9]{0,61}[a-z0-9]$" $name)) -}}
  {{- $name = include "kafkaRetention.hashedName" (dict "text" $name "identity" (toString (len .taken))) -}}
{{- end -}}
{{- $_ := set .taken $name true -}}
{{ $name }}
{{- end }}

{{- define "kafkaRetention.serviceAccount" -}}
{{- if .Values.serviceAccount.create -}}
{{ default (include "kafkaRetention.objectName" (dict "top" .)) .Values.serviceAccount.name }}
{{- else -}}
{{ default "default" .Values.serviceAccount.name }}
{{- end -}}
{{- end }}

{{- define "kafkaRetention.labelValue" -}}
{{ regexReplaceAll "[^-._A-Za-z0-9]" . "_" | trunc 63 | trimAll "-._" }}
{{- end }}

{{- /* The labels of a cluster's pods, or without a cluster, those that all objects have. */}}
{{- define "kafkaRetention.selector" -}}
app.kubernetes.io/name: {{ include "kafkaRetention.labelValue" (default .top.Chart.Name .top.Values.nameOverride) | quote }}
app.kubernetes.io/instance: {{ quote .top.Release.Name }}
{{- with .cluster }}
kafka_cluster: {{ quote .name }}
{{- end }}
{{- end }}

{{- /* The labels of one Deployment's pods. The index has a StatefulSet's label, which the alert rules ignore. */}}
{{- define "kafkaRetention.podSelector" -}}
{{ include "kafkaRetention.selector" . }}
{{- with .cluster.podIndex }}
apps.kubernetes.io/pod-index: {{ quote . }}
{{- end }}
{{- end }}

{{- /* An object's namespace and labels. The optional dict labels wins over all others. */}}
{{- define "kafkaRetention.metadata" -}}
{{- $labels := include "kafkaRetention.selector" . | fromYaml -}}
{{- $_ := set $labels "app.kubernetes.io/version" (include "kafkaRetention.labelValue" .top.Chart.AppVersion) -}}
{{- $_ = set $labels "app.kubernetes.io/managed-by" .top.Release.Service -}}
{{- $_ = set $labels "helm.sh/chart" (include "kafkaRetention.labelValue" (print .top.Chart.Name "-" .top.Chart.Version)) -}}
{{- $labels = mergeOverwrite $labels (default (dict) .top.Values.labels) -}}
{{- with .cluster }}{{ $_ = set $labels "kafka_cluster" .name }}{{ end -}}
namespace: {{ quote .top.Release.Namespace }}
labels:
  {{- mergeOverwrite $labels (default (dict) .labels) | toYaml | nindent 2 }}
{{- end }}
