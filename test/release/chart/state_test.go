package chart

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
)

const stateFile = "/var/lib/kafka-retention-exporter/state"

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

func TestStateIsOnAClaimByDefault(t *testing.T) {
	o := rendered(t, nil)
	if len(o.claims) != 1 || claimOf(o.deployments[0]) != o.claims[0].Name {
		t.Fatalf("the pod has no claim: %q", o.workloads())
	}
	if annotations := o.claims[0].Annotations; annotations["helm.sh/resource-policy"] != "keep" {
		t.Errorf("Helm may delete the claim: %v", annotations)
	}
}

func TestStateFile(t *testing.T) {
	for values, want := range map[string]string{
		"{}":                                 stateFile,
		"{port: 9308}":                       stateFile,
		"{state: {claim: {enabled: false}}}": stateFile,
		"{state: {enabled: false}}":          "none",
		"{state: {enabled: false}, config: {state.file: /own/state}}": "/own/state",
	} {
		text, config := renderedFrom(t, "defaults: "+values).config(t, "main")
		if !slices.Equal(valuesOf(config, "state.file"), []any{want}) {
			t.Errorf("%s: want the state file %s in\n%s", values, want, text)
		}
	}
}

func TestDisabledStateNeedsNoVolume(t *testing.T) {
	o := renderedFrom(t, "defaults: {replicas: 2, state: {enabled: false}}")
	if len(o.claims) > 0 || len(o.deployments) != 1 || len(o.deployments[0].Spec.Template.Spec.Volumes) != 1 {
		t.Errorf("want one Deployment with only its configuration: %q", o.workloads())
	}
}

func TestRecommendedValuesOnlyAddTheOperatorsObjects(t *testing.T) {
	want := inline(t, "{serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}}")
	if got := values(t, recommended).AsMap(); !reflect.DeepEqual(got, want) {
		t.Errorf("the values are %v, want %v", got, want)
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
			o := renderedFrom(t, c.values)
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
	wantDistinctNames(t, renderedFrom(t, clusters))
}

func TestSecondReplicaLeavesTheFirstAlone(t *testing.T) {
	one, two := renderedFrom(t, "{}"), renderedFrom(t, "defaults: {replicas: 2}")
	if !reflect.DeepEqual(one.deployments[0], two.deployments[0]) || !reflect.DeepEqual(one.claims[0], two.claims[0]) {
		t.Error("the first Deployment or its claim changes")
	}
}

func TestReplicasPreferDifferentNodes(t *testing.T) {
	all := renderedFrom(t, "defaults: {replicas: 2}").deployments
	term := all[1].Spec.Template.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution[0].PodAffinityTerm
	if term.TopologyKey != "kubernetes.io/hostname" || !selects(term.LabelSelector.MatchLabels, all[0].Spec.Template.Labels) {
		t.Errorf("the second replica avoids %+v", term)
	}
	all = renderedFrom(t, "defaults: {replicas: 2, affinity: {nodeAffinity: {}}}").deployments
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

func TestTheMetricsOfKafkaExporterGetTheLabelsOfStrimzi(t *testing.T) {
	for values, want := range map[string]string{"{}": " ", "{namespace: kafka}": "kafka main", "{namespace: kafka, cluster: mine}": "kafka mine"} {
		o := renderedFrom(t, "serviceMonitor: {enabled: true, kafkaExporter: {enabled: true, strimzi: "+values+"}}")
		labels := map[string]string{}
		for _, relabeling := range o.monitors[0].Spec.Endpoints[1].RelabelConfigs {
			labels[relabeling.TargetLabel] = *relabeling.Replacement
		}
		if got := labels["namespace"] + " " + labels["strimzi_io_cluster"]; got != want {
			t.Errorf("%s: the labels are %q, want %q", values, got, want)
		}
	}
}
