kafka.brokers: a:1
positions:
- {name: flink, path: a}
