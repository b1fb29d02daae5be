package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// A sidecar watches a partition on which the group has never committed, and not the one that has its offset.
func TestAssumedOffsetExpiresBesideAnotherBroker(t *testing.T) {
	withRestarts(t, func(t *testing.T, restart func(*fixture)) {
		s := newFixture(t, settings(30*day, -1, day))
		g := s.addGroup("billing", 0)
		g.noCommit = true
		s.editSnapshot = func(snap *model.Snapshot) {
			topic := snap.Topics["t"]
			topic.Partitions = 2
			snap.Topics["t"], snap.Beside = topic, model.Known[model.BrokerID](1)
			if listed, exists := snap.Groups["billing"]; exists {
				listed.Offsets.Put(model.PartitionKey{Topic: "t", Partition: 1}, model.ReadAt(model.Commit{Offset: 7}, s.now))
			}
		}
		s.stopAll(hour)
		s.end = 500
		s.pollAfter(pollInterval)
		s.forecast("billing").wantExpires(7*day+hour, 7*day+hour)

		s.pollAt(7 * day)
		restart(s)
		s.pollAt(7*day + hour)
		g.unlisted = true
		s.pollAfter(pollInterval)
		restart(s)
		s.pollAfter(pollInterval)
		if f := s.forecast("billing"); f.ExpiredUnread() != model.Known[model.Offset](500) || f.Position.Kind != forecast.AssumedExpired || f.Position.DeletionLooksLikeExpiry {
			t.Errorf("after the expiry, %v offsets are unread; assumed: %t, undated: %t", f.ExpiredUnread(), f.Position.Kind.IsAssumed(), f.Position.DeletionLooksLikeExpiry)
		}
	})
}
