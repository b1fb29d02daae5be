package failover

import (
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// The exporter starts before the only broker, which later stops and restarts.
func TestSingleBrokerOutage(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(3 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.ms": "3600000"}}))
	timestamp := time.Now().Add(-10 * time.Minute)
	for i := range 10 {
		_, err := c.Produce(ctx, "orders", 0, 100, timestamp.Add(time.Duration(i)*time.Minute))
		c.Must(err)
	}
	for group, committed := range map[string]int64{"slow": 2, "reader": 7, "done": 10} {
		c.Must(c.Commit(ctx, group, "orders", 0, committed))
	}
	c.Broker(1).Stop()

	program := endtoend.Start(t, c.Addresses(), endtoend.FullDetail)
	waitsForTheCluster(t, program)
	c.Must(c.Broker(1).Start(ctx))
	polls := program.Await(t, "kafka_retention_up 1", endtoend.Patience, func(p endtoend.Page) bool { return p["up"] == 1 })["polls_total"]
	recovered := program.Await(t, "forecasts", endtoend.Patience, func(p endtoend.Page) bool { return p.Has(ordersSeries()...) })
	if n := recovered["polls_total"] - polls; n > 5 {
		t.Errorf("forecasts appeared %g polls after the cluster was up", n)
	}
	if program.Status("/-/ready") != 200 {
		t.Error("/-/ready is not 200 although forecasts are served")
	}

	c.Must(c.DeleteRecords(ctx, "orders", 0, 5))
	lost := program.Await(t, "a loss", endtoend.Patience, func(p endtoend.Page) bool { return p.Has(slowLost) })
	if n := lost[endtoend.Of("group_lost_records_total", "slow", "orders", 0)]; n != 3 || lost.Lost() != 3 {
		t.Errorf("lost records: %g for the group, %g in total; want 3", n, lost.Lost())
	}
	steady := program.AwaitPolls(t, 2)
	checkWithdrawal(t, c, program, steady)

	c.Must(c.Broker(1).Start(ctx))
	back := program.Await(t, "full recovery", endtoend.Patience, func(p endtoend.Page) bool {
		return p["up"] == 1 && p.Has(ordersSeries()...) && p[`broker_up{broker="1"}`] == 1 && p[endtoend.StaleSeries] == 0
	})
	checkLossUnchanged(t, steady, back)
	program.AwaitPolls(t, 3) // until the recovery is logged
	if n := strings.Count(program.Log(), "cause=refused"); n != 4 {
		t.Errorf("got %d log lines, want 4 (start and end of two outages):\n%s", n, program.Log())
	}
}

const slowLost = `group_state{consumergroup="slow",partition="0",state="lost",topic="orders"}`

// ordersSeries returns the series expected while the broker is up.
func ordersSeries() []string {
	all := []string{
		endtoend.OfPartition("partition_log_start_offset", "orders", 0), endtoend.OfPartition("partition_end_offset", "orders", 0),
		`topic_retention_seconds{topic="orders"}`, endtoend.Of(endtoend.LossMetric, "done", "orders", 0),
	}
	for _, metric := range []string{endtoend.FloorMetric, endtoend.StoppedMetric, "group_committed_offset", "group_lag_records"} {
		all = append(all, endtoend.Of(metric, "reader", "orders", 0))
	}
	return all
}

func waitsForTheCluster(t *testing.T, program *endtoend.Program) {
	t.Helper()
	page := program.Await(t, "the third poll", endtoend.Patience, func(p endtoend.Page) bool { return p["polls_total"] >= 3 })
	if up, there := page["up"]; up != 0 || !there {
		t.Errorf("kafka_retention_up is %g (present: %t) without a cluster", up, there)
	}
	if page.Any(ordersSeries()...) || len(page.Mentioning("broker_up")) > 0 {
		t.Errorf("cluster series are served without a cluster:\n%s", page)
	}
	for path, want := range map[string]int{"/-/healthy": 200, "/-/ready": 503, "/": 200, "/api/v1/forecasts": 200} {
		if got := program.Status(path); got != want {
			t.Errorf("%s returns %d without a cluster, want %d", path, got, want)
		}
	}
	if page[`poll_failures_total{stage="metadata"}`] != page["polls_total"] {
		t.Errorf("%g polls, of which %g failed", page["polls_total"], page[`poll_failures_total{stage="metadata"}`])
	}
}

// checkWithdrawal stops the broker and checks when stale series are withdrawn. It reads the clock
// at each scrape to tolerate a slow machine.
func checkWithdrawal(t *testing.T, c *kafkatest.Cluster, program *endtoend.Program, before endtoend.Page) {
	t.Helper()
	c.Broker(1).Stop()
	down := program.Await(t, "kafka_retention_up 0", endtoend.Patience, func(p endtoend.Page) bool { return p["up"] == 0 })
	lastResponse := time.UnixMilli(int64(down[`broker_last_answer_timestamp_seconds{broker="1"}`] * 1000))
	floor := endtoend.Of(endtoend.FloorMetric, "reader", "orders", 0)
	series := ordersSeries() // their ages differ by up to a poll's duration
	for _, group := range []string{"reader", "done"} {
		series = append(append(series, endtoend.LogSeries(group, "orders", 0)...), endtoend.Of("group_committed_offset", group, "orders", 0))
	}
	gone := program.Await(t, "forecasts withdrawn", endtoend.Patience, func(p endtoend.Page) bool {
		if now := time.Now(); p.Has(floor) && now.After(lastResponse.Add(endtoend.Keep+2*time.Second)) {
			t.Errorf("a forecast is still served %v after the last response", now.Sub(lastResponse))
		}
		return !p.Any(series...) && p[endtoend.StaleSeries] == 2
	})
	if early := time.Since(lastResponse); early < endtoend.Keep-3*time.Second {
		t.Errorf("forecasts were withdrawn only %v after the last response", early)
	}
	if up, there := gone[`broker_up{broker="1"}`]; up != 0 || !there {
		t.Errorf("broker_up of the stopped broker is %g (present: %t)", up, there)
	}
	if !gone.Has(slowLost) {
		t.Error("the lost state was withdrawn during the outage")
	}
	checkLossUnchanged(t, before, gone)
	if program.Status("/-/healthy") != 200 || program.Status("/-/ready") != 200 {
		t.Error("a health or readiness probe fails during the outage")
	}
}

// checkLossUnchanged requires the series of a past loss to keep their values.
func checkLossUnchanged(t *testing.T, before, after endtoend.Page) {
	t.Helper()
	if after.Lost() != before.Lost() {
		t.Errorf("lost records changed from %g to %g", before.Lost(), after.Lost())
	}
	for _, metric := range []string{endtoend.LossMetric, endtoend.FloorMetric, "group_lost_records_total"} {
		if s := endtoend.Of(metric, "slow", "orders", 0); after[s] != before[s] || !after.Has(s) {
			t.Errorf("%s was %f and is %f (present: %t)", s, before[s], after[s], after.Has(s))
		}
	}
}
