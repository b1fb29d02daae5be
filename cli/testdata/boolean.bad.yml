kafka:
  brokers: a:1
  tls:
    enabled: maybe
