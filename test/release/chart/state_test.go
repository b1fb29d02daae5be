package chart

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"
	apps "k8s.io/api/apps/v1"
)

// recommendedWith returns the recommended values, followed by a user's own.
func recommendedWith(t *testing.T, own string) map[string]any {
	t.Helper()
	return chartutil.MergeTables(inline(t, own), values(t, recommended))
}

// claimOf returns the claim that a Deployment mounts, or "" if there is none.
func claimOf(d apps.Deployment) string {
	for _, v := range d.Spec.Template.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// workloads describes each Deployment and claim.
func (o objects) workloads() (all []string) {
	for _, d := range o.deployments {
		all = append(all, fmt.Sprintf("Deployment %s: %d of %v, %s, claim %q", d.Name, *d.Spec.Replicas, d.Spec.Selector.MatchLabels, d.Spec.Strategy.Type, claimOf(d)))
	}
	for _, c := range o.claims {
		all = append(all, fmt.Sprintf("claim %s: %s", c.Name, &c.Spec))
	}
	return all
}

func TestRecommendedValues(t *testing.T) {
	o := rendered(t, values(t, recommended))
	if len(o.claims) != 1 || claimOf(o.deployments[0]) != o.claims[0].Name {
		t.Errorf("the pod has no claim: %q", o.workloads())
	}
	if text, config := o.config(t, "main"); !slices.Equal(valuesOf(config, "metrics.detail"), []any{"summary"}) {
		t.Errorf("no summary in\n%s", text)
	}
	compact := renderedFrom(t, "{serviceMonitor: {enabled: true}, prometheusRule: {enabled: true, compact: true}}")
	if !reflect.DeepEqual(o.rules, compact.rules) || len(o.monitors) != 1 {
		t.Errorf("%d ServiceMonitors, and rules that may not be the compact ones", len(o.monitors))
	}
}

func TestNotesSayWhatAMoveForgets(t *testing.T) {
	const mixed = "clusters: [{name: a, config: {kafka.brokers: b}}, {name: b, config: {kafka.brokers: b}, state: {claim: {enabled: false}}}]"
	for name, c := range map[string]struct {
		values   map[string]any
		clusters string // that the warning names
	}{
		"defaults":      {nil, "main"},
		"recommended":   {recommendedWith(t, "{}"), ""},
		"two replicas":  {recommendedWith(t, "defaults: {replicas: 2}"), ""},
		"no state file": {recommendedWith(t, "defaults: {state: {enabled: false}}"), "main"},
		"one of two":    {recommendedWith(t, mixed), "b"},
		"disabled":      {inline(t, "enabled: false"), ""},
	} {
		files, err := renderFiles(load(t), "kre", "monitoring", c.values)
		if err != nil {
			t.Fatal(err)
		}
		notes := files["kafka-retention-exporter/templates/NOTES.txt"]
		for _, part := range []string{"no state claim: " + c.clusters + ".", "25 minutes", "abandoned", "loss records", "values-recommended.yaml"} {
			if want := c.clusters != ""; strings.Contains(notes, part) != want {
				t.Errorf("%s: want %q = %t in\n%s", name, part, want, notes)
			}
		}
	}
}

func TestEachReplicaHasItsOwnClaim(t *testing.T) {
	for name, c := range map[string]struct {
		values             string
		replicas, existing int
	}{
		"two":               {"defaults: {replicas: 2}", 2, 0},
		"shards":            {"defaults: {replicas: 3, config: {cluster.group: g}}", 3, 0},
		"protect":           {"defaults: {replicas: 2, protect: {enabled: true, policy: {" + rules + "}}}", 2, 0},
		"an existing claim": {"defaults: {replicas: 2, state: {claim: {existing: own}}}", 2, 1},
		"long names":        {"{uniqueNames: true, fullnameOverride: " + strings.Repeat("a", 70) + ", defaults: {replicas: 3}}", 3, 0},
	} {
		t.Run(name, func(t *testing.T) {
			o := rendered(t, recommendedWith(t, c.values))
			if len(o.deployments) != c.replicas || len(o.claims) != c.replicas-c.existing || len(o.services) != 1 {
				t.Fatalf("%d Services for %q", len(o.services), o.workloads())
			}
			wantDistinctNames(t, o)
			first := o.deployments[0].Spec.Template.Spec
			for i, d := range o.deployments {
				pod := d.Spec.Template
				if *d.Spec.Replicas != 1 || d.Spec.Strategy.Type != apps.RecreateDeploymentStrategyType {
					t.Errorf("two pods of %s can run at once", d.Name)
				}
				if i >= c.existing && claimOf(d) != o.claims[i-c.existing].Name {
					t.Errorf("%s mounts %q", d.Name, claimOf(d))
				}
				if !selects(d.Spec.Selector.MatchLabels, pod.Labels) || !selects(o.services[0].Spec.Selector, pod.Labels) {
					t.Errorf("%s or the Service does not select %v", d.Name, pod.Labels)
				}
				if !reflect.DeepEqual(pod.Spec.Containers, first.Containers) || !reflect.DeepEqual(pod.Spec.Volumes[0], first.Volumes[0]) {
					t.Errorf("%s has other settings than the first replica", d.Name)
				}
			}
		})
	}
}

func wantDistinctNames(t *testing.T, o objects) {
	t.Helper()
	deployments, claims := map[string]bool{}, map[string]bool{}
	for _, d := range o.deployments {
		deployments[d.Name], claims[claimOf(d)] = true, true
	}
	if len(deployments) != len(o.deployments) || len(claims) != len(o.deployments) {
		t.Errorf("a name is repeated: %q", o.workloads())
	}
}

func TestReplicaDoesNotTakeTheNameOfACluster(t *testing.T) {
	const clusters = "clusters: [{name: a, replicas: 2, config: {kafka.brokers: b}}, {name: a-1, config: {kafka.brokers: b}}]"
	wantDistinctNames(t, rendered(t, recommendedWith(t, clusters)))
}

func TestSecondReplicaLeavesTheFirstAlone(t *testing.T) {
	one, two := rendered(t, recommendedWith(t, "{}")), rendered(t, recommendedWith(t, "defaults: {replicas: 2}"))
	if !reflect.DeepEqual(one.deployments[0], two.deployments[0]) || !reflect.DeepEqual(one.claims[0], two.claims[0]) {
		t.Error("the first Deployment or its claim changes")
	}
}

func TestReplicasPreferDifferentNodes(t *testing.T) {
	all := rendered(t, recommendedWith(t, "defaults: {replicas: 2}")).deployments
	term := all[1].Spec.Template.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution[0].PodAffinityTerm
	if term.TopologyKey != "kubernetes.io/hostname" || !selects(term.LabelSelector.MatchLabels, all[0].Spec.Template.Labels) {
		t.Errorf("the second replica avoids %+v", term)
	}
	all = rendered(t, recommendedWith(t, "defaults: {replicas: 2, affinity: {nodeAffinity: {}}}")).deployments
	if own := all[1].Spec.Template.Spec.Affinity; own.NodeAffinity == nil || own.PodAntiAffinity != nil {
		t.Errorf("the user's affinity became %+v", own)
	}
}

func TestTheMetricsOfKafkaExporterGetAJobOfTheirOwn(t *testing.T) {
	for values, wantJob := range map[string]string{"{enabled: true}": "kre-main-kafka-exporter", "{enabled: true, job: old}": "old"} {
		o := renderedFrom(t, `{defaults: {config: {web.route-prefix: /kre, web.telemetry-path: /own}},
			serviceMonitor: {enabled: true, relabelings: [{targetLabel: job, replacement: ours}], kafkaExporter: `+values+`}}`)
		var got []string
		for _, endpoint := range o.monitors[0].Spec.Endpoints {
			labels := map[string]string{}
			for _, relabeling := range endpoint.RelabelConfigs {
				labels[relabeling.TargetLabel] = *relabeling.Replacement
			}
			got = append(got, strings.Join([]string{endpoint.Port, endpoint.Path, labels["kafka_cluster"], labels["job"]}, " "))
		}
		if want := []string{"metrics /kre/own main ours", "metrics /kre/metrics/kafka_exporter main " + wantJob}; !slices.Equal(got, want) {
			t.Errorf("%s: the endpoints are %q, want %q", values, got, want)
		}
	}
}
