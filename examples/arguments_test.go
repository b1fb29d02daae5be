package examples

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"maps"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/build"
	"kafka-retention-exporter/test/helpers/tier"
)

var centralManifests = []string{"kubernetes/deployment.yml", "kubernetes/sharded.yml", "kubernetes/strimzi/deployment.yml"}

// object is the part of a Kubernetes object that these tests need. test/release/manifests decodes all of
// it.
type object struct {
	Kind     string
	Metadata struct{ Name string }
	Data     map[string]string
	Spec     struct {
		Template struct {
			Spec struct {
				Containers []container
				Volumes    []struct {
					Name      string
					ConfigMap struct{ Name string } `yaml:"configMap"`
					Secret    struct {
						Name  string `yaml:"secretName"`
						Items []struct{ Key, Path string }
					}
				}
			}
		}
	}
}

type container struct {
	Args         []string
	VolumeMounts []struct {
		Name      string
		MountPath string `yaml:"mountPath"`
	} `yaml:"volumeMounts"`
}

// TestExamplesKeepTheirStateFile runs --config.check on each example's arguments, with temporary directories in place of
// volumes. Each must use the file "state" in STATE_DIRECTORY, where running deployments have theirs.
func TestExamplesKeepTheirStateFile(t *testing.T) {
	tier.Run(t)
	program := build.Program(t, build.Exporter)
	stateDir := t.TempDir()
	stateFile := regexp.MustCompile(regexp.QuoteMeta(stateDir) + `/[\w-]+`)
	examples := map[string][]string{
		"sidecar":                 sidecarArgs(t, decodeYAML[object](t, "kubernetes/sidecar.yml", false)),
		"compose":                 documents[composeFile](t, "compose/compose.yml")[0].Services["kafka-retention-exporter"].Command,
		"systemd":                 execStart(t, stateDir)[1:],
		"systemd on another port": append(execStart(t, stateDir)[1:], "--web.listen-address=:9308"),
	}
	for _, path := range centralManifests {
		examples[path] = deploymentArgs(t, decodeYAML[object](t, path, false))
	}
	for name, args := range examples {
		t.Run(name, func(t *testing.T) {
			check := exec.CommandContext(t.Context(), program, append(args, "--config.check")...)
			check.Env = []string{"STATE_DIRECTORY=" + stateDir}
			out, err := check.CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %v\n%s", args, err, out)
			}
			if want := filepath.Join(stateDir, "state"); string(stateFile.Find(out)) != want {
				t.Errorf("%v does not use %s:\n%s", args, want, out)
			}
		})
	}
}

func TestExamplesLeaveTheDefaultsAlone(t *testing.T) {
	setting := regexp.MustCompile(`detail|granularity|all-leaders|state\.file|state:\s+file`)
	for _, path := range append([]string{"kubernetes/sidecar.yml", "compose/compose.yml", "systemd/config.yml"}, centralManifests...) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if found := setting.Find(text); found != nil {
			t.Errorf("%s sets %s", path, found)
		}
	}
}

// deploymentArgs writes the volumes of the Deployment or StatefulSet to temporary directories and
// returns its arguments with those paths.
func deploymentArgs(t *testing.T, objects []object) []string {
	t.Helper()
	configs := map[string]map[string]string{}
	for _, o := range objects {
		if o.Kind == "ConfigMap" {
			configs[o.Metadata.Name] = o.Data
		}
	}
	for _, o := range objects {
		if o.Kind != "Deployment" && o.Kind != "StatefulSet" {
			continue
		}
		pod := o.Spec.Template.Spec
		container := pod.Containers[0]
		contents := map[string]map[string]string{}
		for _, v := range pod.Volumes {
			contents[v.Name] = map[string]string{}
			if strings.HasSuffix(v.Secret.Name, "-ca-cert") {
				contents[v.Name]["ca.crt"] = fakeSecret(t, "ca.crt")
			}
			for _, item := range v.Secret.Items {
				contents[v.Name][item.Path] = fakeSecret(t, item.Key)
			}
			maps.Copy(contents[v.Name], configs[v.ConfigMap.Name])
		}
		var replacements []string
		for _, m := range container.VolumeMounts {
			replacements = append(replacements, m.MountPath, t.TempDir())
		}
		localPaths := strings.NewReplacer(replacements...)
		for _, m := range container.VolumeMounts {
			if len(contents[m.Name]) == 0 && m.Name != "state" {
				t.Errorf("volume %s is empty", m.Name)
			}
			for name, text := range contents[m.Name] {
				if err := os.WriteFile(filepath.Join(localPaths.Replace(m.MountPath), name), []byte(localPaths.Replace(text)), 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
		var args []string
		for _, arg := range container.Args {
			args = append(args, localPaths.Replace(arg))
		}
		return args
	}
	t.Fatal("no Deployment or StatefulSet")
	return nil
}

// sidecarArgs returns the sidecar's arguments, with empty directories in place of volumes.
func sidecarArgs(t *testing.T, objects []object) (args []string) {
	t.Helper()
	for _, o := range objects {
		for _, c := range o.Spec.Template.Spec.Containers { // the broker has no arguments
			var replacements []string
			for _, m := range c.VolumeMounts {
				replacements = append(replacements, m.MountPath, t.TempDir())
			}
			for _, arg := range c.Args {
				args = append(args, strings.NewReplacer(replacements...).Replace(arg))
			}
		}
	}
	if len(args) == 0 {
		t.Fatal("no sidecar")
	}
	return args
}

// fakeSecret returns valid content for a key of a Kubernetes Secret.
func fakeSecret(t *testing.T, key string) string {
	t.Helper()
	if key != "ca.crt" {
		return "secret"
	}
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	authority := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true}
	certificate, err := x509.CreateCertificate(rand.Reader, authority, authority, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
}
