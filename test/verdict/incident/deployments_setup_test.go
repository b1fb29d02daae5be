package incident

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/outputs/stack"
)

// deployment is one way to run exporters. It watches the topics and groups that begin with its name, which is also its job and
// its kafka_cluster.
type deployment struct {
	name string
	// seesPart is set if none of its exporters watches everything.
	seesPart bool
	pods     []*pod
}

// pod is one exporter of a deployment.
type pod struct {
	*endtoend.Program
	broker   int32 // broker is 0 unless the exporter is a sidecar.
	flags    []string
	hasClaim bool

	address, stateDir string
}

// fleet has all deployments on one cluster, with one Prometheus and one Alertmanager.
type fleet struct {
	*monitor
	kafka       *kafkatest.Cluster
	programs    programs
	deployments []*deployment
}

const (
	fleetPoll       = 2 * time.Second
	defaultSidecars = "sidecars"
)

func everyDeployment(t *testing.T, kafka *kafkatest.Cluster) []*deployment {
	central := func(n int, flags ...string) (pods []*pod) {
		for range n {
			pods = append(pods, &pod{flags: flags, hasClaim: true})
		}
		return pods
	}
	return []*deployment{
		{name: "central", pods: central(1)},
		{name: "replicas", pods: central(2)},
		{name: defaultSidecars, pods: exampleSidecars(t, kafka)},
		{name: "leaders", pods: leadersOnly(exampleSidecars(t, kafka)), seesPart: true},
		{name: "shards", pods: central(3, "--cluster.group=exporters"), seesPart: true},
	}
}

// statefulSet has the fields of a manifest that decide how a sidecar runs.
type statefulSet struct {
	Kind string
	Spec struct {
		Template struct {
			Spec struct {
				Containers []struct {
					Args   []string
					Mounts []volumeMount `yaml:"volumeMounts"`
				}
			}
		}
		Claims []struct{ Metadata struct{ Name string } } `yaml:"volumeClaimTemplates"`
	}
}

type volumeMount struct {
	Name string
	Path string `yaml:"mountPath"`
}

// imageStateDir is the STATE_DIRECTORY of the image.
const imageStateDir = "/var/lib/kafka-retention-exporter"

// leadersOnly makes sidecars watch only the partitions that their broker leads, and lose their state with their pod.
func leadersOnly(sidecars []*pod) []*pod {
	for _, p := range sidecars {
		p.flags, p.hasClaim = append(p.flags, "--no-log.dirs.all-leaders"), false
	}
	return sidecars
}

// exampleSidecars returns a pod for each broker, with the flags and the kind of state volume that the example gives it.
func exampleSidecars(t *testing.T, kafka *kafkatest.Cluster) (pods []*pod) {
	file, err := os.Open("../../../examples/kubernetes/sidecar.yml")
	harness.Must(t, err)
	defer file.Close()
	var set statefulSet
	for documents := yaml.NewDecoder(file); set.Kind != "StatefulSet"; {
		harness.Must(t, documents.Decode(&set))
	}
	sidecar := set.Spec.Template.Spec.Containers[1]
	for id := int32(1); id <= 3; id++ {
		p := &pod{broker: id}
		for _, claim := range set.Spec.Claims {
			p.hasClaim = p.hasClaim || slices.Contains(sidecar.Mounts, volumeMount{claim.Metadata.Name, imageStateDir})
		}
		for _, arg := range sidecar.Args {
			switch name, _, _ := strings.Cut(arg, "="); name {
			case "supervise", "--kafka.brokers": // The test starts the process itself, with its own broker's address.
			case "--web.external-url": // Only Kubernetes can resolve the example's address.
			case "--log.dirs":
				p.flags = append(p.flags, name+"="+kafka.Broker(id).LogDir())
			default:
				p.flags = append(p.flags, arg)
			}
		}
		pods = append(pods, p)
	}
	return pods
}

// start runs all exporters, Prometheus and Alertmanager.
func (f *fleet) start(t *testing.T) {
	speed := timing{scale, fleetPoll}
	var alertmanager string
	f.monitor, alertmanager = startAlertmanager(t, speed)
	var targets []string
	for _, d := range f.deployments {
		for _, p := range d.pods {
			p.address, p.stateDir = freeAddress(t), t.TempDir()
			p.flags = slices.Concat(p.flags, []string{"--poll.interval=" + fleetPoll.String(), "--group.include=^" + d.name, "--topic.include=^" + d.name})
			f.startPod(p)
			targets = append(targets, fmt.Sprintf("{targets: [%q], labels: {job: %[2]s, kafka_cluster: %[2]s}}", p.address, d.name))
		}
	}
	rules := filepath.Join(t.TempDir(), "rules.yml")
	harness.Must(t, os.WriteFile(rules, scaledRules(t, speed), 0o600))
	f.prometheus = stack.StartWith(t, fmt.Sprintf(`global: {scrape_interval: %[1]v, evaluation_interval: %[1]v}
rule_files: [%q]
alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]}
scrape_configs: [{job_name: exporters, static_configs: [%s]}]
`, speed.interval, rules, alertmanager, strings.Join(targets, ", ")))
	harness.Await(t, "all exporters have polled for a while", func() bool { return len(f.query("kafka_retention_polls_total > 10")) == len(targets) })
}

// startPod runs the exporter of a new pod. Only a claim has the state of the pod before it.
func (f *fleet) startPod(p *pod) {
	if !p.hasClaim {
		p.stateDir = f.t.TempDir()
	}
	brokers := f.kafka.Addresses()
	if p.broker != 0 {
		brokers = []string{f.kafka.Broker(p.broker).Address()}
	}
	p.Program = endtoend.RunAt(f.t, f.programs.exporter, p.address, brokers, []string{"STATE_DIRECTORY=" + p.stateDir}, p.flags...)
}

// replaceBroker stops a broker with its sidecars, and starts them again after a while.
func (f *fleet) replaceBroker(id int32, down time.Duration) {
	var sidecars []*pod
	for _, d := range f.deployments {
		for _, p := range d.pods {
			if p.broker == id {
				p.Stop()
				sidecars = append(sidecars, p)
			}
		}
	}
	f.kafka.Broker(id).Stop()
	time.Sleep(down)
	for _, p := range sidecars {
		f.startPod(p)
	}
	ctx := f.kafka.Context(harness.WaitTimeout)
	f.kafka.Must(f.kafka.Broker(id).Start(ctx))
	f.kafka.Must(f.kafka.AwaitInSync(ctx))
}
