kafka:
  brokers: a:1
  broker: b:1
