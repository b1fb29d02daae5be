package protect

import (
	"strings"
	"testing"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

func snapshotOfOrders() *model.Snapshot {
	return &model.Snapshot{Reached: true, Topics: map[string]model.Topic{"orders": {ID: model.TopicID{1}}}}
}

func TestAnOffsetOnAnyPartitionCounts(t *testing.T) {
	pair := func(partition int32, reason predictor.Reason) predictor.Forecast {
		key := model.PairKey{Group: "billing", PartitionKey: model.PartitionKey{Topic: "orders", Partition: partition}}
		return predictor.Forecast{Key: key, Reason: model.MaybeOf(reason, reason != 0)}
	}
	for second, want := range map[predictor.Reason]bool{0: false, predictor.ExpiredPosition: false, predictor.NoCommit: true} {
		report := &predictor.Report{Pairs: []predictor.Forecast{pair(0, predictor.NoCommit), pair(1, second)}}
		in := Input{Poll: rollback.Poll{Snapshot: snapshotOfOrders(), Report: report}}
		if got := in.hasNoOffsets("billing", "orders"); got != want {
			t.Errorf("with the reason %d on partition 1: %t", second, got)
		}
	}
}

func TestBrokersWithoutLocalLogsAreAnObstacle(t *testing.T) {
	s := snapshotOfOrders()
	s.Platform.Lacks = model.LocalStorage
	if why := Obstacle(s, &policy.Policy{}, "orders"); !strings.Contains(why, "local disks") {
		t.Errorf("got %q", why)
	}
}
