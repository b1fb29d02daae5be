// Package incident follows incidents from real brokers and consumers to the notifications that a person gets, and runs
// their commands with Kafka's tools. Each has its own exporter, a Prometheus with the rules, and an Alertmanager
// with the example configuration. Records are backdated. The tests log every notification.
//
//	test/full verdict   # TestIncidents*, of which only one has no shortened waits, and TestEveryDeployment: about 25 minutes
//	test/full day       # TestFirstDay*, with every timing at its default: about 45 minutes
//
// Each scene of TestFirstDay, ordinary, surge, restart, move and peek, can run alone:
//
//	KRE_BROKER=1 KRE_FULL=1 go test -v -timeout 60m -run TestFirstDay/surge ./test/verdict/incident
package incident
