package collector

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/model"
)

// poll builds the next snapshot. It starts from the previous one, and each step replaces what it
// could read. Only the polling goroutine accesses it; the goroutines of fanOut return results.
type poll struct {
	c      *Collector
	ctx    context.Context
	cancel context.CancelFunc
	now    func() model.Instant

	started        model.Instant
	before         *model.Snapshot
	clusterID      string
	brokers        map[model.BrokerID]*brokerClient
	settings       map[model.BrokerID]model.Read[model.BrokerSettings]
	releaseNames   map[model.BrokerID]model.Read[string]
	dirs           map[model.BrokerID]map[string]model.Volume
	topics         map[string]*model.Topic
	parts          *partitions
	groups         map[string]*model.Group
	groupsSeen     int
	unwatched      []string // listed groups that the filters exclude, sorted
	shard          model.Portion
	hasCommitTimes bool // __consumer_offsets was read in this poll
	local          model.Read[model.LocalBroker]
	sidecarOf      model.Maybe[model.BrokerID]

	problems        problems
	metadataReads   int
	unknownToLeader map[string]bool // topics for which a leader returned UNKNOWN_TOPIC_OR_PARTITION
	omittedTopics   map[string]bool // topics that metadata omitted in this poll
	removedTopics   map[string]bool // awaiting sweepRemovedTopics
	leaderless      map[model.Stage]int
}

// newPoll prepares the broker clients. It allocates nothing per topic, partition or group, because
// SampleOffsets and RecordTimes call it often and for few partitions.
func newPoll(ctx context.Context, c *Collector, now func() model.Instant) *poll {
	ctx, cancel := context.WithTimeout(ctx, 2*c.config.BrokerDeadline)
	before := c.last.Load()
	p := &poll{
		c: c, ctx: ctx, cancel: cancel, now: now,
		started:         now(),
		before:          before,
		parts:           &c.state.parts,
		clusterID:       before.ClusterID,
		local:           before.Local,
		brokers:         map[model.BrokerID]*brokerClient{},
		settings:        map[model.BrokerID]model.Read[model.BrokerSettings]{},
		releaseNames:    map[model.BrokerID]model.Read[string]{},
		dirs:            map[model.BrokerID]map[string]model.Volume{},
		unknownToLeader: map[string]bool{},
		omittedTopics:   map[string]bool{},
		removedTopics:   map[string]bool{},
		leaderless:      map[model.Stage]int{},
	}
	for _, b := range c.state.liveBrokers {
		p.addBroker(b.id)
	}
	return p
}

// carryOver copies the brokers, topics and groups of the previous snapshot. Nested maps stay shared
// with it: clone them before writing.
func (p *poll) carryOver() {
	p.topics = make(map[string]*model.Topic, len(p.before.Topics))
	p.groups = make(map[string]*model.Group, len(p.before.Groups))
	for id, b := range p.before.Brokers {
		p.settings[id], p.releaseNames[id], p.dirs[id] = b.Settings, b.Version, b.Dirs
	}
	for name, t := range p.before.Topics {
		p.topics[name] = &t
	}
	for name, g := range p.before.Groups {
		g.Earlier = nil // the history is delivered once
		p.groups[name] = &g
	}
}

func (p *poll) addBroker(id model.BrokerID) {
	if p.brokers[id] == nil {
		p.brokers[id] = &brokerClient{id: id, client: p.c.client.Broker(int(id)), monitor: p.c.monitor, budget: p.c.config.BrokerDeadline, versions: p.c.state.apiVersions[id]}
	}
}

// run executes the steps. Log start offsets are read before committed offsets, and those before
// high watermarks, so that an offset below the log start is certain and lag is never negative.
// Sizes are read between two reads of the high watermark. Secondary requests come last, since a
// hanging one may use up the poll's time.
func (p *poll) run() {
	p.c.state.remoteWaited = 0
	p.carryOver()
	p.updateShard()
	if st := &p.c.state; st.metadataDue || due(st.metadataAt, p.c.config.MetadataEvery) {
		p.readMetadata()
	}
	p.readLocal()
	p.keepLocallyLed()
	if len(p.brokers) == 0 {
		p.c.state.metadataDue = true
		return
	}
	p.readVersions()
	p.discoverShardTopics()
	commitTimes := p.startCommitTimes()
	plan := p.planSizes()
	p.readLogStarts()
	awaitSources := p.startSourceReads()
	p.awaitCommitTimes(commitTimes)
	listed := p.readGroups()
	p.reportShardProblems()
	p.applySources(awaitSources())
	p.readEnds()
	p.confirmDeferredLogStarts()
	p.readSizes(p.addAdvanced(plan))
	p.readConfigs() // before any timestamp lookup: the settings say which topics are tiered
	p.readOldest()
	p.describeGroups(listed)
	p.readLocalStarts()
	p.readFollowers()
	p.readLastStable()
	p.planMetadata()
}

// planMetadata schedules a metadata refresh for the next poll if a broker failed or a partition has
// no leader.
func (p *poll) planMetadata() {
	for _, b := range p.brokers {
		p.c.state.metadataDue = p.c.state.metadataDue || b.failed != nil
	}
	for _, part := range p.parts.All() {
		p.c.state.metadataDue = p.c.state.metadataDue || !p.online(part)
	}
}

// snapshot returns the poll's immutable result.
func (p *poll) snapshot() *model.Snapshot {
	p.reportSticky()
	next := &model.Snapshot{
		Started:    p.started,
		ClusterID:  p.clusterID,
		Brokers:    p.snapshotBrokers(),
		Topics:     make(map[string]model.Topic, len(p.topics)),
		Partitions: make(map[model.PartitionKey]model.Partition, len(p.parts.All())),
		Groups:     make(map[string]model.Group, len(p.groups)),
		GroupsSeen: p.groupsSeen, GroupsUnwatched: p.unwatched, TopicsHidden: p.c.state.hiddenTopics,
		Portion: p.shard,
		Local:   p.local, Beside: p.sidecarOf,
		Problems: p.listProblems(),
		Platform: p.describePlatform(), GroupsNamed: p.c.config.Groups,
	}
	for name, t := range p.topics {
		next.Topics[name] = *t
	}
	for _, part := range p.parts.All() {
		next.Partitions[part.Key] = part.Partition
	}
	for name, g := range p.groups {
		g.Elsewhere = p.c.state.filterMatches[name].onlyExcluded()
		next.Groups[name] = *g
		if g.Refused != "" {
			next.GroupsHidden = append(next.GroupsHidden, name)
		}
	}
	slices.Sort(next.GroupsHidden)
	for _, b := range p.brokers {
		_, responded := b.lastResponse.Get()
		next.Reached = next.Reached || responded
	}
	next.Reached = next.Reached || p.metadataReads > 0
	next.At = p.now()
	return next
}

// listProblems returns all problems, after adding those of leaderless partitions.
func (p *poll) listProblems() []model.Problem {
	for stage, n := range p.leaderless {
		p.problems.addCause(stage, kerr.LeaderNotAvailable.Message, "partitions have no live leader", scope{count: n})
	}
	return slices.DeleteFunc(p.problems.list(), p.isNotOffered)
}

// snapshotBrokers returns the live brokers, plus unlisted ones that are still assigned replicas, which
// count as down.
func (p *poll) snapshotBrokers() map[model.BrokerID]model.Broker {
	out := map[model.BrokerID]model.Broker{}
	add := func(id model.BrokerID) {
		if _, ok := out[id]; ok {
			return
		}
		out[id] = model.Broker{
			ID: id, LastAnswer: p.before.Brokers[id].LastAnswer,
			Settings: p.settings[id], Version: p.releaseNames[id], Unverified: p.unverified(id), Dirs: p.dirs[id],
		}
	}
	for _, b := range p.brokers {
		add(b.id)
		broker := out[b.id]
		if _, responded := b.lastResponse.Get(); responded {
			broker.LastAnswer = b.lastResponse
			broker.Up = b.failed == nil && !b.isolatedFailed
		}
		out[b.id] = broker
	}
	for _, part := range p.parts.All() {
		for _, id := range part.Replicas {
			add(id)
		}
	}
	return out
}
