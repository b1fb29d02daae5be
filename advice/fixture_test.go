package advice_test

import (
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/habits"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/verdict"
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

// cluster is a fixture: topic "t" with one partition on brokers 1 and 2, led by 1.
type cluster struct {
	settings   [2]model.Settings // as brokers 1 and 2 resolve them
	part       model.Partition
	outlook    logs.Outlook
	groups     map[string]model.Group
	pairs      []forecast.Pair
	problems   []model.Problem
	volume     model.Volume
	files      model.LocalBroker
	unverified string // model.Broker.Unverified of both brokers
}

// healthy returns a cluster without findings.
func healthy() *cluster {
	s := model.DefaultSettings()
	s.RetentionMs, s.RetentionMsSource, s.SegmentMs = day, model.SourceTopic, hour
	key := model.PartitionKey{Topic: "t"}
	return &cluster{
		settings: [2]model.Settings{s, s},
		part: model.Partition{
			Key: key, Leader: 1, LeaderKnown: true, Replicas: []model.BrokerID{1, 2}, ISR: []model.BrokerID{1, 2},
			LogStart: model.ReadAt(model.Offset(100), noon), End: model.ReadAt(model.Offset(900), noon),
			Size: model.ReadAt(model.SizeRead{Bytes: 100 * mib}, noon), Oldest: model.ReadAt(model.OffsetAndTimestamp{Offset: 100, Timestamp: noon.Add(-day), Found: true}, noon),
			FollowerLogStart: map[model.BrokerID]model.Read[model.Offset]{2: model.ReadAt(model.Offset(100), noon)},
		},
		outlook: logs.Outlook{
			Newest: model.Known(noon), Active: model.Known(mib), ByteRate: model.Known(1000.0),
		},
		groups: map[string]model.Group{"g": {Name: "g", Offsets: model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: 800}, noon)})}},
		pairs: []forecast.Pair{{
			Key:     model.PairKey{Group: "g", PartitionKey: key},
			Backlog: forecast.Backlog{NextTimestamp: model.Known(noon.Add(-hour)), Bytes: model.Known(mib)},
		}},
		volume: model.Volume{
			Total: model.ReadAt(100*gib, noon), Usable: model.ReadAt(50*gib, noon),
			Replicas: map[model.PartitionKey]model.Bytes{key: 100 * mib},
		},
	}
}

// configure changes the topic's config on both brokers.
func (c *cluster) configure(f func(*model.Settings)) {
	for i := range c.settings {
		f(&c.settings[i])
	}
}

func (c *cluster) snapshot() *model.Snapshot {
	return &model.Snapshot{
		At: noon, Reached: true, Problems: c.problems, Groups: c.groups,
		Brokers: map[model.BrokerID]model.Broker{1: c.broker(1), 2: c.broker(2)},
		Topics: map[string]model.Topic{"t": {Name: "t", Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{
			1: model.ReadAt(c.settings[0], noon), 2: model.ReadAt(c.settings[1], noon),
		}}},
		Partitions: model.PartitionsOf(c.part),
		Local:      model.ReadAt(c.files, noon),
	}
}

// differing returns a local replica whose files differ from the leader's response.
func differing(d model.Difference) map[model.PartitionKey]*model.LocalReplica {
	key := model.PartitionKey{Topic: "t"}
	return map[model.PartitionKey]*model.LocalReplica{key: {Differs: model.Known(d)}}
}

func (c *cluster) broker(id model.BrokerID) model.Broker {
	return model.Broker{
		ID: id, Unverified: c.unverified, Version: model.ReadAt("4.4", noon), Dirs: map[string]model.Volume{"/data": c.volume},
		Settings: model.ReadAt(model.BrokerSettings{CheckInterval: 300 * second, CleanerBackoff: 15 * second}, noon),
	}
}

func (c *cluster) report() *forecast.Report {
	return reporttest.Draft{At: noon, Pairs: c.pairs, Partitions: map[model.PartitionKey]logs.Outlook{c.part.Key: c.outlook}}.Pack()
}

func (c *cluster) poll() *lowering.Poll {
	return &lowering.Poll{Snapshot: c.snapshot(), Report: c.report(), Readers: &unread.Requirements{}}
}

// blindSpots returns what whatif cannot tell about the topic t, whatever the change.
func blindSpots(s *model.Snapshot, report *forecast.Report) []string {
	p := &lowering.Poll{Snapshot: s, Report: report, Readers: &unread.Requirements{}}
	return texts(advice.WhatIf(advice.Question{Topic: "t", Poll: p}, []forecast.Log{hourly()}, noon).Unsure)
}

func texts(caveats []advice.Caveat) (all []string) {
	for _, c := range caveats {
		all = append(all, c.Text)
	}
	return all
}

// findings reviews the cluster with the lags that an exporter has after its first poll.
func (c *cluster) findings() []advice.Finding {
	s, report := c.snapshot(), c.report()
	return reviewedFindings(s, report, habitsAfterPoll(nil, s, report).CountedLags(), noon)
}

func habitsAfterPoll(before habits.History, s *model.Snapshot, report *forecast.Report) habits.History {
	update := before.Update(s, report, 30*second)
	new(verdict.Judge).Evaluate(verdict.Input{Snapshot: s, Report: report, Judged: update.Add})
	return update.Finish(func(string, string) (byDefault unread.Requirement) { return byDefault })
}

func TestHealthyClusterHasNoFindings(t *testing.T) {
	for _, f := range healthy().findings() {
		t.Errorf("%+v", f)
	}
}

// reviewedFindings returns the findings beside the verdicts under the default settings.
func reviewedFindings(s *model.Snapshot, report *forecast.Report, lags advice.Lags, now model.Instant) []advice.Finding {
	verdicts := new(verdict.Judge).Evaluate(verdict.Input{Snapshot: s, Report: report})
	findings, _ := advice.Review(verdicts, s, report, lags, now)
	return findings
}

func reviewedVolumes(s *model.Snapshot, report *forecast.Report, now model.Instant) []advice.Volume {
	_, volumes := advice.Review(nil, s, report, nil, now)
	return volumes
}
