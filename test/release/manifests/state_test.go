package manifests

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"
	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
)

// stateDir is the image's STATE_DIRECTORY, which its user owns. test/release/image checks that.
const stateDir = "/var/lib/kafka-retention-exporter"

// TestStateFileIsOnAClaim follows the state directory to a claim that the exporter may write.
func TestStateFileIsOnAClaim(t *testing.T) {
	for _, path := range []string{"deployment.yml", "sharded.yml", "sidecar.yml", "strimzi/deployment.yml"} {
		t.Run(path, func(t *testing.T) {
			m := read(t, filepath.Join(folder, path))
			w := m.workload()
			claim := writableClaim(w)
			if claim == "" {
				t.Fatalf("%s is not a writable claim", stateDir)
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

// writableClaim returns the claim that the exporter can write at stateDir, or "" if there is none.
func writableClaim(w workload) string {
	containers := w.template.Spec.Containers
	mounts := containers[slices.IndexFunc(containers, func(c core.Container) bool { return c.Name == "exporter" })].VolumeMounts
	i := slices.IndexFunc(mounts, func(m core.VolumeMount) bool { return m.MountPath == stateDir && !m.ReadOnly })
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
	keepsState := func(v types.ServiceVolumeConfig) bool {
		return v.Type == types.VolumeTypeVolume && v.Source != "" && v.Target == stateDir && !v.ReadOnly
	}
	if !slices.ContainsFunc(exporter.Volumes, keepsState) {
		t.Errorf("no writable named volume at %s: %+v", stateDir, exporter.Volumes)
	}
}
