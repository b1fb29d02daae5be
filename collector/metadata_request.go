package collector

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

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
const errNoBrokers emptyResponseError = "metadata lists no brokers"

// opaqueMetadata hides the request's type from kgo, which then neither caches the response nor
// learns broker addresses from it.
type opaqueMetadata struct{ *kmsg.MetadataRequest }

// fetchMetadata requests all topics from any broker. Naming topics would turn unauthorized ones into errors.
//
// Raw request: kadm goes through kgo's cache, which hides leader changes and copies each partition four times.
func fetchMetadata(ctx context.Context, client *kgo.Client, updateAddresses bool) (metadata, error) {
	var request kmsg.Request = opaqueMetadata{kmsg.NewPtrMetadataRequest()}
	if updateAddresses {
		request = kmsg.NewPtrMetadataRequest()
	}
	raw, err := client.Request(ctx, request)
	if err != nil {
		return metadata{}, err
	}
	response := raw.(*kmsg.MetadataResponse)
	if response.ErrorCode != 0 || len(response.Brokers) == 0 {
		return metadata{}, cmp.Or[error](kerr.ErrorForCode(response.ErrorCode), errNoBrokers)
	}
	m := newMetadata(response)
	if updateAddresses {
		names := make([]string, len(m.topics))
		for i, t := range m.topics {
			names[i] = *t.Topic
		}
		go client.PurgeTopicsFromClient(names...) // frees the cache; it may wait for kgo's own refresh
	}
	return m, nil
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
