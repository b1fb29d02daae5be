// Package integration tests the exporter, and its model of Kafka, against one real broker that
// all tests share:
//
//	KRE_BROKER=1 go test ./test/collector/integration
//
// A test calls shared(t), names its topics and groups with Name, and observes only those. Tests run
// in parallel and must pass on a loaded machine: they backdate records and wait for conditions.
//
// Tests that need a cluster of their own, or depend on timing, run only with KRE_FULL=1.
package integration
