kafka:
  brokers: [one:9092, two:9092]
poll.interval: 15s
group.exclude: ""
metrics: {detail: standard, granularity: topic}
alerts:
  warn: 36h
  page: 5h
  overrides: overrides.yml
log: {level: warn, format: json}
state.file: state
