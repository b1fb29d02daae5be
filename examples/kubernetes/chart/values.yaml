# All supported values. values.schema.json rejects unknown keys.

enabled: true # false installs nothing; for the condition of a parent chart

image:
  repository: registry.example.com/kafka-retention-exporter # placeholder: build it from the Dockerfile
  tag: "" # the chart's appVersion if empty
  digest: "" # sha256:...; takes precedence over the tag
  pullPolicy: IfNotPresent
imagePullSecrets: [] # - name: registry

nameOverride: "" # value of the app.kubernetes.io/name label
fullnameOverride: "" # prefix of object names; the release name if empty
# true gives names that no other release or parent chart has. false cuts the prefix to 22 characters.
uniqueNames: false
labels: {} # for every object

serviceAccount:
  create: true # shared by all clusters; no token is mounted
  name: "" # name of the account to create or use
  annotations: {} # like eks.amazonaws.com/role-arn, for AWS_MSK_IAM

# These four can also be set under defaults and for one cluster.
env: [] # - {name: GOMEMLIMIT, value: 200MiB}
envFrom: [] # - secretRef: {name: kafka-login}
podSecurityContext: # on OpenShift, set the three IDs to null
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532 # grants access to the secrets and the state volume
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext: # of the container
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# Defaults for every entry in clusters, which can override any of them.
# Maps are merged and lists are replaced.
defaults:
  # Exporter configuration; see docs/reference/configuration.md. Keys may be nested or dotted.
  # Use port instead of web.listen-address. Links lead to web.external-url, which defaults to the cluster's Service.
  #   alerts: {warn: 12h, page: 2h}
  #   topic.exclude: ^tmp-
  config: {}
  # Entries of the exporter's overrides file; see docs/reference/verdict.md. A changed entry applies without a restart.
  #   - {group: billing-.*, page: 8h, owner: payments}
  #   - {group: tmp-.*, required: false}
  #   - {group: .*, max_lag: 15m}
  overrides: []
  # Runs `protect`, which raises retention before a loss. Read docs/guide/protect.md first. A changed policy restarts the pod.
  protect:
    enabled: false
    # The policy file. It is a dry run unless it has dry_run: false.
    #   rules: [{topic: orders, group: billing, max_retention_ms: 14d, max_duration: 3d}]
    policy: {}
  # Secrets to mount as files. Refer to them in config with kafka.tls.ca-file,
  # kafka.sasl.password-file, web.config.file and so on.
  #   - name: kafka-user         # the Secret
  #     mountPath: /etc/kafka-user
  #     items: [{key: password, path: password}]   # all keys if omitted
  secrets: []
  volumes: [] # extra volumes, such as krb5.conf from a ConfigMap
  volumeMounts: []
  # The state file keeps pages, loss records and history across restarts.
  state:
    enabled: true # false mounts no volume, and turns the state file off unless config names one
    sizeLimit: 256Mi # of the emptyDir, if there is no claim
    claim: # a PersistentVolumeClaim for each replica
      enabled: true # false uses an emptyDir, which loses the state whenever the pod is replaced
      existing: "" # name of an existing claim for the first replica; one is created if empty
      size: 256Mi # some storage classes need 4Gi; see examples/kubernetes/README.md
      storageClass: "" # the cluster's default if empty
      accessModes: [ReadWriteOnce]
  # Replicas shard the work if config.cluster.group is set, and duplicate it otherwise.
  replicas: 1
  port: 10059
  scheme: HTTP # HTTPS if web.config.file enables TLS
  resources: # to choose the memory limit, see docs/design/performance.md#sizing
    requests:
      cpu: 50m
      memory: 64Mi
    limits:
      memory: 512Mi
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []
  priorityClassName: ""
  terminationGracePeriodSeconds: 30
  serviceAnnotations: {}

# Each cluster gets a Deployment, a Service and, if enabled, a ServiceMonitor.
clusters:
  - name: main # used in object names and as the kafka_cluster label
    config:
      kafka:
        brokers: [kafka-bootstrap.kafka.svc:9092]

serviceMonitor:
  enabled: false # needs the Prometheus operator
  labels: {} # labels that your Prometheus selects, such as release: prometheus
  interval: 30s
  scrapeTimeout: 10s
  endpoint: {} # extra endpoint fields, such as tlsConfig, basicAuth and metricRelabelings
  relabelings: [] # after the one that sets kafka_cluster
  # A second endpoint with the metrics of kafka_exporter; see docs/guide/lag-exporter.md. Two replicas double its sums.
  kafkaExporter:
    enabled: false
    job: "" # its job label, such as that of your old scrape job; the Service's name with -kafka-exporter if empty
    # The labels by which Strimzi's dashboard selects. They are added if namespace is set.
    strimzi:
      namespace: "" # that of the Kafka resource
      cluster: "" # its name; the cluster's name in this chart if empty

prometheusRule:
  enabled: false # needs the Prometheus operator
  labels: {}
  compact: false # true leaves out the info alert KafkaRetentionTopicFinding
  exporterUrl: "" # replaces config.web.external-url in the links of alerts; may contain {{ $labels.kafka_cluster }}
  # Replaces the shipped rules, and does not follow upgrades. Thresholds belong in config.alerts and overrides.
  groups: []

dashboards:
  enabled: false # one ConfigMap for each, with the label grafana_dashboard, which Grafana's sidecar loads
  labels: {}
  annotations: {} # such as the one in which the sidecar looks for a folder
  exporterUrl: "" # where a browser reaches the exporter; with one cluster, its config.web.external-url if empty
