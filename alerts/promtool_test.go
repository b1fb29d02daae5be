package alerts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/internal/ruletest"
	"kafka-retention-exporter/test/tier"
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
	tiny := alerts.Default()
	tiny.Scale = 1.0 / 1440
	for _, c := range []struct {
		name string
		o    alerts.Options
	}{
		{"default", alerts.Default()},
		{"scaled", tiny},
		{"with overrides", overridden(t, overrides)},
		{"100 overrides", teams(t, 100)},
		{"portable", portable(teams(t, 3))},
	} {
		t.Run(c.name, func(t *testing.T) {
			text, err := alerts.Render(c.o)
			if err != nil {
				t.Fatal(err)
			}
			run(t, promtool, "check", "rules", "--lint=all", "--lint-fatal", write(t, t.TempDir(), "rules.yml", text))
		})
	}
}

func TestPromtoolRunsRuleTests(t *testing.T) {
	tier.Full(t)
	requireTool(t, "promtool", "prometheus")
	for _, file := range ruleTests(t) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			ruletest.Run(t, file)
		})
	}
	t.Run("overridden", func(t *testing.T) {
		t.Parallel()
		o := overridden(t, string(read(t, "rules_test/overridden/overrides.yml")))
		text, err := alerts.Render(o)
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		write(t, dir, "rules.yml", text)
		ruletest.Run(t, write(t, dir, "test.yml", read(t, "rules_test/overridden/test.yml")))
	})
}

func ruleTests(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("rules_test/*.yml")
	if err != nil || len(files) == 0 {
		t.Fatalf("rule tests: %v, %v", files, err)
	}
	return files
}

// TestEveryAlertHasFiringAndSilentTests requires, for each alert, one rule test that expects its
// full text and one that expects it not to fire.
func TestEveryAlertHasFiringAndSilentTests(t *testing.T) {
	fires, silent := map[string]bool{}, map[string]bool{}
	named := regexp.MustCompile(`alertname="(\w+)"`)
	for _, path := range ruleTests(t) {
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
