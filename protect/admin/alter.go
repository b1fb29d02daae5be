package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict/topicconfig"
)

// alterFunc is a kadm method that sends an IncrementalAlterConfigs request, either to apply or only to validate it.
type alterFunc func(*kadm.Client, context.Context, []kadm.AlterConfig, ...string) (kadm.AlterConfigsResponses, error)

// Alter changes the retention limits of topics, and returns the errors by topic. If a setting says to inherit the
// broker default, Alter deletes the topic's override. Alter implements [protect.Cluster].
func (c *Client) Alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	return c.alter(ctx, changes, (*kadm.Client).AlterTopicConfigs)
}

// newWriter returns a Kafka client for a single write, which must take effect promptly or not at all. The client never
// retries, and the caller must close it right after use, so that no request stays queued. It bootstraps from a broker
// that has recently responded, if one is known, because a frozen broker would apply the write whenever it wakes up.
func (c *Client) newWriter() (*kgo.Client, error) {
	options := []kgo.Opt{kgo.RequestRetries(0)}
	if c.responsiveBroker != "" {
		options = append(options, kgo.SeedBrokers(c.responsiveBroker))
	}
	return c.connector.NewClient(options...)
}

// alter applies or validates the changes, depending on request, and returns an error for each topic that failed.
func (c *Client) alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting, request alterFunc) map[string]error {
	client, clientErr := c.newWriter()
	if clientErr == nil {
		defer client.Close()
	}
	// A kadm request applies the same change to all of its topics, so group the topics by the text of their change.
	topicsByChange := map[string][]string{}
	for _, topic := range slices.Sorted(maps.Keys(changes)) {
		change := fmt.Sprint(changes[topic])
		topicsByChange[change] = append(topicsByChange[change], topic)
	}
	errs := map[string]error{}
	for _, change := range slices.Sorted(maps.Keys(topicsByChange)) {
		topics := topicsByChange[change]
		configs, invalidErr := alterOperations(changes[topics[0]])
		requestErr := cmp.Or(clientErr, invalidErr) // An error of the whole request applies to each of its topics.
		var responses kadm.AlterConfigsResponses
		if requestErr == nil {
			responses, requestErr = request(kadm.NewClient(client), ctx, configs, topics...)
			requestErr = alterFailure(requestErr)
		}
		for _, topic := range topics {
			if err := cmp.Or(requestErr, refusal(responses, topic)); err != nil {
				errs[topic] = err
			}
		}
	}
	return errs
}

// alterOperations converts settings into IncrementalAlterConfigs operations. A setting that inherits the broker default
// deletes the topic's override, and any other sets it. Keys other than retention.ms and retention.bytes are refused.
func alterOperations(settings map[topicconfig.Key]topicconfig.Setting) (configs []kadm.AlterConfig, err error) {
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		switch setting := settings[key]; {
		case !key.IsLimit():
			return nil, fmt.Errorf("protect does not write %s", key)
		case setting.Inherited():
			configs = append(configs, kadm.AlterConfig{Op: kadm.DeleteConfig, Name: string(key)})
		default:
			configs = append(configs, kadm.AlterConfig{Op: kadm.SetConfig, Name: string(key), Value: new(strconv.FormatInt(setting.Value, 10))})
		}
	}
	return configs, nil
}

// alterFailure wraps the error of a whole IncrementalAlterConfigs request, and returns nil for nil. If kadm reports
// errors from several brokers, only the first is used.
func alterFailure(err error) error {
	if shards, ok := errors.AsType[*kadm.ShardErrors](err); ok {
		err = shards.Errs[0].Err
	}
	if err == nil {
		return nil
	}
	return requestFailed(err)
}

// refusal returns the reason why the broker did not accept the config change of a topic, or nil if it did.
func refusal(responses kadm.AlterConfigsResponses, topic string) error {
	response, err := responses.On(topic, nil)
	if err != nil {
		return errIncomplete // The broker's response does not mention the topic.
	}
	switch {
	case errors.Is(response.Err, kerr.UnknownTopicOrPartition):
		return protect.ErrNoTopic
	case errors.Is(response.Err, kerr.PolicyViolation),
		errors.Is(response.Err, kerr.InvalidConfig),
		errors.Is(response.Err, kerr.InvalidRequest):
		refused := fmt.Errorf("the broker refuses it with %s: %s", kafkaconn.CauseOf(response.Err), response.ErrMessage)
		return protect.RefusedError{Reason: errors.New(strings.TrimRight(kafkaconn.DetailOf(refused), ".:"))}
	case errors.Is(response.Err, kerr.TopicAuthorizationFailed):
		return protect.RefusedError{Reason: explain(response.Err, acl.AlterTopics, topic)}
	default:
		return explain(response.Err, acl.AlterTopics, topic)
	}
}
