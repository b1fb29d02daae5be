package protect

import (
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func snapshotOfOrders() *model.Snapshot {
	return &model.Snapshot{Reached: true, Topics: map[string]model.Topic{"orders": {ID: model.TopicID{1}}}}
}

func TestAnOffsetOnAnyPartitionCounts(t *testing.T) {
	pair := func(partition int32, reason forecast.Reason) forecast.Pair {
		key := model.PairKey{Group: "billing", Topic: "orders", Partition: partition}
		return forecast.Pair{Key: key, Quality: forecast.Quality{Reason: model.MaybeOf(reason, reason != 0)}}
	}
	for second, want := range map[forecast.Reason]bool{0: false, forecast.ExpiredPosition: false, forecast.NoCommit: true} {
		report := reporttest.Draft{Pairs: []forecast.Pair{pair(0, forecast.NoCommit), pair(1, second)}}.Pack()
		in := Input{Snapshot: snapshotOfOrders(), Report: report}
		if got := in.hasNoOffsets("billing", "orders"); got != want {
			t.Errorf("with the reason %d on partition 1: %t", second, got)
		}
	}
}

func TestABacklogWithoutACommitIsNoOffset(t *testing.T) {
	backlog := forecast.Pair{
		Key: model.PairKey{Group: "billing", PartitionKey: model.PartitionKey{Topic: "orders"}}, Status: forecast.StatusStopped,
		Position: forecast.Position{Kind: forecast.Assumed, FirstUnread: model.Known[model.Offset](0)},
		Backlog:  forecast.Backlog{Offsets: model.Known[model.Offset](5)},
	}
	in := Input{Snapshot: snapshotOfOrders(), Report: reporttest.Draft{Pairs: []forecast.Pair{backlog}}.Pack()}
	if !in.hasNoOffsets("billing", "orders") {
		t.Error("the assumed position counts as an offset")
	}
}

func TestBrokersWithoutLocalLogsAreAnObstacle(t *testing.T) {
	s := snapshotOfOrders()
	s.Platform.Lacks = model.LocalStorage
	if why := Obstacle(s, &policy.Policy{}, "orders"); !strings.Contains(why, "local disks") {
		t.Errorf("got %q", why)
	}
}

func TestOffsetsOfAGroupThatIsNotReportedCountTowardsTheSizeLimit(t *testing.T) {
	large := SavedGroup{Offsets: map[int32]SavedOffset{0: {Commit: Commit{Metadata: strings.Repeat("x", maxSavedBytes*2/3)}}}}
	snapshot := snapshotOfOrders()
	stored := savedOffsets{}
	for _, group := range []string{"absent", "billing"} {
		stored.set(group, "orders", snapshot.Topics["orders"].ID, large)
	}
	in := Input{Snapshot: snapshot, readers: []reader{{group: "billing", topic: "orders"}}}
	size := len(encode(in.offsetsToSave(stored)["orders"]))
	if size > maxSavedBytes || !in.readers[0].unsaved {
		t.Errorf("the value has %d bytes, and billing is reported as unsaved: %t", size, in.readers[0].unsaved)
	}
}
