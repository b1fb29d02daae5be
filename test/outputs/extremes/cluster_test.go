package extremes

import (
	"context"
	"fmt"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

const (
	// history is how long producers have written when the exporter starts. Under the usual config, the
	// first segment is due 30 minutes later.
	history       = 5*hour + 40*minute
	checkInterval = 5 * minute
	volumeSize    = model.Bytes(1 << 40)
)

// producer writes one batch at every interval.
type producer struct {
	name    string
	every   model.Millis
	records model.Offset
	size    model.Bytes
	writes  model.Millis // for how long
}

var producers = []producer{
	{"idle", minute, 1, 100, hour},
	{"slow", minute, 1, 100, 24 * hour},
	{"fast", 10 * second, 1000, 1e6, 24 * hour},
}

// topic has one partition, led by broker 1 and followed by broker 2. The group "stopped" has read none
// of it, and "healthy" all.
type topic struct {
	scenario
	producer
	name       string
	log        *kafkalog.Log
	begin, now model.Instant
}

// configs returns the complete config of each replica after a change of the topic's own.
func (t *topic) configs(own config) []config {
	return []config{own.over(brokerDefaults), own.over(t.follower.over(brokerDefaults))}
}

func (t *topic) advance(to model.Instant) error {
	for ; t.now <= to; t.now = t.now.Add(t.every) {
		if end := t.log.End(); t.now.Sub(t.begin) < t.writes {
			if err := t.log.Append(t.now, kafkalog.Batch{Base: end, Last: end + t.records - 1, Size: t.size, MaxTimestamp: t.now.Add(t.skew), HasTimestamp: true}); err != nil {
				return err
			}
			t.log.SetHighWatermark(t.log.End())
		}
		if t.now.Sub(t.begin)%checkInterval == 0 {
			t.log.CheckRetention(t.now)
		}
	}
	return nil
}

// firstSince answers a timestamp lookup.
func (t *topic) firstSince(at model.Instant) model.OffsetAndTimestamp {
	first := t.begin.Add(t.skew)
	batch := model.Offset((min(max(0, at.Sub(first)), 2*history) + t.every - 1) / t.every)
	batch = max(batch, t.log.Start()/t.records)
	if batch*t.records >= t.log.End() {
		return model.OffsetAndTimestamp{}
	}
	return model.OffsetAndTimestamp{Offset: batch * t.records, Timestamp: first.Add(model.Millis(batch) * t.every), Found: true}
}

// cluster is an exporter.Source with one topic per scenario and producer.
type cluster struct {
	t              *testing.T
	topics         map[string]*topic
	allHaveMembers bool
}

func newCluster(t *testing.T) cluster {
	c, begin := cluster{t: t, topics: map[string]*topic{}}, model.InstantOf(time.Now()).Add(-history)
	for i, s := range scenarios() {
		for _, p := range producers {
			name := fmt.Sprintf("%s-%03d", p.name, i)
			c.topics[name] = &topic{s, p, name, kafkalog.NewLog(s.own.settings(brokerDefaults), begin), begin, begin}
		}
	}
	return c
}

func (c cluster) Poll(_ context.Context, clock func() model.Instant) *model.Snapshot {
	now := clock()
	s := &model.Snapshot{
		Started: now, At: now, Reached: true, ClusterID: "c", Brokers: map[model.BrokerID]model.Broker{},
		Topics: map[string]model.Topic{}, Partitions: model.Partitions{}, Groups: map[string]model.Group{},
	}
	volume := model.Volume{Total: model.ReadAt(volumeSize, now), Usable: model.ReadAt(volumeSize/2, now), Replicas: map[model.PartitionKey]model.Bytes{}}
	for _, t := range c.topics {
		if err := t.advance(now); err != nil {
			c.t.Error(err)
		}
		p := t.partition(now)
		s.Partitions.Put(p.Key, p)
		size, _ := p.Size.Get()
		volume.Replicas[p.Key] = size.Bytes
		s.Topics[t.name] = model.Topic{Name: t.name, ID: p.TopicID, Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{
			1: model.ReadAt(t.log.Settings(), now), 2: model.ReadAt(t.own.settings(t.follower.over(brokerDefaults)), now),
		}}
		stopped, healthy := group("stopped-"+t.name, p.Key, 0, now), group("healthy-"+t.name, p.Key, t.log.End(), now)
		healthy.State, healthy.Assigned, healthy.Subscribed = "Stable", model.PartitionSet{t.name: {p.Key.Partition}}, map[string]bool{t.name: true}
		if c.allHaveMembers {
			stopped.State, stopped.Assigned, stopped.Subscribed = healthy.State, healthy.Assigned, healthy.Subscribed
		}
		s.Groups[stopped.Name], s.Groups[healthy.Name] = stopped, healthy
	}
	for _, id := range []model.BrokerID{1, 2} {
		s.Brokers[id] = model.Broker{
			ID: id, Up: true, LastAnswer: model.ReadAt(struct{}{}, now), Version: model.ReadAt("4.4", now), Dirs: map[string]model.Volume{"/data": volume},
			Settings: model.ReadAt(model.BrokerSettings{CheckInterval: checkInterval, CleanerBackoff: checkInterval, RemoteTaskMs: checkInterval, OffsetsRetention: 168 * hour}, now),
		}
	}
	return s
}

func (t *topic) partition(now model.Instant) model.Partition {
	start, end := t.log.Start(), t.log.End()
	p := model.Partition{
		Key: model.PartitionKey{Topic: t.name}, TopicID: model.TopicID{1}, Leader: 1, LeaderKnown: true,
		Replicas: []model.BrokerID{1, 2}, ISR: []model.BrokerID{1, 2},
		LogStart: model.ReadAt(start, now), End: model.ReadAt(end, now), Oldest: model.ReadAt(t.firstSince(0), now),
	}
	size := t.log.Size()
	if segments := t.log.Segments(); t.log.Settings().Tiered { // only the active segment is local
		active := segments[len(segments)-1]
		size, p.LocalLogStart = active.Size, model.ReadAt(active.Base, now)
	}
	p.Size = model.ReadAt(model.SizeRead{Bytes: size, EndBefore: end, EndAfter: end, LogStart: start, Still: true}, now)
	return p
}

func group(name string, key model.PartitionKey, committed model.Offset, now model.Instant) model.Group {
	return model.Group{
		Name: name, Kind: model.KindClassic, State: "Empty", ProtocolType: "consumer", OffsetsRead: model.ReadAt(struct{}{}, now),
		Offsets: model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: committed}, now)}),
	}
}

func (c cluster) RecordTimes(_ context.Context, now func() model.Instant, lookups []model.TimestampLookup) (out []model.LookupResult, _ []model.Problem) {
	for _, q := range lookups {
		out = append(out, model.LookupResult{TimestampLookup: q, Asked: now(), OffsetAndTimestamp: c.topics[q.Key.Topic].firstSince(q.At)})
	}
	return out, nil
}

func (c cluster) AwaitRecordTimes(ctx context.Context, now func() model.Instant, q []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	return c.RecordTimes(ctx, now, q)
}

func (cluster) SampleOffsets(context.Context, func() model.Instant, []model.PairKey) []model.OffsetSample {
	return nil
}

func (cluster) RestoreGroups([]string) {}

func (cluster) Attend(model.ReadSchedule) {}

func (cluster) Requests() map[string]int64 { return nil }
