kafka.brokers: a:1
polling:
  interval: 1s
