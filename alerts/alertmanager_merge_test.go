package alerts_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sharedConfig has the shape of kube-prometheus' Alertmanager file: one route takes every critical alert, and
// inhibition compares only the namespace and the name of an alert.
const sharedConfig = `
route:
  receiver: rest
  group_by: [namespace]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    - {receiver: heartbeat, matchers: [alertname = Watchdog]}
    - {receiver: "null", matchers: [alertname = InfoInhibitor]}
    - {receiver: urgent, matchers: [severity = critical]}
inhibit_rules:
  - {source_matchers: [severity = critical], target_matchers: [severity =~ warning|info], equal: [namespace, alertname]}
  - {source_matchers: [severity = warning], target_matchers: [severity = info], equal: [namespace, alertname]}
  - {source_matchers: [alertname = InfoInhibitor], target_matchers: [severity = info], equal: [namespace]}
receivers: [{name: rest}, {name: heartbeat}, {name: urgent}, {name: "null"}]
`

// alertmanagerFile holds the parts of a configuration that a merge changes.
type alertmanagerFile struct {
	Templates []string
	Route     struct {
		Routes []any
		Rest   map[string]any `yaml:",inline"`
	}
	InhibitRules []struct {
		TargetMatchers []string       `yaml:"target_matchers"`
		Rest           map[string]any `yaml:",inline"`
	} `yaml:"inhibit_rules"`
	Receivers []any
}

// mergedAsTheManualSays returns sharedConfig with the example, whose receivers are on port.
func mergedAsTheManualSays(t *testing.T, port string) []byte {
	t.Helper()
	matcher := regexp.MustCompile("`(alertname !~ [^`]+)`").FindSubmatch(read(t, "../docs/guide/first-day.md"))
	if matcher == nil {
		t.Fatal("the manual has no matcher for other inhibit rules")
	}
	var file, example alertmanagerFile
	unmarshal(t, []byte(sharedConfig), &file)
	unmarshal(t, []byte(shortenedExample(t, port)), &example)
	file.Route.Routes = slices.Concat(example.Route.Routes, file.Route.Routes)
	for i, inhibition := range file.InhibitRules {
		file.InhibitRules[i].TargetMatchers = append(inhibition.TargetMatchers, string(matcher[1]))
	}
	file.InhibitRules = append(file.InhibitRules, example.InhibitRules...)
	file.Receivers = append(file.Receivers, example.Receivers...)
	file.Templates = example.Templates
	return marshal(t, file)
}

func TestTheExampleMergesIntoAFileLikeThatOfKubePrometheus(t *testing.T) {
	amtool := requireTool(t, "amtool", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	config := mergedAsTheManualSays(t, box.port())
	am := startAlertmanagerWith(t, string(config))
	for _, c := range []struct {
		name, severity, group string
		muted                 bool
	}{
		{"KafkaRetentionLossPredicted", "critical", "paged", false},
		{"KafkaRetentionHalfUsed", "warning", "paged", true},
		{"KafkaRetentionLossPredicted", "warning", "warned", false},
		{"KafkaRetentionLossPredicted", "info", "noted", false},
		{"InfoInhibitor", "none", "other", false},
		{"SomethingElse", "critical", "other", false},
		{"SomethingElse", "warning", "other", true},
	} {
		am.expect(map[string]string{"alertname": c.name, "severity": c.severity, "consumergroup": c.group, "namespace": "kafka"}, c.muted)
	}
	am.postAll()
	am.awaitInhibition()
	box.await(t, "/page", "paged")
	box.await(t, "/chat", "warned")
	box.await(t, "/digest", "noted")

	merged := "--config.file=" + write(t, t.TempDir(), "merged.yml", config)
	guideCommand := regexp.MustCompile(`(?m)^amtool config routes test \S+ (.+)$`).FindSubmatch(read(t, "../docs/guide/first-day.md"))
	if guideCommand == nil {
		t.Fatal("the guide has no command that tests a route")
	}
	for labels, receiver := range map[string]string{
		string(guideCommand[1]): "payments-pager",
		"alertname=KafkaRetentionHalfUsed severity=warning consumergroup=billing owner=payments": "payments-chat",
		"alertname=KafkaRetentionExporterDown severity=critical":                                 "pager",
		"alertname=SomethingElse severity=critical":                                              "urgent",
		"alertname=SomethingElse severity=warning":                                               "rest",
		"alertname=Watchdog": "heartbeat",
	} {
		run(t, amtool, append([]string{"config", "routes", "test", merged, "--verify.receivers=" + receiver}, strings.Fields(labels)...)...)
	}
}

// The runbook's silence must take every alert of the cluster that is gone, and no other.
func TestOneSilenceCoversAClusterThatIsGone(t *testing.T) {
	requireTool(t, "amtool", "prometheus-alertmanager")
	t.Parallel()
	am := startAlertmanager(t, newMailbox(t).port())
	for _, cluster := range []string{"gone", "stays"} {
		for _, name := range []string{"KafkaRetentionExporterDown", "KafkaRetentionLossPredicted", "SomethingElse"} {
			labels := map[string]string{"alertname": name, "job": "kre", "kafka_cluster": cluster}
			am.expect(labels, cluster == "gone" && name != "SomethingElse")
		}
	}
	am.postAll()
	command := regexp.MustCompile(`(?ms)^\$ (amtool silence add .*?[^\\])$`).FindSubmatch(read(t, "runbooks/KafkaRetentionExporterDown.md"))
	if command == nil {
		t.Fatal("the runbook has no silence")
	}
	variables := "ALERTMANAGER=" + am.base + " JOB=kre CLUSTER=gone\n"
	shell{dir: t.TempDir()}.run(t, variables+string(command[1]))
	am.awaitInhibition()
}
