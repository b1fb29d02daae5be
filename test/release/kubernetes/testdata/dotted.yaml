# Dotted and mixed keys over the keys that the chart sets, and over each other.
defaults:
  config:
    metrics.detail: summary
    metrics.max-pairs: 1000000
    group.exclude: ^tmp-
    poll.interval: 1m
    alerts.warn: 12h
    kafka.tls.enabled: true
    web.config.file: /etc/user/web.yml
  overrides: [{group: billing, page: 8h}]
  secrets:
    - {name: orders-exporter, mountPath: /etc/user}
    - {name: orders-cluster-ca-cert, mountPath: /etc/ca}
clusters:
  - name: dotted
    config:
      kafka.brokers: [a:9093]
      kafka.tls.ca-file: /etc/ca
      log.level: debug
      state.file: /var/lib/kafka-retention-exporter/own
  - name: mixed
    config:
      kafka: {brokers: [b:9093], tls: {enabled: false}, sasl.mechanism: PLAIN}
      kafka.sasl: {username: "01", password-file: /etc/user/password}
      metrics: {detail: standard}
      web.config: {file: /etc/user/web.yml}
      group: null
serviceMonitor: {enabled: true}
