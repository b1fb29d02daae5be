package fakebroker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/model"
)

// ErrClosed is returned by operations on a closed cluster.
var ErrClosed = errors.New("cluster is closed")

// Options configure a cluster. The zero value is one broker on loopback that checks retention every
// five minutes.
type Options struct {
	Brokers int // default 1; IDs start at 0

	// CheckInterval is log.retention.check.interval.ms (default five minutes). Retention checks run
	// when Unix time modulo CheckInterval equals CheckTiming.
	CheckInterval, CheckTiming time.Duration

	// Configs are every broker's server.properties, including topic defaults such as
	// log.retention.ms.
	Configs map[string]string

	// Network replaces TCP where the cluster runs in a testing/synctest bubble.
	Network *kfake.VirtualNetwork

	// Kfake holds extra options for the underlying kfake cluster.
	Kfake []kfake.Opt
}

// Cluster is a running cluster. It is safe for concurrent use.
type Cluster struct {
	options       Options
	brokerConfigs map[string]string // settings of every broker
	fake          *kfake.Cluster
	client        *kgo.Client
	admin         *kadm.Client

	stop    context.CancelFunc
	stopped sync.WaitGroup

	mu     chanMutex // guards the fields below
	closed bool
	logs   map[model.PartitionKey]*replica
	failed error // first error of a retention check
}

// chanMutex is a lock that honors a context. A sync.Mutex would not do: synctest's clock stops
// while a goroutine waits for one.
type chanMutex chan struct{}

func (g chanMutex) lock(ctx context.Context) error {
	select {
	case g <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (g chanMutex) unlock() { <-g }

// Start runs a cluster until Close. Retention checks also stop when ctx ends.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	if o.Brokers == 0 {
		o.Brokers = 1
	}
	if o.CheckInterval == 0 {
		o.CheckInterval = 5 * time.Minute
	}
	c := &Cluster{options: o, mu: make(chanMutex, 1), logs: map[model.PartitionKey]*replica{}}
	c.brokerConfigs = brokerDefaults()
	c.brokerConfigs[keyCheckInterval] = strconv.FormatInt(o.CheckInterval.Milliseconds(), 10)
	maps.Copy(c.brokerConfigs, o.Configs)
	var err error
	if c.fake, err = kfake.NewCluster(c.kfakeOptions()...); err != nil {
		return nil, fmt.Errorf("start cluster: %w", err)
	}
	c.installHandlers()
	if c.client, err = kgo.NewClient(c.ClientOptions()...); err != nil {
		c.fake.Close()
		return nil, fmt.Errorf("create client: %w", err)
	}
	c.admin = kadm.NewClient(c.client)
	retentionCtx, stop := context.WithCancel(ctx)
	c.stop = stop
	c.startRetention(retentionCtx)
	return c, nil
}

func (c *Cluster) kfakeOptions() []kfake.Opt {
	configs := maps.Clone(c.options.Configs)
	if configs == nil {
		configs = map[string]string{}
	}
	// Disable kfake's own retention, which runs at this interval.
	configs[keyCleanerBackoff] = strconv.FormatInt((10 * 365 * 24 * time.Hour).Milliseconds(), 10)
	options := []kfake.Opt{kfake.NumBrokers(c.options.Brokers), kfake.BrokerConfigs(configs)}
	if c.options.Network != nil {
		ports := make([]int, c.options.Brokers) // a virtual network does not assign ports
		for i := range ports {
			ports[i] = i + 1
		}
		options = append(options, kfake.ListenFn(c.options.Network.Listen), kfake.Ports(ports...))
	}
	return append(options, c.options.Kfake...)
}

// Addresses returns each broker's host:port.
func (c *Cluster) Addresses() []string { return c.fake.ListenAddrs() }

// Dial connects to a broker by its address, on whichever network the cluster runs.
func (c *Cluster) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if c.options.Network != nil {
		return c.options.Network.DialContext(ctx, network, address)
	}
	var dialer net.Dialer
	return dialer.DialContext(ctx, network, address)
}

// ClientOptions returns the options that connect a client to the cluster.
func (c *Cluster) ClientOptions() []kgo.Opt {
	return []kgo.Opt{
		kgo.SeedBrokers(c.Addresses()...), kgo.Dialer(c.Dial),
		kgo.DisableClientMetrics(), kgo.MetadataMinAge(100 * time.Millisecond),
	}
}

// Kfake returns the underlying cluster, for injecting faults and moving leaders. Its own retention
// is disabled, and its faults do not affect DescribeConfigs or DescribeLogDirs.
func (c *Cluster) Kfake() *kfake.Cluster { return c.fake }

// Close stops the cluster and returns the first error of any retention check.
func (c *Cluster) Close() error {
	c.stop()
	c.stopped.Wait()
	_ = c.mu.lock(context.Background()) // the holder's context bounds the wait
	defer c.mu.unlock()
	if c.closed {
		return c.failed
	}
	c.closed = true
	c.client.Close()
	c.fake.Close()
	return c.failed
}

// lock acquires c.mu, or returns ErrClosed.
func (c *Cluster) lock(ctx context.Context) error {
	if err := c.mu.lock(ctx); err != nil {
		return err
	}
	if c.closed {
		c.mu.unlock()
		return ErrClosed
	}
	return nil
}
