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
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/build"
	"kafka-retention-exporter/test/tier"
)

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

// TestProgramAcceptsTheArguments runs --config.check on each example's arguments, with temporary
// directories in place of volumes.
func TestProgramAcceptsTheArguments(t *testing.T) {
	tier.Run(t)
	program := build.Program(t, build.Exporter)
	accept := func(t *testing.T, args []string) {
		out, err := exec.CommandContext(t.Context(), program, append(args, "--config.check")...).CombinedOutput()
		if err != nil {
			t.Errorf("%v: %v\n%s", args, err, out)
		}
	}
	for _, path := range []string{"kubernetes/deployment.yml", "kubernetes/sharded.yml", "kubernetes/strimzi/deployment.yml"} {
		t.Run(path, func(t *testing.T) { accept(t, deploymentArgs(t, decodeYAML[object](t, path, false))) })
	}
	t.Run("sidecar", func(t *testing.T) { accept(t, sidecarArgs(t, decodeYAML[object](t, "kubernetes/sidecar.yml", false))) })
	t.Run("systemd", func(t *testing.T) { accept(t, execStart(t)[1:]) })
	t.Run("compose", func(t *testing.T) {
		accept(t, documents[composeFile](t, "compose/compose.yml")[0].Services["kafka-retention-exporter"].Command)
	})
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
