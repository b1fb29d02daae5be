package collector

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector/committed"
	"kafka-retention-exporter/collector/compacted"
	"kafka-retention-exporter/collector/disk"
	"kafka-retention-exporter/collector/division"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/model"
)

// Collector reads one cluster. It is safe for concurrent use; polls run one at a time.
type Collector struct {
	config       Config
	client       *kgo.Client
	monitor      *kafkaconn.Monitor
	remote       *remoteLookups
	connector    *kafkaconn.Connector
	member       *division.Member               // nil without sharding
	disk         *disk.Reader                   // nil without Config.LogDirs
	last         atomic.Pointer[model.Snapshot] // never nil
	sources      []*positions.Reader            // one per Config.Positions
	offsetsTopic *compacted.Topic               // nil without Config.OffsetsTopic

	polling sync.Mutex // guards state
	state   state
}

// New creates a collector without waiting for a connection: polls report an unreachable cluster as
// a problem. An invalid field yields a *ConfigError.
func New(config Config) (*Collector, error) {
	if err := config.Validate(); err != nil {
		return nil, fmt.Errorf("check collector configuration: %w", err)
	}
	connector, err := kafkaconn.New(config.connection())
	if err != nil {
		return nil, fmt.Errorf("check collector configuration: %w", err)
	}
	c := &Collector{config: config, connector: connector, monitor: kafkaconn.NewMonitor(), disk: diskReader(config), state: newState()}
	client, err := connector.NewClient(kgo.WithHooks(c.monitor))
	if err != nil {
		return nil, err
	}
	c.client = client
	c.remote = newRemoteLookups(&remoteClient{connector: connector, monitor: c.monitor})
	if config.OffsetsTopic {
		c.offsetsTopic = compacted.NewTopic(client, committed.Topic)
		c.state.commits = committed.NewLog(func(group, topic string) bool {
			return config.watchesGroup(group) && config.watchesTopic(topic, false)
		})
	}
	c.last.Store(&model.Snapshot{})
	err = c.openSources()
	if err == nil {
		err = c.joinShardGroup()
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Close closes all connections. A running poll returns what it has read so far.
func (c *Collector) Close() {
	if c.member != nil {
		c.member.Close()
	}
	c.remote.close()
	c.client.Close()
	for _, r := range c.sources {
		r.Close()
	}
}

// Requests returns the number of requests sent since New by API name, including SASL and
// ApiVersions.
func (c *Collector) Requests() map[string]int64 { return c.monitor.Requests() }

// Attend sets the read schedule, which lets later polls defer reads. Without one, every poll reads
// all log start offsets and the sizes of all partitions with retention.bytes.
func (c *Collector) Attend(a model.Attention) {
	c.polling.Lock()
	defer c.polling.Unlock()
	c.state.schedule = a
}

// Poll reads the cluster once. It returns within twice BrokerDeadline or when ctx ends. With
// sharding it first waits up to BrokerDeadline for the initial assignment.
//
// Poll never fails: a value that cannot be read is carried over with its old read time, and the
// cause is listed in Problems. now is the brokers' clock and supplies the read times.
func (c *Collector) Poll(ctx context.Context, now func() model.Instant) *model.Snapshot {
	c.polling.Lock()
	defer c.polling.Unlock()
	c.awaitShard(ctx)
	p := newPoll(ctx, c, now)
	defer p.cancel()
	if err := c.connector.CheckTLS(p.started); err != nil {
		p.problems.addCause(model.StageMetadata, causeTLSFiles, "using the last good TLS files: "+kafkaconn.DetailOf(err), scope{})
	}
	p.run()
	p.noteUnresponsive()
	next := p.snapshot()
	c.state.prune(next)
	c.remote.prune(next)
	c.last.Store(next)
	return next
}
