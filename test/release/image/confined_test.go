package image

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/moby/buildkit/frontend/dockerfile/instructions"
	"github.com/twmb/franz-go/pkg/kfake"
)

// confine execs a program as the image's user, with no_new_privs, in a chroot where only the state
// directory is writable.
const confine = `set -e
mount --bind "$1" "$1"
mount --bind "$2" "$1` + stateDir + `"
mount -o remount,bind,ro "$1"
root=$1; shift 2
exec setpriv --no-new-privs chroot --userspec=65532:65532 --groups= "$root" "$@"`

// TestRunsUnprivilegedWithReadOnlyRoot starts the binary as the final stage would. Without brokers
// it must be healthy, not ready, and exit cleanly on SIGTERM.
func TestRunsUnprivilegedWithReadOnlyRoot(t *testing.T) {
	image := makeRoot(t)
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	p := start(t, image, newVolume(t, image), "--kafka.brokers="+silent.Addr().String())
	if status, _ := p.get(t, "/-/healthy"); status != http.StatusOK {
		t.Errorf("health: %d", status)
	}
	if status, _ := p.get(t, "/-/ready"); status != http.StatusServiceUnavailable {
		t.Errorf("ready without brokers: %d", status)
	}
	if _, page := p.get(t, "/metrics"); !regexp.MustCompile(`kafka_retention_build_info\{.*version="1.2.3"`).MatchString(page) {
		t.Error("/metrics does not report the version that the image was built with")
	}
	p.checkConfined(t)
	p.stop(t)
}

// TestNamedVolumeKeepsTheState starts three containers in turn on one volume, without --state.file.
func TestNamedVolumeKeepsTheState(t *testing.T) {
	image := makeRoot(t)
	volume := newVolume(t, image)
	run := func(clusterID string) (metrics string) {
		cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.ClusterID(clusterID))
		if err != nil {
			t.Fatal(err)
		}
		defer cluster.Close()
		p := start(t, image, volume, "--kafka.brokers="+cluster.ListenAddrs()[0])
		defer p.stop(t)
		return p.awaitMetrics(t, `(?m)^kafka_retention_polls_total ([3-9]|\d\d)`)
	}
	const written = "kafka_retention_state_file_write_failing 0\n"
	if !strings.Contains(run("first"), written) {
		t.Error("the first container cannot write its state file")
	}
	if !strings.Contains(run("first"), written) {
		t.Error("the second container cannot write its state file")
	}
	// Only an exporter that has read the file can know that it belongs to another cluster.
	run("other")
	if beside, _ := filepath.Glob(filepath.Join(volume, "*.cluster-other")); len(beside) != 1 {
		t.Error("a container for another cluster did not find the state file")
	}
}

// makeRoot creates the final stage's file system from its COPY instructions.
func makeRoot(t *testing.T) (folder string) {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("left out: running as another user with a read-only root needs root")
	}
	// Other users cannot enter t.TempDir.
	folder, err := os.MkdirTemp("", "image")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	out := filepath.Dir(compile(t, runtime.GOARCH))
	_, final := stages(t)
	for _, c := range commandsOf[*instructions.CopyCommand](final) {
		source, target := filepath.Join(root, c.SourcePaths[0]), filepath.Join(folder, c.DestPath)
		if c.From != "" {
			source = filepath.Join(out, filepath.Base(c.SourcePaths[0]))
		}
		mustRun(t, "mkdir", "-p", filepath.Dir(target))
		mustRun(t, "cp", "-R", source, target)
		mustRun(t, "chown", "-R", cmp.Or(c.Chown, "0:0"), target)
	}
	mustRun(t, "chmod", "-R", "a+rX", folder)
	return folder
}

// newVolume returns a directory with the owner and mode of the image's state directory, as Docker prepares a new named volume.
func newVolume(t *testing.T, image string) (volume string) {
	t.Helper()
	volume = filepath.Join(t.TempDir(), "volume")
	mustRun(t, "cp", "-a", filepath.Join(image, stateDir), volume)
	return volume
}

func mustRun(t *testing.T, name string, args ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
}

// confined is the running exporter.
type confined struct {
	cmd  *exec.Cmd
	base string
	done chan struct{} // closed at the end of its log
}

func start(t *testing.T, image, volume string, args ...string) *confined {
	t.Helper()
	args = append(args, "--poll.interval=1s", "--web.listen-address=127.0.0.1:0")
	p := &confined{done: make(chan struct{})}
	p.cmd = exec.Command("unshare", append([]string{"--mount", "sh", "-c", confine, "sh", image, volume, program}, args...)...)
	p.cmd.Env = append(environment(t), "PATH="+os.Getenv("PATH"))
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	log, err := p.cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.cmd.Process.Kill() })
	var seen bytes.Buffer
	lines := bufio.NewScanner(io.TeeReader(log, &seen))
	for lines.Scan() {
		if address := regexp.MustCompile(`msg="Listening on" address=(\S+)`).FindStringSubmatch(lines.Text()); address != nil {
			p.base = "http://" + address[1]
			break
		}
	}
	if p.base == "" {
		t.Fatalf("the program does not listen:\n%s", seen.String())
	}
	go func() {
		defer close(p.done)
		_, _ = io.Copy(io.Discard, log)
	}()
	return p
}

func (p *confined) get(t *testing.T, path string) (status int, body string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.base+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

// awaitMetrics returns the first /metrics that matches a pattern.
func (p *confined) awaitMetrics(t *testing.T, pattern string) (page string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if _, page = p.get(t, "/metrics"); regexp.MustCompile(pattern).MatchString(page) {
			return page
		}
	}
	t.Fatalf("no %s in\n%s", pattern, page)
	return ""
}

// checkConfined checks the process's user, capabilities and mounts in /proc.
func (p *confined) checkConfined(t *testing.T) {
	t.Helper()
	folder := fmt.Sprintf("/proc/%d", p.cmd.Process.Pid)
	status, err := os.ReadFile(folder + "/status")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"Uid": "65532 65532 65532 65532", "Gid": "65532 65532 65532 65532", "Groups": "", "NoNewPrivs": "1",
		"CapEff": "0000000000000000", "CapPrm": "0000000000000000",
	} {
		line := regexp.MustCompile(`(?m)^` + name + `:(.*)$`).FindSubmatch(status)
		if got := strings.Join(strings.Fields(string(line[1])), " "); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	mounts, err := os.ReadFile(folder + "/mountinfo")
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`(?m)^\S+ \S+ \S+ \S+ / ro,`).Match(mounts) || !regexp.MustCompile(`(?m)^\S+ \S+ \S+ \S+ `+stateDir+` rw,`).Match(mounts) {
		t.Errorf("mounts:\n%s", mounts)
	}
}

// stop sends SIGTERM, as a container engine does.
func (p *confined) stop(t *testing.T) {
	t.Helper()
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	<-p.done
	if err := p.cmd.Wait(); err != nil {
		t.Errorf("the exporter exited with %v", err)
	}
}
