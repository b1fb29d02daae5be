package kubernetes

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/process"
)

// node does a kubelet's work for the pods of a namespace, and lists them in a file for Prometheus.
type node struct {
	namespace
	dir     string
	running []*runningPod
}

type runningPod struct {
	livePod
	address string
	log     string
	process *process.Process
}

func (n *node) targetsFile() string { return filepath.Join(n.dir, "targets.json") }

func (n *node) runs(p livePod) bool {
	return slices.ContainsFunc(n.running, func(r *runningPod) bool { return r.Metadata.UID == p.Metadata.UID })
}

// startNewPods starts each pod that does not run yet, and waits until it is ready.
func (n *node) startNewPods() (started []*runningPod) {
	for _, p := range n.pods() {
		if !n.runs(p) {
			started = append(started, n.run(p))
		}
	}
	n.running = append(n.running, started...)
	n.writeTargets()
	for _, p := range started {
		harness.Await(n.t, p.Metadata.Name+" is ready", func() bool {
			if !p.process.Running() {
				n.t.Fatalf("%s ended:\n%s", p.Metadata.Name, readFile(n.t, p.log))
			}
			_, ready := p.get("/-/ready")
			return ready
		})
	}
	return started
}

// stopDeletedPods sends SIGTERM to each pod that the API server no longer has, and waits for its exit.
func (n *node) stopDeletedPods() {
	pods := n.pods()
	var kept []*runningPod
	for _, r := range n.running {
		if slices.ContainsFunc(pods, func(p livePod) bool { return p.Metadata.UID == r.Metadata.UID }) {
			kept = append(kept, r)
		} else {
			r.process.Stop(30 * time.Second)
		}
	}
	n.running = kept
	n.writeTargets()
}

// run starts the exporter with the pod's arguments, user and mounts, in a read-only root that holds nothing else.
// It adds only the listen address, because the pods share one network.
func (n *node) run(p livePod) *runningPod {
	root := filepath.Join(n.dir, p.Metadata.UID, "root")
	harness.Must(n.t, os.MkdirAll(root, 0o755))
	harness.Must(n.t, os.Link(n.exporter, filepath.Join(root, "exporter")))
	script := fmt.Sprintf("set -e\nmount --bind %[1]q %[1]q\n", root)
	for _, mount := range p.exporter().VolumeMounts {
		target := filepath.Join(root, mount.MountPath)
		harness.Must(n.t, os.MkdirAll(target, 0o755))
		script += fmt.Sprintf("mount --bind %q %q\n", n.prepareVolume(p, p.volume(mount.Name)), target)
	}
	ids := p.Spec.SecurityContext
	script += fmt.Sprintf("mount -o remount,bind,ro %q\n", root)
	script += fmt.Sprintf(`exec chroot --userspec=%d:%d --groups=%d %q /exporter "$@"`, ids.RunAsUser, ids.RunAsGroup, ids.FSGroup, root)

	r := &runningPod{livePod: p, address: freeAddress(n.t), log: filepath.Join(n.dir, p.Metadata.UID, "log")}
	args := slices.Concat([]string{"--mount", "sh", "-c", script, "sh"}, p.exporter().Args, []string{"--web.listen-address=" + r.address})
	var err error
	r.process, err = process.Start(p.exporter().run("unshare", args...), r.log)
	harness.Must(n.t, err)
	n.t.Cleanup(r.process.Kill)
	return r
}

// prepareVolume returns the directory of a volume. Only a claim's outlasts the pod.
// It belongs to root, and the exporter has access only through the pod's fsGroup.
func (n *node) prepareVolume(p livePod, v volume) (dir string) {
	dir = filepath.Join(n.dir, p.Metadata.UID, v.Name)
	if v.PersistentVolumeClaim != nil {
		dir = filepath.Join(n.dir, n.claims()[v.PersistentVolumeClaim.ClaimName])
	}
	harness.Must(n.t, os.MkdirAll(dir, 0o700))
	if v.ConfigMap != nil {
		writeFiles(n.t, dir, n.objects()["ConfigMap/"+v.ConfigMap.Name].Data)
	}
	output(n.t, exec.Command("chgrp", "-R", fmt.Sprint(p.Spec.SecurityContext.FSGroup), dir))
	output(n.t, exec.Command("chmod", "-R", "g+rwX", dir))
	return dir
}

// writeTargets lists the running pods with the labels that the chart's ServiceMonitor gives them.
func (n *node) writeTargets() {
	type target struct {
		Targets []string          `json:"targets"`
		Labels  map[string]string `json:"labels"`
	}
	targets := []target{}
	for _, p := range n.running {
		service := p.Metadata.Labels["app.kubernetes.io/instance"] + "-" + p.cluster()
		targets = append(targets, target{[]string{p.address}, map[string]string{
			"job": service, "service": service, "namespace": n.name, "pod": p.Metadata.Name,
			"container": "exporter", "endpoint": "metrics", "kafka_cluster": p.cluster(),
		}})
	}
	text, err := json.Marshal(targets)
	harness.Must(n.t, err)
	writeFiles(n.t, n.dir, map[string]string{"targets.new": string(text)})
	harness.Must(n.t, os.Rename(filepath.Join(n.dir, "targets.new"), n.targetsFile()))
}

func (p *runningPod) cluster() string { return p.Metadata.Labels["kafka_cluster"] }

// get returns the exporter's answer. ok is false unless its status is 200.
func (p *runningPod) get(path string) (body string, ok bool) {
	client := http.Client{Timeout: 10 * time.Second}
	response, err := client.Get("http://" + p.address + path)
	if err != nil {
		return "", false
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return string(text), err == nil && response.StatusCode == http.StatusOK
}

func freeAddress(t *testing.T) string { return fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)) }
