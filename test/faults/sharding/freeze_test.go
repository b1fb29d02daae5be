package sharding

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"kafka-retention-exporter/collector/shardgroup"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestShardsAndCountersSurviveAFreeze stops first the broker and then both exporters for longer than the
// session timeout. Records are deleted before the members have rejoined.
func TestShardsAndCountersSurviveAFreeze(t *testing.T) {
	kafkatest.Require(t)
	tier.Full(t)
	binary := endtoend.Build(t)
	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"offsets.topic.num.partitions": fmt.Sprint(slots)}})
	ctx := c.Context(10 * waitTimeout)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders"}))
	_, err := c.Produce(ctx, "orders", 0, 10, slices.Repeat([]time.Time{time.Now()}, 1000)...)
	c.Must(err)
	exporters := &fleet{t: t, seen: map[string]time.Time{}}
	for i := range 2 * slots {
		name := fmt.Sprint("group-", i)
		c.Must(c.Commit(ctx, name, "orders", 0, 0))
		exporters.wanted = append(exporters.wanted, endtoend.Of("group_lost_records_total", name, "orders", 0))
	}
	for range 2 {
		exporters.members = append(exporters.members, endtoend.Run(t, binary, c.Addresses(), nil, endtoend.FullDetail, "--cluster.group="+group))
	}
	// owners waits until each counter is served once with the given value, and returns who serves it.
	owners := func(lost float64) (out []int) {
		t.Helper()
		exporters.members[0].Await(t, "shards on both exporters", waitTimeout, func(endtoend.Page) bool {
			s := exporters.scrapeAll()
			return s.exact && !slices.Contains(s.seriesCounts, 0)
		})
		for _, series := range exporters.wanted {
			owner := exporters.owner(series)
			if owner < 0 {
				t.Fatalf("no exporter serves %s", series)
			}
			exporters.members[owner].Await(t, fmt.Sprint(series, " ", lost), waitTimeout, func(p endtoend.Page) bool { return p[series] == lost })
			out = append(out, owner)
		}
		return out
	}
	want := owners(0)
	deleteAndCheck := func(logStart int64) {
		t.Helper()
		// The controller may fence a resumed broker until its next heartbeat.
		exporters.members[0].Await(t, "a leader that deletes the records", waitTimeout, func(endtoend.Page) bool {
			err := c.DeleteRecords(ctx, "orders", 0, logStart)
			if err != nil {
				t.Log(err)
			}
			return err == nil
		})
		exporters.members[0].AwaitPolls(t, float64(2*shardgroup.SessionTimeout/pollEvery)) // any rebalance happens by then
		if got := owners(float64(logStart)); !slices.Equal(got, want) {
			t.Fatalf("owners %v, want %v", got, want)
		}
	}
	c.Must(c.DeleteRecords(ctx, "orders", 0, 100))
	owners(100)

	c.Must(c.Broker(1).Pause())
	time.Sleep(30 * time.Second)
	c.Must(c.Broker(1).Resume())
	deleteAndCheck(760)

	// Whether the broker expires sessions when it resumes is a race. Here both expire, and one member rejoins late.
	for _, m := range exporters.members {
		c.Must(syscall.Kill(m.PID(), syscall.SIGSTOP))
		t.Cleanup(func() { _ = syscall.Kill(m.PID(), syscall.SIGCONT) })
	}
	for state := ""; state != "Empty"; time.Sleep(pollEvery) {
		groups, err := c.Admin().ListGroups(ctx)
		c.Must(err)
		state = groups[group].State
	}
	c.Must(syscall.Kill(exporters.members[1].PID(), syscall.SIGCONT))
	exporters.members[1].Await(t, "the takeover", waitTimeout, func(p endtoend.Page) bool { return p.Has(exporters.wanted...) })
	c.Must(syscall.Kill(exporters.members[0].PID(), syscall.SIGCONT))
	deleteAndCheck(900)
}
