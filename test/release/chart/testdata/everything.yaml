# Values that set what the defaults leave out, so that every part of the templates is rendered.
imagePullSecrets: [{name: registry}]
labels: {team: streams}
serviceAccount:
  annotations: {eks.amazonaws.com/role-arn: arn}
defaults:
  config:
    topic: {include: ^orders, exclude: tmp$}
    group: {include: ^app}
    web: {telemetry-path: /own}
  secrets:
    - name: kafka-user
      mountPath: /etc/kafka-user
      items: [{key: password, path: secret}]
  volumes: [{name: krb5, configMap: {name: krb5}}]
  volumeMounts: [{name: krb5, mountPath: /etc/krb5}]
  podLabels: {colour: green}
  podAnnotations: {note: one}
  nodeSelector: {disk: fast}
  tolerations: [{key: spot, operator: Exists}]
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 7
          preference: {matchExpressions: [{key: zone, operator: In, values: [a]}]}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: zone
      whenUnsatisfiable: ScheduleAnyway
  priorityClassName: high
  protect:
    enabled: true
    policy:
      min_free: 10%
      rules: [{topic: orders, group: app, max_retention_ms: 1209600000, max_duration: 3d}]
  serviceAnnotations: {note: two}
clusters:
  - name: main
    config:
      kafka:
        brokers: [kafka-0:9093, kafka-1:9093]
        sasl: {mechanism: SCRAM-SHA-512, username: exporter, password-file: /etc/kafka-user/secret}
    state:
      claim: {storageClass: fast}
  - name: second
    config:
      kafka: {brokers: [other:9092]}
      topic: {internal: true}
      group: {exclude: ""}
      metrics: {granularity: topic, max-pairs: 1000000}
      cluster: {group: exporters}
      offsets: {topic: true}
      log: {dirs: [/var/lib/kafka/a, /var/lib/kafka/b], dirs.all-leaders: true}
      positions:
        - {name: job, file: /etc/positions/job.json, max-age: 15m}
        - {name: mirror, connect-topic: mm2-offsets.eu.internal, connector: MirrorSourceConnector, brokers: "target:9092"}
    replicas: 3
    state: {claim: {enabled: false}}
    protect: {enabled: false}
    resources: {limits: {memory: 1Gi}}
serviceMonitor:
  enabled: true
  labels: {release: prometheus}
  endpoint: {honorLabels: true}
  relabelings: [{targetLabel: region, replacement: north}]
  kafkaExporter: {enabled: true, strimzi: {namespace: kafka}}
prometheusRule:
  enabled: true
  labels: {role: alert-rules}
