kafka.brokers: a:1
positions:
- {name: flink, file: a}
- {name: flink, file: b}
