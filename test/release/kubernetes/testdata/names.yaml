# Names that YAML reads as other types, or that are not valid for every kind of object.
nameOverride: "1e3"
labels: {app.kubernetes.io/version: "2", team: "no"}
defaults:
  config: {kafka.brokers: [a:9092]}
  podLabels: {kafka_cluster: other}
  terminationGracePeriodSeconds: 1000000
  state: {sizeLimit: "1000000"}
clusters:
  - name: "01"
    state: {claim: {storageClass: "10", size: "1000000000"}}
  - name: "true"
    state: {claim: {enabled: false}}
    config: {kafka.tls: {enabled: true, ca-file: /etc/second/ca.crt}}
    secrets:
      - {name: kafka.example.com-tls, mountPath: /etc/first}
      - {name: kafka.example.com-tls, mountPath: /etc/second}
  - name: the-longest-name-that-a-cluster-may-have
    secrets:
      - {name: orders-exporter, mountPath: /etc/first}
      - {name: orders-exporter, mountPath: /etc/second, items: [{key: password, path: own}]}
    volumes: [{name: config, emptyDir: {}}]
    volumeMounts: [{name: config, mountPath: /own}]
serviceMonitor: {enabled: true}
prometheusRule: {enabled: true}
