# Every setting, once nested and once by its full name.
kafka:
  brokers: [one:9092, two:9092]
  tls:
    enabled: true
    server-name: kafka.example
  sasl:
    mechanism: SCRAM-SHA-512
    username: monitor
    password-file: testdata/password
topic:
  include: .*
  exclude: ^__|^console-
  internal: true
group.include: ^app
group.exclude: x$
poll.interval: 10s
metrics:
  granularity: topic
  detail: standard
  max-pairs: 5000
clock: {tolerance: 250ms}
web:
  listen-address: [":1", ":2"]
  telemetry-path: /m
log: {level: debug, format: json, dirs: [/data/a, /data/b], dirs.all-leaders: true}
cluster: {group: exporters}
offsets.topic: true
positions:
  - {name: flink, file: /var/lib/flink.json, max-age: 2m}
  - name: mirror
    url: https://mirror.example/positions
