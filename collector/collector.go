package collector

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// Collector reads one cluster. It is safe for concurrent use; polls run one at a time.
type Collector struct {
	config    Config
	client    *kgo.Client
	monitor   *kafkaconn.Monitor
	connector *kafkaconn.Connector
	last      atomic.Pointer[model.Snapshot] // never nil

	polling  sync.Mutex // guards the fields below and what they point to
	schedule model.ReadSchedule
	sticky   stickyProblems
	// lastPoll and previousPoll are when the last two polls began.
	lastPoll, previousPoll time.Time

	// The owners of the state between polls; see the package comment.
	brokers     *brokerInfo
	shard       *sharding
	topology    *topology
	local       *localReader
	commitTimes *commitTimes
	members     *memberReader
	groups      *groupReader
	sources     *externalSources
	offsets     *offsetReader
	sizes       *sizeReader
	configs     *configReader
	times       *timeReader
	sampler     *sampler
}

// New creates a collector without waiting for a connection: polls report an unreachable cluster as
// a problem. An invalid field yields a *kafkaconn.ConfigError.
func New(config Config) (*Collector, error) {
	if err := config.Validate(); err != nil {
		return nil, fmt.Errorf("check collector configuration: %w", err)
	}
	connector, err := kafkaconn.New(config.connection())
	if err != nil {
		return nil, fmt.Errorf("check collector configuration: %w", err)
	}
	c := &Collector{config: config, connector: connector, monitor: kafkaconn.NewMonitor(), sticky: stickyProblems{}}
	c.client, err = connector.NewClient(kgo.WithHooks(c.monitor))
	if err != nil {
		return nil, err
	}
	c.last.Store(&model.Snapshot{})
	c.createOwners()
	err = c.sources.open(connector, c.monitor)
	if err == nil {
		err = c.shard.join(connector, c.monitor)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// createOwners gives each owner the earlier ones that it uses. The callbacks are the only way back.
func (c *Collector) createOwners() {
	config := &c.config
	c.brokers = newBrokerInfo(config, c.client, c.monitor)
	c.shard = &sharding{config: config}
	c.topology = newTopology(config, c.client, c.brokers, c.shard)
	c.local = newLocalReader(config, c.topology)
	c.commitTimes = newCommitTimes(config, c.client, c.brokers, c.shard)
	c.members = newMemberReader(config, c.shard, c.topology)
	c.groups = &groupReader{config: config, brokers: c.brokers, shard: c.shard, topology: c.topology, commitTimes: c.commitTimes, members: c.members, groups: map[string]*group{}, restored: map[string]bool{}}
	c.sources = &externalSources{config: config, shard: c.shard, topology: c.topology, groups: c.groups, conflicts: map[string]bool{}}
	c.offsets = &offsetReader{config: config, brokers: c.brokers, topology: c.topology, followersAt: map[model.BrokerID]time.Time{}}
	c.sizes = newSizeReader(config, c.client, c.brokers, c.topology)
	c.configs = newConfigReader(config, c.brokers, c.topology, c.groups, c.local)
	c.times = newTimeReader(config, c.topology, c.offsets, &remoteClient{connector: c.connector, monitor: c.monitor})
	c.sampler = &sampler{topology: c.topology, groups: c.groups, skipped: map[model.BrokerID]bool{}, skippedForShares: map[model.BrokerID]bool{}}
	c.topology.isSlow = func(id model.BrokerID) bool { return c.sampler.skipped[id] }

	c.shard.onChange = c.topology.invalidate
	c.topology.consumed = c.topicsOfGroups
	c.topology.onRemove = func(topics map[string]bool) {
		c.groups.dropTopics(topics)
		c.configs.dropTopics(topics)
		c.times.dropTopics(topics)
	}
}

// Close closes all connections. A running poll returns what it has read so far.
func (c *Collector) Close() {
	c.shard.close()
	c.times.remote.close()
	c.client.Close()
	c.sources.close()
}

// Requests returns the number of requests sent since New by API name, including SASL and
// ApiVersions.
func (c *Collector) Requests() map[string]int64 { return c.monitor.Requests() }

// Attend sets the read schedule, which lets later polls defer reads. Without one, every poll reads
// all log start offsets and the sizes of all partitions with retention.bytes.
func (c *Collector) Attend(a model.ReadSchedule) {
	c.polling.Lock()
	defer c.polling.Unlock()
	c.schedule = a
}

// RestoreGroups names the groups of an earlier run. Those that still have committed offsets are
// watched even if no broker lists them.
func (c *Collector) RestoreGroups(names []string) {
	c.polling.Lock()
	defer c.polling.Unlock()
	c.groups.restore(names)
}

// Poll reads the cluster once. It returns within the time that Config states, or when ctx ends. With
// sharding it first waits up to BrokerDeadline for the initial assignment.
//
// Poll never fails: a value that cannot be read is carried over with its old read time, and the
// cause is listed in Problems. now is the brokers' clock and supplies the read times.
func (c *Collector) Poll(ctx context.Context, now func() model.Instant) *model.Snapshot {
	c.polling.Lock()
	defer c.polling.Unlock()
	c.shard.await(ctx)
	c.previousPoll, c.lastPoll = c.lastPoll, time.Now()
	p := newPoll(ctx, c, now, c.config.waitsOfPoll(c.previousPoll))
	defer p.cancel()
	p.problems = c.sampler.takeProblems()
	if err := c.connector.CheckTLS(p.started); err != nil {
		p.problems.addCause(model.StageMetadata, causeTLSFiles, "using the last good TLS files: "+kafkaconn.DetailOf(err), scope{})
	}
	p.run(c)
	c.sampler.afterPoll(p)
	next := p.snapshot(c)
	for _, owner := range []interface{ prune(*model.Snapshot) }{c.brokers, c.topology, c.members, c.offsets, c.sizes, c.configs, c.times, c.sticky} {
		owner.prune(next)
	}
	c.last.Store(next)
	return next
}

// topicsOfGroups returns the topics that the watched groups consume, and those on which their offsets are remembered.
func (c *Collector) topicsOfGroups() map[string]bool {
	topics := c.groups.consumedTopics()
	for _, topic := range c.schedule.Topics {
		topics[topic] = true
	}
	return topics
}
