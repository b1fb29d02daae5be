package chart

import (
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	monitoring "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/lint"
	"helm.sh/helm/v3/pkg/lint/support"
	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestHelmLint(t *testing.T) {
	for name, v := range map[string]map[string]any{"defaults": nil, "recommended": values(t, recommended), "everything": values(t, everything)} {
		result := lint.All(folder, v, "monitoring", true)
		if len(result.Messages) == 0 {
			t.Errorf("%s: no lint messages, want at least the missing icon", name)
		}
		for _, m := range result.Messages {
			if m.Severity > support.InfoSev {
				t.Errorf("%s: %s: %v", name, m.Path, m.Err)
			}
		}
	}
}

func TestDefaultsNeedNoOperator(t *testing.T) {
	o := rendered(t, nil)
	have := []int{len(o.accounts), len(o.configs), len(o.claims), len(o.deployments), len(o.services), len(o.monitors), len(o.rules)}
	if want := []int{1, 1, 1, 1, 1, 0, 0}; !slices.Equal(have, want) {
		t.Errorf("object counts by kind are %v, want %v", have, want)
	}
}

// TestClustersAreIsolated follows each cluster's labels and ports from its monitor to its pod.
func TestClustersAreIsolated(t *testing.T) {
	o := rendered(t, values(t, everything))
	if len(o.deployments) != 2 || len(o.services) != 2 || len(o.monitors) != 2 || len(o.configs) != 2 || len(o.claims) != 1 || len(o.rules) != 1 {
		t.Fatalf("%d Deployments, %d Services, %d ServiceMonitors, %d ConfigMaps, %d claims, %d PrometheusRules",
			len(o.deployments), len(o.services), len(o.monitors), len(o.configs), len(o.claims), len(o.rules))
	}
	for i, name := range []string{"main", "second"} {
		pod, service, endpoint := o.deployments[i].Spec.Template, o.services[i], o.monitors[i].Spec.Endpoints[0]
		for j := range o.deployments {
			own := i == j
			for what, selected := range map[string]bool{
				"Deployment":     selects(o.deployments[j].Spec.Selector.MatchLabels, pod.Labels),
				"Service":        selects(o.services[j].Spec.Selector, pod.Labels),
				"ServiceMonitor": selects(o.monitors[j].Spec.Selector.MatchLabels, service.Labels),
			} {
				if selected != own {
					t.Errorf("%s %d selects objects of %s: %v", what, j, name, selected)
				}
			}
		}
		if service.Spec.Ports[0].TargetPort.String() != pod.Spec.Containers[0].Ports[0].Name || endpoint.Port != service.Spec.Ports[0].Name || endpoint.Path != "/own" {
			t.Errorf("%s: Service %+v, endpoint %+v", name, service.Spec.Ports, endpoint)
		}
		if r := endpoint.RelabelConfigs[0]; r.TargetLabel != "kafka_cluster" || *r.Replacement != name {
			t.Errorf("%s: relabeling %+v", name, r)
		}
		if got := pod.Spec.Volumes[0].ConfigMap.Name; got != o.configs[i].Name {
			t.Errorf("%s mounts %s", name, got)
		}
	}
}

func selects(selector, labels map[string]string) bool {
	for name, value := range selector {
		if labels[name] != value {
			return false
		}
	}
	return len(selector) > 0
}

// TestClusterWinsOverDefaults includes empty and false values.
func TestClusterWinsOverDefaults(t *testing.T) {
	o := rendered(t, values(t, everything))
	text, _ := o.config(t, "second")
	for _, line := range []string{"granularity: topic", "max-pairs: 1000000", "internal: true", `exclude: ""`, "include: ^orders"} {
		if !strings.Contains(text, line) {
			t.Errorf("no %s in\n%s", line, text)
		}
	}
	if r := o.deployments[1].Spec.Template.Spec.Containers[0].Resources; r.Limits.Memory().String() != "1Gi" || r.Requests.Memory().String() != "64Mi" {
		t.Errorf("resources %+v", r)
	}
	if first, _ := o.config(t, "main"); strings.Contains(first, "granularity: topic") {
		t.Errorf("one cluster has the other's settings:\n%s", first)
	}
}

func TestPodsAreConfined(t *testing.T) {
	for _, d := range rendered(t, values(t, everything)).deployments {
		pod := d.Spec.Template.Spec
		c := pod.Containers[0]
		if s := pod.SecurityContext; !*s.RunAsNonRoot || *s.RunAsUser != 65532 || *s.FSGroup != 65532 || s.SeccompProfile.Type != core.SeccompProfileTypeRuntimeDefault {
			t.Errorf("pod security context: %+v", s)
		}
		if s := c.SecurityContext; *s.AllowPrivilegeEscalation || !*s.ReadOnlyRootFilesystem || !slices.Equal(s.Capabilities.Drop, []core.Capability{"ALL"}) {
			t.Errorf("container security context: %+v", s)
		}
		if *pod.AutomountServiceAccountToken || len(c.Env) > 0 {
			t.Error("the pod has a service account token or environment variables")
		}
		volumes := map[string]bool{}
		for _, v := range pod.Volumes {
			volumes[v.Name] = true
		}
		for _, mount := range c.VolumeMounts {
			if !volumes[mount.Name] {
				t.Errorf("no volume %s", mount.Name)
			}
			if strings.HasPrefix(mount.Name, "secret-") && !mount.ReadOnly {
				t.Errorf("%s is writable", mount.Name)
			}
		}
		if claim := pod.Volumes[1].PersistentVolumeClaim; claim != nil && string(d.Spec.Strategy.Type) != "Recreate" {
			t.Error("a Deployment with a claim must use the Recreate strategy")
		}
	}
}

func renderedFrom(t *testing.T, text string) objects {
	t.Helper()
	v, err := chartutil.ReadValues([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return rendered(t, v)
}

func TestEnvironmentAndSecurityContextsAtEveryLevel(t *testing.T) {
	const settings = "env: [{name: GOGC, value: '80'}], envFrom: [{secretRef: {name: login}}], " +
		"podSecurityContext: {runAsUser: null, fsGroup: 7}, securityContext: {readOnlyRootFilesystem: false}"
	for _, text := range []string{"{" + settings + "}", "defaults: {" + settings + "}", "clusters: [{name: a, " + settings + "}]"} {
		pod := renderedFrom(t, text).deployments[0].Spec.Template.Spec
		if s := pod.SecurityContext; s.RunAsUser != nil || *s.FSGroup != 7 || !*s.RunAsNonRoot {
			t.Errorf("%s: pod security context %+v", text, s)
		}
		if c := pod.Containers[0]; len(c.Env) != 1 || len(c.EnvFrom) != 1 || *c.SecurityContext.ReadOnlyRootFilesystem || *c.SecurityContext.AllowPrivilegeEscalation {
			t.Errorf("%s: container %+v", text, c)
		}
	}
}

func TestDisabledChartInstallsNothing(t *testing.T) {
	v := values(t, everything)
	v["enabled"] = false
	if documents, err := render(load(t), v); err != nil || len(documents) > 0 {
		t.Errorf("rendered %q, %v", documents, err)
	}
}

func TestMonitorFollowsTheRoutePrefix(t *testing.T) {
	for config, want := range map[string]string{
		"web: {external-url: 'https://ops.example/kre/'}":                 "/kre/metrics",
		"web: {external-url: 'https://ops.example/kre', route-prefix: /}": "/metrics",
		"web.route-prefix: kre, web.telemetry-path: /own":                 "/kre/own",
		"web.external-url: 'ops.example:8443/kre'":                        "/kre/metrics",
		"web.external-url: ops.example":                                   "/metrics",
		"web: {external-url: /kre}, web.telemetry-path: /own":             "/kre/own",
	} {
		o := renderedFrom(t, "{serviceMonitor: {enabled: true}, defaults: {config: {"+config+"}}}")
		if got := o.monitors[0].Spec.Endpoints[0].Path; got != want {
			t.Errorf("%s: path %s, want %s", config, got, want)
		}
	}
}

// TestRulesAreTheShippedOnes checks the chart's copy of the rules, before and after rendering.
func TestRulesAreTheShippedOnes(t *testing.T) {
	shipped := read(t, "../../../alerts/prometheusrule.yml")
	if read(t, filepath.Join(folder, "files/prometheusrule.yml")) != shipped {
		t.Error("files/prometheusrule.yml is not alerts/prometheusrule.yml: go test ./alerts -update")
	}
	var want monitoring.PrometheusRule
	if err := yaml.UnmarshalStrict([]byte(shipped), &want); err != nil {
		t.Fatal(err)
	}
	got := renderedFrom(t, "prometheusRule: {enabled: true}").rules[0]
	a, err := yaml.Marshal(got.Spec)
	if err != nil {
		t.Fatal(err)
	}
	b, err := yaml.Marshal(want.Spec)
	if err != nil {
		t.Fatal(err)
	}
	if string(a) != string(b) || len(want.Spec.Groups) == 0 {
		t.Error("the rendered rules are not the shipped ones")
	}
}

func inline(t *testing.T, text string) (v map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &v); err != nil {
		t.Fatal(err)
	}
	return v
}

func TestRulesLinkToTheExporter(t *testing.T) {
	groups := renderedFrom(t, "prometheusRule: {enabled: true, exporterUrl: 'https://ops.example/{{ $labels.kafka_cluster }}/'}").rules[0].Spec.Groups
	if text := lossDescription(t, groups); !strings.Contains(text, "\nhttps://ops.example/{{ $labels.kafka_cluster }}/group?name=") {
		t.Errorf("description %q", text)
	}
}

func TestCompactLeavesOutOnlyTheFindings(t *testing.T) {
	rulesOf := func(values string) (all []monitoring.Rule) {
		for _, group := range renderedFrom(t, values).rules[0].Spec.Groups {
			all = append(all, group.Rules...)
		}
		return all
	}
	plain, compact := rulesOf("prometheusRule: {enabled: true}"), rulesOf("prometheusRule: {enabled: true, compact: true}")
	if len(plain) != len(compact)+1 {
		t.Fatalf("%d rules, and %d with compact, want one fewer", len(plain), len(compact))
	}
	others := slices.DeleteFunc(plain, func(r monitoring.Rule) bool { return r.Alert == "KafkaRetentionTopicFinding" })
	if !reflect.DeepEqual(others, compact) {
		t.Error("compact changes more than KafkaRetentionTopicFinding")
	}
}

func TestRuleGroupsFitMimir(t *testing.T) {
	for _, compact := range []string{"true", "false"} {
		groups := rendered(t, inline(t, "prometheusRule: {enabled: true, compact: "+compact+"}")).rules[0].Spec.Groups
		if len(groups) == 0 {
			t.Errorf("compact %s: no rule groups", compact)
		}
		for _, group := range groups {
			if len(group.Rules) > 20 {
				t.Errorf("compact %s: %s has %d rules, want at most 20", compact, group.Name, len(group.Rules))
			}
		}
	}
}

// lossDescription returns the message template of KafkaRetentionLossPredicted.
func lossDescription(t *testing.T, groups []monitoring.RuleGroup) string {
	t.Helper()
	for _, group := range groups {
		for _, rule := range group.Rules {
			if rule.Alert == "KafkaRetentionLossPredicted" {
				return rule.Annotations["description"]
			}
		}
	}
	t.Fatal("no rule KafkaRetentionLossPredicted")
	return ""
}

func TestChangedOverridesRestartNoPod(t *testing.T) {
	var checksums []string
	for _, page := range []string{"2h", "8h"} {
		o := rendered(t, inline(t, "defaults: {config: {alerts: {warn: 12h}}, overrides: [{group: a, page: "+page+"}]}"))
		files := o.configs[0].Data
		if !strings.Contains(files["config.yml"], "alerts:\n  overrides: /etc/kafka-retention-exporter/overrides.yml\n  warn: 12h\n") ||
			strings.TrimSpace(files["overrides.yml"]) != "overrides:\n- group: a\n  page: "+page {
			t.Errorf("files %q", files)
		}
		checksums = append(checksums, o.deployments[0].Spec.Template.Annotations["checksum/config"])
	}
	if checksums[0] != checksums[1] {
		t.Errorf("checksums %q", checksums)
	}
}

func TestInvalidValuesAreRejected(t *testing.T) {
	for _, c := range []struct{ name, values, want string }{
		{"misspelt value", "serviceMonitors: {enabled: true}", "serviceMonitors"},
		{"misspelt value of a cluster", "clusters: [{name: a, replica: 2, config: {kafka: {brokers: [b]}}}]", "replica"},
		{"two sources of overrides", "defaults: {config: {alerts: {overrides: /own.yml}}, overrides: [{group: a, page: 1h}]}", "both overrides"},
		{"protect without rules", "defaults: {protect: {enabled: true}}", "no protect.policy.rules"},
		{"misspelt key of the policy", "defaults: {protect: {policy: {dryRun: false}}}", "dryRun"},
		{"protect with sharding", "defaults: {config: {cluster.group: g}, protect: {enabled: true, policy: {" + rules + "}}}", "cannot be sharded"},
		{"no cluster", "clusters: []", "clusters"},
		{"cluster without a name", "clusters: [{config: {kafka: {brokers: [b]}}}]", "name"},
		{"invalid object name", "clusters: [{name: A_B, config: {kafka: {brokers: [b]}}}]", "pattern"},
		{"cluster without brokers", "clusters: [{name: a}]", "cluster a has no config.kafka.brokers"},
		{"duplicate name", "clusters: [{name: a, config: {kafka: {brokers: [b]}}}, {name: a, config: {kafka: {brokers: [c]}}}]", "two clusters are named a"},
		{"listen address instead of port", "defaults: {config: {web: {listen-address: ':1'}}}", "set port instead"},
		{"dotted listen address", "defaults: {config: {web.listen-address: ':1'}}", "set port instead"},
		{"dotted second source of overrides", "defaults: {config: {alerts.overrides: /own.yml}, overrides: [{group: a, page: 1h}]}", "both overrides"},
		{"two forms of a default", "defaults: {config: {metrics.detail: summary, metrics: {detail: standard}}}", "defaults.config sets metrics.detail twice"},
		{"dotted key beside the exporter's default", "defaults: {config: {poll.interval: 1m, poll: {interval: 30s}}}", "defaults.config sets poll.interval twice"},
		{"two forms in a cluster", "clusters: [{name: a, config: {kafka.brokers: b, metrics.detail: summary, metrics: {detail: full}}}]", "cluster a sets metrics.detail twice"},
	} {
		var v map[string]any
		if err := yaml.Unmarshal([]byte(c.values), &v); err != nil {
			t.Fatal(err)
		}
		if _, err := render(load(t), v); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q in it", c.name, err, c.want)
		}
	}
}

func TestImageIsTheAppVersionUnlessTheValuesNameOne(t *testing.T) {
	digest := "sha256:" + strings.Repeat("a", 64)
	for values, want := range map[string]string{
		"{}":                              ":" + load(t).Metadata.AppVersion,
		"image: {tag: own}":               ":own",
		"image: {digest: " + digest + "}": "@" + digest,
	} {
		if image := renderedFrom(t, values).deployments[0].Spec.Template.Spec.Containers[0].Image; !strings.HasSuffix(image, want) {
			t.Errorf("%s: the image is %s, want %s at its end", values, image, want)
		}
	}
}

// TestVersionsAgree compares the versions in the chart and the manifests with the changelog's top section.
func TestVersionsAgree(t *testing.T) {
	top := regexp.MustCompile(`(?m)^## (\d+\.\d+\.\d+)`).FindStringSubmatch(read(t, changelog))
	if top == nil {
		t.Fatal("no version in CHANGELOG.md")
	}
	chart := load(t).Metadata
	if chart.Version != top[1] || chart.AppVersion != top[1] {
		t.Errorf("the chart has the version %s and the appVersion %s, want %s", chart.Version, chart.AppVersion, top[1])
	}
	image := "kafka-retention-exporter:" + top[1]
	for _, manifest := range []string{"deployment.yml", "sharded.yml", "sidecar.yml", "strimzi/deployment.yml"} {
		if !strings.Contains(read(t, "../../../examples/kubernetes/"+manifest), image) {
			t.Errorf("%s does not use image %s", manifest, image)
		}
	}
}
