kafka.brokers: a:1
poll.interval:
