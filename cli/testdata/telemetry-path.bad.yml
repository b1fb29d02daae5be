kafka.brokers: a:1
web.telemetry-path: /-/ready
