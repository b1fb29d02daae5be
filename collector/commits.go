package collector

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/model"
)

// readCommits reads the committed offsets of all watched groups, or for share groups the start
// offsets.
func (p *poll) readCommits(listed map[string]listedGroup) {
	var committing, shareGroups []string
	for name, g := range p.groups {
		switch _, ok := listed[name]; {
		case !ok:
		case g.Kind == model.KindShare:
			shareGroups = append(shareGroups, name)
		default:
			committing = append(committing, name)
		}
	}
	p.fetchCommits(p.brokers, byCoordinator(listed, committing), partitionFilter(nil).requestCommits)
	p.readShareOffsets(byCoordinator(listed, shareGroups))
}

const detailMissingGroups = "the response omits requested groups"

type commitFetcher func(context.Context, *brokerClient, func() model.Instant, []string) ([]groupCommits, error)

// fetchCommits calls fetch once per coordinator. Groups whose coordinator has moved since ListGroups
// are looked up and retried once.
func (p *poll) fetchCommits(brokers map[model.BrokerID]*brokerClient, work map[model.BrokerID][]string, fetch commitFetcher) {
	moved := p.fetchCommitsOnce(brokers, work, fetch, true)
	if len(moved) == 0 {
		return
	}
	found := map[model.BrokerID][]string{}
	for _, c := range p.findCoordinators(moved) {
		if p.checkCoordinator(c) {
			found[c.broker] = append(found[c.broker], c.group)
		}
	}
	p.fetchCommitsOnce(brokers, found, fetch, false)
}

// fetchCommitsOnce sends one round. Groups whose coordinator has moved are returned if mayRetry, and
// reported as problems otherwise.
func (p *poll) fetchCommitsOnce(brokers map[model.BrokerID]*brokerClient, work map[model.BrokerID][]string, fetch commitFetcher, mayRetry bool) (moved []string) {
	for _, o := range fanOutTo(p, brokers, work, fetch) {
		if o.err != nil {
			p.problems.add(model.StageOffsets, o.err, scope{broker: o.broker, group: o.work[0], count: len(o.work)})
			continue
		}
		for i := range o.result {
			g := &o.result[i]
			if mayRetry && (g.code == kerr.NotCoordinator.Code || g.code == kerr.CoordinatorNotAvailable.Code) {
				moved = append(moved, g.name)
				continue
			}
			p.applyCommits(o.broker, g)
		}
		if missing := len(o.work) - len(o.result); missing > 0 {
			p.problems.addCause(model.StageOffsets, causeMissing, detailMissingGroups, scope{broker: o.broker, count: missing})
		}
	}
	return moved
}

// applyCommits replaces a group's committed offsets. A response that drops all of them is accepted
// the second time in a row, or later if the group has members, which keep them from expiring. GROUP_ID_NOT_FOUND counts as no offsets: some brokers return it
// for groups that exist but never committed.
func (p *poll) applyCommits(b *brokerClient, response *groupCommits) {
	g := p.groups[response.name]
	if g == nil {
		return
	}
	if g.Unsupported = response.code == kerr.UnsupportedVersion.Code; g.Unsupported {
		return // an old broker is not a problem
	}
	if response.code != 0 && response.code != kerr.GroupIDNotFound.Code {
		p.problems.addCode(model.StageOffsets, response.code, scope{broker: b, group: g.Name})
		p.noteGroupDenied(g.Name, response.code)
		p.c.state.listsDeniedGroups = p.c.state.listsDeniedGroups || g.Refused != ""
		return
	}
	g.Refused = ""
	p.c.state.coordinators[g.Name] = b.id
	p.noteCommitted(response)
	commits := p.watchedCommits(b, g, response)
	emptied := p.c.state.emptiedGroups[g.Name] + 1
	hadOffsets := len(g.Offsets) > 0 || p.c.state.restoredGroups[g.Name]
	if len(commits) == 0 && hadOffsets && (emptied == 1 || g.HasMembers() && emptied < confirmPolls) {
		p.c.state.emptiedGroups[g.Name] = emptied
		p.problems.addCause(model.StageOffsets, kafkaconn.CauseEmpty, "all committed offsets of the group have disappeared", scope{broker: b, group: g.Name})
		return
	}
	delete(p.c.state.emptiedGroups, g.Name)
	delete(p.c.state.restoredGroups, g.Name)
	g.Offsets, g.OffsetsRead = commits, model.ReadAt(struct{}{}, response.read)
	if g.Kind == model.KindShare {
		p.setShareAssignment(g, response)
	}
}

// watchedCommits returns the committed offsets on watched partitions. An offset on an unknown topic
// triggers one early metadata refresh, since the topic may be new.
func (p *poll) watchedCommits(b *brokerClient, g *model.Group, response *groupCommits) map[model.PartitionKey]model.Read[model.Commit] {
	commits := make(map[model.PartitionKey]model.Read[model.Commit], len(response.commits))
	for _, c := range response.commits {
		part := p.parts.Get(c.key)
		if part == nil || c.hasOtherTopicID(p.topics[c.key.Topic]) {
			p.noteUnknownTopic(c.key.Topic)
			continue
		}
		if c.code != 0 {
			p.problems.addCode(model.StageOffsets, c.code, scope{broker: b, group: g.Name, topic: c.key.Topic})
			if old, had := g.Offsets[c.key]; had {
				commits[c.key] = old
			}
			continue
		}
		if c.commit.Offset >= 0 {
			commits[part.Key] = model.ReadAt(p.withCommitTime(g, c.key, c.commit), response.read)
		}
	}
	for key, old := range g.Offsets {
		if !p.isHidden(key.Topic) {
			continue
		}
		if _, has := commits[key]; !has {
			commits[key] = old
		}
	}
	return commits
}

// isHidden reports whether a topic is unauthorized or missing from metadata. Coordinators silently
// omit its offsets, which must not be mistaken for expiry.
func (p *poll) isHidden(topic string) bool {
	return p.c.state.deniedTopics[topic] || p.c.state.missingTopics[topic] > 0
}

// noteUnknownTopic schedules a metadata refresh the first time a watched but unknown topic is seen, and
// reports whether it did.
func (p *poll) noteUnknownTopic(topic string) bool {
	if p.c.state.unknownTopics[topic] || !p.c.config.watchesTopic(topic, false) {
		return false
	}
	p.c.state.unknownTopics[topic] = true
	p.c.state.metadataDue = true
	return true
}

// groupCommits is a coordinator's response for one group.
type groupCommits struct {
	name    string
	code    int16
	read    model.Instant
	commits []partitionCommit
}

type partitionCommit struct {
	key    model.PartitionKey
	topic  model.TopicID // zero if the response has only topic names
	code   int16
	commit model.Commit
}

// hasOtherTopicID reports whether the offset belongs to another topic with the same name.
func (c *partitionCommit) hasOtherTopicID(t *model.Topic) bool {
	return c.topic != model.TopicID{} && t != nil && c.topic != t.ID
}

// requestCommits sends OffsetFetch to one coordinator, one request per group if it cannot batch them.
//
// Raw request: kadm routes it through FindCoordinator, and cannot select partitions or give each
// broker its own deadline.
func (f partitionFilter) requestCommits(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) ([]groupCommits, error) {
	if b.versions.Supports(platform.BatchedOffsetFetch) {
		return f.requestCommitsBatched(ctx, b, now, groups)
	}
	requests := make([]kmsg.Request, len(groups))
	for i, name := range groups {
		request := kmsg.NewPtrOffsetFetchRequest()
		request.Group = name
		for topic, partitions := range f[name] {
			request.Topics = append(request.Topics, kmsg.OffsetFetchRequestTopic{Topic: topic, Partitions: partitions})
		}
		requests[i] = request
	}
	responses, at, err := sendAll[*kmsg.OffsetFetchResponse](ctx, b, now, requests)
	if err != nil {
		return nil, err
	}
	out := make([]groupCommits, len(groups))
	for i, response := range responses {
		out[i] = singleGroupCommits(groups[i], response, at)
	}
	return out, nil
}

// offsetFetchByName caps OffsetFetch below version 10, which returns topic IDs. Names are enough, since a
// topic's offsets are deleted with it.
type offsetFetchByName struct{ *kmsg.OffsetFetchRequest }

// MaxVersion implements kmsg.Request.
func (offsetFetchByName) MaxVersion() int16 { return 9 }

func (f partitionFilter) requestCommitsBatched(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) ([]groupCommits, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	for _, name := range groups {
		g := kmsg.NewOffsetFetchRequestGroup()
		g.Group = name
		for topic, partitions := range f[name] {
			g.Topics = append(g.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: topic, Partitions: partitions})
		}
		request.Groups = append(request.Groups, g)
	}
	response, at, err := send[*kmsg.OffsetFetchResponse](ctx, b, now, offsetFetchByName{request})
	if err != nil {
		return nil, err
	}
	out := make([]groupCommits, 0, len(response.Groups))
	for _, g := range response.Groups {
		n := 0
		for i := range g.Topics {
			n += len(g.Topics[i].Partitions)
		}
		one := groupCommits{name: g.Group, code: g.ErrorCode, read: at, commits: make([]partitionCommit, 0, n)}
		for _, t := range g.Topics {
			for _, c := range t.Partitions {
				one.commits = append(one.commits, commitOf(t.Topic, c.Partition, c.ErrorCode, c.Offset, c.LeaderEpoch))
			}
		}
		out = append(out, one)
	}
	return out, nil
}

// singleGroupCommits converts a response older than version 8.
func singleGroupCommits(group string, response *kmsg.OffsetFetchResponse, at model.Instant) groupCommits {
	one := groupCommits{name: group, code: response.ErrorCode, read: at}
	for _, t := range response.Topics {
		for _, c := range t.Partitions {
			one.commits = append(one.commits, commitOf(t.Topic, c.Partition, c.ErrorCode, c.Offset, c.LeaderEpoch))
		}
	}
	return one
}

func commitOf(topic string, partition int32, code int16, offset int64, epoch int32) partitionCommit {
	return partitionCommit{
		key:    model.PartitionKey{Topic: topic, Partition: partition},
		code:   code,
		commit: model.Commit{Offset: model.Offset(offset), LeaderEpoch: epoch},
	}
}
