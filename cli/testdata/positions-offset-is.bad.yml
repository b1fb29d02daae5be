kafka.brokers: a:1
positions:
- {name: mirror, connect-topic: t, connector: c, offset-is: first}
