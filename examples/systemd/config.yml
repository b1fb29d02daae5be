# /etc/kafka-retention-exporter/config.yml; see docs/reference/configuration.md for the keys.
kafka:
  brokers: [kafka-0.example.com:9092, kafka-1.example.com:9092]
