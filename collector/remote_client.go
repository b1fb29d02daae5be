package collector

import (
	"context"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/model"
)

// remoteClient sends the lookups that may read remote storage. It has its own Kafka client, created at
// first use: kgo sends all ListOffsets of a client over one connection, where a slow one would block the poll.
type remoteClient struct {
	connector *kafkaconn.Connector
	monitor   *kafkaconn.Monitor

	once   sync.Once
	client *kgo.Client
	err    error
}

// lookUp sends one request.
func (c *remoteClient) lookUp(ctx context.Context, broker model.BrokerID, batch []*remoteLookup) ([]offsetResult, error) {
	if len(batch) == 0 {
		return nil, nil
	}
	c.once.Do(func() { c.client, c.err = c.connector.NewClient(kgo.WithHooks(c.monitor.CountOnly())) })
	if c.err != nil {
		return nil, c.err
	}
	work := offsetWork{replica: replicaConsumer}
	for _, l := range batch {
		work.queries = append(work.queries, offsetQuery{l.Key, int64(l.At)})
	}
	b := &brokerClient{id: broker, client: c.client.Broker(int(broker)), monitor: c.monitor, budget: remoteTimeout}
	results, err := requestOffsets(ctx, b, batch[0].now, work)
	if err != nil {
		c.refreshBrokers(ctx)
	}
	return results, err
}

// refreshBrokers updates the client's broker addresses, which may have changed with a restart.
//
// Raw request: kadm.BrokerMetadata sends nothing once the client knows any broker.
func (c *remoteClient) refreshBrokers(ctx context.Context) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{} // nil would mean all topics
	_, _ = c.client.Request(ctx, request)          // the lookup's error is the one reported
}

// close must not run concurrently with lookUp.
func (c *remoteClient) close() {
	if c.client != nil {
		c.client.Close()
	}
}
