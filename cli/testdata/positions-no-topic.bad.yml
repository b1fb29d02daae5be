kafka.brokers: a:1
positions:
- {name: mirror, connector: c}
