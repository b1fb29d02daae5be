kafka:
  brokers: [one:9092, two:9092]
group.exclude: ^tmp-
metrics: {detail: summary}
alerts:
  warn: 2d
  page: 6h
  used: 60%
  overrides: overrides.yml
state.file: state
