package collector

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/brokerdefault"
	"kafka-retention-exporter/model"
)

// Inherited asks each broker with a replica of a watched topic what the topic would inherit without its overrides.
// A broker that does not answer has an empty entry.
func (c *Collector) Inherited(ctx context.Context, now func() model.Instant, topic string) []model.Inherited {
	c.polling.Lock()
	defer c.polling.Unlock()
	p := newPoll(ctx, c, now, c.config.waitsOfLookups(ctx, c.previousPoll))
	defer p.cancel()
	replicas := c.topology.replicasOf(topic)
	work := map[model.BrokerID]string{}
	for _, id := range replicas {
		if p.brokers[id] != nil {
			work[id] = topic
		}
	}
	all := make([]model.Inherited, len(replicas))
	for i, response := range fanOutIsolated(p, work, requestInherited) {
		all[i] = response.result
	}
	return all
}

// requestInherited sends a raw request, because kadm cannot select the broker that describes a topic.
func requestInherited(ctx context.Context, b *brokerClient, now func() model.Instant, topic string) (model.Inherited, error) {
	names := model.DeletionConfigs()
	request := &kmsg.DescribeConfigsRequest{IncludeSynonyms: true, Resources: []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: names},
		brokerdefault.Resource(int32(b.id), names...),
	}}
	response, _, err := send[*kmsg.DescribeConfigsResponse](ctx, b, now, request)
	if err != nil {
		return nil, err
	}
	configs := map[kmsg.ConfigResourceType][]brokerdefault.Config{}
	for _, resource := range response.Resources {
		if resource.ErrorCode == 0 {
			configs[resource.ResourceType] = resource.Configs
		}
	}
	inherited := model.Inherited{}
	for _, config := range configs[kmsg.ConfigResourceTypeTopic] {
		if value, ok := brokerdefault.Of(config, configs[kmsg.ConfigResourceTypeBroker]); ok {
			inherited[config.Name] = value
		}
	}
	return inherited, nil
}
