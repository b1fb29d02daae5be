package install

import (
	"fmt"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestInstalledProgramForecasts(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	r := buildRelease(t, host)
	fromArchive, fromGit := r.unpack(t, host), installFromGit(t)
	revision := run(t, root, "git", "rev-parse", "HEAD")
	c := startStoppedGroup(t)
	t.Chdir(t.TempDir())

	t.Run("archive", func(t *testing.T) {
		checkVersion(t, fromArchive, r.version, revision)
		c.awaitForecast(t, endtoend.Run(t, fromArchive, c.brokers, nil), "")
	})
	t.Run("git URL", func(t *testing.T) {
		checkVersion(t, fromGit, strings.TrimSuffix(r.version, ".dirty"), revision)
		c.awaitForecast(t, endtoend.Run(t, fromGit, c.brokers, nil), "")
	})
	t.Run("Debian package", func(t *testing.T) {
		system := t.TempDir()
		dpkg(t, system, "--install", r.deb(runtime.GOARCH))
		command := execStart(t, system)
		checkVersion(t, command[0], r.version, revision)
		c.awaitForecast(t, endtoend.Run(t, command[0], c.brokers, nil, command[1:]...), "")
	})
	t.Run("Debian upgrade and purge", func(t *testing.T) { checkUpgradeAndPurge(t, r.deb(runtime.GOARCH)) })
	t.Run("behind a proxy", func(t *testing.T) {
		c.awaitForecast(t, endtoend.Run(t, fromArchive, c.brokers, nil, "--web.external-url=https://ops.example/kre/"), "/kre")
	})
	t.Run("supervised", func(t *testing.T) { checkSupervised(t, c, fromArchive) })
}

// installFromGit installs the committed sources as docs/guide/first-day.md describes.
func installFromGit(t *testing.T) (binary string) {
	t.Helper()
	dir := t.TempDir()
	run(t, dir, "git", "clone", "--depth=1", "file://"+run(t, root, "git", "rev-parse", "--show-toplevel"), "kre")
	// GOFLAGS may have turned off Go's default of recording the commit.
	run(t, dir, "env", "GOBIN="+dir, "go", "install", "-C", "kre", "-buildvcs=auto", ".")
	must(t, os.RemoveAll(filepath.Join(dir, "kre")))
	return filepath.Join(dir, program)
}

func checkVersion(t *testing.T, binary, versionPrefix, revision string) {
	t.Helper()
	if got := run(t, ".", binary, "--version"); !strings.Contains(got, ", version "+versionPrefix) || !strings.Contains(got, revision) {
		t.Errorf("want version %s and revision %s:\n%s", versionPrefix, revision, got)
	}
}

// dpkg runs dpkg, with the maintainer scripts, on the root directory system.
func dpkg(t *testing.T, system string, args ...string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Join(system, "var/lib/dpkg/updates"), 0o755))
	run(t, system, "dpkg", append([]string{"--root=" + system, "--log=" + filepath.Join(system, "dpkg.log"), "--force-not-root,bad-path,script-chrootless"}, args...)...)
}

// execStart returns the command line of the installed unit, with its paths below system.
func execStart(t *testing.T, system string) []string {
	t.Helper()
	line := regexp.MustCompile(`(?m)^ExecStart=(.*)`).FindStringSubmatch(read(t, system, "usr/lib/systemd/system", program+".service"))
	if line == nil {
		t.Fatal("the unit has no ExecStart")
	}
	return strings.Fields(system + strings.NewReplacer("=/", "="+system+"/", "${STATE_DIRECTORY}", t.TempDir()).Replace(line[1]))
}

func checkUpgradeAndPurge(t *testing.T, deb string) {
	system := t.TempDir()
	config, state := filepath.Join(system, "etc", program, "config.yml"), filepath.Join(system, "var/lib/private", program)
	dpkg(t, system, "--install", deb)
	must(t, os.WriteFile(config, []byte("# edited"), 0o644))
	must(t, os.MkdirAll(state, 0o700))
	dpkg(t, system, "--install", deb)
	dpkg(t, system, "--remove", program)
	if _, err := os.Stat(state); err != nil || read(t, config) != "# edited" {
		t.Errorf("configuration or state was not kept: %v", err)
	}
	dpkg(t, system, "--purge", program)
	if left := run(t, system, "find", ".", "-name", program+"*"); left != "" {
		t.Errorf("left after a purge:\n%s", left)
	}
}

// checkSupervised kills the exporter. The process that a container runtime watches must survive.
func checkSupervised(t *testing.T, c stoppedGroup, binary string) {
	entrypoint := filepath.Join(t.TempDir(), "entrypoint")
	must(t, os.WriteFile(entrypoint, fmt.Appendf(nil, "#!/bin/sh\nexec %q supervise \"$@\"\n", binary), 0o755))
	p := endtoend.Run(t, entrypoint, c.brokers, []string{"GOMEMLIMIT=200MiB"})
	c.awaitForecast(t, p, "")
	child, err := strconv.Atoi(run(t, ".", "pgrep", "-P", strconv.Itoa(p.PID())))
	must(t, err)
	must(t, syscall.Kill(child, syscall.SIGKILL))
	wait.Until(t, time.Minute, "the exit in the log", func() bool { return strings.Contains(p.Log(), "signal: killed") })
	c.awaitForecast(t, p, "")

	invalid := endtoend.Run(t, entrypoint, c.brokers, nil, "--misspelt")
	wait.Until(t, time.Minute, "a restart after an invalid flag", func() bool { return strings.Count(invalid.Log(), "Exporter exited") >= 2 })
}

// stoppedGroup is a real broker with a group that has unread records.
type stoppedGroup struct {
	brokers []string
	expires time.Time // their timestamp plus retention.ms
}

func startStoppedGroup(t *testing.T) stoppedGroup {
	t.Helper()
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx, written := c.Context(2*time.Minute), time.Now().Add(-20*time.Hour)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.ms": "86400000"}}))
	for range 10 {
		_, err := c.Produce(ctx, "orders", 0, 100, written)
		c.Must(err)
	}
	c.Must(c.Commit(ctx, "billing", "orders", 0, 3))
	return stoppedGroup{c.Addresses(), written.Add(24 * time.Hour)}
}

// awaitForecast waits for the right loss time at prefix/metrics, and checks that the runbooks are served.
func (c stoppedGroup) awaitForecast(t *testing.T, p *endtoend.Program, prefix string) {
	t.Helper()
	series := regexp.MustCompile(`(?m)^kafka_retention_group_loss_timestamp_seconds\{.*"billing".*\} (\S+)`)
	wait.Until(t, time.Minute, "a loss time within a minute of "+c.expires.String(), func() bool {
		page, _ := p.Get(prefix + "/metrics")
		sample := series.FindSubmatch(page)
		if sample == nil {
			return false
		}
		at, err := strconv.ParseFloat(string(sample[1]), 64)
		return err == nil && math.Abs(at-float64(c.expires.Unix())) < 60
	})
	if status := p.Status(prefix + "/runbooks/KafkaRetentionLossPredicted.md"); status != http.StatusOK {
		t.Errorf("runbook: status %d", status)
	}
}
