package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// runInShell runs a command in the root of the repository, with bin as GOBIN and first in PATH.
func runInShell(t *testing.T, c *kafkatest.Cluster, bin, command string, wantExit int, wantOutput string) {
	t.Helper()
	cmd := exec.CommandContext(c.Context(waitTimeout), "sh", "-c", command)
	cmd.Dir, cmd.Env = "../../..", append(os.Environ(), "GOBIN="+bin, "PATH="+bin+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != wantExit || !strings.Contains(string(out), wantOutput) {
		t.Fatalf("%s: %v, want exit %d and %q in:\n%s", command, err, wantExit, wantOutput, out)
	}
}

// TestReadmeCommands runs the README's commands in order. It replaces only addresses and names, so
// that they stay within the test's part of the shared broker.
func TestReadmeCommands(t *testing.T) {
	c := shared(t)
	name := emptyGroupBehind(c, map[string]string{"retention.ms": "604800000"}, time.Now().Add(-2*time.Hour), 100, 50)
	dir, listen := t.TempDir(), fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	filters := fmt.Sprintf("--topic.include=%s --group.include=%s", name, name)
	local := strings.NewReplacer("localhost:9092", c.Addresses()[0]+" "+filters, "localhost:10059", listen,
		"=orders", "="+name, ">", ">"+dir+"/")
	run := func(command string, wantExit int, wantOutput string) {
		t.Helper()
		runInShell(t, c, dir, command, wantExit, wantOutput)
	}

	for _, command := range endtoend.Commands(endtoend.Readme(t)) {
		command = local.Replace(command)
		args := strings.TrimPrefix(command, "kafka-retention-exporter ")
		is := func(prefix string) bool { return strings.HasPrefix(args, prefix) }
		switch {
		case is("go install"), is("rules"), is("check"):
			run(command, 0, "")
		case is("--kafka.brokers="):
			flags := append(strings.Fields(args)[1:], "--poll.interval=1s")
			exporter := endtoend.RunAt(t, filepath.Join(dir, "kafka-retention-exporter"), listen, c.Addresses(), nil, flags...)
			exporter.Await(t, "a forecast", waitTimeout, func(p endtoend.Page) bool {
				return p.Has(fmt.Sprintf("%s{consumergroup=%q,topic=%q}", endtoend.LossMetric, name, name))
			})
			// plan needs a write rate, which a single batch does not give.
			_, err := c.Produce(c.Context(waitTimeout), name, 0, 100, time.Now())
			c.Must(err)
			exporter.AwaitPolls(t, 3)
		case is("curl"), is("plan"), is("report"):
			run(command, 0, name)
		case is("doctor"):
			run(command, 0, "The exporter can make 1 full forecast,")
		case is("whatif"):
			run(command, 1, name)
		case is("go run ./examples/demo"):
			run(command+" --duration=5s --web.listen-address=127.0.0.1:0", 0, "http://")
		case command == "go test -short ./...", command == "test/run": // these run this package
		default:
			t.Errorf("the test does not know the README's command %q", command)
		}
	}
	config, firstDay := filepath.Join(dir, "prometheus.yml"), endtoend.ManualPage(t, "guide/first-day.md")
	c.Must(os.WriteFile(config, []byte(endtoend.YAMLExample(t, firstDay, "rule_files")), 0o600))
	run("promtool check config "+config, 0, "1 rule files found")
}

// TestReadmeProtectCommands runs the commands of the guide's page on protect, for a stopped group that is three hours
// from a loss, so the release is refused. It lowers min_free, so that it does not depend on the machine's free space.
func TestReadmeProtectCommands(t *testing.T) {
	c := shared(t)
	bin := kafkatest.Tools(t)
	binary, err := buildExporter()
	c.Must(err)
	c.Must(os.Symlink(binary, filepath.Join(bin, "kafka-retention-exporter")))
	name := emptyGroupBehind(c, map[string]string{"retention.ms": "604800000"}, time.Now().Add(3*time.Hour-7*24*time.Hour), 100, 50)
	policy := filepath.Join(t.TempDir(), "protect.yml")
	filters := fmt.Sprintf("--topic.include=%s --group.include=%s", name, name)
	local := strings.NewReplacer("--command-config=protect.properties", "--kafka.brokers="+c.Addresses()[0]+" "+filters,
		`"$BOOTSTRAP" --command-config admin.properties`, c.Addresses()[0], // This broker needs no login.
		"protect.yml", policy, "orders", name, "billing", name)
	section := endtoend.ManualPage(t, "guide/protect.md")
	c.Must(os.WriteFile(policy, []byte(local.Replace(endtoend.YAMLExample(t, section, "dry_run"))+"min_free: 0.1%\n"), 0o600))

	for _, command := range endtoend.Commands(section) {
		command = local.Replace(command)
		args := strings.TrimPrefix(command, "kafka-retention-exporter ")
		is := func(prefix string) bool { return strings.HasPrefix(args, prefix) }
		switch {
		case is("kafka-topics.sh"):
			runInShell(t, c, bin, command, 0, "Created topic")
			c.Must(c.AwaitLeaders(c.Context(waitTimeout), "_retention_protect", 1))
		case is("doctor"):
			runInShell(t, c, bin, command, 0, "_retention_protect")
		case is("protect --kafka.brokers="):
			flags := slices.Delete(strings.Fields(args), 1, 2)
			endtoend.Run(t, binary, c.Addresses(), nil, flags...).Await(t, "the raise", waitTimeout, func(p endtoend.Page) bool {
				return p[`protect_changes_total{reason="at_risk"}`] == 1
			})
		case is("protect status"):
			runInShell(t, c, bin, command, 1, name)
		case is("protect release"):
			runInShell(t, c, bin, command, 1, "group "+name+" would lose records")
		default:
			t.Errorf("the test does not know the README's command %q", command)
		}
	}
	if got := retentionOf(c.Context(waitTimeout), c, name); got.MaybeValue() != "907199999" {
		t.Errorf("retention.ms is %s, want one step above the original", got.MaybeValue())
	}
}
