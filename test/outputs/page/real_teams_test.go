package page

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/cli"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// startThreeTeams returns the URL of an exporter with default timings. Each topic gets ten records of 1,000 bytes a second.
// The team search has a group that reads half of orders, and a dead one. The groups of payments and data keep up.
func startThreeTeams(t *testing.T) string {
	c := kafkatest.Start(t, kafkatest.Options{})
	topics := []string{"orders", "clicks", "exports"}
	for _, name := range topics {
		c.Must(c.CreateTopic(t.Context(), kafkatest.Topic{Name: name, Configs: map[string]string{"retention.ms": "172800000"}}))
	}
	harness.Every(t, time.Second, func(ctx context.Context) error {
		for _, name := range topics {
			if _, err := c.Produce(ctx, name, 0, 1000, slices.Repeat([]time.Time{time.Now()}, 10)...); err != nil {
				return err
			}
		}
		return nil
	})
	for _, r := range []struct {
		group, topic string
		perSecond    int
	}{{"search-index", "orders", 5}, {"payments-billing", "orders", 100}, {"data-etl", "clicks", 100}} {
		client := c.Client(kgo.ConsumerGroup(r.group), kgo.ConsumeTopics(r.topic))
		harness.Every(t, time.Second, func(ctx context.Context) error { return client.PollRecords(ctx, r.perSecond).Err() })
	}
	c.Must(c.Commit(t.Context(), "search-old", "orders", 0, 0))

	overrides := filepath.Join(t.TempDir(), "overrides.yml")
	c.Must(os.WriteFile(overrides, []byte(`overrides:
  - {group: search-index, max_lag: 2m}
  - {topic: exports, owner: data}
  - {group: 'search-.*', owner: search}
  - {group: 'payments-.*', owner: payments}
  - {group: 'data-.*', owner: data}
`), 0o600))
	listen := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	endtoend.RunAt(t, endtoend.Build(t), listen, c.Addresses(), nil, "--alerts.overrides="+overrides, "--cluster.name=prod")
	return "http://" + listen
}

// TestSixQuestionsOnARealBroker answers those of the guide's page for a team, from its link on a phone and by one command each.
func TestSixQuestionsOnARealBroker(t *testing.T) {
	tier.Full(t)
	url := startThreeTeams(t)
	time.Sleep(16*time.Minute + 30*time.Second) // A group seems dead after 15 minutes.

	run := func(args string, wantExit int) string {
		var out strings.Builder
		exit := cli.Run(t.Context(), strings.Fields(args+" --from="+url), func(string) (string, bool) { return "", false }, &out, &out)
		if exit != wantExit {
			t.Errorf("%s exits with %d:\n%s", args, exit, &out)
		}
		return strings.ReplaceAll(out.String(), "`", "")
	}
	b, link := openPhone(t), url+"/report?owner=search"
	tried := func(age string) string {
		b.open(link)
		b.try("orders", age)
		return b.text("#answer")
	}
	b.open(link)
	b.save("real-report-phone", true)
	report := [2]string{strings.Join(strings.Fields(b.text("#report")), " "), run("report --owner=search", answers.ExitSafe)}
	cost := [2]string{tried("30d"), run("plan --owner=search --set=retention.ms=30d", answers.ExitSafe)}
	change := [2]string{tried("1m"), run("whatif --topic=orders --set=retention.ms=1m", answers.ExitRisk)}

	for _, q := range []struct {
		question, want string
		answers        [2]string
	}{
		{"am I behind, and since when", `search-index is [78]m( \d+s)? behind( and falling further behind)?, and has lagged since \d`, report},
		{"how long may I be down", `survives an outage of 1 day 23 hours, limited by retention.ms on orders`, report},
		{"which groups have stopped", `search-old (is|keeps up)`, report},
		{"how did our week go", `search-index had an incident with a warning on orders`, report},
		{"what would 30 days cost", `(with all replicas: |After the change\s+)2[4-7](\.\d)? GiB`, cost}, // Those have 24.1 GiB, and a segment has 1 GiB.
		{"is this pull request safe", `would lose records on 1 topic`, change},
	} {
		for _, answer := range q.answers {
			if !regexp.MustCompile(q.want).MatchString(answer) {
				t.Errorf("%s: want %s in:\n%s", q.question, q.want, answer)
			}
		}
	}
	if text := report[0] + report[1]; strings.Contains(text, "payments-") || strings.Contains(text, "data-") || strings.Contains(text, "exports") {
		t.Errorf("the report has something of another team:\n%s", text)
	}
	if text := report[0] + report[1]; strings.Contains(text, "seems dead") {
		t.Errorf("a group seems dead after a quarter of an hour:\n%s", text)
	}
	expectText(b, url+"/report?owner=data", "#report", "data-etl\nkeeps up", "exports\nhas no known reader")
	b.checkClean(url)
}
