package collector

import (
	"context"
	"maps"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector/division"
	"kafka-retention-exporter/model"
)

// joinShardGroup joins Config.DivisionGroup, if set.
func (c *Collector) joinShardGroup() (err error) {
	if c.config.DivisionGroup == "" {
		return nil
	}
	// The member has its own connections, so that a hanging poll cannot delay a heartbeat.
	c.member, err = division.Join(c.config.DivisionGroup, append(c.connector.Options(), kgo.WithHooks(c.monitor.CountOnly()))...)
	return err
}

// awaitShard waits for the first assignment, so that the first poll is not empty.
func (c *Collector) awaitShard(ctx context.Context) {
	if c.member == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, c.config.BrokerDeadline)
	defer cancel()
	c.member.Await(ctx)
}

// updateShard fixes the shard for this poll and drops the groups and topics that moved to other
// exporters.
func (p *poll) updateShard() {
	if p.c.member == nil {
		return
	}
	p.setShard(p.c.member.Portion(p.c.state.shardPartitions))
	if p.shard.Whole() {
		return
	}
	maps.DeleteFunc(p.groups, func(name string, g *model.Group) bool {
		if g.Kind == model.KindExternal { // group filters do not apply to external sources
			return !p.shard.Owns(name)
		}
		return !p.watchesGroup(name)
	})
	p.dropUnneededTopics()
}

func (p *poll) setShard(shard model.Portion) {
	p.shard = shard
	if st := &p.c.state; !shard.Equal(st.shard) {
		st.shard, st.metadataDue, st.shardChanged = shard, true, true
	}
}

// updateShardPartitions reads the partition count of __consumer_offsets, which determines the shards.
func (p *poll) updateShardPartitions(topics topicList) {
	if p.c.member == nil {
		return
	}
	if n := int32(len(topics.partitions(division.Topic))); n > 0 && n != p.c.state.shardPartitions {
		p.c.state.shardPartitions = n
		p.setShard(p.c.member.Portion(n))
	}
}

// watchesGroup applies the group filters and the shard.
func (p *poll) watchesGroup(name string) bool {
	return p.c.config.watchesGroup(name) && p.shard.Owns(name)
}

// consumedTopics returns the topics on which a watched group has offsets, assignments or subscriptions.
func (p *poll) consumedTopics() map[string]bool {
	read := map[string]bool{}
	for _, g := range p.groups {
		for key := range g.Offsets {
			read[key.Topic] = true
		}
		for key := range g.Assigned {
			read[key.Topic] = true
		}
		for topic := range g.Subscribed {
			read[topic] = true
		}
	}
	return read
}

// neededTopics returns a predicate for the topics to read: those in the shard and those its groups
// consume. After a shard change all are needed until discoverShardTopics has run.
func (p *poll) neededTopics() func(topic string) bool {
	if p.shard.Whole() || p.c.state.shardChanged {
		return func(string) bool { return true }
	}
	read := p.consumedTopics()
	return func(topic string) bool {
		return p.shard.Owns(topic) || read[topic] || p.c.state.unknownTopics[topic]
	}
}

// noteNewSubscriptions handles subscriptions to topics that the shard did not need so far: it schedules a
// metadata refresh and a new description of the group.
func (p *poll) noteNewSubscriptions(g *model.Group, m members) {
	if p.shard.Whole() {
		return
	}
	for topic := range m.subscribed {
		if p.topics[topic] == nil && p.noteUnknownTopic(topic) {
			delete(p.c.state.described, g.Name)
		}
	}
}

func (p *poll) dropUnneededTopics() {
	needed := p.neededTopics()
	for name, t := range p.topics {
		if !needed(name) {
			p.c.state.otherShardTopics[name] = t.ID
			p.removeTopic(name)
		}
	}
	p.sweepRemovedTopics()
}

// discoverShardTopics finds the topics of groups that are new to the shard, so that their log start offsets
// can be read before the regular OffsetFetch. It discards its problems, which the regular reads
// report again.
func (p *poll) discoverShardTopics() {
	if !p.c.state.shardChanged {
		return
	}
	regular := p.problems
	p.problems = problems{}
	listed, _ := p.listGroups()
	for name := range p.groups {
		delete(listed, name)
	}
	p.applyGroups(listed)
	p.readCommits(listed)
	p.describeGroups(listed)
	p.problems = regular
	p.c.state.shardChanged = false
	p.dropUnneededTopics()
}

// reportShardProblems reports why this exporter cannot determine its shard.
func (p *poll) reportShardProblems() {
	if p.c.member == nil {
		return
	}
	group := scope{group: p.c.config.DivisionGroup}
	if err := p.c.member.Err(); err != nil {
		p.problems.add(model.StageGroups, err, group)
	}
	if p.c.state.shardPartitions == 0 {
		p.problems.addCause(model.StageGroups, causeShardsUnknown, "metadata does not list "+division.Topic+", which sharding needs: nothing is watched", group)
	}
}
