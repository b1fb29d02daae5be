package collector

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// memberReader decides when to describe a group, and sets its Members, Assigned and Subscribed.
type memberReader struct {
	config   *Config
	shard    *sharding
	topology *topology

	described map[string]describeStatus
	progress  map[string][]topicProgress // by group, and sorted by topic
}

func newMemberReader(config *Config, shard *sharding, top *topology) *memberReader {
	return &memberReader{config: config, shard: shard, topology: top, described: map[string]describeStatus{}, progress: map[string][]topicProgress{}}
}

func (mr *memberReader) prune(s *model.Snapshot) {
	retainKeys(mr.described, s.Groups)
	retainKeys(mr.progress, s.Groups)
}

// invalidate has a group described as soon as it is stable.
func (mr *memberReader) invalidate(name string) { delete(mr.described, name) }

// describeStatus records when a group was last described, its last listed state and any authorization
// error code.
type describeStatus struct {
	at         time.Time
	state      string
	deniedCode int16
}

// read reads members, subscriptions and assignments, which show the partitions a group consumes
// before it commits there. A stable group is described when first seen, after any other state, when
// its commits suggest a new subscription, and every DescribeEvery. A rebalance that outlasts a poll is described for
// its members: Kafka returns no assignments then, so the previous ones stay.
func (mr *memberReader) read(p *poll, groups map[string]*group, listed map[string]listedGroup) {
	var classic, consumer, streams []string
	for name, g := range groups {
		l, ok := listed[name]
		if !ok {
			continue
		}
		switch b := p.brokers[l.coordinator]; {
		case !mr.describeDue(p, g):
			if b != nil { // an authorization error is repeated until the next attempt
				p.problems.addCode(model.StageGroups, mr.described[name].deniedCode, scope{broker: b, group: name})
			}
		case g.Kind == model.KindConsumer:
			consumer = append(consumer, name)
		case g.Kind == model.KindStreams && b != nil && b.versions.Supports(platform.StreamsGroupDescribe):
			streams = append(streams, name)
		case g.Kind == model.KindClassic && g.ProtocolType == consumerProtocol:
			classic = append(classic, name)
		}
	}
	mr.describe(p, groups, byCoordinator(listed, classic), requestClassicMembers)
	mr.describe(p, groups, byCoordinator(listed, consumer), requestConsumerMembers)
	mr.describe(p, groups, byCoordinator(listed, streams), requestStreamsMembers)
}

// consumerProtocol is the protocol type whose member metadata is ConsumerMemberMetadata. Others,
// such as Kafka Connect, use their own formats.
const consumerProtocol = "consumer"

const stateStable = "Stable"

// describeDue reports whether to describe g in this poll. It also records states other than
// Stable.
func (mr *memberReader) describeDue(p *poll, g *group) bool {
	last, had := mr.described[g.Name]
	resubscribed := mr.mayHaveResubscribed(g, last.at)
	if g.State != stateStable {
		if had { // an idle group needs no entry
			mr.described[g.Name] = describeStatus{at: last.at, state: g.State}
		}
		return g.Rebalancing() && p.before.Groups[g.Name].Rebalancing()
	}
	return resubscribed || !had || last.state != stateStable || due(last.at, mr.config.DescribeEvery)
}

type describer func(context.Context, *brokerClient, func() model.Instant, []string) ([]members, error)

func (mr *memberReader) describe(p *poll, groups map[string]*group, work map[model.BrokerID][]string, fetch describer) {
	names := sync.OnceValue(mr.topology.topicNames)
	for _, o := range fanOutIsolated(p, work, fetch) {
		if o.err != nil {
			p.problems.add(model.StageGroups, o.err, scope{broker: o.broker, group: o.work[0], count: len(o.work)})
			for _, name := range o.work {
				groups[name].Members = nil
			}
			continue
		}
		for _, m := range o.result {
			for id, assigned := range m.byID {
				if name, known := names()[id]; known {
					for _, a := range assigned {
						m.assign(a, name, a.Partitions)
					}
				}
			}
			if g := groups[m.group]; g != nil {
				mr.applyMembers(p, o.broker, g, m)
			}
		}
	}
}

// applyMembers stores a group description. GROUP_ID_NOT_FOUND means that the group was deleted or
// changed its type, which the next ListGroups shows.
func (mr *memberReader) applyMembers(p *poll, b *brokerClient, g *group, m members) {
	mr.recordDescribe(g, m.code)
	if m.code != 0 {
		g.Members = nil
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
		delete(mr.described, g.Name)
	}
	if m.rebalancing || m.empty { // keep the previous description
		return
	}
	if g.Pattern = m.pattern; g.Pattern != nil {
		for topic := range mr.topology.topics {
			if g.Pattern.MatchString(topic) {
				m.subscribed[topic] = true
			}
		}
	}
	m.opaque = m.opaque || len(m.subscribed) == 0 // a client joins before it has resolved its own pattern
	mr.noteNewSubscriptions(g, m)
	g.filter.subscribed = filterMatch{included: m.opaque}
	g.Assigned, g.Subscribed = model.PartitionSet{}, map[string]bool{}
	g.Assignments = slices.DeleteFunc(m.assigned, func(a model.Assignment) bool { return mr.topology.topics[a.Topic] == nil })
	for _, a := range g.Assignments {
		g.Assigned.Add(a.Topic, a.Partitions...)
	}
	for topic := range m.subscribed {
		included := mr.topology.includes(topic) // metadata may lack it for now
		g.filter.subscribed.add(included)
		if included {
			g.Subscribed[topic] = true
		}
	}
	if m.opaque {
		g.Subscribed = nil
	}
}

// setShareAssignment treats the partitions in which an active share group has state as assigned. That
// includes start offset -1, which lasts until the first acknowledgement.
func (mr *memberReader) setShareAssignment(g *group, response *groupCommits) {
	if !g.HasMembers() {
		return
	}
	g.Assigned, g.Subscribed = model.PartitionSet{}, map[string]bool{}
	for _, c := range response.commits {
		if part := mr.topology.parts.Get(c.key); part != nil && !c.hasOtherTopicID(part) {
			g.Assigned.Add(c.key.Topic, c.key.Partition)
			g.Subscribed[c.key.Topic] = true
		}
	}
}

// recordDescribe defers the next description by DescribeEvery, unless code is a transient
// error.
func (mr *memberReader) recordDescribe(g *group, code int16) {
	switch code {
	case 0, kerr.GroupIDNotFound.Code:
		mr.described[g.Name] = describeStatus{at: time.Now(), state: g.State}
	case kerr.GroupAuthorizationFailed.Code, kerr.TopicAuthorizationFailed.Code:
		mr.described[g.Name] = describeStatus{at: time.Now(), state: g.State, deniedCode: code}
	default:
		delete(mr.described, g.Name)
	}
}

// noteNewSubscriptions handles subscriptions to topics that the shard did not need so far: it schedules a
// metadata refresh and a new description of the group.
func (mr *memberReader) noteNewSubscriptions(g *group, m members) {
	if mr.shard.owned.Whole() {
		return
	}
	for topic := range m.subscribed {
		if mr.topology.topics[topic] == nil && mr.topology.noteUnknownTopic(topic) {
			delete(mr.described, g.Name)
		}
	}
}

// topicProgress tracks when a group last made progress on a topic.
type topicProgress struct {
	topic string
	sum   model.Offset // of its committed offsets there
	at    time.Time    // when the sum last changed or nothing was unread
}

// mayHaveResubscribed reports whether a group's commits contradict its last description: it has stopped on one of several
// subscribed topics, or commits on another. A rebalance usually fits between two polls, so the group's state does not
// show it. A commit on another topic voids the description at once, in case no new one can be read. Call it once per poll.
func (mr *memberReader) mayHaveResubscribed(g *group, described time.Time) (suspect bool) {
	if !readsSeveralTopics(g) {
		delete(mr.progress, g.Name)
		return false
	}
	void := false
	now, previous := time.Now(), mr.progress[g.Name]
	next := make([]topicProgress, 0, len(previous))
	for topic, offsets := range g.Offsets.Topics {
		sum := sumOf(offsets)
		last, known := progressOn(previous, topic)
		moved := known && sum != last.sum
		if !known || moved || !slices.ContainsFunc(offsets, mr.isBehind) {
			last = topicProgress{topic, sum, now}
		}
		next = append(next, last)
		// By default the first check comes after 50 s, just above session.timeout.ms. Further ones back
		// off.
		idle := now.Sub(last.at)
		stopped := idle >= mr.config.DescribeEvery/6 && now.Sub(described) >= idle/3
		suspect = suspect || g.Subscribed[topic] && stopped
		void = void || !g.Subscribed[topic] && moved
	}
	if void {
		g.Subscribed = nil
		delete(mr.described, g.Name)
	}
	mr.progress[g.Name] = next
	return suspect || void
}

func progressOn(sorted []topicProgress, topic string) (progress topicProgress, known bool) {
	i, known := slices.BinarySearchFunc(sorted, topic, func(p topicProgress, topic string) int { return cmp.Compare(p.topic, topic) })
	if known {
		progress = sorted[i]
	}
	return progress, known
}

func sumOf(offsets []model.PartitionOffset) (sum model.Offset) {
	for i := range offsets {
		sum += offsets[i].Offset()
	}
	return sum
}

// isBehind reports whether an offset is below the last high watermark that was read.
func (mr *memberReader) isBehind(offset model.PartitionOffset) bool {
	part := mr.topology.parts.Get(offset.Key)
	if part == nil {
		return false
	}
	end, _ := part.End.Get()
	return offset.Offset() < end
}

// readsSeveralTopics is false if the group's subscriptions are unknown.
func readsSeveralTopics(g *group) bool {
	if g.Subscribed == nil || len(g.Subscribed) > 1 {
		return g.Subscribed != nil
	}
	for topic := range g.Offsets.Topics {
		if !g.Subscribed[topic] {
			return true
		}
	}
	return false
}
