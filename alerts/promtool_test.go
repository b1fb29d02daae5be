package alerts_test

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/helpers/ruletest"
	"kafka-retention-exporter/test/helpers/tier"
)

// requireTool returns the path of program. If it is missing, the test is skipped, or fails with
// KRE_BROKER=1.
func requireTool(t *testing.T, program, debian string) string {
	t.Helper()
	tier.Run(t)
	path, err := exec.LookPath(program)
	if err == nil {
		return path
	}
	if os.Getenv("KRE_BROKER") == "1" {
		t.Fatalf("%s is missing: apt-get install --no-install-recommends %s", program, debian)
	}
	t.Skipf("left out: %s needs %s, Debian package %s", t.Name(), program, debian)
	return ""
}

func run(t *testing.T, program string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = append(cmd.Environ(), "GOGC=400", "GOMAXPROCS=1") // saves CPU time; the tests run in parallel
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s %s: %v\n%s", filepath.Base(program), strings.Join(args, " "), err, out)
	}
}

func write(t *testing.T, dir, name string, text []byte) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, text, 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func read(t testing.TB, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestPromtoolAcceptsRules(t *testing.T) {
	promtool := requireTool(t, "promtool", "prometheus")
	for form, o := range forms() {
		for _, o.Scale = range []float64{1, 1.0 / 1440} {
			text, err := alerts.Render(o)
			if err != nil {
				t.Fatal(err)
			}
			run(t, promtool, "check", "rules", "--lint=all", "--lint-fatal", write(t, t.TempDir(), form+".yml", text))
		}
	}
}

// The files in rules_test hold for both forms. Those in its directory keep_firing need keep_firing_for.
func TestPromtoolRunsRuleTests(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	for form, o := range forms() {
		t.Run(form, func(t *testing.T) {
			if o.Portable {
				tier.Full(t)
			}
			t.Parallel()
			for _, file := range ruleTests(t, o) {
				t.Run(filepath.Base(file), func(t *testing.T) {
					if lastsDays := strings.Contains(file, "_day"); lastsDays {
						tier.Full(t)
					}
					t.Parallel()
					// title_test.go checks these annotations.
					runRuleTest(t, withoutAnnotations(t, o, "title", "text", "link", "status_page"), read(t, file))
				})
			}
		})
	}
}

func TestScaleAppliesToTheDayForWhichAlertsAreKept(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	for form, o := range forms() {
		t.Run(form, func(t *testing.T) {
			o.Scale = 1.0 / 24
			runRuleTest(t, renderedFile(t, o), read(t, "rules_test/scaled/outage.yml"))
		})
	}
}

// TestRulerMayAddLabels imitates Thanos Ruler, which labels all it writes, and vmalert's alertgroup.
func TestRulerMayAddLabels(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	for form, o := range forms() {
		t.Run(form, func(t *testing.T) {
			t.Parallel()
			file := renderedFile(t, o)
			for _, g := range file.Groups {
				for _, r := range g.Rules {
					if r.Labels == nil {
						r.Labels = map[string]string{}
					}
					r.Labels["ruler"] = "a"
					if r.Alert != "" {
						r.Labels["alertgroup"] = g.Name
					}
				}
			}
			runRuleTest(t, file, read(t, "rules_test/rulers/firing.yml"))
		})
	}
}

// runRuleTest runs a promtool test that has no rule_files, and evaluates the groups in the order of the rule file.
// A test gets the annotations only if it expects some. It gets KafkaRetentionExporterTooOld only if it names that alert,
// so that its exporters need not serve thresholds.
func runRuleTest(t *testing.T, rules ruleFile, test []byte) {
	t.Helper()
	const tooOld = "KafkaRetentionExporterTooOld"
	for i, g := range rules.Groups {
		if !bytes.Contains(test, []byte(tooOld)) {
			rules.Groups[i].Rules = slices.DeleteFunc(g.Rules, func(r *rule) bool { return r.Alert == tooOld })
		}
		if !bytes.Contains(test, []byte("exp_annotations")) {
			for _, r := range rules.Groups[i].Rules {
				r.Annotations = nil
			}
		}
	}
	dir := t.TempDir()
	settings := map[string][]string{"rule_files": {write(t, dir, "rules.yml", marshal(t, rules))}, "group_eval_order": rules.groupNames()}
	ruletest.Run(t, write(t, dir, "test.yml", slices.Concat(test, marshal(t, settings))))
}

// withoutAnnotations returns the rules without some annotations, because promtool compares all that an alert has.
func withoutAnnotations(t *testing.T, o alerts.Options, names ...string) ruleFile {
	t.Helper()
	file := renderedFile(t, o)
	for _, g := range file.Groups {
		for _, r := range g.Rules {
			maps.DeleteFunc(r.Annotations, func(name, _ string) bool { return slices.Contains(names, name) })
		}
	}
	return file
}

// ruleTests returns the files that hold for a form of the rules.
func ruleTests(t *testing.T, o alerts.Options) (all []string) {
	t.Helper()
	patterns := []string{"rules_test/*.yml"}
	if !o.Portable {
		patterns = append(patterns, "rules_test/keep_firing/*.yml")
	}
	for _, pattern := range patterns {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %v, %v", pattern, files, err)
		}
		all = append(all, files...)
	}
	return all
}

// TestEveryAlertHasFiringAndSilentTests requires, for each alert, one rule test that expects its
// full text and one that expects it not to fire.
func TestEveryAlertHasFiringAndSilentTests(t *testing.T) {
	fires, silent := map[string]bool{}, map[string]bool{}
	named := regexp.MustCompile(`alertname="(\w+)"`)
	for _, path := range ruleTests(t, alerts.Default()) {
		var file struct {
			Tests []struct {
				Exprs []struct {
					Expr    string
					Samples []any `yaml:"exp_samples"`
				} `yaml:"promql_expr_test"`
				Alerts []struct {
					Alertname string
					Alerts    []struct {
						Annotations map[string]string `yaml:"exp_annotations"`
					} `yaml:"exp_alerts"`
				} `yaml:"alert_rule_test"`
			}
		}
		if err := yaml.Unmarshal(read(t, path), &file); err != nil {
			t.Fatal(err)
		}
		everything := false // the file has a check that no alert fires
		inFile := map[string]bool{}
		for _, test := range file.Tests {
			for _, a := range test.Alerts {
				inFile[a.Alertname] = true
				fires[a.Alertname] = fires[a.Alertname] || len(a.Alerts) > 0 && a.Alerts[0].Annotations["description"] != ""
				silent[a.Alertname] = silent[a.Alertname] || len(a.Alerts) == 0
			}
			for _, e := range test.Exprs {
				if name := named.FindStringSubmatch(e.Expr); len(e.Samples) == 0 && name != nil {
					silent[name[1]] = true
				} else if len(e.Samples) == 0 && strings.Contains(e.Expr, "ALERTS") {
					everything = true
				}
			}
		}
		for name := range inFile {
			silent[name] = silent[name] || everything
		}
	}
	for name := range alertNames() {
		if !fires[name] || !silent[name] {
			t.Errorf("%s: a test expects its text: %t, a test expects silence: %t", name, fires[name], silent[name])
		}
	}
}
