package admin

import (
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

	"kafka-retention-exporter/internal/acl"
	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/internal/protect"
)

// alterFunc sends an IncrementalAlterConfigs request.
type alterFunc func(*kadm.Client, context.Context, []kadm.AlterConfig, ...string) (kadm.AlterConfigsResponses, error)

// Alter implements protect.Cluster.
func (c *Client) Alter(ctx context.Context, changes map[string]map[protect.Key]protect.Setting) map[string]error {
	return c.alter(ctx, changes, (*kadm.Client).AlterTopicConfigs)
}

// alter uses a client of its own, which never retries and is closed on return, so no request stays queued. It knows
// only a broker that has just responded, because a frozen one would make the change on waking.
func (c *Client) alter(ctx context.Context, changes map[string]map[protect.Key]protect.Setting, request alterFunc) map[string]error {
	options := []kgo.Opt{kgo.RequestRetries(0)}
	if c.responsive != "" {
		options = append(options, kgo.SeedBrokers(c.responsive))
	}
	client, clientErr := c.connector.NewClient(options...)
	if clientErr == nil {
		defer client.Close()
	}
	errs := map[string]error{}
	for _, topic := range slices.Sorted(maps.Keys(changes)) {
		err := clientErr
		if err == nil {
			err = alterTopic(ctx, kadm.NewClient(client), request, topic, changes[topic])
		}
		if err != nil {
			errs[topic] = err
		}
	}
	return errs
}

func alterTopic(ctx context.Context, client *kadm.Client, request alterFunc, topic string, settings map[protect.Key]protect.Setting) error {
	var configs []kadm.AlterConfig
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		switch setting := settings[key]; {
		case !slices.Contains(protect.Keys(), key):
			return fmt.Errorf("protect does not write %s", key)
		case setting.Inherited():
			configs = append(configs, kadm.AlterConfig{Op: kadm.DeleteConfig, Name: string(key)})
		default:
			configs = append(configs, kadm.AlterConfig{Op: kadm.SetConfig, Name: string(key), Value: new(strconv.FormatInt(setting.Value, 10))})
		}
	}
	responses, err := request(client, ctx, configs, topic)
	if shards, ok := errors.AsType[*kadm.ShardErrors](err); ok {
		err = shards.Errs[0].Err
	}
	switch {
	case err != nil:
		return failure(err)
	case len(responses) != 1:
		return errIncomplete
	}
	switch r := responses[0]; {
	case errors.Is(r.Err, kerr.UnknownTopicOrPartition):
		return protect.ErrNoTopic
	case errors.Is(r.Err, kerr.PolicyViolation), errors.Is(r.Err, kerr.InvalidConfig), errors.Is(r.Err, kerr.InvalidRequest):
		refusal := fmt.Errorf("the broker refuses it with %s: %s", kafkaconn.CauseOf(r.Err), r.ErrMessage)
		return errors.New(strings.TrimRight(kafkaconn.DetailOf(refusal), ".:"))
	default:
		return explain(r.Err, acl.AlterTopics, topic)
	}
}
