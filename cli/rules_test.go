package cli

import (
	"os"
	"strings"
	"testing"
)

func TestHelpShowsTheExporterWithTheFlagsOfTheReadme(t *testing.T) {
	readme, err := os.ReadFile(repoRoot + "README.md")
	must(t, err)
	command := program + " " + examples[serveCommand][0] + "\n"
	if _, help, _ := runCLI(t, "--help"); !strings.Contains(help, command) || !strings.Contains(string(readme), command) {
		t.Errorf("the help and the README do not both have %q", command)
	}
}

func TestAlertsLinkToTheExternalURL(t *testing.T) {
	for args, want := range map[string]string{
		"--web.external-url=/kre":                                                `"http://localhost:10059" }}/runbooks/`, // The rules look up the address.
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

func TestOnlyRulesTakeATemplateAsTheirURL(t *testing.T) {
	for _, url := range []string{"https://{{ $labels.kafka_cluster }}.example", "https://ops.example/{{$labels.kafka_cluster}}"} {
		exit, out, log := runCLI(t, rulesCommand, "--web.external-url="+url+"/")
		if exit != 0 || log != "" || !strings.Contains(out, url+"/group?name=") || !strings.Contains(out, url+"/runbooks/") {
			t.Errorf("%s: exit code %d, %s", url, exit, log)
		}
		if exit, _, log := runCLI(t, "--config.check", "--web.external-url="+url); exit != 1 || !strings.Contains(log, "only the command rules") {
			t.Errorf("the exporter with %s: exit code %d, %s", url, exit, log)
		}
	}
}

func TestRulesMatchTheShippedFiles(t *testing.T) {
	for args, file := range map[string]string{
		"rules": "alerts/rules.yml", "rules --format=kubernetes": "alerts/prometheusrule.yml", "rules --compact": "alerts/compact.rules.yml",
	} {
		want, err := os.ReadFile(repoRoot + file)
		must(t, err)
		if exit, out, log := runCLI(t, strings.Fields(args)...); exit != 0 || log != "" || out != string(want) {
			t.Errorf("%s: exit code %d, stderr %q; want 0 and the content of %s", args, exit, log, file)
		}
	}
}

func TestRulesTakeTheirFormFromFlags(t *testing.T) {
	exit, out, log := runCLI(t, rulesCommand, "--portable", "--scale=0.2", "--web.external-url=https://ops.example/kre/", "--runbooks=https://wiki.example")
	if exit != 0 {
		t.Fatal(log)
	}
	for text, want := range map[string]bool{"https://ops.example/kre/group?name=": true, "for: 3m\n": true, "localhost": false, "keep_firing_for:": false} {
		if strings.Contains(out, text) != want {
			t.Errorf("the rules have %q: %t, want %t", text, !want, want)
		}
	}
}

func TestAThresholdOfRulesIsSentToTheExporter(t *testing.T) {
	for flag, value := range map[string]string{"warn": "24h", "page": "1h", "used": "0.5", "overrides": "nowhere"} {
		for _, args := range []string{"--" + flag + "=" + value, "--compact --" + flag + " " + value} {
			exit, out, log := runCLI(t, strings.Fields("rules "+args)...)
			if exit != 1 || out != "" || !strings.Contains(log, "start the exporter with --alerts."+flag) {
				t.Errorf("%s: exit code %d, %q, and %d bytes of rules", args, exit, log, len(out))
			}
		}
	}
}
