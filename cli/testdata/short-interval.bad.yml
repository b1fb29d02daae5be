kafka.brokers: a:1
poll.interval: 1ms
