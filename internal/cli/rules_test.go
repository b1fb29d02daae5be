package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDefaultRulesMatchTheShippedFiles(t *testing.T) {
	for format, file := range map[string]string{"prometheus": "alerts/rules.yml", "kubernetes": "alerts/prometheusrule.yml"} {
		want, err := os.ReadFile(repoRoot + file)
		if err != nil {
			t.Fatal(err)
		}
		if exit, out, log := runCLI(t, rulesCommand, "--format="+format); exit != 0 || log != "" || out != string(want) {
			t.Errorf("%s: exit code %d, stderr %q; want 0 and the content of %s", format, exit, log, file)
		}
	}
}

func TestRulesTakeThresholdsFromFlags(t *testing.T) {
	file := filepath.Join(t.TempDir(), "overrides.yml")
	if err := os.WriteFile(file, []byte("overrides: [{group: audit, used: 0.9, owner: security}]"), 0o644); err != nil {
		t.Fatal(err)
	}
	exit, out, log := runCLI(t, rulesCommand, "--warn=10h", "--page=1h", "--used=0.7", "--scale=0.5", "--runbooks=https://wiki.example", "--overrides="+file)
	if exit != 0 {
		t.Fatal(log)
	}
	for _, want := range []string{"< 18000\n", "< 1800\n", "} * 0.7\n", `{consumergroup=~"audit"}`, `{entry=~"1"} * 0.9`, `"owner", "security"`, "https://wiki.example/KafkaRetentionHalfUsed.md"} {
		if !strings.Contains(out, want) {
			t.Errorf("the rules lack %q", want)
		}
	}
}

func TestCompactRulesMatchTheShippedFile(t *testing.T) {
	want, err := os.ReadFile(repoRoot + "alerts/compact.rules.yml")
	if err != nil {
		t.Fatal(err)
	}
	if exit, out, log := runCLI(t, rulesCommand, "--compact"); exit != 0 || log != "" || out != string(want) {
		t.Errorf("exit code %d, stderr %q; want 0 and the content of compact.rules.yml", exit, log)
	}
	_, out, _ := runCLI(t, rulesCommand, "--compact", "--web.external-url=https://ops.example/kre/", "--runbooks=https://wiki.example")
	if !strings.Contains(out, "https://ops.example/kre/group?name=") || strings.Contains(out, "localhost") {
		t.Errorf("the links ignore the external URL:\n%s", out)
	}
}

func TestCompactRulesRefuseThresholdsFromAnySource(t *testing.T) {
	for flag, value := range map[string]string{"warn": "24h", "page": "1h", "used": "0.5", "overrides": "nowhere"} {
		for _, c := range []struct{ arg, variable string }{{"--" + flag + "=" + value, ""}, {"--scale=1", variableName(flag)}} {
			var out, log strings.Builder
			env := func(name string) (string, bool) { return value, name == c.variable }
			exit := Run(t.Context(), []string{rulesCommand, "--compact", c.arg}, env, &out, &log)
			if exit != 1 || out.Len() > 0 || !strings.Contains(log.String(), "--alerts."+flag) {
				t.Errorf("%+v: exit code %d, %q, and %d bytes of rules", c, exit, log.String(), out.Len())
			}
		}
	}
}

func TestPortableRulesWithAWarning(t *testing.T) {
	file := filepath.Join(t.TempDir(), "overrides.yml")
	if err := os.WriteFile(file, []byte("overrides: [{group: billing-*, warn: 2d}]"), 0o644); err != nil {
		t.Fatal(err)
	}
	exit, out, log := runCLI(t, rulesCommand, "--portable", "--overrides="+file)
	if exit != 0 || !strings.Contains(log, "billing-.*") {
		t.Errorf("exit code %d, stderr %q; want 0 and a warning", exit, log)
	}
	if !strings.Contains(out, "- alert:") || strings.Contains(out, "keep_firing_for") {
		t.Error("the rules are not portable")
	}
}

func TestInvalidThresholds(t *testing.T) {
	for flag, want := range map[string]string{
		"--used=50":           "kafka-retention-exporter: used: \"50\" is not a share from 0 to 1; want a fraction such as 0.6 or a percentage such as 60%\n",
		"--page=48h":          "kafka-retention-exporter: warn: 24h0m0s is less than page, 48h0m0s\n",
		"--overrides=nowhere": "kafka-retention-exporter: read overrides: open nowhere: no such file or directory\n",
	} {
		if exit, out, log := runCLI(t, rulesCommand, flag); exit != 1 || log != want || out != "" {
			t.Errorf("%s: exit code %d, %q, and %d bytes of rules", flag, exit, log, len(out))
		}
	}
}

func TestAlertsLinkToTheExternalURL(t *testing.T) {
	for args, want := range map[string]string{
		"--web.external-url=/kre":                                                "http://localhost:10059/runbooks/",
		"--web.external-url=https://ops.example/kre/":                            "https://ops.example/kre/runbooks/",
		"--web.external-url=https://ops.example --runbooks=https://wiki.example": "https://wiki.example/",
	} {
		var out strings.Builder
		code := Run(t.Context(), strings.Fields("rules "+args), func(string) (string, bool) { return "", false }, &out, t.Output())
		if code != 0 || !strings.Contains(out.String(), want+"KafkaRetentionRecordsLost.md") {
			t.Errorf("%s: exit code %d, want links to %s", args, code, want)
		}
	}
}
