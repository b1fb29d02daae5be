// Package brokers runs the protect command against real brokers, consumers and a Prometheus with the rules.
//
// The scenarios run in parallel, each with its own topics, groups and state topic. Unless one says otherwise, a topic gets
// 20 records a second and keeps 90 s or 950,000 bytes, the cap is four times that, and the group stops at 10 s.
//
// No result comes from the exporter: a proxy records its writes, the consumers count what they read, and the alerts are
// those that Prometheus sends. To keep the logs of some scenarios:
//
//	KRE_BROKER=1 KRE_FULL=1 go test -v -run 'Scenarios/(01|12)' -artifacts -outputdir /tmp ./test/protect/brokers
package brokers
