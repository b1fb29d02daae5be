package collector

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// metadata is a Metadata response with at least one broker.
type metadata struct {
	clusterID string
	brokers   []brokerAddress // by ID
	topics    topicList
}

type brokerAddress struct {
	id   model.BrokerID
	host string
	port int32
}

// topicList is sorted by name, and no name is nil.
type topicList []kmsg.MetadataResponseTopic

// partitions returns nil for a topic that is not listed.
func (l topicList) partitions(topic string) []kmsg.MetadataResponseTopicPartition {
	if i := slices.IndexFunc(l, func(t kmsg.MetadataResponseTopic) bool { return *t.Topic == topic }); i >= 0 {
		return l[i].Partitions
	}
	return nil
}

// errNoBrokers is the response of a broker that has not heard from the controller yet. Its empty topic
// list means nothing.
const errNoBrokers kafkaconn.EmptyResponseError = "metadata lists no brokers"

// fetchMetadata requests all topics. Naming topics would turn unauthorized ones into errors.
//
// Raw request: kadm goes through kgo's cache, which hides leader changes and copies each partition four times.
func fetchMetadata(ctx context.Context, from kmsg.Requestor) (metadata, error) {
	response, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, from)
	if err != nil {
		return metadata{}, err
	}
	if response.ErrorCode != 0 || len(response.Brokers) == 0 {
		return metadata{}, cmp.Or[error](kerr.ErrorForCode(response.ErrorCode), errNoBrokers)
	}
	return newMetadata(response), nil
}

// discoverMetadata lets kgo choose the broker and update its addresses from the response.
func discoverMetadata(ctx context.Context, client *kgo.Client) (metadata, error) {
	m, err := fetchMetadata(ctx, client)
	names := make([]string, len(m.topics))
	for i, t := range m.topics {
		names[i] = *t.Topic
	}
	go client.PurgeTopicsFromClient(names...) // frees kgo's copy; it may wait for kgo's own refresh
	return m, err
}

// refreshMetadata bypasses kgo's cache by asking one of the known brokers, and is enough unless those changed.
func refreshMetadata(ctx context.Context, client *kgo.Client, from model.BrokerID, known []brokerAddress) (metadata, error) {
	m, err := fetchMetadata(ctx, client.Broker(int(from)))
	if err == nil && !slices.Equal(m.brokers, known) {
		return discoverMetadata(ctx, client)
	}
	return m, err
}

func newMetadata(response *kmsg.MetadataResponse) (m metadata) {
	if response.ClusterID != nil {
		m.clusterID = *response.ClusterID
	}
	for _, b := range response.Brokers {
		m.brokers = append(m.brokers, brokerAddress{model.BrokerID(b.NodeID), b.Host, b.Port})
	}
	slices.SortFunc(m.brokers, func(a, b brokerAddress) int { return cmp.Compare(a.id, b.id) })
	m.topics = slices.DeleteFunc(response.Topics, func(t kmsg.MetadataResponseTopic) bool { return t.Topic == nil || *t.Topic == "" })
	slices.SortFunc(m.topics, func(a, b kmsg.MetadataResponseTopic) int { return strings.Compare(*a.Topic, *b.Topic) })
	return m
}
