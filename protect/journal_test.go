package protect

import (
	"context"
	"testing"
	"time"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
)

// lastCommit is a state topic that keeps only the values of the last commit.
type lastCommit struct {
	Store
	values map[string][]byte
}

func (s *lastCommit) Commit(_ context.Context, values map[string][]byte) error {
	s.values = values
	return nil
}

func (s *lastCommit) Load(context.Context) (map[string][]byte, error) { return s.values, nil }

func TestAnotherInstanceTakesOverAfterThreePollsWithoutAHeartbeat(t *testing.T) {
	const poll, wroteAt = model.Millis(30_000), model.Instant(1_000_000)
	store, snapshot := &lastCommit{}, &model.Snapshot{ClusterID: "main"}
	active := &Controller{Store: store, Instance: "a", Clock: func() time.Time { return time.UnixMilli(int64(wroteAt)) }}
	active.journal.snapshot = snapshot
	active.journal.adopt(Decode(nil))
	s := step{Controller: active, in: Input{Poll: lowering.Poll{Snapshot: snapshot, Interval: poll}}}
	if !s.commit(t.Context(), withIntents) {
		t.Fatal("the heartbeat was not written")
	}

	standby := journal{snapshot: snapshot}
	standby.load(t.Context(), store, "b", active.now)
	for after, want := range map[model.Millis]bool{3*poll - 1: true, 3 * poll: false} {
		if got := standby.heldByOther("b", wroteAt.Add(after)); got != want {
			t.Errorf("%d ms after the heartbeat, the other instance is active: %t", after, got)
		}
	}
}
