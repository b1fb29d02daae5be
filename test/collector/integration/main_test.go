package integration

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/build"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/watch"
)

// waitTimeout bounds a whole test. Only a test that hangs reaches it.
const waitTimeout = 4 * time.Minute

// The broker and the binary are made on first use and removed by TestMain.
var (
	workDir      string
	sharedBroker *kafkatest.Single

	startBroker = sync.OnceValue(func() (err error) {
		sharedBroker, err = kafkatest.StartSingle(workDir, kafkatest.Options{Properties: map[string]string{"log.retention.hours": "48"}})
		return err
	})
	buildExporter = sync.OnceValues(func() (string, error) { return build.Into(workDir, build.Exporter) })
)

func TestMain(m *testing.M) {
	if err := runTests(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func runTests(m *testing.M) (err error) {
	// The tests mostly wait, so the number of cores is no useful default.
	if err := flag.Set("test.parallel", "40"); err != nil {
		return err
	}
	if workDir, err = os.MkdirTemp("", "kre-integration-"); err != nil {
		return err
	}
	m.Run() // package testing exits with its result when TestMain returns
	if sharedBroker != nil {
		err = sharedBroker.Close()
	}
	return errors.Join(err, os.RemoveAll(workDir))
}

// shared marks the test as parallel and returns the shared broker with a name prefix of its own.
func shared(t *testing.T) *kafkatest.Cluster {
	t.Helper()
	kafkatest.Require(t)
	t.Parallel()
	if err := startBroker(); err != nil {
		t.Fatal(err)
	}
	return sharedBroker.Share(t)
}

// onlyOwn limits a collector to the test's topics and groups, and lets it wait for a slow broker.
func onlyOwn(c *kafkatest.Cluster, config *collector.Config) {
	config.TopicInclude, config.GroupInclude = c.Names(), c.Names()
	config.BrokerDeadline = 30 * time.Second
}

// newWatch returns a collector and predictor for the test's topics and groups.
func newWatch(t *testing.T, c *kafkatest.Cluster, logDirs ...string) *watch.Watch {
	t.Helper()
	return watch.NewAs(t, c.Addresses(), time.Second, func(config *collector.Config) {
		onlyOwn(c, config)
		config.LogDirs = logDirs
	})
}

// startExporter runs the exporter's binary on the test's topics and groups, polling every second.
func startExporter(t *testing.T, c *kafkatest.Cluster, flags ...string) *endtoend.Program {
	t.Helper()
	binary, err := buildExporter()
	c.Must(err)
	own := c.Names().String()
	return endtoend.Run(t, binary, c.Addresses(), nil, append([]string{"--topic.include=" + own, "--group.include=" + own}, flags...)...)
}
