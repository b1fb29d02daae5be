package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/internal/connection/acl"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
)

// brokerDefault is a broker config that a topic can inherit.
type brokerDefault struct {
	name string
	unit int64
}

// brokerDefaults are in order of precedence.
var brokerDefaults = map[topicconfig.Key][]brokerDefault{
	topicconfig.RetentionMs: {
		{"log.retention.ms", 1},
		{"log.retention.minutes", time.Minute.Milliseconds()},
		{"log.retention.hours", time.Hour.Milliseconds()},
	},
	topicconfig.RetentionBytes: {{"log.retention.bytes", 1}},
}

// builtInDefaults apply if a broker has none of brokerDefaults.
var builtInDefaults = map[topicconfig.Key]int64{topicconfig.RetentionMs: (7 * 24 * time.Hour).Milliseconds(), topicconfig.RetentionBytes: -1}

// Describe implements protect.Cluster.
func (c *Client) Describe(ctx context.Context, topics []string) map[string]protect.Description {
	m, metadataErr := c.metadata(ctx, topics)
	replies, hosted := askReplicas[*kmsg.DescribeConfigsResponse](ctx, c, m, configsRequest), m.replicas()
	out := map[string]protect.Description{}
	for _, topic := range topics {
		if err := cmp.Or(metadataErr, m.identified(topic)); err != nil {
			out[topic] = protect.Description{Err: err}
			continue
		}
		d := protect.Description{ID: m.topics[topic].TopicID, Replicas: map[model.BrokerID]map[topicconfig.Key]protect.Config{}}
		var first error
		for _, broker := range slices.Sorted(maps.Keys(replies)) {
			if hosted[broker][topic] == nil {
				continue
			}
			if configs, err := limitsOf(replies[broker], topic); err != nil {
				first = cmp.Or(first, err)
			} else {
				d.Replicas[model.BrokerID(broker)] = configs
			}
		}
		if len(d.Replicas) == 0 {
			d.Err = cmp.Or(first, errIncomplete)
		}
		out[topic] = d
	}
	return out
}

// identified returns an error unless the topic's ID is known.
func (m metadata) identified(name string) error {
	switch topic, listed := m.topics[name]; {
	case !listed:
		return errIncomplete
	case topic.ErrorCode == kerr.UnknownTopicOrPartition.Code:
		return protect.ErrNoTopic
	case topic.ErrorCode != 0:
		return explain(kerr.ErrorForCode(topic.ErrorCode), acl.DescribeTopics, name)
	case topic.TopicID == model.TopicID{}:
		return errors.New("the brokers report no topic IDs, which need Kafka 2.8")
	}
	return nil
}

// configsRequest includes the broker's own configs: Kafka lists no synonym of retention.ms unless log.retention.ms
// is set. Raw request: kadm cannot ask a given broker for a topic's configs.
func configsRequest(broker int32, partitions map[string][]int32) kmsg.Request {
	own := kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(broker))}
	var keys []string
	for _, key := range topicconfig.Keys() {
		keys = append(keys, string(key))
		for _, d := range brokerDefaults[key] {
			own.ConfigNames = append(own.ConfigNames, d.name)
		}
	}
	request := &kmsg.DescribeConfigsRequest{IncludeSynonyms: true, Resources: []kmsg.DescribeConfigsRequestResource{own}}
	for topic := range partitions {
		request.Resources = append(request.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: keys})
	}
	return request
}

// configs are those of one topic or broker that have a value.
type configs map[string]kmsg.DescribeConfigsResponseResourceConfig

// configsOf returns the configs of the named topic, or the broker's if the name is empty.
func configsOf(response *kmsg.DescribeConfigsResponse, topic string, needs acl.ACL) (configs, error) {
	for _, r := range response.Resources {
		if isBroker := r.ResourceType == kmsg.ConfigResourceTypeBroker; isBroker != (topic == "") || !isBroker && r.ResourceName != topic {
			continue
		}
		out := configs{}
		for _, config := range r.Configs {
			if config.Value != nil {
				out[config.Name] = config
			}
		}
		return out, explain(kerr.ErrorForCode(r.ErrorCode), needs, topic)
	}
	return nil, errIncomplete
}

// limitsOf fails without the broker's configs even where the topic inherits, so that no raise is made whose restore
// could not be judged.
func limitsOf(r *reply[*kmsg.DescribeConfigsResponse], topic string) (map[topicconfig.Key]protect.Config, error) {
	if r.err != nil {
		return nil, r.err
	}
	own, err := configsOf(r.response, topic, acl.TopicConfigs)
	broker, brokerErr := configsOf(r.response, "", acl.ClusterConfigs)
	if err := cmp.Or(err, brokerErr); err != nil {
		return nil, err
	}
	out := map[topicconfig.Key]protect.Config{}
	for _, key := range topicconfig.Keys() {
		config, present := own[string(key)]
		if !present || config.Source == kmsg.ConfigSourceUnknown {
			return nil, fmt.Errorf("the broker does not report %s with its source", key)
		}
		limit := protect.Config{Setting: topicconfig.Setting{Source: model.ConfigSource(config.Source)}}
		limit.Value, err = strconv.ParseInt(*config.Value, 10, 64)
		if limit.Default = limit.Value; err == nil && !limit.Inherited() {
			limit.Default, err = inheritedValue(key, config.ConfigSynonyms, broker)
		}
		if err != nil {
			return nil, fmt.Errorf("the broker reports a %s that is not a number", key)
		}
		out[key] = limit
	}
	return out, nil
}

// inheritedValue returns what a key would be without its override.
func inheritedValue(key topicconfig.Key, synonyms []kmsg.DescribeConfigsResponseResourceConfigConfigSynonym, broker configs) (int64, error) {
	for _, d := range brokerDefaults[key] {
		text := broker[d.name].Value
		for _, s := range slices.Backward(synonyms) { // the first takes precedence
			if s.Name == d.name && s.Value != nil {
				text = s.Value
			}
		}
		if text != nil {
			n, err := strconv.ParseInt(*text, 10, 64)
			return max(-1, n*d.unit), err
		}
	}
	return builtInDefaults[key], nil
}
