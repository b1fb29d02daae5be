package kubernetes

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/build"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/process"
	"kafka-retention-exporter/test/helpers/releases"
	"kafka-retention-exporter/test/helpers/tier"
)

// upgradedReleases returns the releases from which upgrades start.
func upgradedReleases() []releases.Release {
	return append([]releases.Release{releases.Numbered("0.2.0")}, releases.Since("0.5.0")...)
}

const examples = "../../../examples/kubernetes"

// server is a running API server, and what all tests on it share.
type server struct {
	home     string // of helm and kubectl; holds the kubeconfig
	exporter string // the binary
	released string // examples/kubernetes of the first release
}

func TestOnAPIServer(t *testing.T) {
	tier.Full(t)
	s := startServer(t)
	for name, test := range map[string]func(*testing.T, *server){
		"AdmissionIsEnforced":         admissionIsEnforced,
		"ChartInstalls":               chartInstalls,
		"ChartUpgrades":               chartUpgrades,
		"SimilarReleasesCoexist":      similarReleasesCoexist,
		"SubchartLeavesParent":        subchartLeavesParent,
		"SubchartUpgrades":            subchartUpgrades,
		"UniqueNamesKeepTheClaim":     uniqueNamesKeepTheClaim,
		"EmptyDirUpgradesToAClaim":    emptyDirUpgradesToAClaim,
		"ShardsUpgradeToAClaimEach":   shardsUpgradeToAClaimEach,
		"ReusedValuesKeepTheEmptyDir": reusedValuesKeepTheEmptyDir,
		"EachReplicaKeepsItsClaim":    eachReplicaKeepsItsClaim,
		"ReinstallationFindsItsClaim": reinstallationFindsItsClaim,
		"PendingClaimIsReplaced":      pendingClaimIsReplaced,
		"RunningBrokersGetAClaim":     runningBrokersGetAClaim,
		"ManifestsInstall":            manifestsInstall,
		"ManifestsUpgrade":            manifestsUpgrade,
		"StrimziCAKeyIsReplaced":      strimziCAKeyIsReplaced,
		"StrimziPatchFindsTopic":      strimziPatchFindsItsTopic,
		"BrokerStartsOnANewVolume":    brokerStartsOnANewVolume,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, s)
		})
	}
}

func startServer(t *testing.T) *server {
	dir := t.TempDir()
	exporter, err := build.Into(dir, build.Exporter, "CGO_ENABLED=0") // A pod has no shared libraries.
	harness.Must(t, err)
	s := &server{home: dir, exporter: exporter, released: examplesOf(t, upgradedReleases()[0].Commit)}

	clients, peers := fmt.Sprintf("http://127.0.0.1:%d", kafkatest.FreePort(t)), fmt.Sprintf("http://127.0.0.1:%d", kafkatest.FreePort(t))
	port, token := kafkatest.FreePort(t), rand.Text()
	address := fmt.Sprintf("https://127.0.0.1:%d", port)
	identity := selfSigned(t)
	writeFiles(t, dir, map[string]string{
		"server.crt": identity.certificate, "server.key": identity.key, "tokens.csv": token + ",admin,1,system:masters\n",
		"kubeconfig": fmt.Sprintf(`{apiVersion: v1, kind: Config, current-context: test,
 clusters: [{name: test, cluster: {server: %q, certificate-authority: server.crt}}],
 users: [{name: test, user: {token: %q}}], contexts: [{name: test, context: {cluster: test, user: test}}]}`, address, token),
	})
	s.start(t, "etcd", "--data-dir=etcd", "--unsafe-no-fsync", "--listen-client-urls="+clients, "--advertise-client-urls="+clients,
		"--listen-peer-urls="+peers, "--initial-advertise-peer-urls="+peers, "--initial-cluster=default="+peers)
	api := s.start(t, "kube-apiserver", "--etcd-servers="+clients, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
		fmt.Sprint("--secure-port=", port), "--tls-cert-file=server.crt", "--tls-private-key-file=server.key", "--endpoint-reconciler-type=none",
		"--token-auth-file=tokens.csv", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/24",
		"--service-account-key-file=server.key", "--service-account-signing-key-file=server.key", "--service-account-issuer="+address)
	harness.Await(t, "the API server", func() bool {
		if !api.Running() {
			t.Fatalf("kube-apiserver ended: %v\n%s", api.Err(), readFile(t, filepath.Join(dir, "kube-apiserver.log")))
		}
		return s.command("kubectl", "get", "--raw=/readyz").Run() == nil
	})

	for kind, group := range map[string]string{
		"ServiceMonitor": "monitoring.coreos.com", "PodMonitor": "monitoring.coreos.com", "PrometheusRule": "monitoring.coreos.com",
		"KafkaUser": "kafka.strimzi.io", "KafkaTopic": "kafka.strimzi.io",
	} {
		// These accept any content. test/release/chart and test/release/manifests check it against the operators' types.
		create := s.command("kubectl", "create", "-f", "-")
		create.Stdin = strings.NewReader(fmt.Sprintf(`---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: %[1]ss.%[2]s},
 spec: {group: %[2]s, scope: Namespaced, names: {kind: %[3]s, plural: %[1]ss},
 versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`,
			strings.ToLower(kind), group, kind))
		output(t, create)
	}
	output(t, s.command("kubectl", "wait", "--for=condition=Established", "customresourcedefinitions", "--all"))
	s.start(t, "kube-controller-manager", "--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0",
		"--controllers=deployment,replicaset,statefulset,garbagecollector,pvc-protection")
	return s
}

// examplesOf returns a copy of examples/kubernetes at a commit.
func examplesOf(t *testing.T, commit string) string {
	dir := t.TempDir()
	archive := filepath.Join(dir, "released.tar")
	if out, err := exec.Command("git", "-C", "../../..", "archive", "-o", archive, commit, "examples/kubernetes").CombinedOutput(); err != nil {
		t.Fatalf("the upgrades need commit %s; in a shallow clone, run git fetch --unshallow: %v\n%s", commit, err, out)
	}
	output(t, exec.Command("tar", "-xf", archive, "-C", dir))
	return filepath.Join(dir, "examples/kubernetes")
}

// start runs a program until the test ends.
func (s *server) start(t *testing.T, program string, args ...string) *process.Process {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = s.home, []string{"HOME=" + s.home}
	p, err := process.Start(cmd, filepath.Join(s.home, program+".log"))
	if err != nil {
		t.Fatalf("%v; test/full kubernetes provides the programs", err)
	}
	t.Cleanup(func() { p.Stop(time.Second) })
	return p
}

// command prepares helm or kubectl. It inherits no variable, so it cannot reach the user's own cluster.
func (s *server) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, append([]string{"--kubeconfig=" + filepath.Join(s.home, "kubeconfig")}, args...)...)
	cmd.Env = []string{"HOME=" + s.home}
	return cmd
}

// output returns the standard output of a command that must succeed.
func output(t *testing.T, cmd *exec.Cmd) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return out
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	harness.Must(t, err)
	return string(text)
}

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		harness.Must(t, os.MkdirAll(filepath.Dir(path), 0o755))
		harness.Must(t, os.WriteFile(path, []byte(text), 0o600))
	}
}
