package kubernetes

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
)

// pod is a workload's pod template, with a directory below root in place of each volume.
type pod struct {
	t      *testing.T
	root   string
	files  map[string]map[string]string // by volume and name
	claims map[string]string            // by volume

	Containers []container
	Volumes    []volume
}

type container struct {
	Name          string
	Command, Args []string
	Env           []variable
	VolumeMounts  []struct{ Name, MountPath string }
}

type variable struct{ Name, Value string }

type volume struct {
	Name      string
	ConfigMap *struct{ Name string }
	Secret    *struct {
		SecretName string
		Items      []struct{ Key, Path string }
	}
	PersistentVolumeClaim *struct{ ClaimName string }
}

// localPod fails the test if a volume refers to an object or key that all lacks.
func localPod(t *testing.T, workload object, all map[string]object) *pod {
	t.Helper()
	p := &pod{t: t, root: t.TempDir(), files: map[string]map[string]string{}, claims: map[string]string{}}
	harness.Must(t, json.Unmarshal(workload.Spec.Template, &struct{ Spec *pod }{p}))
	find := func(name string) object {
		o, ok := all[name]
		if !ok {
			t.Fatalf("%s needs %s, which does not exist", workload.Metadata.Name, name)
		}
		return o
	}
	for _, v := range p.Volumes {
		switch {
		case v.ConfigMap != nil:
			p.files[v.Name] = find("ConfigMap/" + v.ConfigMap.Name).Data
		case v.Secret != nil:
			p.files[v.Name] = secretFiles(t, v, find("Secret/"+v.Secret.SecretName))
		case v.PersistentVolumeClaim != nil:
			p.claims[v.Name] = find("PersistentVolumeClaim/" + v.PersistentVolumeClaim.ClaimName).Metadata.Name
		}
	}
	for _, name := range claimTemplates(t, workload) {
		p.claims[name] = name + "-" + workload.Metadata.Name + "-0"
	}
	return p
}

func secretFiles(t *testing.T, v volume, secret object) map[string]string {
	all := map[string]string{}
	for key, encoded := range secret.Data {
		content, err := base64.StdEncoding.DecodeString(encoded)
		harness.Must(t, err)
		all[key] = string(content)
	}
	if len(v.Secret.Items) == 0 {
		return all
	}
	selected := map[string]string{}
	for _, item := range v.Secret.Items {
		if _, ok := all[item.Key]; !ok {
			t.Fatalf("the Secret %s has no key %s", secret.Metadata.Name, item.Key)
		}
		selected[item.Path] = all[item.Key]
	}
	return selected
}

// container writes a container's volumes, and returns it with their local paths in place of its own.
func (p *pod) container(name string) container {
	c := p.Containers[slices.IndexFunc(p.Containers, func(c container) bool { return c.Name == name })]
	c.Env = slices.Insert(slices.Clone(c.Env), 0, variable{"STATE_DIRECTORY", stateDir}) // The image sets it.
	mounts := slices.Clone(c.VolumeMounts)
	slices.SortFunc(mounts, func(a, b struct{ Name, MountPath string }) int {
		return cmp.Compare(len(b.MountPath), len(a.MountPath))
	})
	var pairs []string
	for _, m := range mounts {
		pairs = append(pairs, m.MountPath, filepath.Join(p.root, m.Name))
	}
	paths := strings.NewReplacer(pairs...)
	for _, m := range mounts {
		dir := filepath.Join(p.root, m.Name)
		harness.Must(p.t, os.MkdirAll(dir, 0o755))
		for name, text := range p.files[m.Name] {
			writeFiles(p.t, dir, map[string]string{name: paths.Replace(text)})
		}
	}
	text, err := json.Marshal(c)
	harness.Must(p.t, err)
	var local container
	harness.Must(p.t, json.Unmarshal([]byte(paths.Replace(string(text))), &local))
	return local
}

// run returns a command with the container's variables.
func (c container) run(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
	for _, v := range c.Env {
		cmd.Env = append(cmd.Env, v.Name+"="+v.Value)
	}
	return cmd
}

// exporter returns the exporter's command, with more arguments after the pod's own.
func (p *pod) exporter(program string, more ...string) *exec.Cmd {
	c := p.container("exporter")
	return c.run(program, append(c.Args, more...)...)
}

var stateFile = regexp.MustCompile(`(?:state\.file[=:] ?|state:\n +file: )(\S+)`)

// storage describes where each claim is mounted, and the path of the state file.
func (p *pod) storage() (facts []string) {
	for _, c := range p.Containers {
		texts := slices.Clone(c.Args)
		for _, m := range c.VolumeMounts {
			if claim, ok := p.claims[m.Name]; ok {
				facts = append(facts, c.Name+" mounts "+claim+" at "+m.MountPath)
			}
			texts = slices.AppendSeq(texts, maps.Values(p.files[m.Name]))
		}
		if match := stateFile.FindStringSubmatch(strings.Join(texts, "\n")); match != nil {
			facts = append(facts, "the state file is "+match[1])
		} else if c.Name == "exporter" {
			facts = append(facts, "the state file is "+stateDir+"/state") // The tests of examples check this default.
		}
	}
	return facts
}
