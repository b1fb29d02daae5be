kafka.brokers: a:1
clock.tolerance: -1s
