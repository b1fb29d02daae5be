package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
)

var unreadTopics = strings.Fields("ash beech cedar elm fir hazel larch maple oak pine")

// startGateCluster starts a cluster whose default retention is a week. The topic orders keeps 30 days, and has records from
// ten days ago that the group with the empty ID has not read. Nobody reads unreadTopics.
func startGateCluster(t *testing.T) (brokersFlag string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	c, err := fakebroker.Start(ctx, fakebroker.Options{Configs: map[string]string{"log.retention.ms": "604800000"}})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	for _, topic := range append([]string{"orders"}, unreadTopics...) {
		must(t, c.CreateTopic(ctx, topic, 1, map[string]string{"retention.ms": "2592000000"}))
	}
	for range 10 {
		_, err := c.Produce(ctx, "orders", 0, fakebroker.Record{Timestamp: model.InstantOf(time.Now().Add(-240 * time.Hour))})
		must(t, err)
	}
	must(t, c.Commit(ctx, "", "orders", 0, 3))
	return "--kafka.brokers=" + strings.Join(c.Addresses(), ",")
}

func kafkaTopics(config string, names ...string) string {
	var text strings.Builder
	for _, name := range names {
		fmt.Fprintf(&text, "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: %s}\nspec: {config: {%s}}\n", name, config)
	}
	return text.String()
}

func TestWhatIfJudgesWhatAFileChanges(t *testing.T) {
	tier.Run(t)
	brokers, address := startGateCluster(t), freeAddress(t)
	ctx, stop := context.WithCancel(t.Context())
	exited := make(chan int, 1)
	go func() {
		exited <- Run(ctx, []string{"serve", "--web.listen-address=" + address, "--poll.interval=200ms", brokers}, emptyEnv, io.Discard, io.Discard)
	}()
	t.Cleanup(func() { stop(); <-exited })
	awaitBody(t, "http://"+address+"/api/v1/whatif?topic=orders&set=retention.ms=7d", func(page string) bool { return strings.Contains(page, `"exit":1`) })
	awaitBody(t, "http://"+address+"/group?name=", func(page string) bool { return strings.Contains(page, "orders") })

	const month = "retention.ms: 2592000000"
	file := func(text string) string { return "--from-file=" + savedFile(t, text) }
	unchanged := kafkaTopics(month, append([]string{"orders"}, unreadTopics...)...)
	removed := file(kafkaTopics("", "orders") + kafkaTopics(month, unreadTopics...))
	for name, c := range map[string]struct {
		args     []string
		exit     int
		maxLines int
		text     string
	}{
		"nothing changes":       {[]string{file(unchanged), "--outage=90d"}, answers.ExitSafe, 1, "(11 topics compared)"},
		"a removed line":        {[]string{removed}, answers.ExitRisk, 25, "add --accept-loss='' to whatif"},
		"the others, counted":   {[]string{removed}, answers.ExitRisk, 25, "Unchanged: 10 topics."},
		"the empty ID accepted": {[]string{removed, "--accept-loss="}, answers.ExitSafe, 15, `gives up the unread records of group "", of which about 7`},
		"--set removes it":      {[]string{"--topic=orders", "--set=retention.ms=default"}, answers.ExitRisk, 25, "(7d) by the brokers' default"},
		"ten without a reader":  {[]string{file(kafkaTopics("", unreadTopics...))}, answers.ExitUnsure, 8, "alike on 9 other topics"},
		"caveats in JSON":       {[]string{file(kafkaTopics("", "oak")), "--output=json"}, answers.ExitUnsure, 100, `"kind": "no_reader",` + "\n" + `          "subject": "oak"`},
		"no reader accepted":    {[]string{file(kafkaTopics("", "oak")), "--accept-no-reader=oak"}, answers.ExitSafe, 8, "unknown reader of oak"},
		"a deleted resource": {
			[]string{file(kafkaTopics(month, unreadTopics...)), "--before-file=" + savedFile(t, unchanged)}, answers.ExitRisk, 12, "orders is deleted",
		},
	} {
		for via, flag := range map[string]string{"brokers": brokers, "exporter": "--from=" + address} {
			t.Run(name+" from the "+via, func(t *testing.T) {
				t.Parallel()
				exit, out, errOut := runCLI(t, append([]string{"whatif", flag}, c.args...)...)
				if exit != c.exit || !strings.Contains(out, c.text) || strings.Count(out, "\n") > c.maxLines {
					t.Errorf("exit %d, want %d and %q in at most %d lines\n%s%s", exit, c.exit, c.text, c.maxLines, out, errOut)
				}
			})
		}
	}
}

// Release 0.15.0 has no route for the configs, ignores the parameters of a file, and has no caveats in its answer.
func TestWhatIfRefusesAnExporterThatWouldAnswerAnotherQuestion(t *testing.T) {
	routes := http.NewServeMux()
	routes.HandleFunc("/api/v1/whatif", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"exit":0,"topics":[{"topic":"orders","unsure":[]}]}`)
	})
	older := httptest.NewServer(routes)
	defer older.Close()
	for _, args := range [][]string{
		{"--from-file=" + savedFile(t, kafkaTopics("", "orders"))},
		{"--topic=orders", "--set=retention.ms=1h"},
	} {
		exit, out, errOut := runCLI(t, append([]string{"whatif", "--from=" + older.URL}, args...)...)
		if exit != answers.ExitUnsure || out != "" || !strings.Contains(errOut, "too old") {
			t.Errorf("%q exits with %d:\n%s%s", args, exit, out, errOut)
		}
	}
}

func TestPlanRefusesARemovedOverride(t *testing.T) {
	exit, _, errOut := runCLI(t, "plan", "--kafka.brokers=127.0.0.1:1", "--set=retention.ms=default")
	if exit != answers.ExitUnsure || !strings.Contains(errOut, "retention.ms: want a value") {
		t.Errorf("exit %d: %s", exit, errOut)
	}
}
