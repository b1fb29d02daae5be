package collector

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// describeStatus records when a group was last described, its last listed state and any authorization
// error code.
type describeStatus struct {
	at         time.Time
	state      string
	deniedCode int16
}

// describeGroups reads members, subscriptions and assignments, which show the partitions a group consumes
// before it commits there. A stable group is described when first seen, after any other state, when
// its commits suggest a new subscription, and every DescribeEvery. A rebalance that outlasts a poll is described for
// its members: Kafka returns no assignments then, so the previous ones stay. For share groups see shares.go.
func (p *poll) describeGroups(listed map[string]listedGroup) {
	var classic, consumer, streams []string
	for name, g := range p.groups {
		if _, ok := listed[name]; !ok {
			continue
		}
		if !p.describeDue(g) {
			p.reportDescribeDenied(listed[name].coordinator, g)
			continue
		}
		switch {
		case g.Kind == model.KindConsumer:
			consumer = append(consumer, name)
		case g.Kind == model.KindStreams && p.canDescribeStreams(listed[name].coordinator):
			streams = append(streams, name)
		case g.Kind == model.KindClassic && g.ProtocolType == consumerProtocol:
			classic = append(classic, name)
		}
	}
	p.describe(byCoordinator(listed, classic), requestClassicMembers)
	p.describe(byCoordinator(listed, consumer), requestConsumerMembers)
	p.describe(byCoordinator(listed, streams), requestStreamsMembers)
}

// canDescribeStreams reports whether a broker can describe streams groups. Their offsets are read either
// way.
func (p *poll) canDescribeStreams(coordinator model.BrokerID) bool {
	b := p.brokers[coordinator]
	return b != nil && b.versions.Supports(platform.StreamsGroupDescribe)
}

// consumerProtocol is the protocol type whose member metadata is ConsumerMemberMetadata. Others,
// such as Kafka Connect, use their own formats.
const consumerProtocol = "consumer"

const stateStable = "Stable"

// describeDue reports whether to describe g in this poll. It also records states other than
// Stable.
func (p *poll) describeDue(g *model.Group) bool {
	last, had := p.c.state.described[g.Name]
	resubscribed := p.mayHaveResubscribed(g, last.at)
	if g.State != stateStable {
		p.c.state.described[g.Name] = describeStatus{at: last.at, state: g.State}
		return g.Rebalancing() && p.before.Groups[g.Name].Rebalancing()
	}
	return resubscribed || !had || last.state != stateStable || due(last.at, p.c.config.DescribeEvery)
}

// reportDescribeDenied repeats an authorization error in every poll until the next attempt.
func (p *poll) reportDescribeDenied(coordinator model.BrokerID, g *model.Group) {
	if b := p.brokers[coordinator]; b != nil {
		p.problems.addCode(model.StageGroups, p.c.state.described[g.Name].deniedCode, scope{broker: b, group: g.Name})
	}
}

// members holds the combined subscriptions and assignments of a group's members.
type members struct {
	group      string
	code       int16
	clients    []model.Member
	assigned   map[model.PartitionKey]bool
	subscribed map[string]bool
	byID       map[model.TopicID][]int32 // assignments whose topic names are not resolved yet
	patterns   []*regexp.Regexp          // subscriptions that the broker resolves
	// After ListGroups a rebalance may have begun, or the last member may have left.
	rebalancing, empty bool
	opaque             bool // a member's subscription could not be decoded or is empty, so subscribed may be incomplete
}

type describer func(context.Context, *brokerClient, func() model.Instant, []string) ([]members, error)

func (p *poll) describe(work map[model.BrokerID][]string, fetch describer) {
	names := sync.OnceValue(p.topicNames)
	for _, o := range fanOutIsolated(p, work, fetch) {
		if o.err != nil {
			p.problems.add(model.StageGroups, o.err, scope{broker: o.broker, group: o.work[0], count: len(o.work)})
			continue
		}
		for _, m := range o.result {
			for id, assigned := range m.byID {
				if name, known := names()[id]; known {
					m.assign(name, assigned)
				}
			}
			p.applyMembers(o.broker, m)
		}
	}
}

// topicNames maps the IDs of the watched topics, and of those left to other shards, to their names.
func (p *poll) topicNames() map[model.TopicID]string {
	names := make(map[model.TopicID]string, len(p.topics))
	for name, t := range p.topics {
		names[t.ID] = name
	}
	for name, id := range p.c.state.otherShardTopics {
		names[id] = name
	}
	return names
}

// applyMembers stores a group description. GROUP_ID_NOT_FOUND means that the group was deleted or
// changed its type, which the next ListGroups shows.
func (p *poll) applyMembers(b *brokerClient, m members) {
	g := p.groups[m.group]
	if g == nil {
		return
	}
	if p.recordDescribe(g, m.code); m.code != 0 {
		if m.code != kerr.GroupIDNotFound.Code {
			p.problems.addCode(model.StageGroups, m.code, scope{broker: b, group: g.Name})
		}
		return
	}
	slices.SortFunc(m.clients, func(a, b model.Member) int {
		return cmp.Or(cmp.Compare(a.Host, b.Host), cmp.Compare(a.ClientID, b.ClientID))
	})
	g.Members = m.clients
	if m.rebalancing {
		delete(p.c.state.described, g.Name)
	}
	if m.rebalancing || m.empty { // keep the previous description
		return
	}
	for _, pattern := range m.patterns {
		for topic := range p.topics {
			if pattern.MatchString(topic) {
				m.subscribed[topic] = true
			}
		}
	}
	m.opaque = m.opaque || len(m.subscribed) == 0 // a client joins before it has resolved its own pattern
	p.noteNewSubscriptions(g, m)
	p.noteSubscribed(g, m)
	g.Assigned, g.Subscribed = map[model.PartitionKey]bool{}, map[string]bool{}
	for key := range m.assigned {
		if p.topics[key.Topic] != nil {
			g.Assigned[key] = true
		}
	}
	for topic := range m.subscribed {
		if p.topics[topic] != nil || p.c.config.watchesTopic(topic, platform.HasInternalName(topic)) { // metadata may lack it for now
			g.Subscribed[topic] = true
		}
	}
	if m.opaque {
		g.Subscribed = nil
	}
}

// recordDescribe defers the next description by DescribeEvery, unless code is a transient
// error.
func (p *poll) recordDescribe(g *model.Group, code int16) {
	switch code {
	case 0, kerr.GroupIDNotFound.Code:
		p.c.state.described[g.Name] = describeStatus{at: time.Now(), state: g.State}
	case kerr.GroupAuthorizationFailed.Code, kerr.TopicAuthorizationFailed.Code:
		p.c.state.described[g.Name] = describeStatus{at: time.Now(), state: g.State, deniedCode: code}
	default:
		delete(p.c.state.described, g.Name)
	}
}

func newMembers(group string, code int16, state string, count int) members {
	return members{
		group: group, code: code, rebalancing: model.Group{State: state}.Rebalancing(), empty: count == 0,
		assigned: map[model.PartitionKey]bool{}, subscribed: map[string]bool{}, byID: map[model.TopicID][]int32{},
	}
}

// addClient adds a member. Kafka prints its address as Java does, after a slash.
func (m *members) addClient(host, clientID string) {
	m.clients = append(m.clients, model.Member{Host: strings.TrimPrefix(host, "/"), ClientID: clientID})
}

// addPattern adds a subscription in RE2 syntax, which must match a whole topic name.
func (m *members) addPattern(text string) {
	pattern, err := regexp.Compile("^(?:" + text + ")$")
	if err != nil {
		m.opaque = true
		return
	}
	m.patterns = append(m.patterns, pattern)
}

// assign adds a member's partitions. It also marks the topic as subscribed, which covers regex
// subscriptions.
func (m *members) assign(topic string, partitions []int32) {
	m.subscribed[topic] = true
	for _, partition := range partitions {
		m.assigned[model.PartitionKey{Topic: topic, Partition: partition}] = true
	}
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
	m.addClient(member.ClientHost, member.ClientID)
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
			m.assign(t.Topic, t.Partitions)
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
			m.addClient(member.ClientHost, member.ClientID)
			if text := member.SubscribedTopicRegex; text != nil && *text != "" && !patterns[*text] {
				patterns[*text] = true
				m.addPattern(*text)
			}
			for _, topic := range member.SubscribedTopics {
				m.subscribed[topic] = true
			}
			for _, t := range member.Assignment.TopicPartitions {
				m.byID[t.TopicID] = append(m.byID[t.TopicID], t.Partitions...)
			}
		}
		out = append(out, m)
	}
	return out, nil
}
