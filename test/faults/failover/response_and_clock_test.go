package failover

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/watch"
)

func TestOversizedResponseAndClockJump(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(2 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.ms": "3600000"}}))
	timestamp := time.Now().Add(-10 * time.Minute)
	for i := range 10 {
		_, err := c.Produce(ctx, "orders", 0, 100, timestamp.Add(time.Duration(i)*time.Second))
		c.Must(err)
	}
	c.Must(c.Commit(ctx, "slow", "orders", 0, 2))
	c.Must(c.Commit(ctx, "reader", "orders", 0, 5))
	t.Run("oversized response", func(t *testing.T) { oversizedResponse(ctx, t, c.For(t)) })
	t.Run("the clock jumps", func(t *testing.T) { clockJumps(ctx, t, c.For(t)) })
}

// oversizedResponse exceeds the response size limit with 200 groups that each commit 4 kB of
// metadata.
func oversizedResponse(ctx context.Context, t *testing.T, c *kafkatest.Cluster) {
	w := watch.NewAs(t, c.Addresses(), time.Second, func(config *collector.Config) { config.MaxAnswer = 500_000 })
	before := w.Poll(ctx)
	if len(before.Snapshot.Problems) > 0 {
		t.Fatalf("problems before anything happened: %+v", before.Snapshot.Problems)
	}
	var names []string
	for i := range 200 {
		names = append(names, fmt.Sprintf("noted-%d", i))
		var offsets kadm.Offsets
		offsets.Add(kadm.Offset{Topic: "orders", At: 10, LeaderEpoch: -1, Metadata: strings.Repeat("x", 4000)})
		c.Must(c.Admin().CommitAllOffsets(ctx, names[i], offsets))
	}
	_, err := c.Produce(ctx, "orders", 0, 100, time.Now())
	c.Must(err)

	for range 2 {
		s := w.Poll(ctx)
		if p := s.Snapshot.Problems; len(p) != 1 || p[0].Stage != model.StageOffsets || p[0].Cause != "too_large" {
			t.Errorf("problems %+v, want one too_large at the offsets stage", p)
		}
		checkUnchanged(t, before, s, "reader")
		if f, _ := s.Pair("reader", "orders"); f.Position.ReadAt != ordersForecast(before, "reader").Position.ReadAt {
			t.Errorf("the committed offset was not read, but its read time changed to %v", f.Position.ReadAt)
		}
		if end, fresh := s.Partition("orders").End.FreshSince(s.Snapshot.Started); !fresh || end != 11 {
			t.Errorf("end offset is %v (fresh: %t), want a fresh 11", end, fresh)
		}
	}
	_, err = c.Admin().DeleteGroups(ctx, names...)
	c.Must(err)
	c.Must(c.Commit(ctx, "reader", "orders", 0, 6))
	s := w.Poll(ctx)
	if f := ordersForecast(s, "reader"); len(s.Snapshot.Problems) > 0 || f.Position.Committed() != model.Known(model.Offset(6)) {
		t.Errorf("not recovered: committed offset %v, problems %+v", f.Position.Committed(), s.Snapshot.Problems)
	}
}

// clockJumps sets only the exporter's clock a day ahead for three polls, then back. Floors and
// losses must not change.
func clockJumps(ctx context.Context, t *testing.T, c *kafkatest.Cluster) {
	w := watch.New(t, c.Addresses(), time.Second)
	w.Poll(ctx)
	c.Must(c.DeleteRecords(ctx, "orders", 0, 4))
	before := w.Poll(ctx)
	if f := ordersForecast(before, "slow"); f.Losses.Lost != 2 {
		t.Fatalf("%d records lost, want 2", f.Losses.Lost)
	}
	for _, ahead := range []time.Duration{24 * time.Hour, 0} {
		w.PutClock(ahead)
		for range 3 {
			s := w.Poll(ctx)
			if len(s.Snapshot.Problems) > 0 {
				t.Errorf("%v ahead: problems %+v", ahead, s.Snapshot.Problems)
			}
			checkUnchanged(t, before, s, "reader")
			checkUnchanged(t, before, s, "slow")
		}
	}
	c.Must(c.DeleteRecords(ctx, "orders", 0, 8))
	s := w.Poll(ctx)
	if slow, reader := ordersForecast(s, "slow").Losses.Lost, ordersForecast(s, "reader").Losses.Lost; slow != 6 || reader != 2 {
		t.Errorf("%d and %d records lost after the clock jump, want 6 and 2", slow, reader)
	}
}

func ordersForecast(s watch.Sight, group string) forecast.Pair {
	f, _ := s.Pair(group, "orders")
	return f
}

// checkUnchanged compares a group's committed offset, floor and lost records between two polls.
func checkUnchanged(t *testing.T, before, now watch.Sight, group string) {
	t.Helper()
	was, is := ordersForecast(before, group), ordersForecast(now, group)
	if is.Position.Committed() != was.Position.Committed() || is.IfStopped.Floor != was.IfStopped.Floor || is.Losses.Lost != was.Losses.Lost {
		t.Errorf("%s was at %v with floor %v and %d lost; now at %v with %v and %d", group,
			was.Position.Committed(), was.IfStopped.Floor, was.Losses.Lost, is.Position.Committed(), is.IfStopped.Floor, is.Losses.Lost)
	}
	if !slices.ContainsFunc(reporttest.Pairs(now.Report), func(f forecast.Pair) bool { return f.Key.Group == group }) {
		t.Errorf("no forecast for %s", group)
	}
}
