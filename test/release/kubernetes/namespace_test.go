package kubernetes

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
)

// namespace belongs to one test and enforces the Pod Security level "restricted".
type namespace struct {
	*server
	t    *testing.T
	name string
}

func (s *server) namespace(t *testing.T) namespace {
	n := namespace{s, t, "test-" + strings.ToLower(rand.Text())}
	n.apply(fmt.Sprintf(`---
{apiVersion: v1, kind: Namespace, metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: restricted}}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}`, n.name)) // a controller would create this account
	return n
}

func (n namespace) kubectl(stdin []byte, args ...string) *exec.Cmd {
	cmd := n.command("kubectl", append(args, "--namespace="+n.name)...)
	cmd.Stdin = bytes.NewReader(stdin)
	return cmd
}

func (n namespace) apply(manifest string) {
	n.t.Helper()
	output(n.t, n.kubectl([]byte(manifest), "apply", "--validate=strict", "--warnings-as-errors", "-f", "-"))
}

// helm runs install or upgrade with values in YAML, which win over a values file in flags. It returns what Helm prints.
func (n namespace) helm(verb, release, chart, values string, flags ...string) string {
	n.t.Helper()
	cmd := n.command("helm", slices.Concat([]string{verb, release, chart, "--namespace=" + n.name}, flags, []string{"--values=-"})...)
	cmd.Stdin = strings.NewReader(values)
	return string(output(n.t, cmd))
}

func (n namespace) addSecret(name string, files map[string]string) {
	n.t.Helper()
	text, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "Secret", "metadata": map[string]string{"name": name}, "stringData": files})
	harness.Must(n.t, err)
	n.apply(string(text))
}

// object has the fields that the tests read, of all kinds.
type object struct {
	Kind     string
	Metadata struct {
		Name, UID, DeletionTimestamp string
		Annotations                  map[string]string
	}
	Data map[string]string
	Spec struct {
		Selector             json.RawMessage
		Template             json.RawMessage
		VolumeClaimTemplates json.RawMessage
	}
}

// objects returns the namespace's content by KIND/NAME.
func (n namespace) objects() map[string]object {
	n.t.Helper()
	const kinds = "deployments,statefulsets,services,configmaps,secrets,serviceaccounts,persistentvolumeclaims,servicemonitors,podmonitors,prometheusrules"
	var list struct{ Items []object }
	harness.Must(n.t, json.Unmarshal(output(n.t, n.kubectl(nil, "get", kinds, "--output=json")), &list))
	all := map[string]object{}
	for _, o := range list.Items {
		if o.Metadata.DeletionTimestamp == "" { // no controller removes a deleted claim's finalizer
			all[o.Kind+"/"+o.Metadata.Name] = o
		}
	}
	return all
}

// checkPods expects that many workloads. Each one's pod must be admitted, and its exporter must accept
// its arguments, variables and files.
func (n namespace) checkPods(want int) {
	n.t.Helper()
	all, found := n.objects(), 0
	for _, o := range all {
		if o.Spec.Template == nil {
			continue
		}
		found++
		output(n.t, n.admission(o))
		output(n.t, localPod(n.t, o, all).exporter(n.exporter, "--config.check"))
	}
	if found != want {
		n.t.Errorf("%d workloads, want %d: %v", found, want, slices.Sorted(maps.Keys(all)))
	}
}

// admission returns the command that submits the pod which a controller would create.
func (n namespace) admission(workload object) *exec.Cmd {
	var pod struct {
		APIVersion string         `json:"apiVersion"`
		Kind       string         `json:"kind"`
		Metadata   map[string]any `json:"metadata"`
		Spec       map[string]any `json:"spec"`
	}
	harness.Must(n.t, json.Unmarshal(workload.Spec.Template, &pod))
	pod.APIVersion, pod.Kind, pod.Metadata["generateName"] = "v1", "Pod", workload.Metadata.Name+"-"
	volumes, _ := pod.Spec["volumes"].([]any)
	for _, name := range claimTemplates(n.t, workload) {
		volumes = append(volumes, map[string]any{"name": name, "persistentVolumeClaim": map[string]string{"claimName": name}})
	}
	pod.Spec["volumes"] = volumes
	text, err := json.Marshal(pod)
	harness.Must(n.t, err)
	return n.kubectl(text, "create", "--dry-run=server", "--validate=strict", "-f", "-")
}

func claimTemplates(t *testing.T, workload object) (names []string) {
	if workload.Spec.VolumeClaimTemplates == nil {
		return nil
	}
	var claims []object
	harness.Must(t, json.Unmarshal(workload.Spec.VolumeClaimTemplates, &claims))
	for _, claim := range claims {
		names = append(names, claim.Metadata.Name)
	}
	return names
}

// checkUpgrade runs upgrade, which must replace no object, change no selector, and leave every claim
// and state file where it is. A pod may gain a claim.
func (n namespace) checkUpgrade(workloads int, upgrade func()) {
	n.t.Helper()
	before := n.objects()
	upgrade()
	after := n.objects()
	for name, old := range before {
		now := after[name]
		switch {
		case now.Metadata.UID != old.Metadata.UID:
			n.t.Errorf("%s was renamed or replaced", name)
		case !bytes.Equal(now.Spec.Selector, old.Spec.Selector):
			n.t.Errorf("%s: the selector %s became %s", name, old.Spec.Selector, now.Spec.Selector)
		case !bytes.Equal(now.Spec.VolumeClaimTemplates, old.Spec.VolumeClaimTemplates):
			n.t.Errorf("%s: the claims %s became %s", name, old.Spec.VolumeClaimTemplates, now.Spec.VolumeClaimTemplates)
		case old.Spec.Template != nil:
			was, is := localPod(n.t, old, before).storage(), localPod(n.t, now, after).storage()
			if slices.ContainsFunc(was, func(fact string) bool { return !slices.Contains(is, fact) }) {
				n.t.Errorf("%s: %q became %q", name, was, is)
			}
		}
	}
	n.checkPods(workloads)
}

// admissionIsEnforced shows that checkPods can fail.
func admissionIsEnforced(t *testing.T, s *server) {
	n := s.namespace(t)
	n.helm("install", "kre", chart, "securityContext: {allowPrivilegeEscalation: true}")
	out, err := n.admission(n.objects()["Deployment/kre-main"]).CombinedOutput()
	if err == nil || !strings.Contains(string(out), `violates PodSecurity "restricted`) {
		t.Errorf("%v: %s", err, out)
	}
}

// applyExamples applies files of dir, moved to this namespace.
func (n namespace) applyExamples(dir string, files ...string) {
	n.t.Helper()
	var texts []string
	for _, file := range files {
		texts = append(texts, readFile(n.t, filepath.Join(dir, file)))
	}
	n.applyExample(strings.Join(texts, "---\n"))
}

func (n namespace) applyExample(text string) {
	n.t.Helper()
	n.apply(strings.ReplaceAll(text, "namespace: kafka\n", "namespace: "+n.name+"\n"))
}
