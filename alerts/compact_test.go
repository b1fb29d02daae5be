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
)

func compact(o alerts.Options) alerts.Options {
	o.Compact = true
	return o
}

func compactForms() map[string]alerts.Options {
	return map[string]alerts.Options{"default": compact(alerts.Default()), "portable": portable(compact(alerts.Default()))}
}

func TestCompactRulesStayWithinTheirLimits(t *testing.T) {
	for form, o := range compactForms() {
		largest := 0
		for _, o.Scale = range []float64{1, 97.0 / 7, 1.0 / 7, 1.0 / 13, 1.0 / 67, 1.0 / 97, 1.0 / 997} { // long durations
			for _, render := range []func(alerts.Options) ([]byte, error){alerts.Render, alerts.RenderKubernetes} {
				text, err := render(o)
				if err != nil || len(text) > 12<<10 {
					t.Errorf("%s at scale %v: %d bytes, %v", form, o.Scale, len(text), err)
				}
				largest = max(largest, len(text))
			}
		}
		t.Logf("%s: at most %d bytes", form, largest)
		rules := rendered(t, o)
		if len(rules) != 17 {
			t.Errorf("%s: %d rules", form, len(rules))
		}
		for _, r := range rules {
			a := r.Annotations
			if r.Alert == "" || strings.Count(r.Expr, "\n") > 10 || o.Portable && r.KeepFiringFor != "" || regexp.MustCompile(`\bquery\b`).MatchString(a["description"]) ||
				a["summary"] == "" || a["description"] == "" || !strings.HasSuffix(runbookOf(r), "/"+r.Alert+".md") {
				t.Errorf("%s: %+v", form, r)
			}
		}
	}
}

// runbookOf returns a rule's runbook_url for the verdict alert that its expression selects.
func runbookOf(r rule) string {
	url := r.Annotations["runbook_url"]
	if relayed := regexp.MustCompile(`\{alert="(\w+)"`).FindStringSubmatch(r.Expr); relayed != nil {
		return strings.Replace(url, "{{$labels.alert}}", relayed[1], 1)
	}
	return url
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

func TestCompactRulesWaitAsLongAsTheOthers(t *testing.T) {
	for _, scale := range []float64{1, 1.0 / 60} {
		o := alerts.Default()
		o.Scale = scale
		others := rendered(t, o)
		for _, r := range rendered(t, compact(o)) {
			i := slices.IndexFunc(others, func(other rule) bool { return other.Alert == r.Alert }) // critical comes first
			if i < 0 && r.Alert != "KafkaRetentionExporterTooOld" || i >= 0 && others[i].For != r.For {
				t.Errorf("%s waits %q at scale %v", r.Alert, r.For, scale)
			}
		}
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
			t.Parallel()
			text, err := alerts.Render(o)
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			run(t, promtool, "check", "rules", "--lint=all", "--lint-fatal", write(t, dir, "compact.yml", text))
			files, err := filepath.Glob("rules_test/compact/*.yml")
			if err != nil || len(files) == 0 {
				t.Fatalf("rule tests: %v, %v", files, err)
			}
			for _, file := range files {
				run(t, promtool, "test", "rules", write(t, dir, filepath.Base(file), read(t, file)))
			}
		})
	}
}

// The alerts about the exporter have shorter expressions in the compact rules, and must pass the same tests.
func TestCompactRulesWatchTheExporterAsTheOthersDo(t *testing.T) {
	promtool, dir := requireTool(t, "promtool", "prometheus"), t.TempDir()
	t.Parallel()
	rules := renderedFile(t, compact(alerts.Default()))
	rules.Groups[0].Rules = slices.DeleteFunc(rules.Groups[0].Rules, func(r *rule) bool {
		r.Annotations = nil
		return r.Labels == nil || r.Alert == "KafkaRetentionExporterTooOld" // the tests have no verdicts
	})
	write(t, dir, "compact.yml", marshal(t, rules))
	for _, name := range []string{"exporter.yml", "sidecars.yml", "nothing_watched.yml", "state_file.yml"} {
		var file map[string]yaml.Node
		unmarshal(t, read(t, "rules_test/"+name), &file)
		tests := file["tests"]
		adapted := map[string]any{"rule_files": []string{"compact.yml"}, "evaluation_interval": "1m", "tests": withoutKey(withoutAliases(&tests), "exp_annotations")}
		if !slices.Equal(slices.Sorted(maps.Keys(file)), slices.Sorted(maps.Keys(adapted))) {
			t.Fatalf("%s has other settings", name)
		}
		run(t, promtool, "test", "rules", write(t, dir, name, marshal(t, adapted)))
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
