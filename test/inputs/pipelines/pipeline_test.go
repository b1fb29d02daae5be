package pipelines

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/fakebroker"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// oddGroups have names that a shell or a parser of flags could take for more than text.
var oddGroups = []string{"$(touch injected)", "`touch injected`; *", "--outage=1d", "a,b c", `it's "&" \1`, "@README"}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startExporter watches three topics whose records are two days old, and returns the environment of a pipeline. The topics
// keep their records for 30 days, and the default is one day. old-billing has yet to read orders, and the odd groups have yet
// to read odd. No group reads clicks.
func startExporter(t *testing.T) (environment []string) {
	t.Helper()
	ctx := t.Context()
	c, err := fakebroker.Start(ctx, fakebroker.Options{Configs: map[string]string{"log.retention.ms": "86400000"}})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	record := fakebroker.Record{Timestamp: model.InstantOf(time.Now().Add(-48 * time.Hour))}
	for topic, groups := range map[string][]string{"orders": {"old-billing"}, "odd": oddGroups, "clicks": nil} {
		must(t, c.CreateTopic(ctx, topic, 1, map[string]string{"retention.ms": "2592000000"}))
		for range 20 {
			_, err := c.Produce(ctx, topic, 0, record)
			must(t, err)
		}
		for _, group := range groups {
			must(t, c.Commit(ctx, group, topic, 0, 5))
		}
	}
	binary, listen := endtoend.Build(t), fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	endtoend.RunAt(t, binary, listen, c.Addresses(), nil, "--poll.interval=1s").AwaitPolls(t, 3)
	return []string{"EXPORTER=http://" + listen, "PROGRAM=" + binary}
}

// repository has the branch main as the target of a pull request.
type repository struct {
	t           *testing.T
	dir, bin    string
	environment []string
}

func newRepository(t *testing.T, environment []string) *repository {
	t.Helper()
	r := &repository{t: t, dir: t.TempDir(), bin: t.TempDir()}
	r.environment = append([]string{
		"PATH=" + r.bin + ":" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "TMPDIR=" + t.TempDir(), "TARGET=main", "GIT_CONFIG_NOSYSTEM=1",
		"GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@example.com", "GIT_COMMITTER_NAME=a", "GIT_COMMITTER_EMAIL=a@example.com",
	}, environment...)
	r.install("kafka-retention-exporter", `printf 'argument: %s\n' "$@" >&2; exec "$PROGRAM" "$@"`)
	r.run("git init --quiet --initial-branch=main && echo text >README")
	r.commit("Begin")
	return r
}

// install puts a shell script on the pipeline's PATH.
func (r *repository) install(name, script string) {
	r.t.Helper()
	r.run(`printf '#!/bin/sh\n%s\n' "$2" >"$1" && chmod +x "$1"`, filepath.Join(r.bin, name), script)
}

func (r *repository) command(script string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(r.t.Context(), "bash", append([]string{"-c", script, "script"}, args...)...)
	cmd.Dir, cmd.Env = r.dir, r.environment
	return cmd
}

// run returns the standard output of a script that must succeed.
func (r *repository) run(script string, args ...string) string {
	r.t.Helper()
	cmd := r.command(script, args...)
	cmd.Stderr = r.t.Output()
	out, err := cmd.Output()
	if err != nil {
		r.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

func (r *repository) write(path, text string) {
	r.t.Helper()
	path = filepath.Join(r.dir, path)
	must(r.t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(r.t, os.WriteFile(path, []byte(text), 0o600))
}

func (r *repository) commit(subject string, trailers ...string) {
	r.t.Helper()
	r.run(`git add --all && git commit --quiet --allow-empty -m "$1" -m "$2"`, subject, strings.Join(trailers, "\n"))
}

// beginPullRequest merges the present commits into main, and starts a new branch.
func (r *repository) beginPullRequest() {
	r.t.Helper()
	r.run("git checkout --quiet --detach && git branch --force main && git checkout --quiet -B change")
}

// check runs a script, and requires an exit code and some parts of its output.
func (r *repository) check(script string, wantExit int, wantTexts ...string) (output string) {
	r.t.Helper()
	cmd := r.command(script)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != wantExit {
		r.t.Fatalf("have %v, want exit %d:\n%s", err, wantExit, out)
	}
	for _, text := range wantTexts {
		if !strings.Contains(string(out), text) {
			r.t.Fatalf("want %q in:\n%s", text, out)
		}
	}
	return string(out)
}

// scriptWith returns the block of a page of the manual that contains a text.
func scriptWith(t *testing.T, page, text string) string {
	t.Helper()
	for i, block := range strings.Split(endtoend.ManualPage(t, page), "```") {
		if isCode := i%2 == 1; isCode && strings.Contains(block, text) {
			_, script, _ := strings.Cut(block, "\n")
			return script
		}
	}
	t.Fatalf("no block of %s has %q", page, text)
	return ""
}
