# Three exporters that shard a large Kafka cluster. Use this instead of deployment.yml, with the same
# Service and monitors. It needs one more ACL: Read on the group kafka-retention-exporter.
#
# If a Deployment of this name runs, apply this file and then delete the Deployment:
#   kubectl -n kafka delete deployment kafka-retention-exporter
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kafka-retention-exporter
  namespace: kafka
automountServiceAccountToken: false # the exporter does not use the Kubernetes API
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: kafka-retention-exporter
  namespace: kafka
data:
  config.yml: |
    web:
      external-url: http://kafka-retention-exporter.kafka.svc:10059 # for links; see service.yml, or name your ingress
    kafka:
      brokers: [kafka-0.kafka.kafka.svc:9092, kafka-1.kafka.kafka.svc:9092]
    # The exporters join this consumer group to assign shards. A dead member's shards are
    # reassigned after the 6 s session timeout.
    cluster:
      group: kafka-retention-exporter
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka-retention-exporter
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka-retention-exporter
spec:
  serviceName: kafka-retention-exporter
  replicas: 3
  podManagementPolicy: Parallel # a pod that is not ready keeps no other from starting
  selector:
    matchLabels:
      app.kubernetes.io/name: kafka-retention-exporter
  updateStrategy:
    type: RollingUpdate # one pod at a time, because each change moves shards
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kafka-retention-exporter
    spec:
      serviceAccountName: kafka-retention-exporter
      topologySpreadConstraints: # a node failure should affect only one exporter
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: kafka-retention-exporter
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532 # lets the exporter write to the state volume
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: exporter
          image: registry.example.com/kafka-retention-exporter:0.16.0 # placeholder: build it from the Dockerfile
          args:
            - --config.file=/etc/kafka-retention-exporter/config.yml
          ports:
            - name: metrics
              containerPort: 10059
          # Checks that the poll loop is running. Unreachable or slow brokers cause no restart.
          livenessProbe:
            httpGet:
              path: /-/healthy
              port: metrics
            periodSeconds: 10
            failureThreshold: 3
          # Ready after the first poll that reaches a broker.
          readinessProbe:
            httpGet:
              path: /-/ready
              port: metrics
            periodSeconds: 5
          resources: # to choose the memory limit, see docs/design/performance.md#sizing
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /etc/kafka-retention-exporter
              readOnly: true
            - name: state
              mountPath: /var/lib/kafka-retention-exporter # the image's STATE_DIRECTORY
      volumes:
        - name: config
          configMap:
            name: kafka-retention-exporter
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        # Without a default storage class, add storageClassName, or the pods stay pending.
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 256Mi
