package integration

import (
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/query/answers"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/verdict/alertconfig"
)

// findingCase is a topic that triggers one finding.
type findingCase struct {
	finding    string
	configs    map[string]string
	timestamps []time.Duration // relative to now
	size       int
	group      bool // a group has read it to the end
	stopped    bool // a group has committed offset 0
	after      bool // the fix takes effect with the next record
}

func findingCases() map[string]findingCase {
	const day = "86400000"
	fresh := []time.Duration{-3 * time.Second, -2 * time.Second, -time.Second}
	return map[string]findingCase{
		"inert":     {finding: "inert_retention", configs: map[string]string{"cleanup.policy": "compact", "retention.ms": day}, timestamps: fresh, group: true},
		"outlives":  {finding: "outlives_retention", configs: map[string]string{"retention.ms": "60000"}, timestamps: fresh, group: true},
		"future":    {finding: "future_stamp", configs: map[string]string{"retention.ms": day, "message.timestamp.after.max.ms": "9223372036854775807", "internal.segment.bytes": "200"}, timestamps: append(slices.Clone(fresh), 48*time.Hour, 0), group: true},
		"default":   {finding: "broker_default", timestamps: fresh, group: true},
		"short":     {finding: "retention_short", configs: map[string]string{"retention.ms": "3600000", "segment.ms": "600000"}, timestamps: []time.Duration{-40 * time.Minute, -time.Second}, stopped: true},
		"volume":    {finding: "bytes_exceed_volume", configs: map[string]string{"retention.ms": day, "retention.bytes": "10000000000000000"}, timestamps: fresh, group: true},
		"active":    {finding: "active_exceeds_cap", configs: map[string]string{"retention.ms": day, "retention.bytes": "1500000"}, timestamps: fresh, size: 700_000, group: true, after: true},
		"old":       {finding: "old_stamps", configs: map[string]string{"retention.ms": "3600000", "segment.ms": "600000"}, timestamps: []time.Duration{-2*time.Hour - time.Second, -2 * time.Hour}, group: true},
		"uncovered": {finding: "uncovered", configs: map[string]string{"retention.ms": day}, timestamps: fresh},
	}
}

func (p findingCase) create(c *kafkatest.Cluster, topic string) {
	ctx := c.Context(waitTimeout)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: p.configs}))
	now := time.Now()
	for _, d := range p.timestamps {
		_, err := c.Produce(ctx, topic, 0, max(100, p.size), now.Add(d))
		c.Must(err)
	}
	if p.group {
		c.Must(c.Commit(ctx, "reader", topic, 0, int64(len(p.timestamps))))
	}
	if p.stopped {
		c.Must(c.Commit(ctx, "stopped", topic, 0, 0))
	}
}

// The broker runs no retention check during the test, so expired segments stay.
func TestSuggestedFixesClearFindings(t *testing.T) {
	tier.Full(t)
	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"log.initial.task.delay.ms": "600000", "log.retention.check.interval.ms": "60000",
	}})
	topics := findingCases()
	for name, p := range topics {
		p.create(c, name)
	}
	before := checkBelowAlerts(t, c)
	for name, p := range topics {
		f, ok := found(before, name, p.finding)
		if !ok {
			t.Errorf("%s: %s is not found in %+v", name, p.finding, before.Findings)
			continue
		}
		t.Logf("%s: %s: %s %s\n%s", f.Topic, f.Finding, f.Evidence, f.Consequence, f.Cure[0])
		applyFix(t, c, firstFix(f))
		if p.after {
			_, err := c.Produce(c.Context(waitTimeout), name, 0, 100, time.Now())
			c.Must(err)
		}
	}
	after := checkBelowAlerts(t, c)
	for name, p := range topics {
		if f, ok := found(after, name, p.finding); ok {
			t.Errorf("%s: finding remains after its fix: %+v", name, f)
		}
	}
}

// checkBelowAlerts runs check with thresholds that no group reaches, because a topic with an alert lacks retention_short.
func checkBelowAlerts(t *testing.T, c *kafkatest.Cluster) answers.Check {
	t.Helper()
	file, err := alertconfig.Decode([]byte("overrides: [{group: stopped, used: 0.9, warn: 2m, page: 1m}]"))
	c.Must(err)
	settings, err := alertconfig.NewSettings(alertconfig.Default(), file.Overrides)
	c.Must(err)
	cluster := inspect(t, c)
	cluster.SetAlerts(settings)
	out, err := cluster.Check(c.Context(waitTimeout), 24*time.Hour)
	c.Must(err)
	return out
}

func found(c answers.Check, topic, finding string) (answers.Finding, bool) {
	i := slices.IndexFunc(c.Findings, func(f answers.Finding) bool { return f.Topic == topic && f.Finding == finding })
	if i < 0 {
		return answers.Finding{}, false
	}
	return c.Findings[i], true
}

// The default retention is 25 s on broker 1 and 3 s on broker 2.
func TestSuggestedFixesClearReplicaFindings(t *testing.T) {
	tier.Full(t)
	const longest = 25 * time.Second
	c := kafkatest.Start(t, kafkatest.Options{Brokers: 2,
		Properties: map[string]string{"log.retention.ms": "25000"},
		PerBroker:  map[int]map[string]string{2: {"log.retention.ms": "3000"}},
	})
	ctx := c.Context(waitTimeout)
	const topic = "split"
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Replicas: 2, Configs: map[string]string{"segment.ms": "1000"}}))
	if err := c.MoveLeader(ctx, topic, 0, 1); err != nil {
		t.Fatal(err)
	}
	written := time.Now()
	for i := range 6 {
		_, err := c.Produce(ctx, topic, 0, 100, written.Add(time.Duration(i-12)*time.Second))
		c.Must(err)
	}
	time.Sleep(2 * time.Second) // two retention checks
	before := check(t, c)
	for _, finding := range []string{"brokers_disagree", "replica_ahead"} {
		f, ok := found(before, topic, finding)
		if !ok {
			t.Fatalf("%s is not found in %+v", finding, before.Findings)
		}
		t.Logf("%s: %s %s\n%s", f.Finding, f.Evidence, f.Consequence, f.Cure[0])
		applyFix(t, c, firstFix(f))
	}
	time.Sleep(time.Until(written.Add(longest))) // until the leader's log start reaches the follower's
	after := check(t, c)
	for _, finding := range []string{"brokers_disagree", "replica_ahead", "not_applied", "broker_default"} {
		if f, ok := found(after, topic, finding); ok {
			t.Errorf("finding remains after its fix: %+v", f)
		}
	}
}
