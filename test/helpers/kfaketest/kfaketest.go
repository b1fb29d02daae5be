// Package kfaketest starts kfake for tests of requests and faults. No record is ever deleted by retention, because
// kfake's rules are not Kafka's. A test that needs deletions uses test/helpers/fakebroker.
package kfaketest

import (
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

const tenYearsMs = "315360000000"

// Start runs a cluster until the test ends. It has one broker unless an option says otherwise.
func Start(t testing.TB, options ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	defaults := []kfake.Opt{kfake.NumBrokers(1), kfake.BrokerConfigs(map[string]string{"log.cleaner.backoff.ms": tenYearsMs})}
	cluster, err := kfake.NewCluster(append(defaults, options...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return cluster
}

// CheckInterval makes the brokers report a log.retention.check.interval.ms, by which the exporter recognizes Apache Kafka.
func CheckInterval(interval time.Duration) kfake.Opt {
	return kfake.BrokerConfigs(map[string]string{"log.retention.check.interval.ms": strconv.FormatInt(interval.Milliseconds(), 10)})
}
