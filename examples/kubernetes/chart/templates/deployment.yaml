{{- range (include "kafkaRetention.deployments" . | fromYaml).deployments }}
{{- $of := dict "top" $ "cluster" . }}
{{- $taken := dict }}
{{- range .volumes }}{{ $_ := set $taken (toString .name) true }}{{ end }}
{{- $configVolume := include "kafkaRetention.volumeName" (dict "name" "config" "taken" $taken) }}
{{- $stateVolume := include "kafkaRetention.volumeName" (dict "name" "state" "taken" $taken) }}
{{- range .secrets }}{{ $_ := set . "volume" (include "kafkaRetention.volumeName" (dict "name" (print "secret-" .name) "taken" $taken)) }}{{ end }}
{{- $webConfig := get .settings "web.config.file" }}
{{- range .env }}{{ if and (eq (toString .name) "KAFKA_RETENTION_EXPORTER_WEB_CONFIG_FILE") (or .value .valueFrom) }}{{ $webConfig = true }}{{ end }}{{ end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "kafkaRetention.deploymentName" $of | quote }}
  {{- include "kafkaRetention.metadata" $of | nindent 2 }}
spec:
  replicas: {{ int .replicas }}
  selector:
    matchLabels:
      {{- include "kafkaRetention.podSelector" $of | nindent 6 }}
  strategy:
    {{- if .hasClaim }}
    type: Recreate # only one pod may use the volume
    {{- else }}
    type: RollingUpdate
    rollingUpdate: # keep the old pod until the new one has polled Kafka
      maxSurge: 1
      maxUnavailable: 0
    {{- end }}
  template:
    metadata:
      labels:
        {{- merge (include "kafkaRetention.podSelector" $of | fromYaml) (default (dict) .podLabels) | toYaml | nindent 8 }}
      annotations: # the checksum restarts the pod when the config changes
        {{- $checksums := dict "checksum/config" (include "kafkaRetention.configFile" . | sha256sum) }}
        {{- with .policyFile }}{{ $_ := set $checksums "checksum/policy" (sha256sum .) }}{{ end }}
        {{- mergeOverwrite $checksums (default (dict) .podAnnotations) | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ include "kafkaRetention.serviceAccount" $ | quote }}
      automountServiceAccountToken: false
      {{- with $.Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      terminationGracePeriodSeconds: {{ int .terminationGracePeriodSeconds }}
      {{- with .priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if .affinity }}
      affinity:
        {{- toYaml .affinity | nindent 8 }}
      {{- else if .podIndex }}
      affinity: # by default, the scheduler spreads only the pods of one Deployment
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "kafkaRetention.selector" $of | nindent 20 }}
      {{- end }}
      {{- with .topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: exporter
          {{- with $.Values.image }}
          {{- if .digest }}
          image: {{ printf "%s@%s" .repository .digest | quote }}
          {{- else }}
          image: {{ printf "%s:%s" .repository (default $.Chart.AppVersion .tag) | quote }}
          {{- end }}
          imagePullPolicy: {{ .pullPolicy }}
          {{- end }}
          args:
            {{- if .policyFile }}
            - protect
            - --policy=/etc/kafka-retention-exporter/protect.yml
            {{- end }}
            - --config.file=/etc/kafka-retention-exporter/config.yml
          {{- with .env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - name: metrics
              containerPort: {{ .port }}
          {{- if $webConfig }}
          # The web config may require a password or client certificate, so probe only the port.
          livenessProbe:
            tcpSocket:
              port: metrics
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            tcpSocket:
              port: metrics
            periodSeconds: 5
          {{- else }}
          # Checks that the poll loop is running. Unreachable or slow brokers cause no restart.
          livenessProbe:
            httpGet:
              path: /-/healthy
              port: metrics
              scheme: {{ .scheme }}
            periodSeconds: 10
            failureThreshold: 3
          # Ready after the first poll that reaches a broker.
          readinessProbe:
            httpGet:
              path: /-/ready
              port: metrics
              scheme: {{ .scheme }}
            periodSeconds: 5
          {{- end }}
          resources:
            {{- toYaml .resources | nindent 12 }}
          {{- with .securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: {{ $configVolume }}
              mountPath: /etc/kafka-retention-exporter
              readOnly: true
            {{- if .state.enabled }}
            - name: {{ $stateVolume }}
              mountPath: /var/lib/kafka-retention-exporter
            {{- end }}
            {{- range .secrets }}
            - name: {{ .volume }}
              mountPath: {{ quote .mountPath }}
              readOnly: true
            {{- end }}
            {{- with .volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: {{ $configVolume }}
          configMap:
            name: {{ include "kafkaRetention.objectName" $of | quote }}
        {{- if .state.enabled }}
        - name: {{ $stateVolume }}
          {{- if .hasClaim }}
          persistentVolumeClaim:
            claimName: {{ or .state.claim.existing (include "kafkaRetention.claimName" $of) | quote }}
          {{- else if .state.sizeLimit }}
          emptyDir:
            sizeLimit: {{ quote .state.sizeLimit }}
          {{- else }}
          emptyDir: {}
          {{- end }}
        {{- end }}
        {{- range .secrets }}
        - name: {{ .volume }}
          secret:
            secretName: {{ quote .name }}
            defaultMode: 288 # 0440
            {{- with .items }}
            items:
              {{- toYaml . | nindent 14 }}
            {{- end }}
        {{- end }}
        {{- with .volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
