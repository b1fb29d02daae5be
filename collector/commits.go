package collector

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// readCommits reads the committed offsets of all watched groups, or for share groups the start
// offsets.
func (gr *groupReader) readCommits(p *poll, listed map[string]listedGroup) {
	var shareGroups []string
	committing := make([]string, 0, len(gr.groups))
	for name, g := range gr.groups {
		switch _, ok := listed[name]; {
		case !ok:
		case g.Kind == model.KindShare:
			shareGroups = append(shareGroups, name)
		default:
			committing = append(committing, name)
		}
	}
	gr.fetchCommits(p, p.brokers, byCoordinator(listed, committing), partitionFilter(nil).requestCommits)
	// The group coordinator must ask the share coordinator, which may be slow. The requests are isolated so that other groups
	// are not affected.
	isolated := p.isolatedBrokers()
	gr.fetchCommits(p, isolated, byCoordinator(listed, shareGroups), requestShareOffsets)
	p.noteIsolatedFailures(isolated)
}

const detailMissingGroups = "the response omits requested groups"

type commitFetcher func(context.Context, *brokerClient, func() model.Instant, []string) (commitResponse, error)

// fetchCommits calls fetch once per coordinator. Groups whose coordinator has moved since ListGroups
// are looked up and retried once.
func (gr *groupReader) fetchCommits(p *poll, brokers map[model.BrokerID]*brokerClient, work map[model.BrokerID][]string, fetch commitFetcher) {
	var moved []string
	p.forEachGroup(brokers, work, fetch, func(b *brokerClient, g *groupCommits) {
		if g.code == kerr.NotCoordinator.Code || g.code == kerr.CoordinatorNotAvailable.Code {
			moved = append(moved, g.name)
		} else {
			gr.applyCommits(p, b, g)
		}
	})
	found := map[model.BrokerID][]string{}
	for _, c := range p.findCoordinators(moved) {
		if gr.checkCoordinator(p, c) {
			found[c.broker] = append(found[c.broker], c.group)
		}
	}
	p.forEachGroup(brokers, found, fetch, func(b *brokerClient, g *groupCommits) { gr.applyCommits(p, b, g) })
}

// forEachGroup sends one round and calls apply for each group in the responses.
func (p *poll) forEachGroup(brokers map[model.BrokerID]*brokerClient, work map[model.BrokerID][]string, fetch commitFetcher, apply func(*brokerClient, *groupCommits)) {
	for _, o := range fanOutTo(p, brokers, work, fetch) {
		if o.err != nil {
			p.problems.add(model.StageOffsets, o.err, scope{broker: o.broker, group: o.work[0], count: len(o.work)})
			continue
		}
		missing := len(o.work)
		for g := range o.result {
			apply(o.broker, g)
			missing--
		}
		if missing > 0 {
			p.problems.addCause(model.StageOffsets, causeMissing, detailMissingGroups, scope{broker: o.broker, count: missing})
		}
	}
}

// applyCommits replaces a group's committed offsets. A response that drops all of them is accepted
// the second time in a row, or later if the group has members, which keep them from expiring.
// GROUP_ID_NOT_FOUND counts as no offsets: some brokers return it for groups that exist but never committed.
func (gr *groupReader) applyCommits(p *poll, b *brokerClient, response *groupCommits) {
	g := gr.groups[response.name]
	if g == nil {
		return
	}
	g.Unsupported = response.code == kerr.UnsupportedVersion.Code
	if g.Unsupported {
		return // an old broker is not a problem
	}
	if response.code != 0 && response.code != kerr.GroupIDNotFound.Code {
		p.problems.addCode(model.StageOffsets, response.code, scope{broker: b, group: g.Name})
		g.noteDenied(response.code)
		gr.listsDenied = gr.listsDenied || g.Refused != ""
		return
	}
	g.Refused = ""
	g.coordinator = model.Known(b.id)
	slices.SortStableFunc(response.commits, func(a, b partitionCommit) int { return a.key.Compare(b.key) })
	g.filter.committed = filterMatch{}
	for i := range response.commits {
		topic := response.commits[i].key.Topic
		if i == 0 || topic != response.commits[i-1].key.Topic {
			g.filter.committed.add(gr.topology.includes(topic))
		}
	}
	commits := g.Offsets
	unchanged := gr.repeatsOffsets(g, response)
	if !unchanged {
		commits = gr.watchedCommits(p, b, g, response)
	}
	emptied := g.emptied + 1
	hadOffsets := g.Offsets.Len() > 0 || gr.restored[g.Name]
	if commits.Len() == 0 && hadOffsets && (emptied == 1 || g.HasMembers() && emptied < confirmPolls) {
		g.emptied = emptied
		p.problems.addCause(model.StageOffsets, kafkaconn.CauseEmpty, "all committed offsets of the group have disappeared", scope{broker: b, group: g.Name})
		return
	}
	g.emptied = 0
	delete(gr.restored, g.Name)
	g.Offsets, g.OffsetsUnchanged = commits, unchanged
	g.internalOffsets = gr.topology.internal.commitsIn(response)
	g.OffsetsRead = model.ReadAt(struct{}{}, response.read)
	if g.Kind == model.KindShare {
		gr.members.setShareAssignment(g, response)
	}
}

// repeatsOffsets reports whether a response has no error, and exactly the offsets that g has.
func (gr *groupReader) repeatsOffsets(g *group, response *groupCommits) bool {
	same := 0
	for i := range response.commits {
		c := &response.commits[i]
		if gr.watchedPartition(c) == nil || c.code == 0 && c.commit.Offset < 0 {
			continue
		}
		if old, had := g.Offsets.Get(c.key).Get(); c.code != 0 || !had || old != gr.commitTimes.addTo(&g.Group, c.key, c.commit) {
			return false
		}
		same++
	}
	return same > 0 && same == g.Offsets.Len()
}

// watchedPartition returns the partition of an offset, or nil if it is not watched. An offset on an unknown topic
// triggers one early metadata refresh, since the topic may be new.
func (gr *groupReader) watchedPartition(c *partitionCommit) *partition {
	part := gr.topology.parts.Get(c.key)
	if part == nil || c.hasOtherTopicID(part) {
		gr.topology.noteUnknownTopic(c.key.Topic)
		return nil
	}
	return part
}

// watchedCommits returns the committed offsets on watched partitions, and the old ones that could not be read. The
// response must be sorted.
func (gr *groupReader) watchedCommits(p *poll, b *brokerClient, g *group, response *groupCommits) *model.Offsets {
	commits := model.NewOffsets(len(response.commits))
	for i := range response.commits {
		c := &response.commits[i]
		part := gr.watchedPartition(c)
		if part == nil {
			continue
		}
		if c.code != 0 {
			p.problems.addCode(model.StageOffsets, c.code, scope{broker: b, group: g.Name, topic: c.key.Topic})
			if old, had := g.Offsets.Lookup(c.key); had {
				commits.Put(c.key, g.LastRead(old))
			}
			continue
		}
		if c.commit.Offset >= 0 {
			commits.Put(part.Key, model.ReadAt(gr.commitTimes.addTo(&g.Group, c.key, c.commit), response.read))
		}
	}
	for topic, offsets := range g.Offsets.Topics {
		if !gr.topology.isHidden(topic) {
			continue
		}
		for _, old := range offsets {
			if !commits.Has(old.Key) {
				commits.Put(old.Key, g.LastRead(old.Commit()))
			}
		}
	}
	return commits
}
