package alerts_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/verdict/topicconfig"
)

type runbook struct{ name, text string }

func runbooks(t *testing.T) []runbook {
	t.Helper()
	files, err := filepath.Glob("runbooks/*.md")
	if err != nil {
		t.Fatal(err)
	}
	var pages []runbook
	for _, f := range files {
		if f == "runbooks/README.md" {
			continue
		}
		pages = append(pages, runbook{strings.TrimSuffix(filepath.Base(f), ".md"), string(read(t, f))})
	}
	return pages
}

func TestEveryAlertHasARunbookWithAllSections(t *testing.T) {
	have := map[string]string{}
	for _, p := range runbooks(t) {
		have[p.name] = p.text
	}
	for name := range alertNames() {
		for _, section := range []string{"# " + name, "## Meaning", "## Check", "## Fix"} {
			if !strings.Contains(have[name], section+"\n") {
				t.Errorf("runbooks/%s.md has no %q", name, section)
			}
		}
		delete(have, name)
	}
	for name := range have {
		t.Errorf("runbooks/%s.md matches no alert", name)
	}
}

func TestRunbooksNameOnlyMetricsAndPagesThatExist(t *testing.T) {
	known := servedMetrics()
	for _, p := range runbooks(t) {
		for _, name := range regexp.MustCompile(`kafka_retention_[a-z_]*[a-z]\b`).FindAllString(p.text, -1) {
			if !slices.ContainsFunc(known, func(k string) bool { return k == name || strings.HasPrefix(k, name+"_") }) {
				t.Errorf("%s: %s does not exist", p.name, name)
			}
		}
		for _, link := range regexp.MustCompile(`\]\(([\w./-]+\.md)(?:#[\w-]+)?\)`).FindAllStringSubmatch(p.text, -1) {
			if _, err := os.Stat(filepath.Join("runbooks", link[1])); err != nil {
				t.Errorf("%s links to %s", p.name, link[1])
			}
		}
	}
}

var shellBlock = regexp.MustCompile("(?ms)^```sh([^\n]*)\n(.*?)^```$")

// commands returns the runbook's shell blocks.
func (p runbook) commands(t *testing.T) (blocks []string) {
	t.Helper()
	for _, b := range shellBlock.FindAllStringSubmatch(p.text, -1) {
		if b[1] != " run" {
			t.Errorf("%s: shell block is not marked run: %s", p.name, b[2])
		}
		blocks = append(blocks, b[2])
	}
	return blocks
}

func TestRunbooksChangeOffsetsOnlyAfterAPreview(t *testing.T) {
	deletion := regexp.MustCompile(`--delete |--delete-offsets|kafka-delete-records`)
	for _, p := range runbooks(t) {
		for line := range strings.Lines(strings.Join(p.commands(t), "")) {
			before, _, _ := strings.Cut(p.text, line)
			if strings.Contains(line, "--reset-offsets") && !strings.Contains(line, "--dry-run") {
				t.Errorf("%s: not a dry run: %s", p.name, line)
			}
			if deletion.MatchString(line) && (!strings.Contains(before, "no dry run") || !strings.Contains(before, "--describe")) {
				t.Errorf("%s: no warning and read-only command before: %s", p.name, line)
			}
		}
	}
}

// TestRunbookCommandsWorkOnARealBroker runs every distinct shell block once, in page order, with
// the variables from runbooks/README.md. Each runbook has its own topic and group. Blocks that query the
// exporter run again on one with --metrics.detail=full.
func TestRunbookCommandsWorkOnARealBroker(t *testing.T) {
	kafkatest.Require(t)
	requireTool(t, "curl", "curl")
	tools := kafkatest.Tools(t)
	checkClasses(t, tools)
	c := kafkatest.Start(t, kafkatest.Options{})
	exporter := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	pages := runbooks(t)
	for _, p := range pages {
		prepare(t, c, p.name)
	}
	program := endtoend.Start(t, []string{c.Broker(1).Address()}, "--web.listen-address="+exporter)
	detailed := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	awaitPair(t, endtoend.Start(t, []string{c.Broker(1).Address()}, "--web.listen-address="+detailed, "--metrics.detail=full"))
	awaitPair(t, program)

	done := map[string]bool{}
	for _, p := range pages {
		blocks := slices.DeleteFunc(p.commands(t), func(block string) bool {
			ran := done[block]
			done[block] = true
			return ran
		})
		t.Run(p.name, func(t *testing.T) {
			t.Parallel() // each command starts a JVM
			shell := shell{dir: t.TempDir(), env: append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"),
				"BOOTSTRAP="+c.Broker(1).Address(), "TOPIC=topic-"+p.name, "GROUP=group-"+p.name, "BROKER=1", "OLD=retention.ms=604800000", "EXPORTER=http://"+exporter)}
			for _, block := range blocks {
				shell.run(t, block)
				if strings.Contains(block, "$EXPORTER") {
					shell.run(t, "EXPORTER=http://"+detailed+"\n"+block)
				}
				if executed := strings.ReplaceAll(block, " --dry-run\n", " --execute\n"); executed != block {
					shell.run(t, executed)
				}
			}
		})
	}
}

// shell runs command blocks in one directory. A block stops at its first failure.
type shell struct {
	dir string
	env []string
}

func (s shell) run(t *testing.T, block string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", block)
	cmd.Dir, cmd.Env = s.dir, s.env
	if out, err := cmd.CombinedOutput(); err != nil || reportsError(out) {
		t.Errorf("%v\n%s\n%s", err, block, out)
	}
}

// reportsError detects Kafka tools that print an error and still exit with 0.
func reportsError(out []byte) bool {
	return regexp.MustCompile(`(?m)^(Error|Exception|Failed)\b|Exception: `).Match(out)
}

// prepare creates a topic with 20 records and a group that has read 10.
func prepare(t *testing.T, c *kafkatest.Cluster, name string) {
	ctx := c.Context(time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "topic-" + name, Configs: map[string]string{"retention.ms": "86400000", "retention.bytes": "1000000000"}}))
	timestamps := make([]time.Time, 20)
	for i := range timestamps {
		timestamps[i] = time.Now().Add(time.Duration(i-30) * time.Minute)
	}
	_, err := c.Produce(ctx, "topic-"+name, 0, 100, timestamps...)
	c.Must(err)
	c.Must(c.Commit(ctx, "group-"+name, "topic-"+name, 0, 10))
}

// awaitPair waits until the exporter serves group metrics.
func awaitPair(t *testing.T, program *endtoend.Program) {
	for range 60 {
		if page, ok := program.Get("/metrics"); ok && strings.Contains(string(page), "kafka_retention_group_retention_used_ratio{") {
			return
		}
		time.Sleep(500 * time.Millisecond)
	}
	t.Fatal("the exporter serves no groups")
}

// checkClasses compares the table of classes with the scripts that run them.
func checkClasses(t *testing.T, tools string) {
	rows := regexp.MustCompile("(?m)^\\| `(kafka-[a-z-]+\\.sh)` \\| `([\\w.]+)` \\|$").FindAllStringSubmatch(string(read(t, "runbooks/README.md")), -1)
	if len(rows) == 0 {
		t.Fatal("no table of classes in runbooks/README.md")
	}
	for _, row := range rows {
		if script := string(read(t, filepath.Join(tools, row[1]))); !strings.Contains(script, " "+row[2]+" ") {
			t.Errorf("%s does not run %s: %s", row[1], row[2], script)
		}
	}
}

func TestRunbookShowsTheStrimziPatchThatIsSuggested(t *testing.T) {
	patch := topicconfig.Set("orders", topicconfig.Entry{Name: "retention.ms", Value: "1209600000"}).Strimzi
	if patch == "" || !strings.Contains(string(read(t, "runbooks/KafkaRetentionLossPredicted.md")), patch) {
		t.Errorf("the runbook lacks %q", patch)
	}
}

func TestRunbookHasACureForEveryProblemOfProtect(t *testing.T) {
	reasons := regexp.MustCompile(`ProblemReason = "(\w+)"`).FindAllSubmatch(read(t, "../protect/status.go"), -1)
	rows := regexp.MustCompile("(?m)^\\| `(\\w+)` \\|").FindAllSubmatch(read(t, "runbooks/KafkaRetentionProtectFailing.md"), -1)
	names := func(matches [][][]byte) (names []string) {
		for _, m := range matches {
			names = append(names, string(m[1]))
		}
		return slices.Sorted(slices.Values(names))
	}
	if have, want := names(rows[1:]), names(reasons); !slices.Equal(have, want) { // the first row is the header
		t.Errorf("the runbook has %q, want %q", have, want)
	}
}
