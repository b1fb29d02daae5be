package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/reporttest"
)

const noEpoch = -1

var otherPartition = model.PartitionKey{Topic: "t", Partition: 1}

// addOffset adds a copy of the fixture's partition to a snapshot, with an offset of group g unless that is negative.
func addOffset(snap *model.Snapshot, k model.PartitionKey, committed model.Offset) {
	part, topic := snap.Partitions.Get(key), snap.Topics[key.Topic]
	part.Key, topic.Name, topic.Partitions = k, k.Topic, k.Partition+1
	snap.Partitions.Put(k, part)
	snap.Topics[k.Topic] = topic
	if g, listed := snap.Groups["g"]; listed && committed >= 0 {
		g.Offsets.Put(k, model.ReadAt(model.Commit{Offset: committed}, snap.At))
	}
}

// forecastOn returns the forecast of group g on a partition.
func (s *fixture) forecastOn(k model.PartitionKey) checkedForecast {
	s.t.Helper()
	for _, f := range reporttest.Pairs(s.report) {
		if f.Key == (model.PairKey{Group: "g", PartitionKey: k}) {
			return checkedForecast{s.t, f}
		}
	}
	s.t.Fatalf("there is no forecast on %v", k)
	return checkedForecast{}
}

// longLog has 100,000 records that retention keeps for 30 days.
func longLog(t *testing.T) *fixture {
	s := newFixture(t, settings(30*day, -1, day))
	s.maxTimestamp, s.end = evenTimestamps(-100*second, 1), 100_000
	return s
}

func TestSeenReading(t *testing.T) {
	topic := map[string]bool{"t": true}
	for name, c := range map[string]struct {
		group   fakeGroup
		commits []model.Offset // after one at 100
		epoch   int32          // of those
		want    bool
	}{
		"found stopped":                 {group: fakeGroup{state: "Empty", proto: "consumer"}},
		"a member subscribes":           {group: fakeGroup{state: "Stable", proto: "consumer", subscribed: topic}, want: true},
		"members read another topic":    {group: fakeGroup{state: "Stable", proto: "consumer", subscribed: map[string]bool{"other": true}}},
		"undescribed members":           {group: fakeGroup{state: "Stable", proto: "consumer"}},
		"undescribed members commit":    {group: fakeGroup{state: "Stable", proto: "consumer"}, commits: []model.Offset{200}, epoch: noEpoch, want: true},
		"an operator resets it":         {group: fakeGroup{state: "Empty", proto: "consumer"}, commits: []model.Offset{200}, epoch: noEpoch},
		"an operator rewinds it":        {group: fakeGroup{state: "Empty", epoch: noEpoch}, commits: []model.Offset{50}, epoch: noEpoch},
		"a job runs between two polls":  {group: fakeGroup{state: "Empty", proto: "consumer"}, commits: []model.Offset{200}, want: true},
		"one without epochs runs twice": {group: fakeGroup{state: "Empty", proto: "consumer"}, commits: []model.Offset{200, 300}, epoch: noEpoch, want: true},
		"a simple group commits":        {group: fakeGroup{state: "Empty", epoch: noEpoch}, commits: []model.Offset{200}, epoch: noEpoch, want: true},
		"a simple group is reset":       {group: fakeGroup{state: "Empty"}, commits: []model.Offset{200}, epoch: noEpoch},
	} {
		t.Run(name, func(t *testing.T) {
			s, g := longLog(t), &c.group
			s.groups["g"], g.kind, g.committed = g, model.KindClassic, 100
			s.pollAt(0)
			for _, g.committed = range c.commits {
				g.epoch = c.epoch
				s.pollAfter(pollInterval)
			}
			g.state, g.subscribed = "Empty", nil
			for range 3 {
				s.pollAfter(pollInterval)
				if got := s.forecast("g").Standing.SeenReading; got != c.want {
					t.Fatalf("SeenReading is %v", got)
				}
				s.restart()
			}
		})
	}
}

func TestSeenReadingCoversOneWholeTopic(t *testing.T) {
	s, otherTopic := longLog(t), model.PartitionKey{Topic: "u"}
	s.editSnapshot = func(snap *model.Snapshot) {
		addOffset(snap, otherPartition, 5)
		addOffset(snap, otherTopic, 5)
	}
	g := s.addGroup("g", 100)
	s.pollAt(0)
	g.committed = 200
	s.pollAfter(pollInterval)
	if same, other := s.forecastOn(otherPartition).Standing.SeenReading, s.forecastOn(otherTopic).Standing.SeenReading; !same || other {
		t.Errorf("SeenReading is %v on an idle partition of the topic and %v on another topic", same, other)
	}
}

func TestOlderStateFilesImplySeenReadingForOffsetsInUse(t *testing.T) {
	s := longLog(t)
	stopped := s.addGroup("stopped", 100)
	s.addGroup("found", 100).state = "Empty"
	s.pollAt(0)
	stopped.state = "Empty"
	s.pollAfter(pollInterval)
	saved := s.pred.Save()
	for i := range saved.Pairs {
		saved.Pairs[i].SeenReading = nil
	}
	s.pred = predictor.New(predictor.Config{Poll: s.poll})
	s.pred.Restore(saved)
	s.pollAfter(pollInterval)
	if stopped, found := s.forecast("stopped").Standing.SeenReading, s.forecast("found").Standing.SeenReading; !stopped || found {
		t.Errorf("SeenReading is %v for a group that was seen to stop and %v for one that was found stopped", stopped, found)
	}
}
