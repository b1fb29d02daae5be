kafka:
  brokers: &b a:1
  sasl:
    username: *c
