package failover

import (
	"context"
	"fmt"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// brokerFreezes pauses a broker until it is fenced, then resumes it. The broker leads one
// unreplicated and one replicated partition, and is not the group's coordinator.
func brokerFreezes(ctx context.Context, t *testing.T, c *kafkatest.Cluster, program *endtoend.Program) {
	partition, victim := frozenLeader(ctx, t, c)
	c.Must(c.MoveLeader(ctx, "moving", 0, victim))
	program.Await(t, "a forecast by the broker that will freeze", endtoend.Patience, func(endtoend.Page) bool {
		leader, _ := inputsOf(program, "moving", 0)
		return leader == victim
	})
	before := program.AwaitPolls(t, 2)
	f := frozen{partition: partition, victim: victim, before: before}

	c.Must(c.Broker(victim).Pause())
	f.paused = time.Now()
	f.keepsTheLastForecast(t, program)
	moved := make(chan elected, 1)
	go func() { moved <- electionOf(ctx, c, victim) }()
	f.awaitFailover(t, program, moved)
	page := program.AwaitPolls(t, 2) // by now it has left the metadata too
	f.checkWithdrawn(t, page)
	if slow := page[durations("+Inf")] - before[durations("+Inf")] - (page[durations("5")] - before[durations("5")]); slow != 0 {
		t.Errorf("%g polls took longer than 5 s, with a deadline of 2 s for one broker", slow)
	}

	c.Must(c.Broker(victim).Resume())
	f.awaitRecovery(ctx, t, c, program)
}

// frozen is a paused broker, its unreplicated partition, and the scrape before the pause.
type frozen struct {
	partition int
	victim    int32
	before    endtoend.Page
	paused    time.Time
}

func (f frozen) floorSeries() string { return floorOf("spread", f.partition) }

func (f frozen) up() string { return fmt.Sprintf("broker_up{broker=%q}", fmt.Sprint(f.victim)) }

func durations(below string) string { return fmt.Sprintf("poll_duration_seconds_bucket{le=%q}", below) }

// keepsTheLastForecast checks that the outage at first shows only in the broker's own two series.
func (f frozen) keepsTheLastForecast(t *testing.T, program *endtoend.Program) {
	t.Helper()
	lastResponse := fmt.Sprintf("broker_last_answer_timestamp_seconds{broker=%q}", fmt.Sprint(f.victim))
	page := program.Await(t, f.up()+" 0", endtoend.Patience, func(p endtoend.Page) bool { return p[f.up()] == 0 && p.Has(f.up()) })
	if time.Since(f.paused) > endtoend.Keep-3*time.Second {
		t.Logf("outage first seen after %v: too late to check the retained series", time.Since(f.paused))
		return
	}
	if page[f.floorSeries()] != f.before[f.floorSeries()] || !page.Has(f.floorSeries()) {
		t.Errorf("the frozen broker's last forecast is not kept: it was %f and is %f (present: %t)", f.before[f.floorSeries()], page[f.floorSeries()], page.Has(f.floorSeries()))
	}
	if at := time.UnixMilli(int64(page[lastResponse] * 1000)); !page.Has(lastResponse) || at.After(f.paused.Add(time.Second)) {
		t.Errorf("paused at %v, but the last response is dated %v", f.paused, at)
	}
}

// elected is the leader that took over, and when that was seen.
type elected struct {
	leader int32
	at     time.Time
	err    error
}

func electionOf(ctx context.Context, c *kafkatest.Cluster, victim int32) elected {
	leader, err := c.AwaitLeader(ctx, "moving", 0, func(id int32) bool { return id != victim && id >= 0 })
	return elected{leader, time.Now(), err}
}

// awaitFailover waits, in either order, for the unreplicated partition to be withdrawn as stale and
// for the replicated one to recover within two polls of the election. Other series must not change.
func (f frozen) awaitFailover(t *testing.T, program *endtoend.Program, moved <-chan elected) {
	t.Helper()
	var to elected
	var polls float64
	withdrawn, taken := false, false
	program.Await(t, "withdrawal and failover", endtoend.Patience, func(p endtoend.Page) bool {
		othersUnchanged(t, f.before, p, f.partition, f.victim)
		select {
		case to = <-moved:
			polls = p["polls_total"]
		default:
		}
		if !withdrawn && !p.Has(f.floorSeries()) && p[endtoend.StaleSeries] > 0 {
			withdrawn = true
			if early := time.Since(f.paused); early < endtoend.Keep-3*time.Second { // the last response may precede the pause by a poll
				t.Errorf("the frozen broker's partition was withdrawn within %v", early)
			}
		}
		if !taken && polls > 0 {
			taken = f.takenOver(t, program, p, to, p["polls_total"]-polls)
		}
		return withdrawn && taken
	})
}

// takenOver reports whether the forecast uses the new leader's data.
func (f frozen) takenOver(t *testing.T, program *endtoend.Program, p endtoend.Page, to elected, polls float64) bool {
	t.Helper()
	if to.err != nil {
		t.Fatal(to.err)
	}
	if polls > maxPollsToNotice {
		t.Fatalf("no forecast by broker %d, %g polls after it took over", to.leader, polls)
	}
	leader, read := inputsOf(program, "moving", 0)
	return leader == to.leader && read.After(to.at) && p[floorOf("moving", 0)] == f.before[floorOf("moving", 0)]
}

func (f frozen) checkWithdrawn(t *testing.T, page endtoend.Page) {
	t.Helper()
	if page.Any(endtoend.LogSeries("reader", "spread", f.partition)...) {
		t.Errorf("the frozen broker's partition is not withdrawn:\n%s", page)
	}
	if !page.Has(endtoend.Of("group_committed_offset", "reader", "spread", f.partition)) {
		t.Error("the committed offset was withdrawn although its coordinator is up")
	}
	if page["up"] != 1 || page[f.up()] != 0 || !page.Has(f.up()) {
		t.Errorf("want up 1 and broker_up 0 for the frozen broker:\n%s", page)
	}
}

// awaitRecovery requires the old values within two polls after the broker leads again.
func (f frozen) awaitRecovery(ctx context.Context, t *testing.T, c *kafkatest.Cluster, program *endtoend.Program) {
	t.Helper()
	_, err := c.AwaitLeader(ctx, "spread", int32(f.partition), func(id int32) bool { return id == f.victim })
	c.Must(err)
	polls := program.Scrape()["polls_total"]
	program.Await(t, "the frozen broker's forecast as before", endtoend.Patience, func(p endtoend.Page) bool {
		if n := p["polls_total"] - polls; n > maxPollsToNotice {
			t.Fatalf("not recovered %g polls after the broker leads again:\n%s", n, p)
		}
		return p[f.up()] == 1 && p[f.floorSeries()] == f.before[f.floorSeries()] && p.Has(f.floorSeries()) && p[endtoend.StaleSeries] == f.before[endtoend.StaleSeries]
	})
}

// frozenLeader picks a partition of the topic whose leader does not coordinate the group.
func frozenLeader(ctx context.Context, t *testing.T, c *kafkatest.Cluster) (partition int, leader int32) {
	t.Helper()
	coordinators := c.Admin().FindGroupCoordinators(ctx, "reader")
	c.Must(coordinators.Error())
	for partition := range 3 {
		leader, err := c.AwaitLeader(ctx, "spread", int32(partition), func(int32) bool { return true })
		c.Must(err)
		if leader != coordinators["reader"].NodeID {
			return partition, leader
		}
	}
	t.Fatal("one broker leads all partitions")
	return 0, 0
}

// othersUnchanged checks that a frozen broker affects only its own partition.
func othersUnchanged(t *testing.T, before, now endtoend.Page, partition int, victim int32) {
	t.Helper()
	for other := range 3 {
		for _, s := range []string{floorOf("spread", other), endtoend.Of(endtoend.StoppedMetric, "reader", "spread", other), endtoend.OfPartition("partition_log_start_offset", "spread", other)} {
			if other != partition && (now[s] != before[s] || !now.Has(s)) {
				t.Errorf("broker %d is frozen, and %s was %f and is %f (present: %t)", victim, s, before[s], now[s], now.Has(s))
			}
		}
	}
	for id := range int32(3) {
		if up := fmt.Sprintf("broker_up{broker=\"%d\"}", id+1); id+1 != victim && now[up] != 1 {
			t.Errorf("broker %d is frozen, and %s is %g", victim, up, now[up])
		}
	}
}
