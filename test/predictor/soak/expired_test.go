package soak

import (
	"bytes"
	"context"
	"fmt"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
)

// A service generates new group IDs all the time. Each group reads for half a day, and its offset expires a day later. The memory
// and the state file must stop growing once the first groups are forgotten.
func TestExpiredGroupsLevelOff(t *testing.T) {
	tier.Full(t)
	const groupsPerDay = 2000
	for _, scene := range []struct {
		name              string
		retention         model.Millis
		levelDay, lastDay int
	}{
		{"their records stay", 365 * sim.Day, 46, 60},
		// The list of losses keeps the record of a group for 30 days after it has ceased to follow the group.
		{"retention deletes their records", 7 * sim.Day, 66, 80},
	} {
		t.Run(scene.name, func(t *testing.T) {
			w := newGeneratedGroups(scene.retention, groupsPerDay)
			empty := heap()
			sizesOn := func(day int) (memory, file int64) {
				w.cluster.Until(model.Millis(day) * sim.Day)
				file, report := w.stateFileSize(t), w.engine.Last().Report
				memory = heap() - empty
				t.Logf("day %d: %d remembered groups, %d loss records, %d kB of memory, a state file of %d kB",
					day, len(report.Remembered.Groups), len(report.Losses), memory/1000, file/1000)
				return memory, file
			}
			sizesOn(30)
			levelMemory, levelFile := sizesOn(scene.levelDay)
			lastMemory, lastFile := sizesOn(scene.lastDay)

			// The model of the cluster and the history of the log grow a little by themselves.
			const otherGrowth = 200_000
			if lastMemory > levelMemory+levelMemory/20+otherGrowth || lastFile > levelFile+levelFile/50 {
				t.Error("the memory or the state file still grows")
			}
			// A group is reported for the first of its 30 days.
			if got := len(w.engine.Last().Report.Remembered.Groups); got < 28*groupsPerDay || got > 30*groupsPerDay {
				t.Errorf("%d groups are remembered, want those of 29 days", got)
			}
		})
	}
}

const (
	pollsPerDay = 4
	// A generated group has members in its first polls, and then keeps its offset for a day.
	pollsWithMembers = 2
	pollsListed      = pollsWithMembers + pollsPerDay
)

// generatedGroups is an engine whose polls show new groups on one partition.
type generatedGroups struct {
	cluster       *sim.Cluster
	collector     *sim.Collector
	engine        *engine.Engine
	partition     *sim.Partition
	groupsPerPoll int
	// logEnds has the log end at each poll.
	logEnds []model.Offset
}

func newGeneratedGroups(retention model.Millis, groupsPerDay int) *generatedGroups {
	cluster := sim.New(sim.Scale{
		Retention: retention, Poll: sim.Day / pollsPerDay, Tick: sim.Hour, Check: sim.Hour, Segment: sim.Day, Configs: sim.Hour, Rate: 0.01,
	})
	cluster.OffsetsRetention = sim.Day
	w := &generatedGroups{cluster: cluster, partition: cluster.AddTopic("orders", 1, sim.Overrides{}).Partitions[0], groupsPerPoll: groupsPerDay / pollsPerDay}
	w.collector = &sim.Collector{Cluster: cluster, Now: func() model.Instant { return cluster.Now }}
	w.engine = w.collector.NewEngine()
	cluster.Until(0) // The log is full by then.
	cluster.Every(cluster.Poll, w.poll)
	return w
}

func (w *generatedGroups) poll() {
	s := w.collector.Poll(sim.Gaps{})
	w.logEnds = append(w.logEnds, w.partition.Log.End())
	now := len(w.logEnds) - 1
	for first := max(0, now-pollsListed+1); first <= now; first++ {
		lastWithMembers := first + pollsWithMembers - 1
		for n := range w.groupsPerPoll {
			g := model.Group{
				Name: fmt.Sprintf("report-%d-of-%d", n, first), Kind: model.KindClassic, State: "Empty", ProtocolType: "consumer",
				Offsets: &model.Offsets{}, OffsetsRead: model.ReadAt(struct{}{}, s.At),
			}
			if now <= lastWithMembers {
				g.State = "Stable"
			}
			g.Offsets.Put(w.partition.Key, model.ReadAt(model.Commit{Offset: w.logEnds[min(now, lastWithMembers)]}, s.At))
			s.Groups[g.Name] = g
		}
	}
	w.engine.Step(context.Background(), engine.Input{Snapshot: s})
}

func (w *generatedGroups) stateFileSize(t *testing.T) int64 {
	var file bytes.Buffer
	if err := statefile.Encode(&file, w.engine.Save()); err != nil {
		t.Fatal(err)
	}
	return int64(file.Len())
}
