// Package advicetest has the small cluster that the tests of advice change and judge.
package advicetest

import (
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/verdict/unread"
)

const (
	second = model.Millis(1000)
	hour   = 3600 * second
	day    = 24 * hour
	mib    = model.Bytes(1 << 20)
	gib    = 1024 * mib
	noon   = model.Instant(1_700_000_000_000)
)

// Cluster is a fixture: topic "t" with one partition on brokers 1 and 2, led by 1.
type Cluster struct {
	Settings   [2]model.Settings // as brokers 1 and 2 resolve them
	Part       model.Partition
	Outlook    logs.Outlook
	Groups     map[string]model.Group
	Pairs      []forecast.Pair
	Problems   []model.Problem
	Volume     model.Volume
	Files      model.LocalBroker
	Unverified string // model.Broker.Unverified of both brokers
}

// Healthy returns a cluster without findings.
func Healthy() *Cluster {
	s := model.DefaultSettings()
	s.RetentionMs, s.RetentionMsSource, s.SegmentMs = day, model.SourceTopic, hour
	key := model.PartitionKey{Topic: "t"}
	return &Cluster{
		Settings: [2]model.Settings{s, s},
		Part: model.Partition{
			Key: key, Leader: 1, LeaderKnown: true, Replicas: []model.BrokerID{1, 2}, ISR: []model.BrokerID{1, 2},
			LogStart: model.ReadAt(model.Offset(100), noon), End: model.ReadAt(model.Offset(900), noon),
			Size: model.ReadAt(model.SizeRead{Bytes: 100 * mib}, noon), Oldest: model.ReadAt(model.OffsetAndTimestamp{Offset: 100, Timestamp: noon.Add(-day), Found: true}, noon),
			FollowerLogStart: map[model.BrokerID]model.Read[model.Offset]{2: model.ReadAt(model.Offset(100), noon)},
		},
		Outlook: logs.Outlook{
			Newest: model.Known(noon), Active: model.Known(mib), ByteRate: model.Known(1000.0),
		},
		Groups: map[string]model.Group{"g": {Name: "g", Offsets: model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: 800}, noon)})}},
		Pairs: []forecast.Pair{{
			Key:     model.PairKey{Group: "g", PartitionKey: key},
			Backlog: forecast.Backlog{NextTimestamp: model.Known(noon.Add(-hour)), Bytes: model.Known(mib)},
		}},
		Volume: model.Volume{
			Total: model.ReadAt(100*gib, noon), Usable: model.ReadAt(50*gib, noon),
			Replicas: map[model.PartitionKey]model.Bytes{key: 100 * mib},
		},
	}
}

// Configure changes the topic's config on both brokers.
func (c *Cluster) Configure(f func(*model.Settings)) {
	for i := range c.Settings {
		f(&c.Settings[i])
	}
}

// Snapshot returns what a poll at noon reads.
func (c *Cluster) Snapshot() *model.Snapshot {
	return &model.Snapshot{
		At: noon, Reached: true, Problems: c.Problems, Groups: c.Groups,
		Brokers: map[model.BrokerID]model.Broker{1: c.broker(1), 2: c.broker(2)},
		Topics: map[string]model.Topic{"t": {Name: "t", Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{
			1: model.ReadAt(c.Settings[0], noon), 2: model.ReadAt(c.Settings[1], noon),
		}}},
		Partitions: model.PartitionsOf(c.Part),
		Local:      model.ReadAt(c.Files, noon),
	}
}

func (c *Cluster) broker(id model.BrokerID) model.Broker {
	return model.Broker{
		ID: id, Unverified: c.Unverified, Version: model.ReadAt("4.4", noon), Dirs: map[string]model.Volume{"/data": c.Volume},
		Settings: model.ReadAt(model.BrokerSettings{CheckInterval: 300 * second, CleanerBackoff: 15 * second}, noon),
	}
}

// Report returns the forecasts of the fixture.
func (c *Cluster) Report() *forecast.Report {
	return reporttest.Draft{At: noon, Pairs: c.Pairs, Partitions: map[model.PartitionKey]logs.Outlook{c.Part.Key: c.Outlook}}.Pack()
}

// Poll returns the snapshot and the forecasts, without required readers.
func (c *Cluster) Poll() *lowering.Poll {
	return &lowering.Poll{Snapshot: c.Snapshot(), Report: c.Report(), Readers: &unread.Requirements{}}
}
