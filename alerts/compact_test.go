package alerts_test

import (
	"errors"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/internal/ruletest"
	"kafka-retention-exporter/test/tier"
)

func compact(o alerts.Options) alerts.Options {
	o.Compact = true
	return o
}

func compactForms() map[string]alerts.Options {
	return map[string]alerts.Options{"default": compact(alerts.Default()), "portable": portable(compact(alerts.Default()))}
}

func TestCompactRulesAreReadable(t *testing.T) {
	anchor := regexp.MustCompile(`: [&*]\w`)
	queries := func(text string) int { return len(regexp.MustCompile(`\bquery\b`).FindAllString(text, -1)) }
	for form, o := range compactForms() {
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
			if n := strings.Count(string(text), "pod_template_hash"); n != 1 {
				t.Errorf("%s: the replica labels are listed %d times", form, n)
			}
		}
		for _, r := range alertRules(t, o) {
			a := r.Annotations
			timesItself := o.Portable || r.waitsUnlessUrgent() || r.Alert == "KafkaRetentionRaised"
			tooLong := !timesItself && strings.Count(r.Expr, "\n") > 4
			if o.Portable && r.KeepFiringFor != "" || tooLong || queries(a["description"]+a["title"]) > 0 ||
				queries(a["text"]) > 1 || o.Portable && queries(a["text"]) > 0 ||
				a["summary"] == "" || a["description"] == "" || !strings.HasSuffix(a["runbook_url"], "/"+r.Alert+".md") {
				t.Errorf("%s: %+v", form, r)
			}
		}
	}
}

// waitsUnlessUrgent reports whether a compact rule is the page that has its wait in its expression.
func (r rule) waitsUnlessUrgent() bool {
	return r.Alert == "KafkaRetentionLossPredicted" && r.Labels["severity"] == "critical"
}

// wait returns how long a compact rule waits if nothing is urgent.
func (r rule) wait() string {
	offsets := regexp.MustCompile(`offset (\w+)`).FindAllStringSubmatch(r.Expr, -1)
	if len(offsets) == 0 {
		return r.For
	}
	return offsets[len(offsets)-1][1]
}

// alertRules leaves out the recording rules.
func alertRules(t *testing.T, o alerts.Options) []rule {
	t.Helper()
	return slices.DeleteFunc(rendered(t, o), func(r rule) bool { return r.Alert == "" })
}

func TestCompactResourceHoldsTheSameRules(t *testing.T) {
	text, err := alerts.RenderKubernetes(compact(alerts.Default()))
	if err != nil {
		t.Fatal(err)
	}
	var resource struct {
		Kind string
		Spec ruleFile
	}
	unmarshal(t, text, &resource)
	if have, want := marshal(t, resource.Spec), marshal(t, renderedFile(t, compact(alerts.Default()))); resource.Kind != "PrometheusRule" || string(have) != string(want) {
		t.Errorf("kind %s with\n%s", resource.Kind, have)
	}
}

func TestCompactGroupsFitMimir(t *testing.T) {
	for form, o := range compactForms() {
		for _, g := range renderedFile(t, o).Groups {
			if len(g.Rules) > 20 {
				t.Errorf("%s: %s has %d rules, want at most 20", form, g.Name, len(g.Rules))
			}
		}
	}
}

// An alert in another group than its series would come an evaluation later. One that moves loses its state at a reload.
// Only the warning on max_lag is in another group, because that of the series is full.
func TestCompactAlertsStayInTheGroupOfTheirSeries(t *testing.T) {
	for form, o := range compactForms() {
		for _, g := range renderedFile(t, o).Groups {
			for i, r := range g.Rules {
				isMerge := r.Record == "kafka_retention:alert:min"
				if isMerge && i > 0 {
					t.Errorf("%s: %s is not the first rule of its group", form, r.Record)
				}
				want := "kafka-retention"
				if r.Alert == "KafkaRetentionMaxLagExceeded" {
					want = "kafka-retention-lag"
				}
				if (isMerge || r.Alert != "") && g.Name != want {
					t.Errorf("%s: %s%s is in the group %s", form, r.Record, r.Alert, g.Name)
				}
			}
		}
	}
}

// onlyCompact are the alerts that the full rule set lacks.
var onlyCompact = []string{"KafkaRetentionExporterTooOld", "KafkaRetentionMaxLagExceeded"}

func TestCompactRulesWaitAsLongAsTheOthers(t *testing.T) {
	for _, scale := range []float64{1, 1.0 / 60} {
		o := alerts.Default()
		o.Scale = scale
		others := rendered(t, o)
		for _, r := range alertRules(t, compact(o)) {
			same := slices.ContainsFunc(others, func(other rule) bool { return other.Alert == r.Alert && other.For == r.wait() })
			if !same && !slices.Contains(onlyCompact, r.Alert) {
				t.Errorf("%s waits %q at scale %v", r.Alert, r.wait(), scale)
			}
		}
	}
}

func TestScaleAppliesToTheTimeLeftThatSkipsTheWait(t *testing.T) {
	for form, o := range compactForms() {
		o.Scale = 1.0 / 60
		rules := alertRules(t, o)
		page := rules[slices.IndexFunc(rules, rule.waitsUnlessUrgent)]
		if !strings.Contains(page.Expr, "< time() + 10\n") {
			t.Errorf("%s: the page is not urgent with under 10 s left:\n%s", form, page.Expr)
		}
	}
}

func TestScaleAppliesToTheDayForWhichAlertsAreKept(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	for form, o := range compactForms() {
		t.Run(form, func(t *testing.T) {
			o.Scale = 1.0 / 24
			dir := t.TempDir()
			write(t, dir, "compact.yml", marshal(t, renderedFile(t, o)))
			ruletest.Run(t, write(t, dir, "outage.yml", read(t, "rules_test/scaled/outage.yml")))
		})
	}
}

func TestCompactRulesRefuseThresholds(t *testing.T) {
	for flag, set := range map[string]func(*alerts.Options){
		"warn":      func(o *alerts.Options) { o.Warn = time.Hour },
		"page":      func(o *alerts.Options) { o.Page = time.Hour },
		"used":      func(o *alerts.Options) { o.Used = 0.9 },
		"overrides": func(o *alerts.Options) { o.Overrides = []alerts.Override{{Group: "a", Owner: "b"}} },
	} {
		o := compact(alerts.Default())
		set(&o)
		if _, err := alerts.Render(o); !errors.Is(err, alerts.NotCompactError(flag)) {
			t.Errorf("%s: %v", flag, err)
		}
	}
}

func TestPromtoolRunsCompactRuleTests(t *testing.T) {
	promtool := requireTool(t, "promtool", "prometheus")
	for form, o := range compactForms() {
		t.Run(form, func(t *testing.T) {
			if o.Portable {
				tier.Full(t)
			}
			t.Parallel()
			text, err := alerts.Render(o)
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			run(t, promtool, "check", "rules", "--lint=all", "--lint-fatal", write(t, dir, "whole.yml", text))
			write(t, dir, "compact.yml", withoutAnnotations(t, o, "title", "text", "link", "status_page")) // title_test.go has those.
			files, err := filepath.Glob("rules_test/compact/*.yml")
			if err != nil || len(files) == 0 {
				t.Fatalf("rule tests: %v, %v", files, err)
			}
			for _, file := range files {
				ruletest.Run(t, write(t, dir, filepath.Base(file), read(t, file)))
			}
		})
	}
}

// withoutAnnotations returns the rules without some annotations, because promtool compares all that an alert has.
func withoutAnnotations(t *testing.T, o alerts.Options, names ...string) []byte {
	t.Helper()
	file := renderedFile(t, o)
	for _, g := range file.Groups {
		for _, r := range g.Rules {
			maps.DeleteFunc(r.Annotations, func(name, _ string) bool { return slices.Contains(names, name) })
		}
	}
	return marshal(t, file)
}

// The alerts about the exporter have other expressions in the compact rules, and must pass the same tests.
func TestCompactRulesWatchTheExporterAsTheOthersDo(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	dir := t.TempDir()
	t.Parallel()
	rules := renderedFile(t, compact(alerts.Default()))
	for i, g := range rules.Groups {
		rules.Groups[i].Rules = slices.DeleteFunc(g.Rules, func(r *rule) bool {
			r.Annotations = nil
			return r.Alert == "KafkaRetentionExporterTooOld" // the tests have no verdicts
		})
	}
	write(t, dir, "compact.yml", marshal(t, rules))
	for _, name := range []string{"exporter.yml", "sidecars.yml", "nothing_watched.yml", "state_file.yml", "cover.yml"} {
		var file map[string]yaml.Node
		unmarshal(t, read(t, "rules_test/"+name), &file)
		tests := file["tests"]
		adapted := map[string]any{"rule_files": []string{"compact.yml"}, "evaluation_interval": "1m", "tests": withoutKey(withoutAliases(&tests), "exp_annotations")}
		if !slices.Equal(slices.Sorted(maps.Keys(file)), slices.Sorted(maps.Keys(adapted))) {
			t.Fatalf("%s has other settings", name)
		}
		adapted["group_eval_order"] = rules.groupNames()
		ruletest.Run(t, write(t, dir, name, marshal(t, adapted)))
	}
}

// withoutKey deletes key from all mappings below n.
func withoutKey(n *yaml.Node, key string) *yaml.Node {
	if i := slices.IndexFunc(n.Content, func(child *yaml.Node) bool { return child.Value == key }); i >= 0 && n.Kind == yaml.MappingNode {
		n.Content = slices.Delete(n.Content, i, i+2)
	}
	for _, child := range n.Content {
		withoutKey(child, key)
	}
	return n
}
