// Package incident follows incidents from real brokers and consumers to the notifications that a person gets, and runs
// their commands with Kafka's tools. Each has its own exporter, a Prometheus with the compact rules, and an Alertmanager
// with the example configuration. Only the waits and the URLs are changed. Records are backdated.
//
//	KRE_BROKER=1 KRE_FULL=1 go test -v ./test/incident  # about 5 minutes; logs every notification
package incident
