package rulers

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
	"kafka-retention-exporter/test/outputs/stack"
)

const (
	partitions = 2
	records    = 46  // per partition, two an hour
	speedup    = 300 // of the rules' pending periods and ranges
)

// subject is one ruler with one form of the rules.
type subject struct {
	ruler
	name string
	form
}

// form is the flags of the rules command.
type form struct{ portable bool }

func TestEveryRulerRaisesTheSameAlerts(t *testing.T) {
	tier.Full(t)
	programs := map[string]startFunc{"prometheus 2": prometheus("prometheus"), "prometheus 3": prometheus(buildPrometheus3(t)), "vmalert": vmalert}
	binary := endtoend.Build(t)
	cluster := startCluster(t)
	overrides := tempFile(t, exporterOverrides("0.5"))
	scrapes := startExporters(t, binary, cluster, overrides)
	var subjects []subject
	for name, start := range programs {
		for _, f := range []form{{}, {portable: true}} {
			subjects = append(subjects, subject{start(t, scrapes, renderAt(t, f, 1.0/speedup), stack.DiscardAlerts(t)), fmt.Sprintf("%s, %+v", name, f), f})
		}
	}

	for p := range int32(partitions) {
		must(t, cluster.DeleteRecords(t.Context(), "orders", p, 2))
	}
	await(t, subjects, func() expected { return incident("50%") })

	// Another threshold changes the messages of HalfUsed, which must stay the same alerts.
	// This vmalert has no keep_firing_for, so only the portable rules have a hold there.
	held := slices.DeleteFunc(slices.Clone(subjects), func(s subject) bool { return strings.HasPrefix(s.name, "vmalert") && !s.portable })
	before := activeSince(t, held)
	must(t, os.WriteFile(overrides, []byte(exporterOverrides("0.6")), 0o644))
	await(t, subjects, func() expected { return incident("60%") })
	if after := activeSince(t, held); !maps.Equal(before, after) {
		t.Errorf("a new message restarted alerts:\n%v\n%v", before, after)
	}

	for _, group := range []string{"stopped", "muted", "lost"} {
		commit(t, cluster, group, "orders", records)
	}
	await(t, subjects, func() expected { // To the exporter, the commit of lost is a reset that skips records.
		e := findings()
		e.add("lost", "", "RecordsLost", "critical", ` Time left: .*\nIt may have skipped records .*Do not restart it until .*has deleted 4 offsets that .* 88 records.*`+rewind)
		e.add("lost", "", "LossPredicted", "warning", ` Time left: .*\n.*Do not restart it until .* jumped past about 88 records.*`+rewind)
		return e
	})
}

// startCluster creates the topic orders with a day of retention, two topics with default settings, of which one has no reader,
// and a compacted topic with a finding.
func startCluster(t *testing.T) *fakebroker.Cluster {
	t.Helper()
	c, err := fakebroker.Start(t.Context(), fakebroker.Options{CheckInterval: 2 * time.Second})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close()) })
	for topic, configs := range map[string]map[string]string{"orders": {"retention.ms": "86400000", "segment.ms": "60000"}, "defaults": nil, "unread": nil} {
		must(t, c.CreateTopic(t.Context(), topic, partitions, configs))
		for p := range int32(partitions) {
			for age := records / 2 * time.Hour; age > 0; age -= time.Hour {
				record := fakebroker.Record{Timestamp: model.InstantOf(time.Now().Add(-age))}
				_, err := c.Produce(t.Context(), topic, p, record, record)
				must(t, err)
			}
		}
	}
	for group, offset := range map[string]model.Offset{"lost": 0, "stopped": 2, "muted": 2, "tolerated": 2, "healthy": records} {
		commit(t, c, group, "orders", offset)
	}
	commit(t, c, "healthy", "defaults", records)
	must(t, c.CreateTopic(t.Context(), "profiles", 1, map[string]string{"cleanup.policy": "compact", "retention.ms": "86400000"}))
	return c
}

func commit(t *testing.T, c *fakebroker.Cluster, group, topic string, offset model.Offset) {
	t.Helper()
	for p := range int32(partitions) {
		must(t, c.Commit(t.Context(), group, topic, p, offset))
	}
}

// startExporters returns scrape_configs that show the cluster twice, as "full" and, with two replicas, as "summary".
func startExporters(t *testing.T, binary string, c *fakebroker.Cluster, overrides string) string {
	t.Helper()
	var targets []string
	for _, name := range []string{"full", "summary", "summary"} {
		flags := []string{"--poll.interval=1s", "--alerts.overrides=" + overrides, "--metrics.detail=" + name}
		address := loopback(t)
		exporter := endtoend.RunAt(t, binary, address, c.Addresses(), nil, flags...)
		exporter.Await(t, "forecasts", endtoend.Patience, func(page endtoend.Page) bool {
			return len(page.Mentioning(`group_loss_timestamp_seconds{consumergroup="tolerated"`)) > 0 && len(page.Mentioning("forecast_missing")) == 0
		})
		targets = append(targets, fmt.Sprintf("{targets: [%q], labels: {kafka_cluster: %s}}", address, name))
	}
	return "scrape_configs: [{job_name: kafka-retention, scrape_interval: 2s, static_configs: [" + strings.Join(targets, ", ") + "]}]\n"
}

// exporterOverrides returns an overrides file with a used threshold for the groups that alert.
func exporterOverrides(used string) string {
	return fmt.Sprintf(`overrides:
  - {group: muted, severity: warning, owner: "team-{{ $labels.topic }}", used: %s}
  - {group: tolerated, used: 0.99, warn: 1h, page: 1h}
  - {group: ".*", used: %[1]s}
`, used)
}

// identity holds the labels that distinguish alerts.
type identity struct{ name, severity, owner, cluster, group, topic, partition string }

func (a alert) identity() identity {
	l := a.Labels
	return identity{strings.TrimPrefix(l["alertname"], "KafkaRetention"), l["severity"], l["owner"], l["kafka_cluster"], l["consumergroup"], l["topic"], l["partition"]}
}

// runRecover matches the end of a message, up to the group of its command.
const runRecover = `, run this and do what it says: kafka-retention-exporter recover `

// rewind matches the end of a message about the skip of the group lost.
const rewind = runRecover + `'lost' --rewind .*`

// expected maps all alerts that must fire to a regular expression for the description.
type expected map[identity]string

// add expects one alert from each cluster, with text between the names and the link.
func (e expected) add(group, owner, name, severity, text string) {
	for _, cluster := range []string{"full", "summary"} {
		e[identity{name, severity, owner, cluster, group, "orders", ""}] =
			fmt.Sprintf(`^Group %s on topic orders \(cluster %s\)\.%s\nhttp://localhost:\d+/group\?name=%[1]s$`, group, cluster, text)
	}
}

// incident has two groups that are about to lose records, and one that has. The lag of a group is info once it has paged for two minutes.
func incident(used string) expected {
	const twoHours = ` Time left: (1h 5\dm|2h|2h \dm)\.\nIt has st.* `
	const fix = `.*Start its consumers before the deadline.* After the deadline, or to buy time with a longer retention` + runRecover + `.*`
	const reset = runRecover + `'lost' --from=http://\S+ --kafka.brokers=.*`
	const doNotStart = `.* Do not start or restart it until the command below says so\. `
	e := findings()
	for _, g := range []struct{ name, owner, highest, lag string }{{"stopped", "", "critical", "info"}, {"muted", "team-orders", "warning", "warning"}} {
		e.add(g.name, g.owner, "HalfUsed", g.lag, twoHours+"Its lag has used over "+used+fix)
		e.add(g.name, g.owner, "LossPredicted", g.highest, twoHours+"and may lose records of this topic"+fix)
	}
	// Its first sentences change with the time for which it has stalled, so only its prohibition and its command are fixed.
	e.add("lost", "", "HalfUsed", "info", ".*\n"+doNotStart+".*"+reset)
	e.add("lost", "", "RecordsLost", "critical", ".*\nIt has lost records of this topic"+doNotStart+".*has deleted 4 offsets that .*"+reset)
	return e
}

// activeSince returns when each alert of each subject began.
func activeSince(t *testing.T, subjects []subject) map[string]string {
	t.Helper()
	since := map[string]string{}
	for _, s := range subjects {
		rules, err := s.rules(t)
		must(t, err)
		for _, r := range rules {
			for _, a := range r.Alerts {
				if a.State == "firing" {
					since[fmt.Sprint(s.name, a.Labels)] = a.ActiveAt
				}
			}
		}
	}
	return since
}

// findings do not depend on the groups.
func findings() expected {
	e := expected{}
	for _, cluster := range []string{"full", "summary"} {
		e[identity{name: "TopicFinding", severity: "info", cluster: cluster, topic: "profiles"}] = "has the finding inert_retention"
	}
	return e
}

// await waits until all rulers fire exactly the expected alerts at the same time.
func await(t *testing.T, subjects []subject, want func() expected) {
	t.Helper()
	wait.NoError(t, 4*time.Minute, func() error {
		var all []error
		for _, s := range subjects {
			for _, d := range s.differences(t, want()) {
				all = append(all, fmt.Errorf("%s: %s", s.name, d))
			}
		}
		return errors.Join(all...)
	})
}

// differences compares the ruler's alerts with want, which it consumes.
func (s subject) differences(t *testing.T, want expected) (found []string) {
	t.Helper()
	rules, err := s.rules(t)
	if err != nil {
		return []string{err.Error()}
	}
	for _, r := range rules {
		if r.LastError != "" {
			found = append(found, r.Name+": "+r.LastError)
		}
		for _, a := range r.Alerts {
			s.checkInvariants(t, a)
			if a.State != "firing" {
				continue
			}
			id, text := a.identity(), a.Annotations["description"]
			if pattern, ok := want[id]; !ok || !regexp.MustCompile(pattern).MatchString(text) {
				found = append(found, fmt.Sprintf("%v says %q, want %q", id, text, pattern))
			}
			delete(want, id)
		}
	}
	for id := range want {
		found = append(found, fmt.Sprintf("%v does not fire", id))
	}
	slices.Sort(found)
	return found
}

var templateError = regexp.MustCompile(`error expanding|<no value>|%!|\{\{|NaN`)

// checkInvariants rejects what must not appear even briefly, or in a pending alert.
func (s subject) checkInvariants(t *testing.T, a alert) {
	t.Helper()
	id := a.identity()
	silent := id.group == "healthy" || id.group == "tolerated" || id.topic == "defaults" || id.topic == "unread"
	if silent || id.group == "muted" && id.severity == "critical" || templateError.MatchString(fmt.Sprint(a.Labels, a.Annotations)) {
		t.Fatalf("%s raised %+v", s.name, a)
	}
}
