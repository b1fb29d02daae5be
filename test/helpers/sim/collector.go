package sim

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// ClusterID is that of every simulated cluster.
const ClusterID = "simulated"

// Gaps are what a poll fails to read.
type Gaps struct {
	// Cluster is set if no broker responds.
	Cluster bool
	Topic   *Topic // its offsets and sizes
	Group   string // its committed offsets
	Sizes   bool   // those of all logs, as without Describe on the cluster
	// Unlisted is set if that group is not listed either.
	Unlisted bool
}

// Collector stands in for package collector.
type Collector struct {
	// WrapPredictor, if set, returns the predictor for a new engine.
	WrapPredictor func(engine.Predictor) engine.Predictor

	Cluster *Cluster
	// Now is the exporter's clock.
	Now func() model.Instant
	// Plain is set if it watches the cluster as it would be without protect.
	Plain bool
	// Large is set if the predictor defers lookups from two partitions on, as it otherwise does above 200.
	Large bool
	// ReadsFiles is set if it reads the segment files of the first broker, as a sidecar does.
	ReadsFiles bool
	// ReadsDisks is set if the brokers report their free disk space.
	ReadsDisks bool
	// Excluded has the groups that its filters exclude, sorted.
	Excluded []string
	// LossRecords, if positive, replaces losses.MaxRecords.
	LossRecords int

	last model.Snapshot
	// unreachable is set if no broker responded to the last poll.
	unreachable bool
}

// NewEngine returns an engine that is set up as that of a running exporter.
func (c *Collector) NewEngine() *engine.Engine {
	poll := c.Cluster.Poll
	config := predictor.Config{
		Poll: poll, ClockTolerance: Second, BackgroundLookups: engine.BackgroundLookups, LossRecords: c.LossRecords,
	}
	if c.Large {
		config.BackgroundLookups = 1
	}
	var forecasts engine.Predictor = predictor.New(config)
	if c.WrapPredictor != nil {
		forecasts = c.WrapPredictor(forecasts)
	}
	return engine.New(engine.Config{Predictor: forecasts, Lookup: c.LookUp, Now: c.Now, Interval: poll, MaxAge: engine.MaxAge(poll)})
}

func (c *Collector) logOf(p *Partition) *kafkalog.Log {
	if c.Plain {
		return p.Plain
	}
	return p.Log
}

// LookUp answers timestamp lookups.
func (c *Collector) LookUp(_ context.Context, now func() model.Instant, batch []model.TimestampLookup) (out []model.LookupResult, _ []model.Problem) {
	if c.unreachable {
		return nil, nil
	}
	for _, q := range batch {
		t := c.Cluster.Topic(q.Key.Topic)
		if t == nil { // It was deleted since the last poll.
			continue
		}
		p := t.Partitions[q.Key.Partition]
		out = append(out, model.LookupResult{TimestampLookup: q, OffsetAndTimestamp: p.firstSince(c.logOf(p), q.At), Asked: now()})
	}
	return out, nil
}

// Defaults returns what a topic would inherit, for a query.LogReader. All brokers have the same defaults.
func (c *Collector) Defaults(_ context.Context, topic string) []model.Inherited {
	if c.unreachable || c.Cluster.Topic(topic) == nil {
		return nil
	}
	return []model.Inherited{c.Cluster.Inherited()}
}

// Sample reads the offsets of some pairs between two polls.
func (c *Collector) Sample(pairs []model.PairKey) (samples []model.OffsetSample) {
	if c.unreachable {
		return nil
	}
	for _, consumer := range c.Cluster.Consumers {
		for i := range consumer.Offsets {
			p, offset := consumer.Topic.Partitions[i], consumer.CommittedOffset(i)
			if key := (model.PairKey{Group: consumer.Group, PartitionKey: p.Key}); consumer.HasOffset(i) && slices.Contains(pairs, key) {
				samples = append(samples, model.OffsetSample{Key: key, At: c.Now(), LogStart: p.Log.Start(), Committed: offset, End: p.Log.End()})
			}
		}
	}
	return samples
}

// Poll reads the cluster. What is missing keeps its last reading.
func (c *Collector) Poll(missing Gaps) *model.Snapshot {
	cluster, now := c.Cluster, c.Now()
	if c.unreachable = missing.Cluster; c.unreachable {
		s := c.last
		s.Started, s.At, s.Reached = now, now, false
		s.Problems = []model.Problem{{Stage: model.StageMetadata, Class: model.ProblemDeadline, Cause: "deadline"}}
		return &s
	}
	s := &model.Snapshot{
		Started: now, At: now, Reached: true, ClusterID: ClusterID, Brokers: map[model.BrokerID]model.Broker{}, Topics: map[string]model.Topic{},
		Partitions: model.Partitions{}, Groups: map[string]model.Group{},
	}
	settings := model.BrokerSettings{CheckInterval: cluster.Check, OffsetsRetention: cluster.OffsetsRetention, OffsetsCheck: cluster.Tick}
	settings.LongestTransaction = 15 * Minute
	for _, b := range cluster.Brokers {
		if !b.Down {
			s.Brokers[b.ID] = model.Broker{ID: b.ID, Up: true, LastAnswer: model.ReadAt(struct{}{}, now), Settings: model.ReadAt(settings, now), Dirs: c.readDirs(b)}
			if missing.Sizes {
				s.Problems = append(s.Problems, model.Problem{
					Stage: model.StageLogDirs, Class: model.ProblemClusterDenied, Cause: "CLUSTER_AUTHORIZATION_FAILED", Broker: b.ID, HasBroker: true,
				})
			}
		}
	}
	for _, t := range cluster.Topics {
		s.Topics[t.Name] = c.readTopic(t)
		for _, p := range t.Partitions {
			read := c.readPartition(t, p, missing.Topic != t)
			if missing.Sizes {
				read.Size = c.last.Partitions.Get(p.Key).Size
			}
			s.Partitions.Put(p.Key, read)
		}
	}
	if c.ReadsFiles {
		s.Local = model.ReadAt(c.readFiles(), now)
	}
	for _, consumer := range cluster.Consumers {
		readConsumer(s, consumer)
	}
	if missing.Group != "" {
		c.failGroup(s, missing)
	}
	s.GroupsSeen, s.GroupsUnwatched = len(s.Groups), c.Excluded
	for _, name := range c.Excluded {
		delete(s.Groups, name)
	}
	c.last = *s
	return s
}

func (c *Collector) readDirs(b *Broker) map[string]model.Volume {
	if !c.ReadsDisks {
		return unknownDirs
	}
	dir := c.Cluster.LogDir(b)
	return map[string]model.Volume{dir.Path: {Total: model.ReadAt(dir.Total, c.Now()), Usable: model.ReadAt(dir.Usable, c.Now()), Replicas: dir.Sizes}}
}

// unknownDirs are those of a broker that does not report its free disk space.
var unknownDirs = map[string]model.Volume{"/data": {}}

func (c *Collector) readTopic(t *Topic) model.Topic {
	v, last := t.Config(), c.last.Topics[t.Name]
	out := model.Topic{Name: t.Name, ID: v.ID, Partitions: int32(len(t.Partitions)), Settings: map[model.BrokerID]model.Read[model.Settings]{}}
	for _, p := range t.Partitions {
		read := last.Settings[p.leader]
		if _, fresh := read.FreshSince(c.Now().Add(-c.Cluster.Configs)); !fresh || c.Plain || last.ID != v.ID {
			read = model.ReadAt(c.logOf(p).Settings(), c.Now())
		}
		out.Settings[p.leader] = read
	}
	return out
}

func (c *Collector) readPartition(t *Topic, p *Partition, readable bool) model.Partition {
	out, log, now := c.last.Partitions.Get(p.Key), c.logOf(p), c.Now()
	if out.TopicID != t.Config().ID {
		out = model.Partition{Key: p.Key, TopicID: t.Config().ID, Replicas: p.Replicas, LeaderKnown: true}
	}
	out.Leader, out.LeaderEpoch, out.Replicas = p.leader, p.epoch, p.Replicas
	out.ISR = slices.DeleteFunc(slices.Clone(p.Replicas), func(id model.BrokerID) bool { return c.Cluster.Brokers[id].Down })
	if readable {
		out.LogStart, out.End = model.ReadAt(log.Start(), now), model.ReadAt(log.End(), now)
		out.Size = model.ReadAt(model.SizeRead{Bytes: log.Size(), EndBefore: log.End(), EndAfter: log.End(), LogStart: log.Start(), Still: true}, now)
		out.Oldest = model.ReadAt(p.firstSince(log, 0), now)
	}
	return out
}

// readFiles returns the segments of the partitions that the first broker leads.
func (c *Collector) readFiles() model.LocalBroker {
	broker := model.LocalBroker{ID: c.Cluster.Brokers[0].ID, ClusterID: ClusterID, Replicas: map[model.PartitionKey]*model.LocalReplica{}}
	for _, t := range c.Cluster.Topics {
		for _, p := range t.Partitions {
			if log := c.logOf(p); p.leader == broker.ID {
				broker.Replicas[p.Key] = &model.LocalReplica{TopicID: t.Config().ID, Segments: slices.Clone(log.Segments()), Start: log.Start()}
			}
		}
	}
	return broker
}

// readConsumer adds a consumer's membership and committed offsets to its group.
func readConsumer(s *model.Snapshot, consumer *Consumer) {
	if !consumer.isMember() && !consumer.Committed() {
		return
	}
	g, listed := s.Groups[consumer.Group]
	if !listed {
		g = model.Group{
			Name: consumer.Group, Kind: model.KindClassic, State: "Empty",
			Offsets: &model.Offsets{}, OffsetsRead: model.ReadAt(struct{}{}, s.At),
		}
	}
	if !consumer.recommitted && !consumer.Assigns {
		g.ProtocolType = "consumer"
		if consumer.ByCommit {
			g.Kind = model.KindConsumer
		}
	}
	if consumer.isMember() {
		if g.Subscribed == nil {
			g.Subscribed, g.Assigned = map[string]bool{}, model.PartitionSet{}
		}
		g.State, g.Subscribed[consumer.Topic.Name] = "Stable", true
		for i, p := range consumer.Topic.Partitions {
			if !slices.Contains(consumer.Unnoticed, i) {
				g.Assigned.Add(p.Key.Topic, p.Key.Partition)
			}
		}
		g.Assignments = append(g.Assignments, consumer.assignments()...)
	}
	for i := range consumer.Offsets {
		if consumer.HasOffset(i) {
			commit := model.Commit{Offset: consumer.CommittedOffset(i)}
			if consumer.NoEpoch || consumer.partitions[i].byTool {
				commit.LeaderEpoch = -1
			}
			g.Offsets.Put(consumer.Topic.Partitions[i].Key, model.ReadAt(commit, s.At))
		}
	}
	s.Groups[g.Name] = g
}

// assignments divides the topic's partitions among the consumer's static members, in turn.
func (c *Consumer) assignments() []model.Assignment {
	partitions := len(c.Topic.Partitions)
	all := make([]model.Assignment, min(partitions, cmp.Or(c.Members, partitions)))
	for i := range all {
		all[i] = model.Assignment{Host: fmt.Sprint("10.0.0.", i), InstanceID: fmt.Sprint(c.Group, "-", i), Topic: c.Topic.Name}
	}
	for partition := range partitions {
		member := &all[partition%len(all)]
		member.Partitions = append(member.Partitions, int32(partition))
	}
	return all
}

// failGroup replaces what was read of a group with its last reading.
func (c *Collector) failGroup(s *model.Snapshot, missing Gaps) {
	name := missing.Group
	last, known := c.last.Groups[name]
	switch g, listed := s.Groups[name]; {
	case missing.Unlisted:
		s.Problems = append(s.Problems, model.Problem{Stage: model.StageGroups, Class: model.ProblemCoordinator, Cause: "COORDINATOR_LOAD_IN_PROGRESS"})
		delete(s.Groups, name)
		if known {
			s.Groups[name] = last
		}
	case listed:
		s.Problems = append(s.Problems, model.Problem{Stage: model.StageOffsets, Class: model.ProblemDeadline, Cause: "deadline", Group: name})
		g.Offsets, g.OffsetsRead = last.Offsets, last.OffsetsRead
		s.Groups[name] = g
	}
}
