package admin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict/topicconfig"
)

// maxChanges is the most config changes that a KRaft controller takes in one request. Each limit of a topic counts as one.
const maxChanges = 10_000

// Alter changes the retention limits of topics, and returns the errors by topic. If a setting says to inherit the
// broker default, Alter deletes the topic's override. Alter implements [protect.Cluster].
func (c *Client) Alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	return c.alter(ctx, changes, kmsg.IncrementalAlterConfigsRequest{})
}

// newWriter returns a Kafka client for a single write, which must take effect promptly or not at all. The client never
// retries, and the caller must close it right after use, so that no request stays queued. It bootstraps from the given
// address, unless that is empty. That broker should have just responded, because a frozen one would apply the write
// whenever it wakes up.
func (c *Client) newWriter(address string) (*kgo.Client, error) {
	options := []kgo.Opt{cappedVersions(), kgo.RequestRetries(0)}
	if address != "" {
		options = append(options, kgo.SeedBrokers(address))
	}
	return c.connector.NewClient(options...)
}

// alter sends the changes in as few copies of an empty request as Kafka allows, and returns an error for each topic that failed.
// They are raw requests, because kadm makes the same change to all topics of a request.
func (c *Client) alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting, request kmsg.IncrementalAlterConfigsRequest) map[string]error {
	errs := map[string]error{}
	count := 0
	for _, topic := range slices.Sorted(maps.Keys(changes)) {
		operations, err := alterOperations(changes[topic])
		if err != nil {
			errs[topic] = err
			continue
		}
		if count+len(operations) > maxChanges {
			maps.Copy(errs, c.alterAtOnce(ctx, request))
			request.Resources, count = nil, 0
		}
		count += len(operations)
		request.Resources = append(request.Resources, kmsg.IncrementalAlterConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, Configs: operations,
		})
	}
	if len(request.Resources) > 0 {
		maps.Copy(errs, c.alterAtOnce(ctx, request))
	}
	return errs
}

// alterAtOnce sends one request, and returns an error for each topic that failed.
func (c *Client) alterAtOnce(ctx context.Context, request kmsg.IncrementalAlterConfigsRequest) map[string]error {
	errs := map[string]error{}
	responses, requestErr := c.sendAlter(ctx, &request)
	for _, resource := range request.Resources {
		topic := resource.ResourceName
		response, answered := responses[topic]
		switch {
		case requestErr != nil: // An error of the whole request applies to each of its topics.
			errs[topic] = requestErr
		case !answered:
			errs[topic] = errIncomplete
		case response.ErrorCode != 0:
			errs[topic] = refusal(response)
		}
	}
	return errs
}

// sendAlter returns the broker's responses by topic.
func (c *Client) sendAlter(ctx context.Context, request *kmsg.IncrementalAlterConfigsRequest) (map[string]kmsg.IncrementalAlterConfigsResponseResource, error) {
	client, err := c.newWriter(c.responsiveBroker)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return nil, requestFailed(err)
	}
	responses := map[string]kmsg.IncrementalAlterConfigsResponseResource{}
	for _, resource := range response.Resources {
		responses[resource.ResourceName] = resource
	}
	return responses, nil
}

// alterOperations converts settings into IncrementalAlterConfigs operations. A setting that inherits the broker default
// deletes the topic's override, and any other sets it. Keys other than retention.ms and retention.bytes are refused.
func alterOperations(settings map[topicconfig.Key]topicconfig.Setting) (configs []kmsg.IncrementalAlterConfigsRequestResourceConfig, err error) {
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		if !key.IsLimit() {
			return nil, fmt.Errorf("protect does not write %s", key)
		}
		config := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: string(key), Op: kmsg.IncrementalAlterConfigOpDelete}
		if setting := settings[key]; !setting.Inherited() {
			config.Op = kmsg.IncrementalAlterConfigOpSet
			config.Value = new(strconv.FormatInt(setting.Value, 10))
		}
		configs = append(configs, config)
	}
	return configs, nil
}

// refusal returns the reason why the broker did not accept the config change of a topic.
func refusal(response kmsg.IncrementalAlterConfigsResponseResource) error {
	topic, err := response.ResourceName, kerr.ErrorForCode(response.ErrorCode)
	var message string
	if response.ErrorMessage != nil {
		message = *response.ErrorMessage
	}
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return protect.ErrNoTopic
	case errors.Is(err, kerr.PolicyViolation),
		errors.Is(err, kerr.InvalidConfig),
		errors.Is(err, kerr.InvalidRequest):
		refused := fmt.Errorf("the broker refuses it with %s: %s", kafkaconn.CauseOf(err), message)
		return protect.RefusedError{Reason: errors.New(strings.TrimRight(kafkaconn.DetailOf(refused), ".:"))}
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		return protect.RefusedError{Reason: explain(err, acl.AlterTopics, topic)}
	default:
		return explain(err, acl.AlterTopics, topic)
	}
}
