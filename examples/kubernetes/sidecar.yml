# Three brokers, each with the exporter as a sidecar. Each sidecar watches the whole cluster, and reads exact
# segment data for the partitions that its broker leads. Copy the exporter container, its claim and the
# PodMonitor to your own brokers. Kubernetes refuses a new claim on a StatefulSet that exists, so follow
# "Adding the claim to running brokers" in examples/kubernetes/README.md.
#
# A pod is unready while any of its containers is down, even one without probes. So "supervise" restarts
# the exporter inside its container, and nothing here lets Kubernetes stop that container: add no
# probe, memory limit or volume size limit. See examples/kubernetes/README.md.
apiVersion: v1
kind: Service
metadata:
  name: kafka
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka
spec:
  clusterIP: None
  publishNotReadyAddresses: true # brokers and controllers find each other by these names
  selector:
    app.kubernetes.io/name: kafka
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    - name: controller
      port: 9093
      targetPort: controller
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka
spec:
  serviceName: kafka
  replicas: 3
  podManagementPolicy: Parallel # controllers need each other to become ready
  selector:
    matchLabels:
      app.kubernetes.io/name: kafka
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kafka
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120 # for the broker
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000 # the group in the broker's image
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          # Kafka does not start with lost+found in a log dir, so a new volume gets a subdirectory.
          # A volume that is already a log dir stays one. The link shows the exporter which it is.
          command:
            - bash
            - -ec
            - |
              volume=/var/lib/kafka/data
              if [ -e "$volume/meta.properties" ]; then
                export KAFKA_LOG_DIRS=$volume
                rmdir "$volume/lost+found" 2>/dev/null || true # only if it is empty
              fi
              ln -sfn "$KAFKA_LOG_DIRS" /run/kafka/log-dir
              exec /etc/kafka/docker/run
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: KAFKA_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: CLUSTER_ID
              value: 4L6g3nShT-eMCtK--X86sw
            - name: KAFKA_PROCESS_ROLES
              value: broker,controller
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 0@kafka-0.kafka:9093,1@kafka-1.kafka:9093,2@kafka-2.kafka:9093
            - name: KAFKA_LISTENERS
              value: PLAINTEXT://:9092,CONTROLLER://:9093
            - name: KAFKA_ADVERTISED_LISTENERS
              value: PLAINTEXT://$(POD_NAME).kafka:9092
            - name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP
              value: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: CONTROLLER
            - name: KAFKA_LOG_DIRS
              value: /var/lib/kafka/data/kafka
          ports:
            - name: kafka
              containerPort: 9092
            - name: controller
              containerPort: 9093
          readinessProbe:
            tcpSocket:
              port: kafka
            periodSeconds: 10
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
            limits:
              memory: 2Gi
          securityContext:
            runAsUser: 1000
            runAsGroup: 1000
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/kafka/data
            - name: log-dir-link
              mountPath: /run/kafka
        # Not an init container: the broker starts even if this image cannot be pulled.
        - name: exporter
          image: registry.example.com/kafka-retention-exporter:0.16.0 # placeholder: build it from the Dockerfile
          args:
            - supervise
            - --kafka.brokers=localhost:9092
            - --log.dirs=/run/kafka/log-dir # with your own brokers, give each of their log.dirs
            - --web.external-url=http://$(POD_NAME).kafka.kafka.svc:10059 # for the links in alerts
          env:
            - name: GOMEMLIMIT # supervise restarts an exporter that uses twice as much
              value: 200MiB
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          ports:
            - name: retention
              containerPort: 10059
          resources:
            requests:
              cpu: 50m
              memory: 448Mi # above twice GOMEMLIMIT, so that the exporter never makes the pod exceed its requests
            limits:
              cpu: 500m
          securityContext:
            runAsUser: 65532
            runAsGroup: 1000 # the broker's group, to read the segments
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/kafka/data
              readOnly: true
            - name: log-dir-link
              mountPath: /run/kafka
              readOnly: true
            - name: exporter-state
              mountPath: /var/lib/kafka-retention-exporter # the image's STATE_DIRECTORY
      volumes:
        - name: log-dir-link
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
    - metadata:
        name: exporter-state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 4Gi # Some storage classes refuse less, and a pending claim would keep the broker down.
---
# Each sidecar is a separate target. The rules merge them.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: kafka-retention-exporter-sidecars
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka-retention-exporter # add the labels that your Prometheus selects, such as release
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: kafka
  podMetricsEndpoints:
    - port: retention
      interval: 30s
      relabelings:
        # Must be unique per Kafka cluster; alerts and dashboards rely on it.
        - targetLabel: kafka_cluster
          replacement: main
