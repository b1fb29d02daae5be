package chart

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	helm "helm.sh/helm/v3/pkg/chart"
	"k8s.io/apimachinery/pkg/api/validate/content"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

const allKinds = "serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}"

// names returns KIND/NAME for every object, and checks names and labels as the API server does.
func (o objects) names(t *testing.T) (names []string) {
	t.Helper()
	check := func(kind string, m meta.ObjectMeta, valid func(string) []string) {
		names = append(names, kind+"/"+m.Name)
		faults := valid(m.Name)
		for _, value := range m.Labels {
			faults = append(faults, content.IsLabelValue(value)...)
		}
		if len(faults) > 0 {
			t.Errorf("%s %s with labels %v: %v", kind, m.Name, m.Labels, faults)
		}
	}
	for _, x := range o.accounts {
		check("ServiceAccount", x.ObjectMeta, validation.IsDNS1123Subdomain)
	}
	for _, x := range o.rules {
		check("PrometheusRule", x.ObjectMeta, validation.IsDNS1123Subdomain)
	}
	for i := range o.deployments {
		check("Deployment", o.deployments[i].ObjectMeta, validation.IsDNS1123Subdomain)
		check("ConfigMap", o.configs[i].ObjectMeta, validation.IsDNS1123Subdomain)
		check("PersistentVolumeClaim", o.claims[i].ObjectMeta, validation.IsDNS1123Subdomain)
		check("ServiceMonitor", o.monitors[i].ObjectMeta, validation.IsDNS1123Subdomain)
		check("Service", o.services[i].ObjectMeta, validation.IsDNS1035Label)
	}
	return names
}

func clusterNamed(name string) string {
	return fmt.Sprintf("clusters: [{name: %q, config: {kafka.brokers: b}}]", name)
}

// TestNamesOfInstalledReleasesStay has the names that the chart of df1c88b gives.
func TestNamesOfInstalledReleasesStay(t *testing.T) {
	for _, c := range []struct{ release, override, prefix string }{
		{"kre", "", "kre"},
		{"kafka-retention-exporter-prod", "", "kafka-retention-export"},
		{"abcdefghijklmnopqrstu-v", "", "abcdefghijklmnopqrstu"},
		{"kre", "kafka-retention-exporter-prod", "kafka-retention-export"},
	} {
		o := renderedRelease(t, load(t), c.release, "monitoring", inline(t, fmt.Sprintf("{%s, fullnameOverride: %q}", allKinds, c.override)))
		want := []string{"ServiceAccount/" + c.prefix, "PrometheusRule/" + c.prefix}
		for _, kind := range []string{"Deployment", "ConfigMap", "PersistentVolumeClaim", "ServiceMonitor", "Service"} {
			want = append(want, kind+"/"+c.prefix+"-main")
		}
		if got := o.names(t); !slices.Equal(got, want) {
			t.Errorf("%+v: names %v", c, got)
		}
	}
}

func TestUniqueNamesDoNotCollide(t *testing.T) {
	long := strings.Repeat("a", 52)
	seen := map[string]bool{}
	for _, c := range []struct{ release, alias, cluster string }{
		{"kafka-retention-exporter-prod", "kre", "main"}, {"kafka-retention-exporter-test", "kre", "main"},
		{long + "1", "kre", long[:40]}, {long + "2", "kre", long[:40]},
		{"a-b", "kre", "c"}, {"a", "kre", "b-c"}, {"a.b", "kre", "c"}, {"a", "otherAlias", "b-c"},
	} {
		chart := load(t)
		chart.Metadata.Name = c.alias
		for _, name := range renderedRelease(t, chart, c.release, "monitoring", inline(t, "{uniqueNames: true, "+allKinds+", "+clusterNamed(c.cluster)+"}")).names(t) {
			if seen[name] || strings.HasSuffix(name, "/"+c.release) {
				t.Errorf("%+v: %s is taken", c, name)
			}
			seen[name] = true
		}
	}
}

func TestAnyReleaseGetsValidNames(t *testing.T) {
	for _, release := range []string{"1st", "kre.prod", "abcdefghijklmnopqrstu.v", "abcdefghijklmnopqrst--v", strings.Repeat("a", 53)} {
		renderedRelease(t, load(t), release, "monitoring", inline(t, "{"+allKinds+", "+clusterNamed(strings.Repeat("c", 40))+"}")).names(t)
	}
	for _, override := range []string{"My_Exporter", "a: b", "-", strings.Repeat("a", 70)} {
		rendered(t, inline(t, fmt.Sprintf("{%s, nameOverride: %q, fullnameOverride: %[2]q}", allKinds, override))).names(t)
	}
	chart := load(t)
	chart.Metadata.Version, chart.Metadata.AppVersion = "0.1.0+abc", "0.1.0+abc" // as Flux packages it
	renderedRelease(t, chart, "kre", "monitoring", inline(t, "{"+allKinds+"}")).names(t)
}

func TestStringsThatLookLikeOtherTypesStayStrings(t *testing.T) {
	for _, text := range []string{"01", "123", "1e3", "0x1f", "true", "no", "y", "null", "2026-01-01"} {
		v := inline(t, strings.ReplaceAll(`{nameOverride: X, serviceAccount: {name: X}, serviceMonitor: {enabled: true}, prometheusRule: {enabled: true},
			clusters: [{name: X, config: {kafka.brokers: b, cluster.group: X}, priorityClassName: X, secrets: [{name: X, mountPath: "/a: #b"}],
			state: {claim: {storageClass: X, size: "1000000000"}}},
			{name: b, config: {kafka.brokers: b}, state: {claim: {existing: X}}}]}`, "X", `"`+text+`"`))
		o := renderedRelease(t, load(t), text, text, v)
		d := o.deployments[0]
		pod, selector := d.Spec.Template.Spec, d.Spec.Selector.MatchLabels
		_, config := o.config(t, text)
		got := []string{
			d.Namespace, d.Labels["kafka_cluster"], selector["kafka_cluster"], selector["app.kubernetes.io/name"], selector["app.kubernetes.io/instance"],
			o.accounts[0].Name, o.rules[0].Name, pod.ServiceAccountName, pod.PriorityClassName, pod.Volumes[2].Secret.SecretName,
			*o.claims[0].Spec.StorageClassName, o.deployments[1].Spec.Template.Spec.Volumes[1].PersistentVolumeClaim.ClaimName,
			*o.monitors[0].Spec.Endpoints[0].RelabelConfigs[0].Replacement, fmt.Sprint(valuesOf(config, "cluster.group")...),
		}
		if slices.ContainsFunc(got, func(s string) bool { return s != text }) || pod.Containers[0].VolumeMounts[2].MountPath != "/a: #b" {
			t.Errorf("%s became %q; mounts %+v", text, got, pod.Containers[0].VolumeMounts)
		}
	}
}

func TestExporterURLMayHoldAnyCharacter(t *testing.T) {
	const url = `https://ops.example/{{ index $labels "kafka_cluster" }}/it's: #a\b`
	o := rendered(t, map[string]any{"prometheusRule": map[string]any{"enabled": true, "exporterUrl": url}})
	if text := lossDescription(t, o.rules[0].Spec.Groups); !strings.Contains(text, url+"/group") {
		t.Errorf("description %q", text)
	}
}

func TestEverySecretGetsItsOwnVolume(t *testing.T) {
	long := strings.Repeat("a", 100)
	secrets := []string{"user", "user", "user", "kafka.example.com-tls", "kafka-example-com-tls", long + "1", long + "2", "own"}
	var mounts []string
	for i, name := range secrets {
		mounts = append(mounts, fmt.Sprintf("{name: %s, mountPath: /%d}", name, i))
	}
	pod := renderedFrom(t, "defaults: {volumes: [{name: config}, {name: state}, {name: secret-own}], secrets: ["+strings.Join(mounts, ", ")+"]}").deployments[0].Spec.Template.Spec
	seen := map[string]bool{}
	for _, v := range pod.Volumes {
		if seen[v.Name] || len(validation.IsDNS1123Label(v.Name)) > 0 {
			t.Errorf("the volume name %s is invalid or repeated", v.Name)
		}
		seen[v.Name] = true
	}
	for i, mount := range pod.Containers[0].VolumeMounts {
		if v := pod.Volumes[i]; mount.Name != v.Name || i >= 2 && v.Secret.SecretName != secrets[i-2] {
			t.Errorf("mount %+v of volume %+v", mount, v)
		}
	}
	if name := pod.Volumes[2].Name; name != "secret-user" {
		t.Errorf("volumeMounts can no longer refer to secret-user: it is %s", name)
	}
}

// TestOwnKeysMayRepeatTheCharts also relies on decode, which refuses a repeated key.
func TestOwnKeysMayRepeatTheCharts(t *testing.T) {
	o := renderedFrom(t, `{labels: {app.kubernetes.io/name: parent, app.kubernetes.io/version: "2", kafka_cluster: other, team: a},
		defaults: {podLabels: {app.kubernetes.io/instance: other}, podAnnotations: {checksum/config: own}},
		prometheusRule: {enabled: true, labels: {team: b}},
		serviceMonitor: {enabled: true, labels: {team: b}, endpoint: {path: /own, interval: 1m, relabelings: [{targetLabel: a}]}}}`)
	d, monitor := o.deployments[0], o.monitors[0]
	if !selects(d.Spec.Selector.MatchLabels, d.Spec.Template.Labels) || !selects(monitor.Spec.Selector.MatchLabels, o.services[0].Labels) {
		t.Errorf("pod labels %v, Service labels %v", d.Spec.Template.Labels, o.services[0].Labels)
	}
	if d.Labels["app.kubernetes.io/version"] != "2" || d.Labels["team"] != "a" || monitor.Labels["team"] != "b" || o.rules[0].Labels["team"] != "b" {
		t.Errorf("labels %v, %v, %v", d.Labels, monitor.Labels, o.rules[0].Labels)
	}
	if e := monitor.Spec.Endpoints[0]; e.Path != "/own" || e.Interval != "1m" || len(e.RelabelConfigs) != 2 || e.RelabelConfigs[0].TargetLabel != "kafka_cluster" {
		t.Errorf("endpoint %+v", e)
	}
}

// TestParentsTemplatesDoNotReplaceOurs has a parent named exporter, with the helpers of helm create.
func TestParentsTemplatesDoNotReplaceOurs(t *testing.T) {
	parent := &helm.Chart{Metadata: &helm.Metadata{APIVersion: "v2", Name: "exporter", Version: "1.0.0"}}
	for _, name := range []string{"name", "fullname", "labels"} {
		parent.Templates = append(parent.Templates, &helm.File{Name: "templates/_" + name + ".tpl", Data: []byte(`{{ define "exporter.` + name + `" }}parent{{ end }}`)})
	}
	parent.AddDependency(load(t))
	d := renderedRelease(t, parent, "kre", "monitoring", nil).deployments[0]
	if d.Name != "kre-main" || d.Labels["app.kubernetes.io/name"] != "kafka-retention-exporter" {
		t.Errorf("%s with labels %v", d.Name, d.Labels)
	}
}
