# For the Prometheus Operator: a ServiceMonitor for each Kafka cluster, and the alert rules.
serviceMonitor:
  enabled: true
prometheusRule:
  enabled: true
