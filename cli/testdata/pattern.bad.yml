kafka.brokers: a:1
topic:
  include: (?!x)
