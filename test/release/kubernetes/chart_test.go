package kubernetes

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
)

const (
	chart = examples + "/chart"
	// recommended is the flag that adds the Prometheus Operator's objects.
	recommended = "--values=" + chart + "/values-recommended.yaml"
)

// withClaim renders every kind of object, also with a released chart.
const withClaim = "defaults: {state: {claim: {enabled: true}}}, serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}"

func chartInstalls(t *testing.T, s *server) {
	readme := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindStringSubmatch(readFile(t, chart+"/README.md"))[1]
	for name, c := range map[string]struct {
		release, values string
		workloads       int
		flags           []string
	}{
		"defaults":          {"kre", "{}", 1, nil},
		"README":            {"kafka-retention", readme, 2, []string{recommended}},
		"dotted keys":       {"kre", readFile(t, "testdata/dotted.yaml"), 2, nil},
		"unusual names":     {"01", readFile(t, "testdata/names.yaml"), 3, nil},
		"release with dots": {"kafka-retention-expor.example.com", "{" + withClaim + "}", 1, nil},
	} {
		t.Run(name, func(t *testing.T) {
			n := s.namespace(t)
			ca := map[string]string{"ca.crt": selfSigned(t).certificate}
			n.addSecret("orders-cluster-ca-cert", ca)
			n.addSecret("kafka.example.com-tls", ca)
			n.addSecret("orders-exporter", map[string]string{"password": "secret", "web.yml": "http_server_config: {http2: false}"})
			n.helm("install", c.release, chart, c.values, c.flags...)
			n.checkPods(c.workloads)
		})
	}
}

func chartUpgrades(t *testing.T, s *server) {
	const values = `{` + withClaim + `, clusters: [
 {name: main, config: {kafka: {brokers: [a:9092]}}, secrets: [{name: user, mountPath: /etc/user}]},
 {name: own-path, config: {kafka.brokers: b:9092, state: {file: /var/lib/kafka-retention-exporter/own}}},
 {name: sharded, config: {kafka: {brokers: [c:9092]}, cluster: {group: kre}}, replicas: 3, state: {claim: {enabled: false}}}]}`
	for name, c := range map[string]struct {
		release, values string
		flags           []string
	}{
		"same values":             {"kre", values, nil},
		"recommended values":      {"kre", values, []string{recommended}},
		"truncated name":          {"kafka-retention-exporter-prod", values, nil},
		"reuse-values":            {"kre", "{}", []string{"--reuse-values"}},
		"reset-then-reuse-values": {"kre", "defaults: {config: {metrics.detail: summary}}", []string{"--reset-then-reuse-values"}},
	} {
		t.Run(name, func(t *testing.T) {
			n := s.namespace(t)
			n.addSecret("user", map[string]string{"password": "secret"})
			n.helm("install", c.release, s.released+"/chart", values)
			n.checkUpgrade(3, func() { n.helm("upgrade", c.release, chart, c.values, c.flags...) })
		})
	}
}

func similarReleasesCoexist(t *testing.T, s *server) {
	n := s.namespace(t)
	n.helm("install", "kafka-retention-exporter-old", s.released+"/chart", "{"+withClaim+"}")
	for _, release := range []string{"kafka-retention-exporter-prod", "kafka-retention-exporter-test"} {
		n.helm("install", release, chart, "{uniqueNames: true, "+withClaim+"}")
	}
	// The claim with the short name belongs to another release, so this one must not take it.
	n.checkUpgrade(3, func() {
		n.helm("upgrade", "kafka-retention-exporter-prod", chart, "{uniqueNames: true, "+withClaim+"}")
	})
}

func uniqueNamesKeepTheClaim(t *testing.T, s *server) {
	n := s.namespace(t)
	n.helm("install", "kre", s.released+"/chart", "{"+withClaim+"}")
	before := n.objects()
	want := localPod(t, before["Deployment/kre-main"], before).storage()
	if !slices.Equal(want, []string{"exporter mounts kre-main at /var/lib/kafka-retention-exporter", "the state file is /var/lib/kafka-retention-exporter/state"}) {
		t.Fatalf("before the upgrade: %q", want)
	}
	for range 2 {
		n.helm("upgrade", "kre", chart, "{uniqueNames: true, "+withClaim+"}")
	}
	after := n.objects()
	for name, o := range after {
		if o.Kind == "PersistentVolumeClaim" && o.Metadata.UID != before[name].Metadata.UID {
			t.Errorf("%s is new", name)
		}
		if o.Kind == "Deployment" && !slices.Equal(localPod(t, o, after).storage(), want) {
			t.Errorf("%s: %q, want %q", name, localPod(t, o, after).storage(), want)
		}
	}
	n.checkPods(1)
}

// parentOf returns a chart with the given templates that depends on child twice, once under an alias.
func parentOf(t *testing.T, child string, templates map[string]string) string {
	dir := t.TempDir()
	harness.Must(t, os.CopyFS(filepath.Join(dir, "charts/kafka-retention-exporter"), os.DirFS(child)))
	writeFiles(t, filepath.Join(dir, "templates"), templates)
	writeFiles(t, dir, map[string]string{"Chart.yaml": `{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [
 {name: kafka-retention-exporter, version: "*", condition: kafka-retention-exporter.enabled},
 {name: kafka-retention-exporter, version: "*", alias: secondExporter, condition: secondExporter.enabled}]}`})
	return dir
}

func subchartLeavesParent(t *testing.T, s *server) {
	n := s.namespace(t)
	parent := parentOf(t, chart, map[string]string{
		"account.yaml": "apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: {{ .Release.Name }}\n  annotations: {owner: parent}\n",
	})
	const own = "{uniqueNames: true, " + withClaim + "}"
	n.helm("install", "shop", parent, "{global: {team: shop}, kafka-retention-exporter: "+own+", secondExporter: "+own+"}")
	if account := n.objects()["ServiceAccount/shop"]; account.Metadata.Annotations["owner"] != "parent" {
		t.Errorf("the parent's ServiceAccount is now %+v", account)
	}
	n.checkPods(2)
}

func subchartUpgrades(t *testing.T, s *server) {
	n := s.namespace(t)
	const values = "{kafka-retention-exporter: {" + withClaim + "}, secondExporter: {fullnameOverride: second, " + withClaim + "}}"
	n.helm("install", "shop", parentOf(t, s.released+"/chart", nil), values)
	n.checkUpgrade(2, func() { n.helm("upgrade", "shop", parentOf(t, chart, nil), values) })
}
