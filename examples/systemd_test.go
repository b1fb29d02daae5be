package examples

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/coreos/go-systemd/v22/unit"
)

const unitFile = "systemd/kafka-retention-exporter.service"

// unitOptions returns the unit's options by "Section.Name".
func unitOptions(t *testing.T) map[string][]string {
	t.Helper()
	file, err := os.Open(unitFile)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	list, err := unit.DeserializeOptions(file)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string][]string{}
	for _, o := range list {
		all[o.Section+"."+o.Name] = append(all[o.Section+"."+o.Name], o.Value)
	}
	return all
}

func TestServiceIsConfined(t *testing.T) {
	have := unitOptions(t)
	for name, want := range map[string]string{
		"DynamicUser": "yes", "NoNewPrivileges": "yes", "ProtectSystem": "strict", "CapabilityBoundingSet": "", "PrivateDevices": "yes",
		"MemoryDenyWriteExecute": "yes", "StateDirectory": "kafka-retention-exporter", "Restart": "on-failure",
	} {
		if got := have["Service."+name]; !slices.Equal(got, []string{want}) {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if got := have["Install.WantedBy"]; !slices.Equal(got, []string{"multi-user.target"}) {
		t.Errorf("wanted by %q", got)
	}
}

// execStart returns the unit's command line with local paths.
func execStart(t *testing.T, stateDir string) []string {
	t.Helper()
	start := unitOptions(t)["Service.ExecStart"]
	if len(start) != 1 {
		t.Fatalf("ExecStart = %q, want one command", start)
	}
	return strings.Fields(strings.NewReplacer("${STATE_DIRECTORY}", stateDir, "/etc/kafka-retention-exporter/", "systemd/").Replace(start[0]))
}

// TestSystemdAcceptsTheService runs systemd-analyze, which reports unknown options and rates the
// exposure (0 is best). The executable must exist, so /bin/true stands in for it.
func TestSystemdAcceptsTheService(t *testing.T) {
	analyze, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Skip("this test needs systemd-analyze, Debian package systemd")
	}
	text, err := os.ReadFile(unitFile)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), filepath.Base(unitFile))
	if err := os.WriteFile(path, []byte(strings.Replace(string(text), execStart(t, t.TempDir())[0], "/bin/true", 1)), 0o644); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), analyze, "verify", "--man=no", path).CombinedOutput()
	if complaint := regexp.MustCompile(`(?m)^.*` + regexp.QuoteMeta(filepath.Base(unitFile)) + `.*$`).Find(out); complaint != nil || err != nil {
		t.Errorf("systemd-analyze verify: %v\n%s", err, out)
	}
	out, err = exec.CommandContext(t.Context(), analyze, "security", "--no-pager", "--offline=true", "--threshold=20", path).CombinedOutput()
	if err != nil {
		t.Errorf("systemd-analyze security: %v\n%s", err, out)
	}
}
