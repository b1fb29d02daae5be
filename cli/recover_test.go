package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// startLosingGroup starts a cluster on which the group billing is at offset 0 of orders, whose log starts at 20. The
// rest is deleted from three hours on. It also returns the number of requests that would change Kafka.
func startLosingGroup(t *testing.T) (c riskyCluster, writes *atomic.Int32) {
	c, writes = startRiskyCluster(t, map[string]string{"retention.ms": sevenHours}), &atomic.Int32{}
	must(t, c.DeleteRecords(t.Context(), "orders", 0, 20))
	for _, key := range []kmsg.Key{kmsg.IncrementalAlterConfigs, kmsg.OffsetCommit} {
		c.Kfake().ControlKey(key.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			c.Kfake().KeepControl()
			writes.Add(1)
			return nil, nil, false
		})
	}
	return c, writes
}

// watchedFrom starts an exporter, and returns the flag --from once its plan for billing has an offset and a raise.
func watchedFrom(t *testing.T, c riskyCluster) string {
	address := freeAddress(t)
	startServing(t, nil, address, c.brokers, "--state.file=none")
	awaitBody(t, "http://"+address+"/api/v1/recovery?group=billing", func(body string) bool {
		return strings.Contains(body, "below_log_start") && strings.Contains(body, "retention_ms")
	})
	return "--from=" + address
}

func (c riskyCluster) committed(t *testing.T) int64 {
	t.Helper()
	client, err := kgo.NewClient(c.ClientOptions()...)
	must(t, err)
	defer client.Close()
	offsets, err := kadm.NewClient(client).FetchOffsets(t.Context(), "billing")
	must(t, err)
	return offsets["orders"][0].At
}

func lastLine(text string) string {
	text = strings.TrimSuffix(text, "\n")
	return text[strings.LastIndex(text, "\n")+1:]
}

func TestRecoverWithAnExporter(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	c, writes := startLosingGroup(t)
	from := watchedFrom(t, c)

	exit, out, errOut := runCLI(t, "recover", "billing", from)
	t.Log(out)
	want := "Nothing was changed. Do not start the consumers yet. First set the group's offsets on orders-0, and then check the plan again. To carry out this plan, run: " +
		program + " recover billing " + from + ` --kafka.brokers="$BOOTSTRAP" --execute`
	if exit != 1 || lastLine(out) != want || writes.Load() > 0 {
		t.Fatalf("the dry run exits with %d after %d writes:\n%s%s", exit, writes.Load(), out, errOut)
	}
	for _, text := range []string{"retention.ms  7h", "below log start", "Strimzi and Terraform"} {
		if !strings.Contains(out, text) {
			t.Errorf("the dry run lacks %q", text)
		}
	}

	var stdout, stderr strings.Builder
	home := t.TempDir()
	exit = Run(t.Context(), []string{"recover", "billing", from, c.brokers, "--execute"}, variables{"HOME": home}.lookup, &stdout, &stderr)
	out = stdout.String()
	t.Log(out)
	if exit != 0 || !strings.HasPrefix(lastLine(out), "Start the consumers before ") || !strings.Contains(out, "Raised retention") {
		t.Fatalf("exit %d:\n%s%s", exit, out, &stderr)
	}
	if c.committed(t) != 20 || c.config(t, "retention.ms") == sevenHours || writes.Load() != 2 {
		t.Errorf("offset %d and retention.ms %s after %d writes", c.committed(t), c.config(t, "retention.ms"), writes.Load())
	}
	if created, err := os.ReadDir(home); err != nil || len(created) > 0 {
		t.Errorf("the home directory has %v, %v", created, err)
	}

	exit, again := runJSON[answers.RecoverJSON](t, "recover", "billing", from, c.brokers, "--execute")
	if exit != 0 || !again.SafeToStart || !again.Executed || writes.Load() != 2 {
		t.Errorf("a second run exits with %d after %d writes: %+v", exit, writes.Load(), again)
	}
	expect(t, 0, "Nothing was changed. Start the consumers before ", "recover", "billing", from)
}

func TestRecoverWithoutAnExporter(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	c, _ := startLosingGroup(t)
	exit, out := runJSON[answers.RecoverJSON](t, "recover", "billing", c.brokers, "--execute")
	if exit != 2 || out.SafeToStart || len(out.Errors) > 0 || !strings.Contains(strings.Join(out.Remaining, " "), "--from") {
		t.Errorf("exit %d: %+v", exit, out)
	}
	if len(out.Offsets) != 1 || out.Offsets[0].Status != execute.Done || c.committed(t) != 20 || c.config(t, "retention.ms") == sevenHours {
		t.Errorf("offset %d and retention.ms %s: %+v", c.committed(t), c.config(t, "retention.ms"), out)
	}
}

func TestRecoverRefusals(t *testing.T) {
	t.Parallel()
	c, writes := startLosingGroup(t)
	from := watchedFrom(t, c)
	expect(t, 2, "biling", "recover", "biling", from)
	expect(t, 2, "too old for this command, or --from is not its base URL. Give --from the address of the status page", "recover", "billing", from+"/metrics", c.brokers, "--execute")
	expect(t, 2, "leave out --from", "recover", "billing", "--from="+freeAddress(t))
	expect(t, 2, "kafka.brokers", "recover", "billing", from, "--execute")
	expect(t, 0, configIsValid, "recover", "billing", from, c.brokers, "--execute", "--config.check")
	expect(t, 2, "another cluster", "recover", "billing", serveAnswer(t, answerFor("billing")), c.brokers, "--execute")
	if writes.Load() > 0 {
		t.Errorf("%d writes", writes.Load())
	}
}

// answerFor returns a plan without steps from the cluster "other".
func answerFor(group string) answers.Recovery {
	plan := verdict.GroupPlan{Group: group, At: 1000, Expiry: model.Known(model.Forever)}
	return answers.NewRecovery(&plan, &model.Snapshot{ClusterID: "other", Started: 1000}, 30_000, 2000)
}

// serveAnswer returns the flag --from of a server that gives one answer.
func serveAnswer(t *testing.T, answer any) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(answer) }))
	t.Cleanup(server.Close)
	return "--from=" + server.URL
}

func TestRecoverNeedsAnExportersAnswer(t *testing.T) {
	expect(t, 2, "not a kafka-retention-exporter", "recover", "billing", serveAnswer(t, map[string]string{"consumergroup": "billing"}))
	expect(t, 2, `the plan of the group "other"`, "recover", "billing", serveAnswer(t, answerFor("other")))
}

func TestRecoverRefusesAnExporterWithoutAnAnswerAboutTheStart(t *testing.T) {
	answer := answerFor("billing")
	answer.Start.Answer = ""
	expect(t, 2, "too old", "recover", "billing", serveAnswer(t, answer))
}

func TestDryRunPrintsTheWholeCommandForANameLikeAFlag(t *testing.T) {
	answer := answerFor("-dash")
	answer.Offsets = []answers.RecoveryOffset{{Topic: "orders", Reason: plan.OffsetExpired}}
	_, out, _ := runCLI(t, "recover", serveAnswer(t, answer), "--", "-dash")
	if !strings.HasSuffix(lastLine(out), " --execute -- -dash") {
		t.Errorf("the last line is %q", lastLine(out))
	}
}

func TestDryRunsAddTheLoginThatTheClusterNeeds(t *testing.T) {
	groupPlan := verdict.GroupPlan{Group: "billing", At: 1000, Expiry: model.Known(model.Forever)}
	forRecover := answers.NewRecovery(&groupPlan, &model.Snapshot{Started: 1000, Secured: true}, 30_000, 2000)
	forRecover.Offsets = []answers.RecoveryOffset{{Topic: "orders", Reason: plan.OffsetExpired}}
	restore := raised.Restore{Topic: "orders"}
	restore.Limits[0] = raised.Limit{Raised: true, Present: topicconfig.NewSetting(2000, false), Old: topicconfig.NewSetting(1000, false)}
	forRollback := answers.NewRollback(rollback.Raises{PollStarted: 1000, Now: 2000, NeedsLogin: true, Restores: []raised.Restore{restore}})
	for command, from := range map[string]string{"recover": serveAnswer(t, forRecover), "rollback": serveAnswer(t, forRollback)} {
		for typed, want := range map[string]string{
			"--detail":                     `--detail --kafka.brokers="$BOOTSTRAP" --command-config admin.properties --execute`,
			"--kafka.brokers=b:1":          "--kafka.brokers=b:1 --command-config admin.properties --execute",
			"--command-config=mine":        "--command-config=mine --execute",
			"--kafka.sasl.mechanism=PLAIN": `--kafka.sasl.mechanism=PLAIN --kafka.brokers="$BOOTSTRAP" --execute`,
		} {
			if _, out, errOut := runCLI(t, command, "billing", from, typed); !strings.HasSuffix(lastLine(out), from+" "+want) {
				t.Errorf("%s %s prints:\n%s%s", command, typed, out, errOut)
			}
		}
	}
}

func TestRecoverPrintsTheCauseOfTheLastPlan(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	c, _ := startLosingGroup(t)
	from := watchedFrom(t, c)
	_, out, _ := runCLI(t, "recover", "billing", from, c.brokers, "--execute")
	_, after := runJSON[answers.RecoverJSON](t, "recover", "billing", from)
	if got := strings.Count(out, "Cause on "); got != len(after.Plan.Causes) {
		t.Errorf("the run prints %d causes, and the plan after it has %+v:\n%s", got, after.Plan.Causes, out)
	}
	for _, cause := range after.Plan.Causes {
		if !strings.Contains(out, cause.Why) {
			t.Errorf("the run does not print %q:\n%s", cause.Why, out)
		}
	}
}

func TestRecoverKeepsNamesAsText(t *testing.T) {
	const name = "a\x1b[2J\nb\t$(c)"
	answer := answerFor(name)
	answer.Raises = []answers.RecoveryRaise{{Topic: name, Age: answers.RecoveryLimit{From: 1000, To: 2000}, Shrunk: true}}
	answer.Offsets = []answers.RecoveryOffset{{Topic: name, Reason: plan.OffsetExpired}, {Topic: "t", Reason: name}}
	answer.Causes = []answers.RecoveryCause{{Topics: []string{name}, Why: name, Remedy: name}}
	answer.Backfill = []answers.RecoveryBackfill{{Topic: name}}
	answer.Partial = []answers.RecoveryGap{{Reason: name, Topics: []string{name}}}
	answer.NoRoom, answer.LeftOut, answer.LeftToProtect = []string{name}, []string{name}, []string{name}
	exit, out, errOut := runCLI(t, "recover", name, serveAnswer(t, answer))
	if exit != 1 || strings.ContainsAny(out+errOut, "\x1b\t") || strings.Contains(out+errOut, "\nb") || !strings.Contains(lastLine(out), "recover $'a") {
		t.Errorf("exit %d:\n%s%s", exit, out, errOut)
	}
}

func TestRecoverArguments(t *testing.T) {
	const start = program + " recover "
	for args, want := range map[string]string{
		"recover billing --from=a:1 --kafka.brokers b:1 --rewind": "billing --from=a:1 --kafka.brokers=b:1 --rewind --execute",
		"--kafka.brokers=b:1 recover --no-execute check":          "check --kafka.brokers=b:1 --execute",
		"recover g --command-config admin.properties":             "g --command-config=admin.properties --execute",
		"recover g --kafka.brokers=b:1 --from=https://u:s3@a:1":   "g --kafka.brokers=b:1 --from=https://u:PASSWORD@a:1 --execute",
		"recover g --kafka.brokers=b:1 --from=u:s3@localhost:1":   "g --kafka.brokers=b:1 --from=u:PASSWORD@localhost:1 --execute",
		"recover --kafka.brokers=b:1 -- --execute":                "--kafka.brokers=b:1 --execute -- --execute",
		"recover --kafka.brokers=b:1 -- @team":                    "--kafka.brokers=b:1 --execute -- @team",
	} {
		s, _, err := load(strings.Fields(args), emptyEnv, io.Discard)
		if err != nil {
			t.Errorf("%s: %v", args, err)
			continue
		}
		got := strings.ReplaceAll(s.executeCommand(s.typed.group.Or(""), shell.NoLogin), "'", "")
		if got != start+want || s.recover.execute {
			t.Errorf("%s: %s, want %s", args, got, want)
		}
	}
	expect(t, 2, "no group is given", "recover", "--from=a:1")
	expect(t, 2, "recover takes one group", "recover", "a", "b")
	expect(t, 2, "earliest", "recover", "a", "--auto-offset-reset=none")
	expect(t, 0, "recover GROUP [<flags>]", "recover", "--help")
}
