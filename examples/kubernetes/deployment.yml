# One exporter for one Kafka cluster. With Strimzi, use strimzi/ instead.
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
---
# The state file outlasts the pod on this claim, so that a rollout or a node drain interrupts no page.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: kafka-retention-exporter
  namespace: kafka
spec:
  # Without a default storage class, add storageClassName, or the pod stays pending.
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 256Mi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: kafka-retention-exporter
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka-retention-exporter
spec:
  # One is enough. A second one needs a claim of its own, which the Helm chart can give it.
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: kafka-retention-exporter
  strategy:
    type: Recreate # a new pod on another node cannot mount the volume while the old one has it
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kafka-retention-exporter
    spec:
      serviceAccountName: kafka-retention-exporter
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
        - name: state
          persistentVolumeClaim:
            claimName: kafka-retention-exporter
