// Package admin sends the Kafka requests of protect, recover and rollback. It implements [protect.Cluster],
// [protect.Store] and the Kafka side of package recovery. It is the only package that writes to Kafka.
package admin

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/protect"
)

const (
	// requestTimeout limits the wait for a response, unless the caller's context ends earlier.
	requestTimeout = 30 * time.Second
	// nextBrokerAfter is how long a Metadata or FindCoordinator request may go unanswered before it is also sent to another broker.
	nextBrokerAfter = 250 * time.Millisecond
	// askAgainAfter is how long a reading from a leader or a coordinator may go unanswered before it is sent again, to
	// the broker that then has that role.
	askAgainAfter = 2 * time.Second
	// slowBrokerWait is how long askReplicas waits for the remaining brokers after the first successful response.
	slowBrokerWait = time.Second
)

// Client changes topic configs, commits offsets, and reads and writes the state topic, in which protect keeps the
// original retention of each topic.
//
// With respect to the state topic, a Client is in one of two states:
//   - Reader: producer is nil. Load works, and Commit fails. A new Client starts here.
//   - Writer: Acquire has obtained a new producer epoch, which fences all other instances, and has read everything that
//     they committed. A failed Commit, a failed Acquire or a new ID of the state topic makes the Client a reader again.
//
// Only Acquire obtains an epoch, so a fenced instance never takes the state topic back by accident.
//
// A Client must be used from one goroutine. The text of an error stays the same for as long as its cause does.
type Client struct {
	connector *kafkaconn.Connector
	// stateTopic is the name of the state topic, and also the transactional ID.
	stateTopic string

	// client is nil before the first request, and is then created with options.
	client  *kgo.Client
	options []kgo.Opt
	// responsiveBroker is the address of a broker that has recently responded, or "" if none has. Config changes
	// are sent to it, to avoid a frozen broker. askReplicas sets it.
	responsiveBroker string
	state            stateCopy
	// producer is nil unless this instance has acquired the state topic for writing.
	producer *producer
}

var (
	_ protect.Cluster = (*Client)(nil)
	_ protect.Store   = (*Client)(nil)
)

// New returns a Client for the given state topic. The Client connects at its first request.
func New(connector *kafkaconn.Connector, stateTopic string) *Client {
	return &Client{connector: connector, stateTopic: stateTopic}
}

// Close closes all connections.
func (c *Client) Close() {
	if c.client != nil {
		c.client.Close()
	}
}

// connect creates the long-lived Kafka client, unless it already exists.
func (c *Client) connect() (err error) {
	if c.client == nil {
		c.client, err = c.connector.NewClient(append(c.options, cappedVersions())...)
	}
	return err
}

// cappedVersions limits a client to the versions of the requests that this package builds.
func cappedVersions() kgo.Opt {
	maxVersions := map[kmsg.Key]int16{
		// Cap the next two requests at version 3. Later versions use a batched format, which this package does not
		// build.
		kmsg.FindCoordinator:    3,
		kmsg.AddPartitionsToTxn: 3,
		// Cap Produce and EndTxn: later versions select the transaction protocol of KIP-890, which older brokers lack.
		kmsg.Produce: 11,
		kmsg.EndTxn:  4,
		// Cap DescribeGroups: above version 5, brokers report the authorized operations only for classic groups.
		kmsg.DescribeGroups: 5,
		// Cap OffsetFetch and OffsetCommit: later versions use a batched format, or need the IDs of the topics.
		kmsg.OffsetFetch:  7,
		kmsg.OffsetCommit: 9,
	}
	versions := kversion.Stable()
	for key, version := range maxVersions {
		versions.SetMaxKeyVersion(key.Int16(), version)
	}
	return kgo.MaxVersions(versions)
}

// metadata holds the brokers of a Metadata response by ID, and its topics by name.
type metadata struct {
	clusterID string
	brokers   map[int32]kmsg.MetadataResponseBroker
	topics    map[string]kmsg.MetadataResponseTopic
}

// metadata requests fresh metadata for the topics: for all topics if the list is nil, and for none if it is empty. It
// sends a raw request, because kadm would answer from kgo's cache.
func (c *Client) metadata(ctx context.Context, topics []string) (metadata, error) {
	return c.askMetadata(ctx, *metadataRequest(topics))
}

func (c *Client) askMetadata(ctx context.Context, request kmsg.MetadataRequest) (metadata, error) {
	response, err := firstResult(ctx, c, nextBrokerAfter, func(ctx context.Context) (*kmsg.MetadataResponse, error) {
		return new(request).RequestWith(ctx, c.client)
	})
	if err != nil {
		return metadata{}, requestFailed(err)
	}
	return indexMetadata(response), nil
}

// firstResult calls read, and calls it again after each interval without a result, while the earlier calls go on. It
// returns the first response or error. kgo sends each request that any broker can answer to the next broker in turn, so a
// frozen broker holds up no reading that another one can serve.
func firstResult[R any](ctx context.Context, c *Client, interval time.Duration, read func(context.Context) (R, error)) (none R, _ error) {
	if err := c.connect(); err != nil {
		return none, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	results := make(chan reply[R])
	for {
		go func() {
			response, err := read(ctx)
			select {
			case results <- reply[R]{response, err}:
			case <-ctx.Done():
			}
		}()
		select {
		case <-time.After(interval):
		case <-ctx.Done():
			return none, ctx.Err()
		case r := <-results:
			return r.response, r.err
		}
	}
}

// metadataRequest returns a Metadata request that never creates a topic. A nil list asks for all topics, and an empty
// list for none.
func metadataRequest(topics []string) *kmsg.MetadataRequest {
	request := kmsg.NewPtrMetadataRequest()
	if topics != nil {
		request.Topics = []kmsg.MetadataRequestTopic{}
	}
	for _, topic := range topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	return request
}

// indexMetadata indexes the brokers of a response by ID, and its topics by name.
func indexMetadata(response *kmsg.MetadataResponse) metadata {
	m := metadata{brokers: map[int32]kmsg.MetadataResponseBroker{}, topics: map[string]kmsg.MetadataResponseTopic{}}
	if response.ClusterID != nil {
		m.clusterID = *response.ClusterID
	}
	for _, broker := range response.Brokers {
		m.brokers[broker.NodeID] = broker
	}
	for _, topic := range response.Topics {
		if topic.Topic != nil {
			m.topics[*topic.Topic] = topic
		}
	}
	return m
}

// replicas returns, by broker ID and topic name, the partitions of which that broker has a replica.
func (m metadata) replicas() map[int32]map[string][]int32 {
	out := map[int32]map[string][]int32{}
	for name, topic := range m.topics {
		for _, p := range topic.Partitions {
			for _, broker := range p.Replicas {
				if out[broker] == nil {
					out[broker] = map[string][]int32{}
				}
				out[broker][name] = append(out[broker][name], p.Partition)
			}
		}
	}
	return out
}

// reply holds a broker's response, or the error that explains why there is no response.
type reply[R any] struct {
	response R
	err      error
}

// askReplicas sends one request to each broker that has a replica of the topics in m, in parallel, and returns the
// replies by broker ID. The function request builds the request from the broker's partitions by topic. The first broker
// to respond is saved as c.responsiveBroker, and the others then have slowBrokerWait left to respond.
func askReplicas[R kmsg.Response](ctx context.Context, c *Client, m metadata, request func(broker int32, partitions map[string][]int32) kmsg.Request) map[int32]*reply[R] {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var (
		running         sync.WaitGroup
		onFirstResponse sync.Once
	)
	replies := map[int32]*reply[R]{}
	for id, partitions := range m.replicas() {
		r := &reply[R]{}
		replies[id] = r
		broker, online := m.brokers[id]
		if !online {
			r.err = fmt.Errorf("broker %d is offline", id)
			continue
		}
		running.Go(func() {
			var err error
			r.response, err = send[R](ctx, c, id, request(id, partitions))
			if err != nil {
				r.err = fmt.Errorf("broker %d: %w", id, requestFailed(err))
				return
			}
			onFirstResponse.Do(func() {
				c.responsiveBroker = net.JoinHostPort(broker.Host, strconv.Itoa(int(broker.Port)))
				time.AfterFunc(slowBrokerWait, cancel)
			})
		})
	}
	running.Wait()
	return replies
}

// send sends a request to one broker and returns the response as type R. It retries if the connection is lost.
func send[R kmsg.Response](ctx context.Context, c *Client, broker int32, request kmsg.Request) (R, error) {
	response, err := c.client.Broker(int(broker)).RetriableRequest(ctx, request)
	typed, _ := response.(R)
	return typed, err
}

var errIncomplete = errors.New("the broker's response is incomplete")
