package predictor_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// setReplicas places the partition on brokers 1 (the leader), 2 and 3.
func (s *fixture) setReplicas(isr []model.BrokerID, starts map[model.BrokerID]model.Offset, silent ...model.BrokerID) {
	s.editSnapshot = func(snap *model.Snapshot) {
		for id := model.BrokerID(1); id <= 3; id++ {
			b := snap.Brokers[id]
			b.ID, b.LastAnswer = id, model.ReadAt(struct{}{}, s.now)
			if slices.Contains(silent, id) {
				b.LastAnswer = model.ReadAt(struct{}{}, s.now.Add(-4*pollInterval))
			}
			snap.Brokers[id] = b
		}
		p := snap.Partitions.Get(key)
		p.Replicas, p.ISR = []model.BrokerID{1, 2, 3}, isr
		p.FollowerLogStart = map[model.BrokerID]model.Read[model.Offset]{}
		for id, start := range starts {
			p.FollowerLogStart[id] = model.ReadAt(start, s.now)
		}
		snap.Partitions.Put(key, p)
	}
}

func TestFailoverUsesTheHighestLogStartInTheISR(t *testing.T) {
	all := []model.BrokerID{1, 2, 3}
	type starts = map[model.BrokerID]model.Offset
	for _, c := range []struct {
		name           string
		isr            []model.BrokerID
		starts         starts
		silent         []model.BrokerID
		start, exposed model.Offset
		unknown        bool
	}{
		{"a follower is ahead", all, starts{2: 100, 3: 400}, nil, 400, 250, false},
		{"ahead, but before the committed offset", all, starts{2: 100, 3: 120}, nil, 120, 0, false},
		{"followers are behind", all, starts{2: 50, 3: 60}, nil, 100, 0, false},
		{"ahead of the high watermark", all, starts{2: 100, 3: 2000}, nil, 2000, 850, false},
		{"the one ahead is not in sync", []model.BrokerID{1, 2}, starts{2: 110, 3: 400}, nil, 110, 0, false},
		{"leader only", []model.BrokerID{1}, nil, nil, 100, 0, false},
		{"a follower was never read", all, starts{2: 100}, nil, 0, 0, true},
		{"a follower is unresponsive", all, starts{2: 100, 3: 400}, []model.BrokerID{3}, 0, 0, true},
		{"replicas unknown", nil, starts{2: 100, 3: 400}, nil, 0, 0, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newFixture(t, settings(day, -1, 7*day))
			s.maxTimestamp, s.start, s.end = evenTimestamps(-1000*second, second), 100, 1000
			s.addGroup("g", 150)
			s.setReplicas(c.isr, c.starts, c.silent...)
			s.pollAt(0)
			start, ok := reporttest.Outlook(s.report, key).FailoverLogStart.Get()
			exposed, also := s.forecast("g").Backlog.FailoverExposed.Get()
			if ok == c.unknown || also == c.unknown || start != c.start || exposed != c.exposed {
				t.Errorf("start %d (known %v), exposed %d (known %v), want %d and %d, known %v", start, ok, exposed, also, c.start, c.exposed, !c.unknown)
			}
		})
	}
}

// Offsets below the leader's log start are already lost and do not count as exposed.
func TestFailoverExposureOfALostPair(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp, s.start, s.end = evenTimestamps(-1000*second, second), 100, 1000
	s.addGroup("g", 50)
	s.setReplicas([]model.BrokerID{1, 2}, map[model.BrokerID]model.Offset{2: 300})
	s.pollAt(0)
	if n, ok := s.forecast("g").Backlog.FailoverExposed.Get(); !ok || n != 200 {
		t.Errorf("%d offsets are exposed (known %v), want 200", n, ok)
	}
}
