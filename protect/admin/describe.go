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

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/brokerdefault"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict/topicconfig"
)

// builtInDefaults are Kafka's own retention limits. They apply if a broker has no config from which a topic inherits the limit.
var builtInDefaults = map[topicconfig.Key]int64{
	topicconfig.RetentionMs:    (7 * 24 * time.Hour).Milliseconds(),
	topicconfig.RetentionBytes: topicconfig.Unlimited,
}

// Describe returns each topic's ID, and its retention limits as reported by each broker that has a replica. Brokers that
// fail are left out, and their first error is returned only if no broker is left. Describe implements [protect.Cluster].
func (c *Client) Describe(ctx context.Context, topics []string) map[string]protect.Description {
	m, metadataErr := c.metadata(ctx, topics)
	replies := askReplicas[*kmsg.DescribeConfigsResponse](ctx, c, m, configsRequest)
	replicas := m.replicas()
	out := map[string]protect.Description{}
	for _, topic := range topics {
		if err := cmp.Or(metadataErr, m.checkTopicID(topic)); err != nil {
			out[topic] = protect.Description{Err: err}
			continue
		}
		description := protect.Description{
			ID:       m.topics[topic].TopicID,
			Replicas: map[model.BrokerID]map[topicconfig.Key]protect.Config{},
		}
		var firstErr error
		for _, broker := range slices.Sorted(maps.Keys(replies)) {
			if replicas[broker][topic] == nil {
				continue
			}
			limits, err := limitsOf(replies[broker], topic)
			if err != nil {
				firstErr = cmp.Or(firstErr, err)
				continue
			}
			description.Replicas[model.BrokerID(broker)] = limits
		}
		if len(description.Replicas) == 0 {
			description.Err = cmp.Or(firstErr, errIncomplete)
		}
		out[topic] = description
	}
	return out
}

// checkTopicID returns nil if the metadata has the ID of the named topic, and otherwise the reason why it does not.
func (m metadata) checkTopicID(name string) error {
	if err := m.checkTopic(name); err != nil {
		return err
	}
	if m.topics[name].TopicID == (model.TopicID{}) {
		return errors.New("the brokers report no topic IDs, which need Kafka 2.8 and an inter.broker.protocol.version of at least 2.8")
	}
	return nil
}

// checkTopic returns nil if the metadata describes the named topic, and otherwise the reason why it does not.
func (m metadata) checkTopic(name string) error {
	switch topic, listed := m.topics[name]; {
	case !listed:
		return errIncomplete
	case topic.ErrorCode == kerr.UnknownTopicOrPartition.Code:
		return protect.ErrNoTopic
	case topic.ErrorCode != 0:
		return explain(kerr.ErrorForCode(topic.ErrorCode), acl.DescribeTopics, name)
	}
	return nil
}

// configsRequest returns a DescribeConfigs request for the retention limits of the topics in partitions, and for the
// broker's defaults. It is a raw request, because kadm cannot ask a given broker for a topic's configs.
func configsRequest(broker int32, partitions map[string][]int32) kmsg.Request {
	brokerResource := brokerdefault.Resource(broker, string(topicconfig.RetentionMs), string(topicconfig.RetentionBytes))
	return &kmsg.DescribeConfigsRequest{IncludeSynonyms: true, Resources: slices.Insert(limitResources(partitions), 0, brokerResource)}
}

// topicConfigsRequest returns a DescribeConfigs request for only the retention limits of the topics in partitions. It
// ignores the broker ID.
func topicConfigsRequest(_ int32, partitions map[string][]int32) kmsg.Request {
	return &kmsg.DescribeConfigsRequest{Resources: limitResources(partitions)}
}

// limitResources names the retention limits of each topic in partitions, with the local ones of a tiered topic.
func limitResources(partitions map[string][]int32) (resources []kmsg.DescribeConfigsRequestResource) {
	keys := []string{string(topicconfig.RetentionMs), string(topicconfig.RetentionBytes), "local.retention.ms", "local.retention.bytes", "remote.storage.enable"}
	for topic := range partitions {
		resources = append(resources, kmsg.DescribeConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: keys,
		})
	}
	return resources
}

// configs holds the configs of one topic or broker by name. A config without a value is left out.
type configs map[string]kmsg.DescribeConfigsResponseResourceConfig

// configsOf extracts the configs of the named topic from a response, or the broker's own configs if topic is empty.
// neededACL is the ACL that the error names if the broker denied access.
func configsOf(response *kmsg.DescribeConfigsResponse, topic string, neededACL acl.ACL) (configs, error) {
	isWanted := func(resource kmsg.DescribeConfigsResponseResource) bool {
		isBroker := resource.ResourceType == kmsg.ConfigResourceTypeBroker
		if topic == "" {
			return isBroker
		}
		return !isBroker && resource.ResourceName == topic
	}
	for _, r := range response.Resources {
		if !isWanted(r) {
			continue
		}
		out := configs{}
		for _, config := range r.Configs {
			if config.Value != nil {
				out[config.Name] = config
			}
		}
		return out, explain(kerr.ErrorForCode(r.ErrorCode), neededACL, topic)
	}
	return nil, errIncomplete
}

// presentLimits extracts a topic's retention limits from one broker's reply, and the configs that hold them.
func presentLimits(r *reply[*kmsg.DescribeConfigsResponse], topic string) (limits topicconfig.Limits, _ configs, _ error) {
	if r.err != nil {
		return limits, nil, r.err
	}
	described, err := configsOf(r.response, topic, acl.TopicConfigs)
	if err != nil {
		return limits, nil, err
	}
	for _, key := range topicconfig.Keys() {
		config, present := described[string(key)]
		if !present {
			return limits, nil, fmt.Errorf("the broker does not report %s", key)
		}
		value, err := strconv.ParseInt(*config.Value, 10, 64)
		if err != nil {
			return limits, nil, fmt.Errorf("the broker reports a %s that is not a number", key)
		}
		limits = limits.With(key, value)
	}
	return limits, described, nil
}

// limitsOf extracts a topic's retention limits from one broker's reply, each with the default that would apply without
// an override. It fails if the broker's own configs are unreadable, even if the topic inherits its limits. Otherwise
// protect could raise a limit, and then be unable to tell which value a restore would bring back.
func limitsOf(r *reply[*kmsg.DescribeConfigsResponse], topic string) (map[topicconfig.Key]protect.Config, error) {
	limits, defaultsErr, err := settingsOf(r, topic)
	if err = cmp.Or(err, defaultsErr); err != nil {
		return nil, err
	}
	return limits, nil
}

// settingsOf is like limitsOf, but returns the limits even if defaultsErr says that their defaults are unknown.
func settingsOf(r *reply[*kmsg.DescribeConfigsResponse], topic string) (_ map[topicconfig.Key]protect.Config, defaultsErr, _ error) {
	limits, topicConfigs, err := presentLimits(r, topic)
	if err != nil {
		return nil, nil, err
	}
	brokerConfigs, defaultsErr := configsOf(r.response, "", acl.ClusterConfigs)
	out := map[topicconfig.Key]protect.Config{}
	for _, key := range topicconfig.Keys() {
		config := topicConfigs[string(key)]
		if config.Source == kmsg.ConfigSourceUnknown {
			return nil, nil, fmt.Errorf("the broker does not report %s with its source", key)
		}
		setting := topicconfig.Setting{Value: limits.Get(key), Source: model.ConfigSource(config.Source)}
		defaultValue := setting.Value // Unless the topic overrides the limit, its value is the broker default.
		if !setting.Inherited() {
			if defaultValue, err = inheritedValue(config, brokerConfigs); err != nil {
				return nil, nil, fmt.Errorf("the broker reports a default of %s that is not a number", key)
			}
		}
		out[key] = protect.Config{Setting: setting, Default: defaultValue}
	}
	return out, defaultsErr, nil
}

// inheritedValue returns the value, in milliseconds or bytes, that a topic's retention limit would have without its override.
func inheritedValue(limit brokerdefault.Config, broker configs) (int64, error) {
	text, isShown := brokerdefault.Of(limit, slices.Collect(maps.Values(broker)))
	if !isShown {
		return builtInDefaults[topicconfig.Key(limit.Name)], nil
	}
	return strconv.ParseInt(text, 10, 64)
}
