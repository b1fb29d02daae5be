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

	"kafka-retention-exporter/internal/connection/acl"
	"kafka-retention-exporter/internal/connection/kafkaconn"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/topicconfig"
)

// alterFunc sends an IncrementalAlterConfigs request.
type alterFunc func(*kadm.Client, context.Context, []kadm.AlterConfig, ...string) (kadm.AlterConfigsResponses, error)

// Alter implements protect.Cluster.
func (c *Client) Alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	return c.alter(ctx, changes, (*kadm.Client).AlterTopicConfigs)
}

// newWriter returns a client that never retries. The caller closes it at once, so that no request stays queued. It knows
// only a broker that has just responded, because a frozen one would make the change on waking.
func (c *Client) newWriter() (*kgo.Client, error) {
	options := []kgo.Opt{kgo.RequestRetries(0)}
	if c.responsive != "" {
		options = append(options, kgo.SeedBrokers(c.responsive))
	}
	return c.connector.NewClient(options...)
}

func (c *Client) alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting, request alterFunc) map[string]error {
	client, clientErr := c.newWriter()
	if clientErr == nil {
		defer client.Close()
	}
	// kadm sends one change to any number of topics in a request.
	alike := map[string][]string{}
	for _, topic := range slices.Sorted(maps.Keys(changes)) {
		change := fmt.Sprint(changes[topic])
		alike[change] = append(alike[change], topic)
	}
	errs := map[string]error{}
	for _, change := range slices.Sorted(maps.Keys(alike)) {
		topics := alike[change]
		var responses kadm.AlterConfigsResponses
		configs, err := operations(changes[topics[0]])
		if err = cmp.Or(clientErr, err); err == nil {
			responses, err = request(kadm.NewClient(client), ctx, configs, topics...)
			err = alterFailure(err)
		}
		for _, topic := range topics {
			if err := cmp.Or(err, refusal(responses, topic)); err != nil {
				errs[topic] = err
			}
		}
	}
	return errs
}

func operations(settings map[topicconfig.Key]topicconfig.Setting) (configs []kadm.AlterConfig, err error) {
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

// alterFailure keeps nil.
func alterFailure(err error) error {
	if shards, ok := errors.AsType[*kadm.ShardErrors](err); ok {
		err = shards.Errs[0].Err
	}
	if err == nil {
		return nil
	}
	return failure(err)
}

// refusal returns why a topic was not changed, or nil.
func refusal(responses kadm.AlterConfigsResponses, topic string) error {
	switch r, missing := responses.On(topic, nil); {
	case missing != nil:
		return errIncomplete
	case errors.Is(r.Err, kerr.UnknownTopicOrPartition):
		return protect.ErrNoTopic
	case errors.Is(r.Err, kerr.PolicyViolation), errors.Is(r.Err, kerr.InvalidConfig), errors.Is(r.Err, kerr.InvalidRequest):
		err := fmt.Errorf("the broker refuses it with %s: %s", kafkaconn.CauseOf(r.Err), r.ErrMessage)
		return errors.New(strings.TrimRight(kafkaconn.DetailOf(err), ".:"))
	default:
		return explain(r.Err, acl.AlterTopics, topic)
	}
}
