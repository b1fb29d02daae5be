kafka:
  brokers: "a
