package alerts_test

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/alerts"
)

func TestRulesAreReadable(t *testing.T) {
	anchor := regexp.MustCompile(`: [&*]\w`)
	queries := func(text string) int { return len(regexp.MustCompile(`\bquery\b`).FindAllString(text, -1)) }
	for form, o := range forms() {
		for _, render := range []func(alerts.Options) ([]byte, error){alerts.Render, alerts.RenderKubernetes} {
			text, err := render(o)
			if err != nil {
				t.Fatal(err)
			}
			for line := range strings.SplitSeq(string(text), "\n") {
				if len(line) > 120 || anchor.MatchString(line) && !strings.HasSuffix(line, "group_annotations") {
					t.Errorf("%s: this line is too long or has an anchor other than that of the annotations: %s", form, line)
				}
			}
		}
		for _, r := range alertRules(t, o) {
			a := r.Annotations
			timesItself := o.Portable || r.waitsUnlessUrgent() || r.Alert == "KafkaRetentionRaised"
			mergesReplicas := r.Alert == "KafkaRetentionTopicFinding"
			tooLong := !timesItself && !mergesReplicas && strings.Count(r.Expr, "\n") > 5
			isNotPortable := r.KeepFiringFor != "" || queries(fmt.Sprint(a)) > 0
			if o.Portable && isNotPortable || tooLong || queries(a["title"]) > 0 || queries(a["text"]) > 1 ||
				a["summary"] == "" || strings.Contains(a["summary"], "{{") || a["description"] == "" || !strings.HasSuffix(a["runbook_url"], "/"+r.Alert+".md") {
				t.Errorf("%s: %+v", form, r)
			}
		}
	}
}

func TestResourceHoldsTheSameRules(t *testing.T) {
	text, err := alerts.RenderKubernetes(alerts.Default())
	if err != nil {
		t.Fatal(err)
	}
	var resource struct {
		Kind string
		Spec ruleFile
	}
	unmarshal(t, text, &resource)
	if have, want := marshal(t, resource.Spec), marshal(t, renderedFile(t, alerts.Default())); resource.Kind != "PrometheusRule" || string(have) != string(want) {
		t.Errorf("kind %s with\n%s", resource.Kind, have)
	}
}

func TestGroupsFitMimir(t *testing.T) {
	for form, o := range forms() {
		for _, g := range renderedFile(t, o).Groups {
			if len(g.Rules) > 20 {
				t.Errorf("%s: %s has %d rules, want at most 20", form, g.Name, len(g.Rules))
			}
		}
	}
}

// An alert in another group than its series would come an evaluation later. One that moves loses its state at a reload.
// Only alerts that never page are in other groups, because that of the series is full.
func TestAlertsStayInTheGroupOfTheirSeries(t *testing.T) {
	otherGroups := map[string]string{
		"KafkaRetentionMaxLagExceeded": "kafka-retention-lag",
		"KafkaRetentionSetupBroken":    "kafka-retention-setup",
		"KafkaRetentionTopicFinding":   "kafka-retention-topics",
	}
	for form, o := range forms() {
		for _, g := range renderedFile(t, o).Groups {
			for i, r := range g.Rules {
				isMerge := r.Record == "kafka_retention:alert:min"
				if isMerge && i > 0 {
					t.Errorf("%s: %s is not the first rule of its group", form, r.Record)
				}
				want := cmp.Or(otherGroups[r.Alert], "kafka-retention")
				if (isMerge || r.Alert != "") && g.Name != want {
					t.Errorf("%s: %s%s is in the group %s", form, r.Record, r.Alert, g.Name)
				}
			}
		}
	}
}

func TestCompactLeavesOutOnlyTheFindings(t *testing.T) {
	for form, o := range forms() {
		all := rendered(t, o)
		want := slices.DeleteFunc(slices.Clone(all), func(r rule) bool { return r.Alert == "KafkaRetentionTopicFinding" })
		if have := rendered(t, compact(o)); len(have) != len(all)-1 || !reflect.DeepEqual(have, want) {
			t.Errorf("%s: --compact has %d of %d rules, or changes one", form, len(have), len(all))
		}
	}
}

func TestInvalidOptions(t *testing.T) {
	for want, change := range map[string]func(*alerts.Command){
		"scale: 0 is not above 0 and at most 1000":       func(c *alerts.Command) { c.Scale = 0 },
		"runbooks: a URL has a control character":        func(c *alerts.Command) { c.ExternalURL = "http://a\n" },
		`format: "json" is not prometheus or kubernetes`: func(c *alerts.Command) { c.Format = "json" },
	} {
		for _, format := range []string{alerts.FormatPrometheus, alerts.FormatKubernetes} {
			command := alerts.Command{Options: alerts.Default(), Format: format}
			change(&command)
			var out strings.Builder
			if err := command.Run(&out); err == nil || err.Error() != want || out.Len() > 0 {
				t.Errorf("%s: got %v and %d bytes, want %s", format, err, out.Len(), want)
			}
		}
	}
}

func TestScaleAppliesToTheTimeLeftThatSkipsTheWait(t *testing.T) {
	for form, o := range forms() {
		o.Scale = 1.0 / 60
		rules := alertRules(t, o)
		page := rules[slices.IndexFunc(rules, rule.waitsUnlessUrgent)]
		if !strings.Contains(page.Expr, "< time() + 10\n") {
			t.Errorf("%s: the page is not urgent with under 10 s left:\n%s", form, page.Expr)
		}
	}
}
