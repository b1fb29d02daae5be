package collector

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// The budget per broker for timestamp lookups that may read remote storage; the docs repeat its rate. One
// request is in flight at a time. Kafka 4 runs its partitions in the pool that also serves
// consumers (10 threads by default), Kafka 3 one after the other on a request handler thread.
const (
	remoteBatch   = 4  // partitions per request; 1 after a failure
	remoteRate    = 10 // lookups per second
	remoteBurst   = 40 // lookups
	remoteTimeout = 30 * time.Second

	firstBrokerPause, longestBrokerPause       = time.Second, time.Minute
	firstPartitionPause, longestPartitionPause = 10 * time.Second, 10 * time.Minute

	// remoteDownAfter is the number of consecutive failed requests after which no caller waits for a broker.
	remoteDownAfter = 3
)

// remoteQueue holds the lookups that wait for one broker, oldest first, and that broker's budget.
type remoteQueue struct {
	broker  model.BrokerID
	waiting []*remoteLookup
	served  bool      // a goroutine is working on the queue
	paidAt  time.Time // when remoteRate has made up for all lookups so far
	pause   backoff
}

// reserve charges the next request to the budget. It returns the request's size and when it may be sent.
func (q *remoteQueue) reserve() (size int, delay time.Duration) {
	size = min(len(q.waiting), remoteBatch)
	if q.pause.failures > 0 {
		size = min(size, 1)
	}
	const each = time.Second / remoteRate
	debt := max(0, time.Until(q.paidAt)) + time.Duration(size)*each
	q.paidAt = time.Now().Add(debt)
	return size, max(time.Until(q.pause.until), debt-remoteBurst*each)
}

// pop removes up to size lookups and marks them as sent.
func (q *remoteQueue) pop(size int) []*remoteLookup {
	batch := slices.Clone(q.waiting[:min(size, len(q.waiting))])
	q.waiting = slices.Delete(q.waiting, 0, len(batch))
	for _, l := range batch {
		l.sent = true
	}
	return batch
}

// nearlyDone reports whether the queue is healthy and needs at most two more requests.
func (q *remoteQueue) nearlyDone() bool {
	return q.served && q.pause.failures == 0 && len(q.waiting) <= 2*remoteBatch
}

// progressing reports whether more results can be expected.
func (q *remoteQueue) progressing() bool { return q.served && q.pause.failures < remoteDownAfter }

// backoff is a pause that doubles with each consecutive failure. The zero value does not pause.
type backoff struct {
	failures int
	until    time.Time
}

// failed returns the back-off after one more failure.
func (b backoff) failed(first, longest time.Duration) backoff {
	const maxDoublings = 16 // prevents overflow
	return backoff{b.failures + 1, time.Now().Add(min(first<<min(b.failures, maxDoublings), longest))}
}

func (b backoff) active() bool { return time.Now().Before(b.until) }

// remoteClient sends the lookups that may read remote storage. It has its own Kafka client, created at
// first use: kgo sends all ListOffsets of a client over one connection, where a slow one would block the poll.
type remoteClient struct {
	connector *kafkaconn.Connector
	monitor   *kafkaconn.Monitor

	once   sync.Once
	client *kgo.Client
	err    error
}

// lookUp sends one request. It sorts batch.
func (c *remoteClient) lookUp(ctx context.Context, broker model.BrokerID, batch []*remoteLookup) ([]offsetResult, error) {
	if len(batch) == 0 {
		return nil, nil
	}
	c.once.Do(func() { c.client, c.err = c.connector.NewClient(kgo.WithHooks(c.monitor.CountOnly())) })
	if c.err != nil {
		return nil, c.err
	}
	work := &offsetWork{replica: replicaConsumer}
	slices.SortFunc(batch, func(a, b *remoteLookup) int { return a.Key.Compare(b.Key) })
	for _, l := range batch {
		work.add(l.Key, int64(l.At))
	}
	b := &brokerClient{id: broker, client: c.client.Broker(int(broker)), monitor: c.monitor, budget: remoteTimeout}
	response, err := requestOffsets(ctx, b, batch[0].now, work)
	if err != nil {
		c.refreshBrokers(ctx)
	}
	return slices.Collect(response.all), err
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
