package admin

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/verdict/topicconfig"
)

var _ rollback.Kafka = Recovery{}

// Settings asks each broker with a replica of the topics for their limits and its defaults. All must answer, because each
// applies its own default.
func (r Recovery) Settings(ctx context.Context, topics []string) map[string]rollback.TopicSettings {
	m, metadataErr := r.metadata(ctx, topics)
	replies := askReplicas[*kmsg.DescribeConfigsResponse](ctx, r.Client, m, configsRequest)
	replicas := m.replicas()
	out := map[string]rollback.TopicSettings{}
	for _, topic := range topics {
		described := m.topics[topic]
		settings := rollback.TopicSettings{ID: described.TopicID, Partitions: int32(len(described.Partitions)), Local: map[topicconfig.Key]int64{}}
		settings.Err = cmp.Or(metadataErr, m.checkTopic(topic))
		for _, broker := range slices.Sorted(maps.Keys(replies)) {
			if replicas[broker][topic] == nil {
				continue
			}
			limits, defaultsErr, err := settingsOf(replies[broker], topic)
			settings.Replicas = append(settings.Replicas, limits)
			settings.DefaultsErr, settings.Err = cmp.Or(settings.DefaultsErr, defaultsErr), cmp.Or(settings.Err, err)
			addLocalLimits(settings.Local, replies[broker], topic)
		}
		if len(settings.Replicas) == 0 {
			settings.Err = cmp.Or(settings.Err, errIncomplete)
		}
		out[topic] = settings
	}
	return out
}

// addLocalLimits raises local to the local.retention.* that one broker reports for a tiered topic.
func addLocalLimits(local map[topicconfig.Key]int64, r *reply[*kmsg.DescribeConfigsResponse], topic string) {
	_, described, _ := presentLimits(r, topic) // settingsOf reports its error.
	valueOf := func(name string) string { return *cmp.Or(described[name].Value, new("")) }
	for _, key := range topicconfig.Keys() {
		value, err := strconv.ParseInt(valueOf("local."+string(key)), 10, 64)
		if err == nil && value != model.SameAsTotal && valueOf("remote.storage.enable") == "true" {
			local[key] = topicconfig.Longest(local[key], value)
		}
	}
}

// ProtectState reads a state topic of protect, without fencing its writer. One that does not exist is empty.
func (r Recovery) ProtectState(ctx context.Context, stateTopic string) (protect.State, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	m, err := r.metadata(ctx, []string{stateTopic})
	switch err = cmp.Or(err, m.checkTopic(stateTopic)); {
	case errors.Is(err, protect.ErrNoTopic):
		return protect.State{}, nil
	case errors.Is(err, execute.ErrDenied): // Kafka does not say whether such a topic exists.
		return protect.State{}, &DeniedError{acl.ReadState, stateTopic}
	case err != nil:
		return protect.State{}, err
	}
	if r.stateTopic != stateTopic {
		r.stateTopic, r.state = stateTopic, stateCopy{}
	}
	values, err := r.Load(ctx)
	return protect.Decode(values), err
}
