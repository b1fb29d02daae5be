command-config: client.properties
kafka:
  sasl:
    username: ${MONITOR_USER:-monitor}
    password-file: password
topic.include: [^orders, ^payments]
group:
  name: [billing, archive]
metrics: {detail: summary}
poll.interval: 1m
web:
  external-url: https://monitoring.example/retention
  route-prefix: /
positions:
  - {name: spark, file: /var/lib/spark/offsets, max-age: 1d}
  - name: mirror
    connect-topic: mm2-offsets.eu.internal
    connector: MirrorSourceConnector
    brokers: [three:9092, four:9092]
