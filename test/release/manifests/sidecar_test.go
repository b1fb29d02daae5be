package manifests

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	strict "sigs.k8s.io/yaml"
)

// TestSidecarCannotDisturbBroker checks that the sidecar does not gate the pod's startup or
// readiness, has resource limits, and cannot write to the log dirs.
func TestSidecarCannotDisturbBroker(t *testing.T) {
	m := read(t, filepath.Join(folder, "sidecar.yml"))
	set := m.statefulSets[0]
	pod := set.Spec.Template.Spec
	broker, c := pod.Containers[0], pod.Containers[1]
	if len(pod.InitContainers) > 0 {
		t.Error("an init container can keep the broker from starting")
	}
	if len(c.Command) > 0 || c.Args[0] != "supervise" {
		t.Errorf("a crash stops the container: %v %v", c.Command, c.Args)
	}
	if c.ReadinessProbe != nil || c.StartupProbe != nil || c.LivenessProbe != nil {
		t.Errorf("probes: ready %v, started %v, alive %v", c.ReadinessProbe, c.StartupProbe, c.LivenessProbe)
	}
	if len(c.Resources.Limits) != 1 || c.Resources.Limits.Cpu().IsZero() || pod.Volumes[0].EmptyDir.SizeLimit != nil {
		t.Errorf("want only a CPU limit, because the others kill or evict: %+v, %+v", c.Resources.Limits, pod.Volumes)
	}
	if soft := resource.MustParse(strings.TrimSuffix(c.Env[0].Value, "B")); c.Env[0].Name != "GOMEMLIMIT" || 2*soft.Value() >= c.Resources.Requests.Memory().Value() {
		t.Errorf("%+v does not keep memory within the request %v", c.Env[0], c.Resources.Requests.Memory())
	}
	if !m.services[0].Spec.PublishNotReadyAddresses {
		t.Error("controllers cannot find each other before they are ready")
	}
	group := *broker.SecurityContext.RunAsGroup
	if s := c.SecurityContext; *s.RunAsUser == 0 || *s.RunAsUser == *broker.SecurityContext.RunAsUser || *s.RunAsGroup != group ||
		*s.AllowPrivilegeEscalation || !*s.ReadOnlyRootFilesystem || !slices.Equal(s.Capabilities.Drop, []core.Capability{"ALL"}) {
		t.Errorf("security: %+v", s)
	}
	if s := pod.SecurityContext; !*s.RunAsNonRoot || *s.FSGroup != group {
		t.Errorf("pod security context: %+v, the broker's group is %d", s, group)
	}
	data := set.Spec.VolumeClaimTemplates[0].Name
	mounts := map[string]core.VolumeMount{}
	for _, mount := range c.VolumeMounts {
		mounts[mount.Name] = mount
	}
	if !mounts[data].ReadOnly || mounts[data].MountPath != broker.VolumeMounts[0].MountPath {
		t.Errorf("mount %+v, arguments %v", mounts[data], c.Args)
	}
}

// TestBrokerAndSidecarAgreeOnTheLogDir runs the broker's command twice on each kind of volume, with a
// stand-in for the image's start script.
func TestBrokerAndSidecarAgreeOnTheLogDir(t *testing.T) {
	pod := read(t, filepath.Join(folder, "sidecar.yml")).statefulSets[0].Spec.Template.Spec
	broker, sidecar := pod.Containers[0], pod.Containers[1]
	for name, c := range map[string]struct {
		files   []string // a directory ends in a slash
		logDir  string
		entries []string // of the log dir afterwards
	}{
		"new":                         {nil, "kafka", []string{"meta.properties"}},
		"new with lost+found":         {[]string{"lost+found/"}, "kafka", []string{"meta.properties"}},
		"in use":                      {[]string{"meta.properties", "orders-0/"}, ".", []string{"meta.properties", "orders-0"}},
		"formatted beside lost+found": {[]string{"meta.properties", "lost+found/"}, ".", []string{"meta.properties"}},
		"with recovered files":        {[]string{"meta.properties", "lost+found/#12"}, ".", []string{"lost+found", "meta.properties"}},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			local := func(c core.Container) *strings.Replacer {
				pairs := []string{"/etc/kafka/docker/run", `sh -c 'mkdir -p "$KAFKA_LOG_DIRS" && touch "$KAFKA_LOG_DIRS/meta.properties" && printf %s "$KAFKA_LOG_DIRS"'`}
				for _, mount := range c.VolumeMounts {
					create(t, root, mount.Name+"/")
					pairs = append(pairs, mount.MountPath, filepath.Join(root, mount.Name))
				}
				return strings.NewReplacer(pairs...)
			}
			for _, file := range c.files {
				create(t, root, "data/"+file)
			}
			want := filepath.Join(root, "data", c.logDir)
			for range 2 {
				start := exec.CommandContext(t.Context(), broker.Command[0], broker.Command[1], local(broker).Replace(broker.Command[2]))
				start.Env = os.Environ()
				for _, variable := range broker.Env {
					start.Env = append(start.Env, variable.Name+"="+local(broker).Replace(variable.Value))
				}
				if got, err := start.CombinedOutput(); err != nil || string(got) != want {
					t.Fatalf("the broker uses %s (%v), want %s", got, err, want)
				}
			}
			flag := sidecar.Args[slices.IndexFunc(sidecar.Args, func(arg string) bool { return strings.HasPrefix(arg, "--log.dirs=") })]
			entries, err := os.ReadDir(local(sidecar).Replace(strings.TrimPrefix(flag, "--log.dirs=")))
			if err != nil || !slices.EqualFunc(entries, c.entries, func(e os.DirEntry, name string) bool { return e.Name() == name }) {
				t.Errorf("the sidecar sees %v (%v), want %v", entries, err, c.entries)
			}
		})
	}
}

// create makes an empty file below root, or a directory if name ends in a slash.
func create(t *testing.T, root, name string) {
	t.Helper()
	dir, file := filepath.Split(name)
	err := os.MkdirAll(filepath.Join(root, dir), 0o755)
	if err == nil && file != "" {
		err = os.WriteFile(filepath.Join(root, name), nil, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestSidecarsAreScraped follows labels and the port's name from the monitor to the sidecar.
func TestSidecarsAreScraped(t *testing.T) {
	m := read(t, filepath.Join(folder, "sidecar.yml"))
	template, monitor := m.statefulSets[0].Spec.Template, m.podMonitors[0].Spec
	for what, selector := range map[string]map[string]string{
		"StatefulSet": m.statefulSets[0].Spec.Selector.MatchLabels, "Service": m.services[0].Spec.Selector, "PodMonitor": monitor.Selector.MatchLabels,
	} {
		if !selects(selector, template.Labels) {
			t.Errorf("%s selects %v, but the labels are %v", what, selector, template.Labels)
		}
	}
	endpoint := monitor.PodMetricsEndpoints[0]
	if port := template.Spec.Containers[1].Ports[0]; *endpoint.Port != port.Name || port.ContainerPort != 10059 || endpoint.RelabelConfigs[0].TargetLabel != "kafka_cluster" {
		t.Errorf("endpoint %+v", endpoint)
	}
}

// TestShardsAreMembersOfOneGroup exists because replicas without cluster.group would duplicate the
// work.
func TestShardsAreMembersOfOneGroup(t *testing.T) {
	m := read(t, filepath.Join(folder, "sharded.yml"))
	var config struct {
		Cluster struct{ Group string } `json:"cluster"`
	}
	if err := strict.Unmarshal([]byte(m.configs[0].Data["config.yml"]), &config); err != nil {
		t.Fatal(err)
	}
	if *m.statefulSets[0].Spec.Replicas < 2 || config.Cluster.Group == "" {
		t.Errorf("%d replicas in group %q", *m.statefulSets[0].Spec.Replicas, config.Cluster.Group)
	}
}
