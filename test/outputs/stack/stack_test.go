package stack_test

import (
	"fmt"
	"math"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/endtoend/scenario"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/names"
	"kafka-retention-exporter/test/outputs/stack"
)

// orders has both limits and three groups: one keeps up, one is too slow, and one is stopped and
// loses records during the run.
func orders() scenario.Scenario {
	const retention, every = 60 * time.Second, 200 * time.Millisecond
	return scenario.Scenario{
		Name: "orders", Rule: scenario.ByTime, Retention: retention, History: retention * 6 / 5,
		Configs:  map[string]string{"retention.ms": "60000", "segment.ms": "6000", "retention.bytes": "10000000"},
		Producer: scenario.Producer{Every: every, Size: 200},
		Groups: []scenario.Group{
			{Name: "billing", Kind: scenario.Classic, ConsumptionRate: scenario.Keep, Every: time.Second},
			{Name: "analytics", Kind: scenario.Memberless, Behind: 25 * time.Second, ConsumptionRate: 2, Every: time.Second},
			{Name: "exports", Kind: scenario.Memberless, Behind: 50 * time.Second, Every: time.Second},
		},
	}
}

const runTime = 45 * time.Second

// TestEveryPanelShowsData runs every dashboard query against a Prometheus that has scraped protect at full detail,
// and against one that has scraped the plain exporter with its default, the summary.
func TestEveryPanelShowsData(t *testing.T) {
	kafkatest.Require(t)
	t.Parallel()                // mostly idle
	binary := endtoend.Build(t) // before the scenario's clock starts
	cluster := kafkatest.Start(t, kafkatest.Options{})
	stage := scenario.Set(t, cluster.Addresses(), []scenario.Scenario{orders(), payments()})
	policy := protectPayments(t, cluster.Addresses())
	// A compacted topic ignores retention.ms, which is a finding.
	noError(t, cluster.CreateTopic(t.Context(), kafkatest.Topic{Name: "profiles", Configs: map[string]string{"cleanup.policy": "compact", "retention.ms": "60000"}}))
	rules, err := alerts.Render(alerts.Default())
	if err != nil {
		t.Fatal(err)
	}
	monitor := func(flags ...string) *stack.Prometheus {
		address := net.JoinHostPort("127.0.0.1", strconv.Itoa(kafkatest.FreePort(t)))
		flags = append(flags, "--alerts.overrides="+overridesFile(t, "{group: orders.analytics, owner: data}"))
		// The state topic is empty at the first read of sizes. Its byte rate, and so the volume's forecast, needs another.
		endtoend.Run(t, binary, cluster.Addresses(), nil, append(flags, "--web.listen-address="+address, "--topic.exclude=^_protect$")...)
		return stack.Start(t, address, rules, stack.DiscardAlerts(t))
	}
	summary, prometheus := monitor(), monitor("protect", "--policy="+policy, endtoend.FullDetail)
	began := time.Now()
	stage.Run(runTime, time.Second, func(time.Time) []scenario.Forecast { return nil })
	now := lastWithUsedRatio(t, began, prometheus, summary)

	all, err := dashboards.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range all {
		v := viewOf(d, began, now)
		for _, panel := range d.Panels {
			for _, q := range panel.Targets {
				t.Run(fmt.Sprintf("%s/%s/%s", d.UID, panel.Title, q.RefID), func(t *testing.T) { checkHasData(t, prometheus, v, panel, q) })
			}
		}
		t.Run(d.UID+" on the summary", func(t *testing.T) { checkSummary(t, summary, v, d) })
		if d.UID == "kafka-retention-overview" {
			t.Run("the extension's values", func(t *testing.T) { checkExtension(t, prometheus, summary, v, d) })
		}
	}
	t.Run("every metric is declared", func(t *testing.T) { checkNames(t, prometheus) })
}

// lastWithUsedRatio returns the latest second at which each Prometheus has the slow group's share of the retention. With so
// short a retention, a single poll may not find the next record's timestamp precisely enough.
func lastWithUsedRatio(t *testing.T, began time.Time, all ...*stack.Prometheus) time.Time {
	const used = `kafka_retention_group_retention_used_ratio{consumergroup="orders.analytics"}`
	end := began.Add(runTime)
	for _, p := range all {
		awaitScrapeAfter(t, p, end)
	}
	for at := end; end.Sub(at) < 5*time.Second; at = at.Add(-time.Second) {
		lacksRatio := func(p *stack.Prometheus) bool {
			got, err := p.Instant(t.Context(), used, at)
			if err != nil {
				t.Fatal(err)
			}
			return len(got) == 0
		}
		if !slices.ContainsFunc(all, lacksRatio) {
			return at
		}
	}
	t.Fatalf("the last five seconds have no %s", used)
	return end
}

// awaitScrapeAfter returns once the samples up to a time are final. A scrape has the time of its start, and is stored at its end.
func awaitScrapeAfter(t *testing.T, p *stack.Prometheus, at time.Time) {
	harness.Await(t, "a later scrape", func() bool {
		got, err := p.Instant(t.Context(), fmt.Sprint("timestamp(up) > ", at.Unix()+1), time.Now())
		noError(t, err)
		return len(got) > 0
	})
}

// checkSummary expects data from every query of the panels that show at first.
func checkSummary(t *testing.T, p *stack.Prometheus, v stack.View, d dashboards.Dashboard) {
	for _, panel := range d.Panels {
		if panel.CollapsedIn != "" {
			continue
		}
		for _, q := range panel.Targets {
			checkHasData(t, p, v, panel, q)
		}
	}
}

// checkNames checks that every scraped metric is declared, and hence documented.
func checkNames(t *testing.T, p *stack.Prometheus) {
	got, err := p.Instant(t.Context(), `count by (__name__) ({__name__=~"kafka_retention_.+"})`, time.Now())
	if err != nil || len(got) < 30 {
		t.Fatalf("%d names scraped (%v)", len(got), err)
	}
	for _, s := range got {
		if name := s.Labels["__name__"]; !slices.Contains(names.Served(), name) {
			t.Errorf("%s is served but not declared", name)
		}
	}
}

// viewOf selects all values of each variable. On the dashboard of a group, it selects the slow one.
func viewOf(d dashboards.Dashboard, from, now time.Time) stack.View {
	v := stack.View{
		From: from, To: now, Now: now, Step: time.Second, Scrape: time.Second,
		Variables: map[string]string{"job": ".*", "kafka_cluster": ".*", "group": ".*", "topic": ".*", "instance": ".*", "owner": ".*", "partition": ".*"},
	}
	if d.UID == groupUID {
		v.Variables["group"] = "orders.analytics"
	}
	return v
}

// checkHasData expects at least one series and no NaN.
func checkHasData(t *testing.T, p *stack.Prometheus, v stack.View, panel dashboards.Panel, q dashboards.Query) {
	got, err := v.Ask(t.Context(), p, panel, q)
	if err != nil {
		t.Fatalf("%v\n%s", err, q.Expr)
	}
	// No group in these scenes need have members or catch up. crowdCases checks those queries.
	if len(got) == 0 && !strings.Contains(q.Expr, "_member_lag_") && !strings.Contains(q.Expr, "_catch_up_") {
		t.Errorf("no data: %s", q.Expr)
	}
	for _, s := range got {
		for _, point := range s.Points {
			if math.IsNaN(point.Value) {
				t.Errorf("%v has NaN at %v: %s", s.Labels, point.At, q.Expr)
				break
			}
		}
	}
}
