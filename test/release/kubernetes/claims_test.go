package kubernetes

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/releases"
)

const stateDir = "/var/lib/kafka-retention-exporter"

// livePod is a pod that a controller has created.
type livePod struct {
	Metadata struct {
		Name, UID string
		Labels    map[string]string
	}
	Spec struct {
		SecurityContext struct{ RunAsUser, RunAsGroup, FSGroup int }
		Containers      []container
		Volumes         []volume
	}
}

func (n namespace) pods() []livePod {
	n.t.Helper()
	var list struct{ Items []livePod }
	harness.Must(n.t, json.Unmarshal(output(n.t, n.kubectl(nil, "get", "pods", "--output=json")), &list))
	return list.Items
}

func (p livePod) exporter() container {
	return p.Spec.Containers[slices.IndexFunc(p.Spec.Containers, func(c container) bool { return c.Name == "exporter" })]
}

func (p livePod) volume(name string) volume {
	return p.Spec.Volumes[slices.IndexFunc(p.Spec.Volumes, func(v volume) bool { return v.Name == name })]
}

// stateClaim returns the claim at the exporter's state directory, or "" if there is none.
func (p livePod) stateClaim() string {
	for _, mount := range p.exporter().VolumeMounts {
		if claim := p.volume(mount.Name).PersistentVolumeClaim; claim != nil && mount.MountPath == stateDir {
			return claim.ClaimName
		}
	}
	return ""
}

// awaitClaims waits until there is exactly one pod for each of the state claims, and returns the pods by claim.
func (n namespace) awaitClaims(want ...string) (byClaim map[string]livePod) {
	n.t.Helper()
	want = slices.Sorted(slices.Values(want))
	harness.Await(n.t, fmt.Sprintf("the pods have the state claims %q", want), func() bool {
		var got []string
		byClaim = map[string]livePod{}
		for _, p := range n.pods() {
			got = append(got, p.stateClaim())
			byClaim[p.stateClaim()] = p
		}
		slices.Sort(got)
		return slices.Equal(got, want)
	})
	return byClaim
}

// claims returns the UID of each claim by its name.
func (n namespace) claims() map[string]string {
	uids := map[string]string{}
	for _, o := range n.objects() {
		if o.Kind == "PersistentVolumeClaim" {
			uids[o.Metadata.Name] = o.Metadata.UID
		}
	}
	return uids
}

// emptyDirUpgradesToAClaim changes the strategy of a Deployment that exists, in both ways in which Helm can apply it.
func emptyDirUpgradesToAClaim(t *testing.T, s *server) {
	for _, release := range upgradedReleases() {
		released := examplesOf(t, release.Commit) + "/chart"
		for _, mode := range []string{"--server-side=true", "--server-side=false"} {
			t.Run(release.Number+"/"+mode, func(t *testing.T) {
				n := s.namespace(t)
				n.helm("install", "kre", released, "defaults: {state: {claim: {enabled: false}}}", mode)
				n.checkUpgrade(1, func() { n.helm("upgrade", "kre", chart, "{}", mode, "--reset-values") })
				n.awaitClaims("kre-main")
			})
		}
	}
}

// shardsUpgradeToAClaimEach starts from one Deployment with two pods, which could not share a claim.
func shardsUpgradeToAClaimEach(t *testing.T, s *server) {
	const values = "defaults: {replicas: 2, config: {cluster: {group: kre}}}"
	n := s.namespace(t)
	n.helm("install", "kre", examplesOf(t, releases.Numbered("0.12.0").Commit)+"/chart", values)
	n.awaitClaims("", "")
	n.checkUpgrade(2, func() { n.helm("upgrade", "kre", chart, values) })
	n.awaitClaims("kre-main", "kre-main-1-da5b2a44")
}

// reusedValuesKeepTheEmptyDir expects a warning, because --reuse-values also reuses the defaults of the installed chart.
func reusedValuesKeepTheEmptyDir(t *testing.T, s *server) {
	const warning = "no state claim"
	n := s.namespace(t)
	n.helm("install", "kre", examplesOf(t, releases.Numbered("0.12.0").Commit)+"/chart", "{}")
	if notes := n.helm("upgrade", "kre", chart, "{}", "--reuse-values"); !strings.Contains(notes, warning) {
		t.Errorf("no warning in\n%s", notes)
	}
	n.checkPods(1)
	if notes := n.helm("upgrade", "kre", chart, "{}", "--reset-then-reuse-values"); strings.Contains(notes, warning) {
		t.Errorf("a warning in\n%s", notes)
	}
	n.awaitClaims("kre-main")
}

// eachReplicaKeepsItsClaim goes from one replica to two, through a rollout and a renaming, and back to one.
func eachReplicaKeepsItsClaim(t *testing.T, s *server) {
	const first, second = "kre-main", "kre-main-1-da5b2a44"
	n := s.namespace(t)
	n.helm("install", "kre", chart, "{}")
	single := n.awaitClaims(first)[first]

	n.checkUpgrade(2, func() { n.helm("upgrade", "kre", chart, "defaults: {replicas: 2}") })
	pair := n.awaitClaims(first, second)
	if pair[first].Metadata.UID != single.Metadata.UID {
		t.Error("the second replica has replaced the pod of the first")
	}
	claims := n.claims()

	const protect = "protect: {enabled: true, policy: {rules: [{topic: a, group: b, max_retention_ms: 14d, max_duration: 3d}]}}"
	for _, values := range []string{"defaults: {replicas: 2, " + protect + "}", "{uniqueNames: true, defaults: {replicas: 2}}"} {
		n.helm("upgrade", "kre", chart, values)
		before := pair
		harness.Await(t, "both pods are replaced", func() bool {
			pair = n.awaitClaims(first, second)
			return pair[first].Metadata.UID != before[first].Metadata.UID && pair[second].Metadata.UID != before[second].Metadata.UID
		})
		n.checkPods(2)
		if now := n.claims(); !maps.Equal(now, claims) {
			t.Errorf("%s: the claims %v became %v", values, claims, now)
		}
	}

	n.helm("upgrade", "kre", chart, "uniqueNames: true")
	if n.awaitClaims(first)[first].Metadata.UID != pair[first].Metadata.UID {
		t.Error("removing the second replica has replaced the pod of the first")
	}
	if now := n.claims(); !maps.Equal(now, claims) {
		t.Errorf("with one replica, the claims %v became %v", claims, now)
	}
}

func reinstallationFindsItsClaim(t *testing.T, s *server) {
	n := s.namespace(t)
	n.helm("install", "kre", chart, "{}")
	claims := n.claims()
	output(t, n.command("helm", "uninstall", "kre", "--namespace="+n.name))
	n.awaitClaims()
	n.helm("install", "kre", chart, "{}")
	n.awaitClaims("kre-main")
	if now := n.claims(); !maps.Equal(now, claims) {
		t.Errorf("the claims %v became %v", claims, now)
	}
}

// pendingClaimIsReplaced follows the manual's steps for a claim that has no storage class, and then is too small for its class.
func pendingClaimIsReplaced(t *testing.T, s *server) {
	const claim, class = "kre-main", "defaults.state.claim.storageClass=fast"
	const larger = class + ",defaults.state.claim.size=4Gi"
	n := s.namespace(t)
	n.helm("install", "kre", chart, "{}")
	n.awaitClaims(claim)
	n.helm("upgrade", "kre", chart, "{}", "--set="+class)
	if got := output(t, n.kubectl(nil, "get", "pvc", claim, "--output=jsonpath={.spec.storageClassName}")); string(got) != "fast" {
		t.Errorf("the claim has the class %q", got)
	}

	resize := n.command("helm", "upgrade", "kre", chart, "--namespace="+n.name, "--set="+larger)
	if out, err := resize.CombinedOutput(); err == nil || !strings.Contains(string(out), "immutable") {
		t.Fatalf("the resize of a pending claim is not refused as the manual says: %v\n%s", err, out)
	}

	output(t, n.kubectl(nil, "delete", "pvc", claim))
	n.helm("upgrade", "kre", chart, "{}", "--set="+larger)
	n.awaitClaims(claim)
	if size := output(t, n.kubectl(nil, "get", "pvc", claim, "--output=jsonpath={.spec.resources.requests.storage}")); string(size) != "4Gi" {
		t.Errorf("the new claim has the size %s", size)
	}
}
