kafka:
  brokers: a:1
poll.interval: 1s
kafka.brokers: b:1
