kafka.brokers: a:1
positions:
- {name: flink, file: a, url: "http://b"}
