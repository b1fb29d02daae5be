package install

import (
	"debug/buildinfo"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
)

const (
	root    = "../../.."
	program = "kafka-retention-exporter"
	host    = runtime.GOOS + "/" + runtime.GOARCH
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return string(text)
}

// run returns the trimmed output of a command that must succeed in dir.
func run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	tier.Uncached()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return strings.TrimSpace(string(out))
}

// release is the output of packaging/dist.
type release struct{ dir, version string }

// buildRelease builds for the given targets, or for the default ones.
func buildRelease(t *testing.T, targets ...string) release {
	t.Helper()
	r := release{dir: t.TempDir(), version: run(t, root, "packaging/version")}
	run(t, root, "env", "VERSION=", "TARGETS="+strings.Join(targets, " "), "packaging/dist", r.dir)
	return r
}

// unpack extracts a target's archive and returns the path of its binary.
func (r release) unpack(t *testing.T, target string) string {
	t.Helper()
	dir, base := t.TempDir(), program+"-"+r.version+"."+strings.ReplaceAll(target, "/", "-")
	run(t, dir, "tar", "-xzf", filepath.Join(r.dir, base+".tar.gz"))
	return filepath.Join(dir, base, program)
}

func (r release) deb(arch string) string {
	return filepath.Join(r.dir, program+"_"+strings.ReplaceAll(r.version, "-", "~")+"_"+arch+".deb")
}

func TestReleaseHasEveryTarget(t *testing.T) {
	tier.Full(t)
	r := buildRelease(t)
	if checked := run(t, r.dir, "sha256sum", "--check", "SHA256SUMS"); strings.Count(checked, ": OK") != 6 {
		t.Errorf("want checksums of four archives and two packages:\n%s", checked)
	}
	for _, arch := range []string{"amd64", "arm64"} {
		for _, system := range []string{"linux", "darwin"} {
			binary := r.unpack(t, system+"/"+arch)
			info, err := buildinfo.ReadFile(binary)
			must(t, err)
			for _, want := range []string{"GOOS=" + system, "GOARCH=" + arch, "CGO_ENABLED=0"} {
				if !strings.Contains(info.String(), want) {
					t.Errorf("%s was built without %s", binary, want)
				}
			}
			licenses := read(t, filepath.Dir(binary), "THIRD_PARTY_LICENSES")
			for _, module := range info.Deps {
				if !strings.Contains(licenses, "==> "+module.Path+":") {
					t.Errorf("%s/%s lacks the licence of %s", system, arch, module.Path)
				}
			}
		}
		if got := run(t, r.dir, "dpkg-deb", "--field", r.deb(arch), "Architecture"); got != arch {
			t.Errorf("the package for %s is marked %s", arch, got)
		}
		if !strings.Contains(run(t, r.dir, "dpkg-deb", "--contents", r.deb(arch)), "/THIRD_PARTY_LICENSES") {
			t.Errorf("the package for %s lacks the licences of its modules", arch)
		}
	}
	for sum := range strings.Lines(read(t, buildRelease(t, host).dir, "SHA256SUMS")) {
		if !strings.Contains(read(t, r.dir, "SHA256SUMS"), sum) {
			t.Errorf("a second build differs: %s", sum)
		}
	}
}
