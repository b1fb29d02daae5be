kafka.brokers: [one:9092, two:9092]
alerts:
  warn: 2d
  page: 6h
  used: 60%
  overrides: overrides.yml
state.file: state
