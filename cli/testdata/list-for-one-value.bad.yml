kafka.brokers: a:1
cluster:
  group: [a, b]
