package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestRollbackRefusesBadArguments(t *testing.T) {
	for want, args := range map[string][]string{
		"rollback needs --from":    {"billing", "--kafka.brokers=localhost:9092"},
		"--execute needs a group":  {"--from=localhost:10059", "--execute"},
		"--all cannot be combined": {"billing", "--from=localhost:10059", "--all"},
		"of a topic is empty":      {"--from=localhost:10059", "--topic=", "--execute"},
		"the name of a group":      {"", "--from=localhost:10059"},
		"rollback takes one group": {"billing", "audit", "--from=localhost:10059"},
		"--force is a flag of":     {"billing", "--from=localhost:10059", "--force"},
		"kafka.brokers":            {"billing", "--from=localhost:10059", "--execute"},
	} {
		if exit, out, errOut := runCLI(t, append([]string{"rollback"}, args...)...); exit != 2 || out != "" || !strings.Contains(errOut, want) {
			t.Errorf("%q exits with %d:\n%s%s", args, exit, out, errOut)
		}
	}
}

// serveRaises starts an exporter on which 150 topics were raised. The last 50 have a stopped group.
func serveRaises(t *testing.T) (from string) {
	const hour = 3_600_000
	raises := rollback.Raises{PollStarted: 1000, Now: 2000}
	for i := range 150 {
		restore := raised.Restore{Topic: fmt.Sprintf("t%03d", i), Freed: model.Known[model.Bytes](1 << 20)}
		restore.Limits[0] = raised.Limit{Raised: true, Present: topicconfig.NewSetting(9*hour, false), Old: topicconfig.NewSetting(int64(1+i%2)*hour, false)}
		if i >= 100 {
			restore.Refusal = "A rollback would still lose records of group \x1b[31maudit."
		}
		raises.Restores = append(raises.Restores, restore)
	}
	return serveRollback(t, func(url.Values) any { return answers.NewRollback(raises) })
}

// serveRollback starts an exporter that has only the route of rollback.
func serveRollback(t *testing.T, answer func(params url.Values) any) (from string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		must(t, json.NewEncoder(w).Encode(answer(req.URL.Query())))
	}))
	t.Cleanup(server.Close)
	return "--from=" + server.URL
}

func TestTheDryRunOfRollbackFitsOnAScreen(t *testing.T) {
	from := serveRaises(t)
	want := `By the exporter's last poll, going back is safe on 100 of 150 raised topics. That frees about 100 MiB on all replicas together.

TOPIC                   LIMIT         RAISED  OLD       FREES    STATUS
100 topics (t000, ...)  retention.ms  9h      1h to 2h  100 MiB  safe
50 topics (t100, ...)   retention.ms  9h      1h to 2h  50 MiB   stays raised

50 topics (t100, ...): A rollback would still lose records of group \x1b[31maudit.

Use --detail to list everything.
The status page says more under "Raised retention".
Nothing was changed. A rollback deletes the records beyond the old limits. To check all groups in Kafka and restore what is safe, run: ` +
		program + " rollback " + from + ` --kafka.brokers="$BOOTSTRAP" --all --execute` + "\n"
	if exit, out, errOut := runCLI(t, "rollback", from); exit != 1 || out != want {
		t.Errorf("exit code %d:\n%s%s", exit, out, errOut)
	}
	if _, out, _ := runCLI(t, "rollback", from, "--detail", "--", "-x"); strings.Count(out, "retention.ms") != 150 || !strings.HasSuffix(out, "--execute -- -x\n") {
		t.Errorf("with --detail:\n%s", out)
	}
	_, out, _ := runCLI(t, "rollback", from, "--output=json")
	var result answers.RollbackJSON
	must(t, json.Unmarshal([]byte(out), &result))
	if result.Exit != 1 || len(result.Topics) != 150 || result.Topics[0].Status != execute.Planned || result.Topics[149].Status != execute.Remains {
		t.Errorf("the JSON is %.2000s", out)
	}
}

func TestADryRunWithAnAcceptedLossListsItAndTheCommands(t *testing.T) {
	from := serveRollback(t, func(params url.Values) any {
		restore := raised.Restore{Topic: "orders", Command: topicconfig.Set("orders", topicconfig.RetentionMs.Entry(1000)), Notes: []string{"Broker 1 is unverified."}}
		restore.Limits[0] = raised.Limit{Raised: true, Present: topicconfig.NewSetting(9000, false), Old: topicconfig.NewSetting(1000, false)}
		for _, group := range params["accept_loss"] {
			restore.GivesUp = append(restore.GivesUp, "the unread records of group "+group)
		}
		refused, kept := restore, restore
		refused.Topic, refused.Refusal = "refused", "It would lose records."
		kept.Topic, kept.Kept = "kept", true
		return answers.NewRollback(rollback.Raises{PollStarted: 1000, Now: 2000, Restores: []raised.Restore{kept, restore, refused}})
	})
	args := []string{"rollback", from, "--accept-loss=audit", "--accept-loss=a, b"}
	_, out, _ := runCLI(t, args...)
	for _, want := range []string{
		"orders: The rollback gives up the unread records of group audit. The rollback gives up the unread records of group a, b. Broker 1 is unverified.\n",
		"refused: It would lose records.\n", "kept: Nobody went back", "\nkafka-configs.sh ", "\nkubectl patch ", "--accept-loss=audit --accept-loss='a, b'",
	} {
		if strings.Count(out, want) != 1 {
			t.Errorf("want %q once in:\n%s", want, out)
		}
	}
	const losses = "On orders, it gives up the unread records of group a, b. On orders, it gives up the unread records of group audit. To check"
	if !strings.Contains(out, "safe on 1 of 3 raised topics, apart from the accepted loss.") || !strings.Contains(lastLine(out), losses) {
		t.Errorf("the first and the last line must tell of the loss:\n%s", out)
	}
	_, result := runJSON[answers.RollbackJSON](t, args...)
	for _, topic := range result.Topics {
		if isSafe := topic.Topic == "orders"; isSafe != (topic.Command != "") || isSafe != (len(topic.GivesUp) == 2) {
			t.Errorf("the JSON has %+v", topic)
		}
	}

	var stdout, stderr strings.Builder
	env := func(name string) (string, bool) { return "audit", name == variableName("accept-loss") }
	Run(t.Context(), []string{"rollback", from}, env, &stdout, &stderr)
	if out := stdout.String(); !strings.Contains(out, "safe on 1 of") || strings.Contains(out, "audit") || strings.Contains(out, "kafka-configs.sh") {
		t.Errorf("with a variable in place of the flag:\n%s%s", out, &stderr)
	}
}

func TestRollbackRefusesAnExporterThatIgnoresAnAcceptedLoss(t *testing.T) {
	from := serveRollback(t, func(url.Values) any {
		return json.RawMessage(`{"cluster_id":"c","poll_started":{"unix":1},"now":{"unix":2},"poll_interval_seconds":30,"stale":false,"topics":[]}`)
	})
	if exit, out, errOut := runCLI(t, "rollback", from, "--accept-loss=audit"); exit != 2 || out != "" || !strings.Contains(errOut, "too old") {
		t.Errorf("exit code %d:\n%s%s", exit, out, errOut)
	}
}

func TestRollbackWithAnExporter(t *testing.T) {
	t.Parallel()
	c, writes := startLosingGroup(t)
	from := watchedFrom(t, c)
	for _, run := range []struct {
		args []string
		exit int
		want string
	}{
		{[]string{"billing"}, 0, "no raised retention to restore. It has been watching since 20"},
		{[]string{"--all", "--execute", c.brokers}, 0, "Nothing was changed."},
		{[]string{"biling"}, 2, "the topics of the group 'biling' are unknown"},
		{[]string{"--topic=order"}, 2, "watches no topic 'order'"},
	} {
		exit, out, errOut := runCLI(t, append([]string{"rollback", from}, run.args...)...)
		if exit != run.exit || !strings.Contains(out+errOut, run.want) || writes.Load() > 0 {
			t.Errorf("%q exits with %d:\n%s%s", run.args, exit, out, errOut)
		}
	}
}
