package collector

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// requestStreamsMembers describes streams groups (KIP-1071). An active task consumes one partition
// number of each source topic of its subtopology. Standby and warm-up tasks read only changelogs
// and commit nothing.
//
// Raw request: kadm has no StreamsGroupDescribe.
func requestStreamsMembers(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) ([]members, error) {
	request := kmsg.NewPtrStreamsGroupDescribeRequest()
	request.Groups = groups
	response, _, err := send[*kmsg.StreamsGroupDescribeResponse](ctx, b, now, request)
	if err != nil {
		return nil, err
	}
	var out []members
	for i := range response.Groups {
		g := &response.Groups[i]
		m := newMembers(g.Group, g.ErrorCode, g.State, len(g.Members))
		sources := sourceTopics(g.Topology)
		for _, topics := range sources {
			for _, topic := range topics {
				m.subscribed[topic] = true
			}
		}
		for _, member := range g.Members {
			m.addClient(member.ClientHost, member.ClientID)
			for _, task := range member.Assignment.ActiveTasks {
				for _, topic := range sources[task.SubtopologyID] {
					m.assign(topic, task.Partitions)
				}
			}
		}
		out = append(out, m)
	}
	return out, nil
}

// sourceTopics returns the source topics of each subtopology, including repartition topics.
func sourceTopics(topology *kmsg.StreamsGroupDescribeResponseGroupTopology) map[string][]string {
	sources := map[string][]string{}
	if topology == nil {
		return sources
	}
	for _, sub := range topology.Subtopologies {
		topics := sub.SourceTopics
		for _, repartition := range sub.RepartitionSourceTopics {
			topics = append(topics, repartition.Topic)
		}
		sources[sub.SubtopologyID] = topics
	}
	return sources
}
