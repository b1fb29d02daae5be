package simulation

import (
	"strings"
	"testing"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/namematch"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	second, minute, hour, day = sim.Second, sim.Minute, sim.Hour, sim.Day

	ms, size = topicconfig.RetentionMs, topicconfig.RetentionBytes

	retentionBytes = 950_000
)

var seconds = sim.Scale{Retention: 90 * second, Poll: second, Tick: second / 2, Check: second, Segment: 5 * second, Configs: minute, Rate: 20}

// world is a cluster, its state topic and the processes of protect.
type world struct {
	*sim.Cluster
	t     *testing.T
	store store

	policy    *policy.Policy
	settings  alertconfig.Settings
	processes []*process
	faults    faults
	// deniedGroups lack the ACL for a commit by protect.
	deniedGroups []string
	checker      checker
}

func newWorld(t *testing.T, s sim.Scale) *world {
	tier.Run(t)
	w := &world{Cluster: sim.New(s), t: t}
	w.checker = newChecker(w)
	w.Configured = w.checker.configured
	w.setRules(w.rule("orders", "billing"))
	t.Cleanup(func() {
		for _, p := range w.processes {
			p.cancel()
		}
		if t.Failed() {
			t.Log("\n" + strings.Join(w.Trace, "\n"))
		}
	})
	return w
}

// rule has caps of four times the original.
func (w *world) rule(topic, group string) policy.Rule {
	return policy.Rule{
		Topic: namematch.MustCompile(topic), Group: namematch.MustCompile(group),
		Topics: input.Literals(topic), Groups: input.Literals(group),
		Caps: topicconfig.Limits{Age: 4 * w.Retention, Size: 4 * retentionBytes}, MaxDuration: 10 * w.Retention, Page: true, ReleaseAfter: 10 * w.Poll,
	}
}

// Delete deletes a consumer's offsets, as an operator does.
func (w *world) Delete(g *sim.Consumer) {
	w.Stop(g)
	w.checker.deleting(g)
	w.Cluster.Delete(g)
}

// setRules sets the policy of the processes that start from now on.
func (w *world) setRules(rules ...policy.Rule) {
	w.policy = &policy.Policy{StateTopic: "_protect", MinFree: 0.2}
	w.policy.SetRules(rules)
}
