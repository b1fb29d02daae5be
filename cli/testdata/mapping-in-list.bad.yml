kafka:
  brokers:
  - host: a
