// Package admin implements protect's Cluster and Store. It is the only package that writes to Kafka.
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

	"kafka-retention-exporter/internal/connection/kafkaconn"
	"kafka-retention-exporter/internal/engine/protect"
)

const (
	// nextBrokerAfter is how long one broker gets to return metadata before another is asked too.
	nextBrokerAfter = 250 * time.Millisecond
	// slowBrokerWait is how long the other brokers get after the first has responded.
	slowBrokerWait = time.Second
)

// Client is used from one goroutine. The text of its errors stays the same for as long as their cause does.
type Client struct {
	connector  *kafkaconn.Connector
	stateTopic string // also the transactional ID

	client *kgo.Client // nil before the first request
	// responsive is the address of the broker that last responded first, or empty.
	responsive string
	state      stateCopy
	producer   *producer // nil unless acquired
}

var (
	_ protect.Cluster = (*Client)(nil)
	_ protect.Store   = (*Client)(nil)
)

// New opens no connection.
func New(connector *kafkaconn.Connector, stateTopic string) *Client {
	return &Client{connector: connector, stateTopic: stateTopic}
}

// Close closes all connections.
func (c *Client) Close() {
	if c.client != nil {
		c.client.Close()
	}
}

func (c *Client) connect() (err error) {
	if c.client != nil {
		return nil
	}
	// Later versions batch these requests, or select the transaction protocol of KIP-890, which older brokers lack.
	// DescribeGroups would omit the allowed operations of all but classic groups.
	versions := kversion.Stable()
	for key, version := range map[kmsg.Key]int16{kmsg.FindCoordinator: 3, kmsg.AddPartitionsToTxn: 3, kmsg.Produce: 11, kmsg.EndTxn: 4, kmsg.DescribeGroups: 5} {
		versions.SetMaxKeyVersion(key.Int16(), version)
	}
	c.client, err = c.connector.NewClient(kgo.MaxVersions(versions))
	return err
}

// metadata is a Metadata response by broker ID and topic name.
type metadata struct {
	brokers map[int32]kmsg.MetadataResponseBroker
	topics  map[string]kmsg.MetadataResponseTopic
}

// metadata returns all topics for nil, and creates none. Raw request: kadm would answer from kgo's cache.
func (c *Client) metadata(ctx context.Context, topics []string) (metadata, error) {
	if err := c.connect(); err != nil {
		return metadata{}, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		response *kmsg.MetadataResponse
		err      error
	}
	results := make(chan result)
	for {
		go func() { // kgo takes the brokers in turn
			request := kmsg.NewPtrMetadataRequest()
			if topics != nil {
				request.Topics = []kmsg.MetadataRequestTopic{}
			}
			for _, topic := range topics {
				request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
			}
			response, err := request.RequestWith(ctx, c.client)
			select {
			case results <- result{response, err}:
			case <-ctx.Done():
			}
		}()
		select {
		case <-time.After(nextBrokerAfter):
		case <-ctx.Done():
			return metadata{}, failure(ctx.Err())
		case r := <-results:
			if r.err != nil {
				return metadata{}, failure(r.err)
			}
			m := metadata{map[int32]kmsg.MetadataResponseBroker{}, map[string]kmsg.MetadataResponseTopic{}}
			for _, broker := range r.response.Brokers {
				m.brokers[broker.NodeID] = broker
			}
			for _, topic := range r.response.Topics {
				if topic.Topic != nil {
					m.topics[*topic.Topic] = topic
				}
			}
			return m, nil
		}
	}
}

// replicas returns the partitions by broker and topic.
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

// reply is a broker's response, or why there is none.
type reply[R kmsg.Response] struct {
	response R
	err      error
}

// askReplicas sends each broker with a replica the request for its partitions.
func askReplicas[R kmsg.Response](ctx context.Context, c *Client, m metadata, request func(broker int32, partitions map[string][]int32) kmsg.Request) map[int32]*reply[R] {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		running sync.WaitGroup
		first   sync.Once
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
			if r.response, err = send[R](ctx, c, id, request(id, partitions)); err != nil {
				r.err = fmt.Errorf("broker %d: %w", id, failure(err))
				return
			}
			first.Do(func() {
				c.responsive = net.JoinHostPort(broker.Host, strconv.Itoa(int(broker.Port)))
				time.AfterFunc(slowBrokerWait, cancel)
			})
		})
	}
	running.Wait()
	return replies
}

// send repeats the request if the connection is lost.
func send[R kmsg.Response](ctx context.Context, c *Client, broker int32, request kmsg.Request) (R, error) {
	response, err := c.client.Broker(int(broker)).RetriableRequest(ctx, request)
	typed, _ := response.(R)
	return typed, err
}

var errIncomplete = errors.New("the broker's response is incomplete")
