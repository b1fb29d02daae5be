kafka.brokers: a:1
web.config.file: testdata/nowhere.yml
