package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/process"
)

// DefaultVersion is the Apache Kafka version used when Options.Version is empty.
const DefaultVersion = "4.4.0"

// startTimeout bounds a cluster's start on a loaded machine, excluding downloads.
const startTimeout = 3 * time.Minute

// Options configure a cluster. The zero value is one broker of DefaultVersion with short intervals.
type Options struct {
	Brokers    int                       // 1 to 3; default 1
	Version    string                    // such as "3.9.2"; default DefaultVersion
	ClusterID  string                    // 16 bytes in base64, for KRaft; by default all clusters have the same
	Properties map[string]string         // overrides for every broker's server.properties
	PerBroker  map[int]map[string]string // overrides of Properties, by broker ID
	JVM        []string                  // extra JVM flags, such as "-Xmx1g"
	Jars       []string                  // extra Maven artifacts: group:artifact:version:jar[:classifier]
	Classes    []string                  // directories of compiled plugins
}

// Cluster is a set of brokers with IDs 1 to n that stops when its test ends.
type Cluster struct {
	*Ops
	t       testing.TB
	brokers []*Broker
	prefix  string // of Name; empty unless the broker is shared

	zooKeeperConfig string // the path; empty with KRaft
	zooKeeper       *process.Process
}

// Start runs a cluster and waits until every broker is registered and groups can commit, or fails
// the test. The brokers are killed when the test ends, even by a panic.
func Start(t testing.TB, o Options) *Cluster {
	t.Helper()
	Require(t)
	if o.Brokers == 0 {
		o.Brokers = 1
	}
	if o.Brokers < 1 || o.Brokers > 3 {
		t.Fatalf("start kafka: got %d brokers, want 1 to 3", o.Brokers)
	}
	if o.Version == "" {
		o.Version = DefaultVersion
	}
	classPath, err := brokerClassPath(o)
	if err != nil {
		t.Fatalf("start kafka: %v", err)
	}
	c := &Cluster{t: t}
	if err := c.prepare(t.TempDir(), o, classPath, func() (int, error) { return FreePort(t), nil }); err != nil {
		t.Fatalf("start kafka: %v", err)
	}
	t.Cleanup(c.close)
	if err := c.run(); err != nil {
		t.Fatalf("start kafka %s: %v", o.Version, err)
	}
	return c
}

// brokerClassPath returns a broker's class path, downloading missing jars.
func brokerClassPath(o Options) (classPath string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	own, err := jars(ctx, o.Version)
	if err != nil {
		return "", err
	}
	more, err := extraJars(ctx, o.Jars)
	if err != nil {
		return "", err
	}
	var all []string
	for _, dir := range append([]string{own}, more...) {
		all = append(all, filepath.Join(dir, "*"))
	}
	return strings.Join(append(all, o.Classes...), string(os.PathListSeparator)), nil
}

// prepare creates each broker's directory and config files.
func (c *Cluster) prepare(root string, o Options, classPath string, free func() (port int, err error)) error {
	ports, controllerPorts := make([]int, o.Brokers), make([]int, o.Brokers)
	for i := range ports {
		var err error
		if ports[i], err = free(); err != nil {
			return err
		}
		if controllerPorts[i], err = free(); err != nil {
			return err
		}
	}
	quorum, voting := voters(controllerPorts)
	log := logging(o.Version)
	logFile := filepath.Join(root, log.file)
	if err := os.WriteFile(logFile, []byte(log.text), 0o644); err != nil {
		return err
	}
	// For a short-lived broker on few cores, the C1 compiler and the serial GC halve the start time.
	java := append([]string{"-Xms128m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", log.flag + logFile}, classArchiveFlags(classPath)...)
	java = append(java, o.JVM...)
	java = append(java, "-cp", classPath)
	for i := range o.Brokers {
		b := &Broker{id: i + 1, port: ports[i], dir: filepath.Join(root, strconv.Itoa(i+1)), java: java, ready: c.awaitBroker}
		b.clusterID = cmp.Or(o.ClusterID, defaultClusterID)
		n := node{id: b.id, port: b.port, controlPort: controllerPorts[i], data: b.LogDir(), brokers: o.Brokers, voters: quorum, isController: i < voting}
		if err := os.MkdirAll(b.dir, 0o755); err != nil {
			return err
		}
		base := defaults(n)
		if UsesZooKeeper(o.Version) {
			base, c.zooKeeperConfig = withZooKeeper(n), filepath.Join(root, "zookeeper.properties")
			if err := os.WriteFile(c.zooKeeperConfig, []byte(zooKeeperProperties(n)), 0o644); err != nil {
				return err
			}
		}
		text := properties(base, o.Properties, o.PerBroker[b.id])
		if err := os.WriteFile(b.properties(), []byte(text), 0o644); err != nil {
			return err
		}
		c.brokers = append(c.brokers, b)
	}
	return nil
}

// run formats and starts all brokers at once and waits until they can be used.
func (c *Cluster) run() error {
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	if err := c.startMetadata(); err != nil {
		return err
	}
	if err := c.each((*Broker).launch); err != nil {
		return err
	}
	var err error
	if c.Ops, err = NewOps(c.Addresses()); err != nil {
		return err
	}
	if err := c.AwaitReady(ctx); err != nil {
		return err
	}
	return c.AwaitGroups(ctx)
}

// each calls do for all brokers concurrently.
func (c *Cluster) each(do func(*Broker) error) error {
	errs := make([]error, len(c.brokers))
	var wg sync.WaitGroup
	for i, b := range c.brokers {
		wg.Go(func() { errs[i] = do(b) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// kill closes the client and kills all processes.
func (c *Cluster) kill() error {
	if c.Ops != nil {
		c.Close()
	}
	if c.zooKeeper != nil {
		defer c.zooKeeper.Kill()
	}
	return c.each(func(b *Broker) error { b.Kill(); return nil })
}

// close kills the brokers and, if the test failed, logs the end of each console log.
func (c *Cluster) close() {
	_ = c.kill()
	if c.t.Failed() {
		for _, b := range c.brokers {
			c.t.Logf("end of the console of broker %d:\n%s", b.id, b.tail(40))
		}
	}
}

// Addresses returns the client listeners in broker ID order.
func (c *Cluster) Addresses() []string {
	var all []string
	for _, b := range c.brokers {
		all = append(all, b.Address())
	}
	return all
}

// Broker returns the broker with the given ID, 1 to n.
func (c *Cluster) Broker(id int32) *Broker {
	c.t.Helper()
	if id < 1 || int(id) > len(c.brokers) {
		c.t.Fatalf("no broker %d: IDs are 1 to %d", id, len(c.brokers))
	}
	return c.brokers[id-1]
}

// Client returns a new client that is closed when the test ends.
func (c *Cluster) Client(opts ...kgo.Opt) *kgo.Client {
	c.t.Helper()
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.Addresses()...), kgo.MetadataMinAge(100 * time.Millisecond)}, opts...)...)
	if err != nil {
		c.t.Fatalf("create kafka client: %v", err)
	}
	c.t.Cleanup(cl.Close)
	return cl
}

// For binds the cluster to a subtest, which then owns the failures, clients, samplers and contexts.
// The brokers still belong to the test that started them.
func (c *Cluster) For(t testing.TB) *Cluster {
	return &Cluster{Ops: c.Ops, t: t, brokers: c.brokers, prefix: c.prefix}
}

// Must fails the test if err is not nil.
func (c *Cluster) Must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// Context returns a context that is canceled after d or when the test ends.
func (c *Cluster) Context(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), d)
	c.t.Cleanup(cancel)
	return ctx
}

// String names the cluster in messages.
func (c *Cluster) String() string { return fmt.Sprintf("kafka at %v", c.Addresses()) }
