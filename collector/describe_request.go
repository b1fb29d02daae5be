package collector

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// members holds the combined subscriptions and assignments of a group's members.
type members struct {
	group      string
	code       int16
	clients    []model.Member
	assigned   []model.Assignment
	subscribed map[string]bool
	byID       map[model.TopicID][]model.Assignment // those whose topic names are not resolved yet
	pattern    *regexp.Regexp                       // the subscriptions that the broker resolves
	// After ListGroups a rebalance may have begun, or the last member may have left.
	rebalancing, empty bool
	opaque             bool // a member's subscription could not be decoded or is empty, so subscribed may be incomplete
}

func newMembers(group string, code int16, state string, count int) members {
	return members{
		group: group, code: code, rebalancing: model.Group{State: state}.Rebalancing(), empty: count == 0,
		subscribed: map[string]bool{}, byID: map[model.TopicID][]model.Assignment{},
	}
}

// addClient adds a member, and returns an empty assignment of it. Kafka prints its address as Java does, after a slash.
func (m *members) addClient(host, clientID string, instanceID *string) (a model.Assignment) {
	a.Member = model.Member{Host: strings.TrimPrefix(host, "/"), ClientID: clientID}
	if instanceID != nil {
		a.InstanceID = *instanceID
	}
	m.clients = append(m.clients, a.Member)
	return a
}

// setPatterns takes subscriptions in RE2 syntax, each of which must match a whole topic name.
func (m *members) setPatterns(texts []string) {
	if len(texts) == 0 {
		return
	}
	var err error
	m.pattern, err = input.Pattern("^(?:" + strings.Join(texts, ")$|^(?:") + ")$")
	m.opaque = m.opaque || err != nil
}

// assign adds a member's partitions. It also marks the topic as subscribed, which covers regex
// subscriptions.
func (m *members) assign(a model.Assignment, topic string, partitions []int32) {
	a.Topic, a.Partitions = topic, partitions
	m.subscribed[topic], m.assigned = true, append(m.assigned, a)
}

// requestClassicMembers describes groups of the classic protocol. Brokers do not validate member
// metadata, so it may not decode.
//
// Raw request: in kadm one unauthorized group fails the whole call.
func requestClassicMembers(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) ([]members, error) {
	request := kmsg.NewPtrDescribeGroupsRequest()
	request.Groups = groups
	response, _, err := send[*kmsg.DescribeGroupsResponse](ctx, b, now, request)
	if err != nil {
		return nil, err
	}
	var out []members
	for _, g := range response.Groups {
		m := newMembers(g.Group, g.ErrorCode, g.State, len(g.Members))
		for _, member := range g.Members {
			m.addClassic(member)
		}
		out = append(out, m)
	}
	return out, nil
}

func (m *members) addClassic(member kmsg.DescribeGroupsResponseGroupMember) {
	a := m.addClient(member.ClientHost, member.ClientID, member.InstanceID)
	var subscription kmsg.ConsumerMemberMetadata
	if subscription.ReadFrom(member.ProtocolMetadata) == nil {
		for _, topic := range subscription.Topics {
			m.subscribed[topic] = true
		}
	} else {
		m.opaque = true
	}
	var assignment kmsg.ConsumerMemberAssignment
	if assignment.ReadFrom(member.MemberAssignment) == nil {
		for _, t := range assignment.Topics {
			m.assign(a, t.Topic, t.Partitions)
		}
	}
}

// requestConsumerMembers describes KIP-848 groups. It uses topic IDs, so that an assignment on a
// deleted topic does not apply to a recreated one.
//
// Raw request: in kadm one unauthorized group fails the whole call.
func requestConsumerMembers(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) ([]members, error) {
	request := kmsg.NewPtrConsumerGroupDescribeRequest()
	request.Groups = groups
	response, _, err := send[*kmsg.ConsumerGroupDescribeResponse](ctx, b, now, request)
	if err != nil {
		return nil, err
	}
	var out []members
	for _, g := range response.Groups {
		m := newMembers(g.Group, g.ErrorCode, g.State, len(g.Members))
		patterns := map[string]bool{}
		for _, member := range g.Members {
			a := m.addClient(member.ClientHost, member.ClientID, member.InstanceID)
			if text := member.SubscribedTopicRegex; text != nil && *text != "" {
				patterns[*text] = true
			}
			for _, topic := range member.SubscribedTopics {
				m.subscribed[topic] = true
			}
			for _, t := range member.Assignment.TopicPartitions {
				a.Partitions = t.Partitions
				m.byID[t.TopicID] = append(m.byID[t.TopicID], a)
			}
		}
		m.setPatterns(slices.Sorted(maps.Keys(patterns)))
		out = append(out, m)
	}
	return out, nil
}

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
			a := m.addClient(member.ClientHost, member.ClientID, member.InstanceID)
			for _, task := range member.Assignment.ActiveTasks {
				for _, topic := range sources[task.SubtopologyID] {
					m.assign(a, topic, task.Partitions)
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
