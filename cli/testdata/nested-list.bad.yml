kafka:
  brokers: [[a]]
