package manifests

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"
	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	strict "sigs.k8s.io/yaml"
)

// stateDir is the directory that the image's user owns. test/release/image checks that.
const stateDir = "/var/lib/kafka-retention-exporter"

// TestStateFileIsOnAClaim follows the state file from the configuration to a claim that the exporter may write.
func TestStateFileIsOnAClaim(t *testing.T) {
	for _, path := range []string{"deployment.yml", "sharded.yml", "strimzi/deployment.yml"} {
		t.Run(path, func(t *testing.T) {
			m := read(t, filepath.Join(folder, path))
			var config struct{ State struct{ File string } }
			if err := strict.Unmarshal([]byte(m.configs[0].Data["config.yml"]), &config); err != nil {
				t.Fatal(err)
			}
			w := m.workload()
			claim := writableClaim(w, filepath.Dir(config.State.File))
			if claim == "" {
				t.Fatalf("the state file %q is not on a writable claim", config.State.File)
			}
			if w.template.Spec.SecurityContext.FSGroup == nil {
				t.Error("without fsGroup, only root can write to a new volume")
			}
			for _, d := range m.deployments {
				if *d.Spec.Replicas != 1 || d.Spec.Strategy.Type != apps.RecreateDeploymentStrategyType {
					t.Errorf("two pods would use one claim: %d replicas with %s", *d.Spec.Replicas, d.Spec.Strategy.Type)
				}
				if m.claims[0].Name != claim || m.claims[0].Namespace != d.Namespace {
					t.Errorf("the file does not create the claim %s", claim)
				}
			}
		})
	}
}

// writableClaim returns the claim that the first container can write at dir, or "" if there is none.
func writableClaim(w workload, dir string) string {
	mounts := w.template.Spec.Containers[0].VolumeMounts
	i := slices.IndexFunc(mounts, func(m core.VolumeMount) bool { return m.MountPath == dir && !m.ReadOnly })
	if i < 0 {
		return ""
	}
	for _, v := range w.volumes {
		if v.Name == mounts[i].Name && v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

func TestComposeKeepsTheStateOnANamedVolume(t *testing.T) {
	exporter := loadCompose(t).Services["kafka-retention-exporter"]
	if !slices.Contains(exporter.Command, "--state.file="+stateDir+"/state") {
		t.Errorf("the command %q has no state file in %s", exporter.Command, stateDir)
	}
	keepsState := func(v types.ServiceVolumeConfig) bool {
		return v.Type == types.VolumeTypeVolume && v.Source != "" && v.Target == stateDir && !v.ReadOnly
	}
	if !slices.ContainsFunc(exporter.Volumes, keepsState) {
		t.Errorf("no writable named volume at %s: %+v", stateDir, exporter.Volumes)
	}
}
