kafka.brokers: a:1
config.check: true
