package alerts_test

import (
	"net/url"
	"testing"

	"kafka-retention-exporter/alerts"
)

func TestLinksLeadToTheExporterThatKnowsTheGroup(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	const group, local = `a "b" \ {{c}} é`, "http://localhost:10059"
	page := []sample{pageOf(group)}
	ending := page[0]
	ending.until = 38
	a, z := pod{name: "a", filters: "other"}, pod{name: "z", filters: "pay", serves: page}
	dead := pod{name: "z", filters: "pay", until: 20, serves: page}
	cases := map[string]struct {
		pods                []pod
		options             alerts.Options
		statusPage, runbook string
	}{
		"one exporter":       {pods: []pod{z}, statusPage: "http://z", runbook: "http://z/runbooks"},
		"other filters":      {pods: []pod{a, z}, statusPage: "http://z", runbook: "http://a/runbooks"},
		"a shard":            {pods: []pod{{name: "a", filters: "pay"}, z}, statusPage: "http://z", runbook: "http://a/runbooks"},
		"another job":        {pods: []pod{{name: "a", labels: `job="a"`, filters: "pay"}, z}, statusPage: "http://z", runbook: "http://z/runbooks"},
		"down":               {pods: []pod{{name: "y", filters: "pay", until: 10, serves: page}, {name: "z", filters: "pay", from: 11, until: 20, serves: page}}, statusPage: "http://z", runbook: "http://z/runbooks"},
		"down beside others": {pods: []pod{a, dead}, statusPage: "http://z", runbook: "http://a/runbooks"},
		"a new pod":          {pods: []pod{dead, {name: "zz", filters: "pay", from: 22, serves: page}}, statusPage: "http://zz", runbook: "http://zz/runbooks"},
		"a page that ends":   {pods: []pod{a, {name: "z", filters: "pay", serves: []sample{ending}}}, statusPage: "http://z", runbook: "http://a/runbooks"},
		"a page that ends with its pod": {
			pods: []pod{{name: "y", filters: "pay", until: 38, serves: page}, {name: "z", filters: "pay", from: 39}}, statusPage: "http://z", runbook: "http://z/runbooks",
		},
		"an old exporter": {pods: []pod{{name: "z", serves: page}}, statusPage: local, runbook: local + "/runbooks"},
		"--web.external-url": {
			pods: []pod{z}, options: alerts.Options{ExternalURL: "https://ops.example/"}, statusPage: "https://ops.example", runbook: "https://ops.example/runbooks",
		},
		"--runbooks": {pods: []pod{z}, options: alerts.Options{Runbooks: "https://wiki.example"}, statusPage: "http://z", runbook: "https://wiki.example"},
		"--portable": {pods: []pod{z}, options: alerts.Options{Portable: true}, statusPage: local, runbook: local + "/runbooks"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.options.Scale = 1
			want := map[string]any{
				"exp_labels": map[string]string{"job": "kre", "alert": "LossPredicted", "severity": "critical", "consumergroup": group, "topic": "t"},
				"exp_annotations": map[string]string{
					"link": c.statusPage + "/group?name=" + url.QueryEscape(group), "status_page": c.statusPage + "/",
					"runbook_url": c.runbook + "/KafkaRetentionLossPredicted.md",
				},
			}
			rules := withoutAnnotations(t, c.options, "summary", "description", "title", "text")
			runRuleTest(t, rules, alertAtMinute40(t, c.pods, "KafkaRetentionLossPredicted", want))
		})
	}
}

func TestExporterDownNamesTheExporterThatHasNoReplica(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	pods := []pod{
		{name: "a1", filters: "pay", until: 5}, {name: "a2", filters: "pay", from: 6, until: 30},
		{name: "b1", filters: "search", until: 33}, {name: "b2", filters: "search", from: 34},
	}
	const description = `Prometheus cannot scrape the exporter in job kre. It was last seen at a2.
New losses go unreported.
1. If it is running, Prometheus' targets page shows why the scrape fails.
2. Otherwise read the last line of its log, which names any bad flag, file or credential, and restart it.
3. Until it is back, check that the offsets of your important groups stay above the log start:
kafka-consumer-groups.sh --bootstrap-server BROKER --describe --group GROUP
kafka-get-offsets.sh --bootstrap-server BROKER --topic TOPIC --time earliest`
	want := map[string]any{
		"exp_labels":      map[string]string{"job": "kre", "severity": "critical"},
		"exp_annotations": map[string]string{"description": description, "runbook_url": "http://b2/runbooks/KafkaRetentionExporterDown.md"},
	}
	runRuleTest(t, withoutAnnotations(t, alerts.Default(), "summary"), alertAtMinute40(t, pods, "KafkaRetentionExporterDown", want))
}

// alertAtMinute40 returns a rule test that expects one alert of a name.
func alertAtMinute40(t *testing.T, pods []pod, name string, want map[string]any) []byte {
	check := map[string]any{"eval_time": "40m", "alertname": name, "exp_alerts": []any{want}}
	test := map[string]any{"interval": "1m", "input_series": seriesOf(pods), "alert_rule_test": []any{check}}
	return marshal(t, map[string]any{"evaluation_interval": "1m", "tests": []any{test}})
}
