# Prometheus with the exporter, its rules and an Alertmanager. From the root of the repository:
#
#   prometheus --config.file=examples/prometheus/prometheus.yml --storage.tsdb.path=/tmp/prometheus
#
# Host names are those of examples/compose; otherwise replace them with localhost.
# Needs Prometheus 2.42 or newer (keep_firing_for in the rules).

global:
  scrape_interval: 30s # matches the default --poll.interval
  evaluation_interval: 30s

rule_files:
  - ../../alerts/rules.yml # the output of `kafka-retention-exporter rules`

scrape_configs:
  - job_name: kafka-retention
    static_configs:
      - targets: [kafka-retention-exporter:10059]
        labels:
          # Must be unique per Kafka cluster; alerts and dashboards rely on it.
          kafka_cluster: main

alerting:
  alertmanagers:
    - static_configs:
        - targets: [alertmanager:9093]
