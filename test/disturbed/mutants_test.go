package disturbed

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/test/tier"
)

// edit replaces a piece of the product's source.
type edit struct{ file, from, to string }

func TestTheQuickSeedsCatchPlantedFaults(t *testing.T) {
	tier.Full(t)
	for name, edits := range map[string][]edit{
		"an empty description subscribes to nothing": {
			{"collector/describe.go", "m.rebalancing || m.empty", "m.rebalancing"},
			{"collector/describe.go", "m.opaque || len(m.subscribed) == 0", "m.opaque || false"},
		},
		"an old log end is a truncation": {
			{"predictor/internal/reset/tracker.go", "|| r.Committed < t.last.Committed {", "|| r.Committed < t.last.Committed || r.End < t.last.End {"},
			{"predictor/internal/pairstate/resets.go", "OldEnd:    !poll.hasFreshEnd()", "OldEnd: false"},
		},
		"a new leader starts without sizes": {
			{"predictor/internal/logstate/observe.go", "p.leaderChanged = true", "p.forgetReplica(); *p.log.AppendedBytes(), p.traffic = model.Growth{}, nil"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "go", "test", "-count=1", "-overlay", overlay(t, edits), "-run", "^TestGapsOfThreePolls", ".")
			cmd.Env = append(os.Environ(), "KRE_FULL=")
			out, _ := cmd.CombinedOutput()
			if caught := strings.Count(string(out), "disturbances: ["); caught == 0 {
				t.Errorf("no disturbed exporter differs:\n%s", out)
			} else {
				t.Logf("%d disturbed exporters differ", caught)
			}
		})
	}
}

// overlay writes the edited files and returns the argument of go test -overlay.
func overlay(t *testing.T, edits []edit) string {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, replace := t.TempDir(), map[string]string{}
	for _, e := range edits {
		original, err := filepath.Abs(filepath.Join("../..", e.file))
		must(err)
		source, err := os.ReadFile(cmp.Or(replace[original], original))
		must(err)
		if strings.Count(string(source), e.from) != 1 {
			t.Fatalf("%s must contain %q once", e.file, e.from)
		}
		replace[original] = filepath.Join(dir, filepath.Base(e.file))
		must(os.WriteFile(replace[original], []byte(strings.Replace(string(source), e.from, e.to, 1)), 0o600))
	}
	text, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	must(err)
	path := filepath.Join(dir, "overlay.json")
	must(os.WriteFile(path, text, 0o600))
	return path
}
