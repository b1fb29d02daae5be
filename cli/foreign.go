package cli

import "strings"

// adviceOnForeignFlag says what to do with another program's flag. The name must be in lower case.
// prefix precedes each flag that it suggests.
func (l flagList) adviceOnForeignFlag(name, prefix string) (advice string, known bool) {
	name = strings.TrimPrefix(name, "no-")
	if advice, known = foreignFlags(prefix)[name]; known {
		return advice, true
	}
	if l.find("kafka."+name) != nil {
		return "use " + prefix + "kafka." + name, true
	}
	return "", false
}

// foreignFlags returns the advice on the flags of kafka_exporter and of Kafka's tools, and on thresholds that are given to
// rules. Those that only lack the "kafka." prefix, and passwords, need no entry.
func foreignFlags(prefix string) map[string]string {
	useBrokers := "use " + prefix + "kafka.brokers"
	useMechanism := "use " + prefix + "kafka.sasl.mechanism, which turns SASL on"
	useWebConfig := "use " + prefix + "web.config.file, with a section tls_server_config"
	dropWorkers := "drop it, because the exporter batches its requests for each broker"
	dropZooKeeper := "drop it; offsets that are stored in ZooKeeper are not read"
	const notInRules = "; the rules have no thresholds or overrides"
	return map[string]string{
		"bootstrap-server":  useBrokers,
		"bootstrap-servers": useBrokers,
		"bootstrap.servers": useBrokers,
		"broker-list":       useBrokers,
		"consumer.config":   "use " + prefix + "command-config",

		"kafka.server":                    useBrokers,
		"kafka.labels":                    "give the scrape target labels in Prometheus instead, such as kafka_cluster",
		"kafka.version":                   "drop it, because the exporter asks the brokers for their versions",
		"kafka.allow-auto-topic-creation": "drop it, because the exporter never has a topic created automatically",
		"topic.filter":                    "use " + prefix + "topic.include",
		"group.filter":                    "use " + prefix + "group.include",
		"offset.show-all":                 "drop it, because groups without members are always watched",
		"refresh.metadata":                "drop it, because the polls find new topics; " + prefix + "poll.interval sets how often they run",
		"concurrent.enable":               "drop it, because a scrape never waits for Kafka",
		"group.metrics.timeout":           "drop it, because a scrape never waits for Kafka",
		"topic.workers":                   dropWorkers,
		"group.workers":                   dropWorkers,
		"use.consumelag.zookeeper":        dropZooKeeper,
		"zookeeper.server":                dropZooKeeper,
		"topic.config":                    "drop it, because /metrics has each topic's retention in kafka_retention_topic_retention_seconds and its like",
		"verbosity":                       "use " + prefix + "log.level, with debug, info, warn or error",
		"log.enable-sarama":               "drop it, because the exporter does not use Sarama",

		"warn":      "start the exporter with " + prefix + "alerts.warn" + notInRules,
		"page":      "start the exporter with " + prefix + "alerts.page" + notInRules,
		"used":      "start the exporter with " + prefix + "alerts.used" + notInRules,
		"overrides": "start the exporter with " + prefix + "alerts.overrides" + notInRules,

		"sasl.enabled":                useMechanism,
		"kafka.sasl.enabled":          useMechanism,
		"sasl.mechanism":              "use " + prefix + "kafka.sasl.mechanism, and write AWS_MSK_IAM for awsiam",
		"sasl.handshake":              "drop it, because the exporter always sends the SASL handshake",
		"sasl.aws-region":             "drop it; if the brokers' names do not have the region, set the variable AWS_REGION",
		"sasl.oauthbearer-token-url":  "use " + prefix + "kafka.sasl.token-url",
		"sasl.oauthbearer-token-file": "use " + prefix + "kafka.sasl.token-file",
		"sasl.oauthbearer-scopes":     "use " + prefix + "kafka.sasl.token-scope, with spaces between the scopes",
		"sasl.service-name":           "use " + prefix + "kafka.sasl.service",
		"sasl.kerberos-config-path":   "use " + prefix + "kafka.sasl.krb5-file",
		"sasl.kerberos-auth-type":     "drop it, because the exporter uses a keytab if it has one, and otherwise the password",
		"sasl.keytab-path":            "use " + prefix + "kafka.sasl.keytab-file",
		"sasl.disable-pa-fx-fast":     "drop it, because the exporter never uses PA-FX-FAST",

		"tls.insecure-skip-tls-verify":   "use " + prefix + "kafka.tls.insecure-skip-verify",
		"server.tls.enabled":             useWebConfig,
		"server.tls.mutual-auth-enabled": useWebConfig,
		"server.tls.ca-file":             useWebConfig,
		"server.tls.cert-file":           useWebConfig,
		"server.tls.key-file":            useWebConfig,
	}
}
