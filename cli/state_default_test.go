package cli

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/locked"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	stateWritten = "\nkafka_retention_state_file_write_failing 0\n"
	stateFailing = "\nkafka_retention_state_file_write_failing 1\n"
)

func TestWhereTheStateFileIs(t *testing.T) {
	const inHome = "/home/me/.local/state/kafka-retention-exporter/"
	home := variables{"HOME": "/home/me"}
	nowhere := "none, because " + errNoStateDirectory.Error()
	for _, c := range []struct {
		env        variables
		args, want string
	}{
		{home, "", inHome + "state"},
		{home, "protect", inHome + "state"},
		{variables{"HOME": "/home/me", "XDG_STATE_HOME": "/xdg"}, "", "/xdg/kafka-retention-exporter/state"},
		{variables{"HOME": "/home/me", "XDG_STATE_HOME": "/xdg", "STATE_DIRECTORY": "/unit"}, "", "/unit/state"},
		{variables{"STATE_DIRECTORY": "/first:/second"}, "", "/first/state"},
		{variables{"HOME": "/home/me", "XDG_STATE_HOME": "xdg", "STATE_DIRECTORY": "."}, "", inHome + "state"},
		{variables{"HOME": "/home/me", "XDG_STATE_HOME": "", "STATE_DIRECTORY": ""}, "", inHome + "state"},
		{variables{"HOME": "me"}, "", nowhere},
		{nil, "", nowhere},

		{home, "--web.listen-address=10.0.0.7:10059", inHome + "state"},
		{home, "--web.listen-address=[::1]:9308,:10059", inHome + "state-9308"},
		{home, "--web.listen-address=:http", inHome + "state-80"},
		{home, "--web.listen-address=:0", inHome + "state-0"},
		{home, "--web.listen-address=vsock://:70000", inHome + "state-70000"},
		{home, "--web.systemd-socket", inHome + "state"},
		{home, "--web.systemd-socket --web.listen-address=", inHome + "state"},

		{home, "--state.file=here", "here"},
		{home, "--state.file=./none", "./none"},
		{home, "--state.file=", "off"},
		{home, "--state.file=none", "off"},
		{home, "--config.file=" + savedFile(t, `state.file: ""`), "off"},
		{home, "--config.file=" + savedFile(t, "state: {file: None}"), "off"},
		{variables{"STATE_DIRECTORY": "/unit"}, "--config.file=" + savedFile(t, "state.file: /own"), "/own"},
		{variables{"HOME": "/home/me", variableName("state.file"): "none"}, "", "off"},
		{variables{"HOME": "/home/me", variableName("state.file"): ""}, "", inHome + "state"},
	} {
		if got := loaded(t, c.env, strings.Fields(c.args)...).locateState(c.env.lookup).String(); got != c.want {
			t.Errorf("%v %s: got %s, want %s", c.env, c.args, got, c.want)
		}
	}
}

func TestNoStateDirectoryIsCreatedInALogDir(t *testing.T) {
	home := t.TempDir()
	env := variables{"HOME": home}
	if got := loaded(t, env, "--log.dirs="+home+"/").locateState(env.lookup); got.missing == nil {
		t.Errorf("in --log.dirs: %s", got)
	}
	if got := loaded(t, env, "--log.dirs="+home+"/data").locateState(env.lookup); got.missing != nil {
		t.Errorf("beside --log.dirs: %s", got)
	}
	must(t, os.WriteFile(filepath.Join(home, "meta.properties"), nil, 0o600))
	if got := loaded(t, env).locateState(env.lookup); got.missing == nil {
		t.Errorf("beside meta.properties: %s", got)
	}
}

func TestCommandsThatExitCreateNoState(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	home := t.TempDir()
	file := filepath.Join(home, ".local/state/kafka-retention-exporter/state")
	brokers := "--kafka.brokers=" + kfaketest.Start(t).ListenAddrs()[0]
	notADirectory := savedFile(t, "")
	for _, c := range []struct{ home, args, want string }{
		{home, "--config.check", "configuration is valid\nstate file: " + file + "\n"},
		{home, "supervise --config.check", "state file: " + file + "\n"},
		{notADirectory, "--config.check", "warning: state.file: cannot write " + notADirectory},
		{home, "doctor", "ok       state      the exporter keeps its state in " + file + "\n"},
		{home, "doctor --state.file=none", "ok       state      the state file is off\n"},
		{"", "doctor", "warning  state      a restart would forget losses and open pages: none of"},
		{notADirectory, "doctor --output=json", `"cause": "state_not_written"`},
		{home, "check --output=json", `"exit"`},
	} {
		var out strings.Builder
		Run(t.Context(), append(strings.Fields(c.args), brokers), variables{"HOME": c.home}.lookup, &out, &out)
		if !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: want %q in:\n%s", c.args, c.want, &out)
		}
	}
	if created, err := os.ReadDir(home); err != nil || len(created) > 0 {
		t.Errorf("the home directory has %v, %v", created, err)
	}
}

// served is an exporter that runs in the test's process.
type served struct {
	t       *testing.T
	address string
	log     *locked.Buffer
	stop    func()
}

func startServing(t *testing.T, env variables, address string, args ...string) served {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	s := served{t: t, address: address, log: &locked.Buffer{}, stop: func() { cancel(); running.Wait() }}
	running.Go(func() {
		if code := Run(ctx, append(args, "--web.listen-address="+address, "--poll.interval=200ms"), env.lookup, io.Discard, s.log); code != 0 {
			t.Errorf("exit %d: %s", code, s.log)
		}
	})
	t.Cleanup(s.stop)
	return s
}

// await returns /metrics once it contains text.
func (s served) await(text string) string {
	s.t.Helper()
	return awaitBody(s.t, "http://"+s.address+"/metrics", func(page string) bool { return strings.Contains(page, text) })
}

// startBacklog starts a cluster in which the group billing has read 10 of the 100 records in orders.
func startBacklog(t *testing.T) (c *fakebroker.Cluster, brokersFlag string) {
	ctx := t.Context()
	c, err := fakebroker.Start(ctx, fakebroker.Options{CheckInterval: time.Second})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	must(t, c.CreateTopic(ctx, "orders", 1, nil))
	for range 100 {
		_, err := c.Produce(ctx, "orders", 0, fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: []byte("x")})
		must(t, err)
	}
	must(t, c.Commit(ctx, "billing", "orders", 0, 10))
	return c, "--kafka.brokers=" + strings.Join(c.Addresses(), ",")
}

func TestLossSurvivesARestartByDefault(t *testing.T) {
	const lost = `kafka_retention_group_lost_records_total{consumergroup="billing",topic="orders"} 20` + "\n"
	cluster, brokers := startBacklog(t)
	env, address := variables{"HOME": t.TempDir()}, freeAddress(t)
	dir := filepath.Join(env["HOME"], ".local/state/kafka-retention-exporter")
	file := filepath.Join(dir, "state-"+strings.TrimPrefix(address, "127.0.0.1:"))

	first := startServing(t, env, address, brokers)
	first.await(`consumergroup="billing"`)
	must(t, cluster.DeleteRecords(t.Context(), "orders", 0, 30))
	first.await(lost)
	// After this commit, only the state file knows of the loss.
	must(t, cluster.Commit(t.Context(), "billing", "orders", 0, 100))
	first.stop()
	if lines := strings.Split(first.log.String(), "\n"); !strings.HasSuffix(lines[2], `msg="Using state file" file=`+file) {
		t.Errorf("the third line does not name %s:\n%s", file, first.log)
	}
	if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the directory is %v, %v; want mode 0700", info, err)
	}

	t.Chdir(t.TempDir())
	second := startServing(t, env, address, brokers)
	if page := second.await("\nkafka_retention_up 1\n"); !strings.Contains(page, lost) || !strings.Contains(page, stateWritten) {
		t.Errorf("want %q and %q in:\n%s", lost, stateWritten, page)
	}
}

func TestExporterRunsOnWithoutAPlaceForItsState(t *testing.T) {
	_, brokers := startBacklog(t)
	workingDir := t.TempDir()
	t.Chdir(workingDir)
	for home, logged := range map[string]string{"": "No state file", savedFile(t, ""): "State file neither used nor overwritten"} {
		s := startServing(t, variables{"HOME": home}, freeAddress(t), brokers)
		s.await(`consumergroup="billing"`)
		s.await(stateFailing)
		s.stop()
		if !strings.Contains(s.log.String(), logged) {
			t.Errorf("want %q in:\n%s", logged, s.log)
		}
	}
	off := startServing(t, nil, freeAddress(t), brokers, "--state.file=none")
	if page := off.await("\nkafka_retention_up 1\n"); strings.Contains(page, "state_file_write_failing") {
		t.Error("a state file that is off has a metric")
	}
	off.stop()
	if created, err := os.ReadDir(workingDir); err != nil || len(created) > 0 {
		t.Errorf("the working directory has %v, %v", created, err)
	}
}

func TestRemovedStateDirectoryIsCreatedAgain(t *testing.T) {
	cluster, brokers := startBacklog(t)
	dir := filepath.Join(t.TempDir(), "unit")
	file := filepath.Join(dir, "state-0")
	startServing(t, variables{"STATE_DIRECTORY": dir}, "127.0.0.1:0", brokers)
	awaitFileContains(t, file, "billing")
	must(t, os.Rename(dir, dir+".old"))
	must(t, cluster.DeleteRecords(t.Context(), "orders", 0, 30))
	awaitFileContains(t, file, `"l":20,`)
}

func TestSecondExporterWithTheSameStateFileSaysSo(t *testing.T) {
	_, brokers := startBacklog(t)
	env := variables{"STATE_DIRECTORY": t.TempDir()}
	startServing(t, env, "127.0.0.1:0", brokers)
	awaitFileContains(t, filepath.Join(env["STATE_DIRECTORY"], "state-0"), "billing")
	address := freeAddress(t)
	second := startServing(t, env, address, brokers, "--web.listen-address=127.0.0.1:0")
	second.await(stateFailing)
	if !strings.Contains(second.log.String(), "locked by another exporter") {
		t.Errorf("the log does not name the lock:\n%s", second.log)
	}
}
