package sharding

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/collector/shardgroup"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/endtoend/scenario"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/outputs/stack"
)

const (
	group       = "retention-exporters"
	slots       = 12 // partitions of __consumer_offsets
	waitTimeout = time.Minute

	pollEvery = time.Second // set by endtoend.Run
	// margin allows for slow heartbeats, polls and scrapes on a loaded machine.
	margin = 8 * time.Second
	// maxGap is how long a series may be missing after its owner dies.
	maxGap = shardgroup.SessionTimeout + pollEvery + margin
	// stableFor is how long ownership must be stable before the next step.
	stableFor = 3 * time.Second

	retention = 60 * time.Second
	segment   = 6 * time.Second
)

// race has a group that reads at half the produce rate and loses records after about 37 s.
func race() scenario.Scenario {
	const every = 200 * time.Millisecond
	return scenario.Scenario{
		Name: "race", Rule: scenario.ByTime, Retention: retention, History: retention * 6 / 5,
		Configs:  map[string]string{"retention.ms": "60000", "segment.ms": "6000"},
		Producer: scenario.Producer{Every: every, Size: 200},
		Groups: []scenario.Group{
			{Name: "half", Kind: scenario.Memberless, Behind: retention - 18*time.Second, ConsumptionRate: 0.5 / every.Seconds(), Every: time.Second, Loses: true},
		},
	}
}

func pair() scenario.Pair { return scenario.Pair{Group: "race.half", Topic: "race"} }

// Three exporters shard one broker. While a group approaches a loss, its exporter is killed and a
// new one joins.
func TestShardingSurvivesKillAndJoin(t *testing.T) {
	kafkatest.Require(t)
	binary := endtoend.Build(t)
	cluster := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"offsets.topic.num.partitions": fmt.Sprint(slots)}})
	checkGroupHash(t, cluster.For(t))

	exporters := &fleet{t: t, wanted: populate(t, cluster), seen: map[string]time.Time{}}
	var scraped []string // includes the exporter that joins later
	for range 4 {
		scraped = append(scraped, fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)))
	}
	start := func(address string) {
		exporters.members = append(exporters.members, endtoend.Run(t, binary, cluster.Addresses(), nil,
			endtoend.FullDetail, "--cluster.group="+group, "--web.listen-address="+address))
	}
	for _, address := range scraped[:3] {
		start(address)
	}
	stage := scenario.Set(t, cluster.Addresses(), []scenario.Scenario{race()})
	began := time.Now()
	prometheus := stack.Start(t, strings.Join(scraped, ", "), pagingRules(t), stack.DiscardAlerts(t))

	var events []string
	stepsDone, since := 0, time.Time{} // start of exact coverage
	wasExact := false
	step := func(now time.Time) []scenario.Forecast {
		s := exporters.scrapeAll()
		settled := s.exact && !slices.Contains(s.seriesCounts, 0)
		switch {
		case settled && !wasExact:
			wasExact, since = true, now
			events = append(events, fmt.Sprintf("%.1f s: exact coverage, series per member: %v", now.Sub(began).Seconds(), s.seriesCounts))
		case wasExact && !s.exact:
			t.Errorf("%.1f s: without a membership change, missing: %v, duplicated: %v", now.Sub(began).Seconds(), s.missing, s.twice)
			wasExact = false
		case wasExact && now.Sub(since) > stableFor && stepsDone == 0:
			exporters.kill(exporters.owner(endtoend.Of("group_committed_offset", pair().Group, pair().Topic, 0)))
			stepsDone, wasExact = 1, false
			events = append(events, fmt.Sprintf("%.1f s: killed the lagging group's exporter", time.Since(began).Seconds()))
		case wasExact && now.Sub(since) > stableFor && stepsDone == 1:
			start(scraped[3])
			stepsDone, wasExact = 2, false
			events = append(events, fmt.Sprintf("%.1f s: started another exporter", time.Since(began).Seconds()))
		}
		return s.forecasts
	}
	records := stage.Run(44*time.Second, pollEvery/2, step)

	t.Logf("%s; longest gap %.1f s", strings.Join(events, "; "), exporters.gap.Seconds())
	if stepsDone != 2 || !wasExact {
		t.Errorf("not all steps completed: %v", events)
	}
	if exporters.gap > maxGap {
		t.Errorf("a series was missing for %v, want at most %v", exporters.gap, maxGap)
	}
	checkForecast(t, records[0])
	pagedInTime(t, prometheus, records[0], began)
}

// populate creates a topic and a group for each partition of __consumer_offsets; each group reads
// two topics. It returns the expected series, including those of race.
func populate(t *testing.T, c *kafkatest.Cluster) (series []string) {
	ctx := c.Context(waitTimeout)
	names := make([]string, slots)
	for i := 0; slices.Contains(names, ""); i++ {
		name := fmt.Sprintf("name-%d", i)
		names[model.OffsetsPartition(name, slots)] = name
	}
	for _, name := range names {
		c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: name}))
		_, err := c.Produce(ctx, name, 0, 10, time.Now(), time.Now())
		c.Must(err)
		series = append(series, ofTopic(name)...)
	}
	for i, name := range names {
		for _, topic := range []string{names[(i+1)%slots], names[(i+5)%slots]} {
			c.Must(c.Commit(ctx, name, topic, 0, 1))
			series = append(series, endtoend.Of("group_lag_records", name, topic, 0), endtoend.Of("group_stopped_loss_timestamp_seconds", name, topic, 0))
		}
	}
	return append(append(series, ofTopic("race")...), endtoend.Of("group_committed_offset", pair().Group, pair().Topic, 0))
}

func ofTopic(topic string) []string {
	return []string{endtoend.OfPartition("partition_log_start_offset", topic, 0), endtoend.OfPartition("partition_end_offset", topic, 0),
		fmt.Sprintf("topic_retention_seconds{topic=%q}", topic)}
}

// checkForecast requires an accurate forecast, from any member, ten seconds before the loss.
func checkForecast(t *testing.T, r *scenario.Record) {
	t.Helper()
	losses := r.Losses()
	if len(losses) == 0 {
		t.Error("no loss occurred")
		return
	}
	var last *scenario.Forecast
	for _, p := range r.Polls {
		if p.Forecast != nil && p.Forecast.Loss.Known() && p.At.Before(losses[0].Add(-retention/6)) {
			last = p.Forecast
		}
	}
	if last == nil {
		t.Errorf("no forecast ten seconds before the loss at %v", losses[0])
		return
	}
	at, ok := last.Loss.Time()
	t.Logf("%.1f s before the loss, the forecast error was %.1f s", losses[0].Sub(last.MadeAt).Seconds(), at.Sub(losses[0]).Seconds())
	if !ok || at.Sub(losses[0]).Abs() > 2*segment {
		t.Errorf("forecast at %v: %v (ok %v); actual loss at %v", last.MadeAt, at, ok, losses[0])
	}
}

// pagingRules returns the shipped rules, scaled to the topic's retention.
func pagingRules(t *testing.T) []byte {
	t.Helper()
	o := alerts.Default()
	o.Scale = retention.Hours() / 24
	text, err := alerts.Render(o)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// pagedInTime requires a critical alert, from any member, before the loss.
func pagedInTime(t *testing.T, p *stack.Prometheus, r *scenario.Record, began time.Time) {
	t.Helper()
	fired, err := p.Range(t.Context(), fmt.Sprintf(`ALERTS{alertstate="firing",severity="critical",consumergroup=%q}`, pair().Group), began, time.Now(), time.Second)
	if err != nil {
		t.Fatal(err)
	}
	var first time.Time
	for _, series := range fired {
		for _, point := range series.Points {
			if first.IsZero() || point.At.Before(first) {
				first = point.At
			}
		}
	}
	losses := r.Losses()
	if first.IsZero() || len(losses) == 0 || !first.Before(losses[0]) {
		t.Errorf("paged at %v, lost at %v", first, losses)
		return
	}
	t.Logf("paged %.1f s before the loss", losses[0].Sub(first).Seconds())
}
