package virtual

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/harness"
)

// backlog is a topic with a retention of an hour, whose group billing reads only while reading is set.
type backlog struct {
	t       *testing.T
	cluster *fakebroker.Cluster
	admin   *kadm.Client
	handler http.Handler
	reading bool
	exclude *regexp.Regexp // of groups, from the next start
}

func newBacklog(t *testing.T) *backlog {
	c, err := fakebroker.Start(t.Context(), fakebroker.Options{CheckInterval: time.Minute, Network: &kfake.VirtualNetwork{}})
	harness.Must(t, err)
	client, err := kgo.NewClient(c.ClientOptions()...)
	harness.Must(t, err)
	t.Cleanup(func() { client.Close(); harness.Must(t, c.Close()) })
	harness.Must(t, c.CreateTopic(t.Context(), orders.Topic, 1, map[string]string{"retention.ms": "3600000", "segment.ms": "60000"}))
	return &backlog{t: t, cluster: c, admin: kadm.NewClient(client), reading: true}
}

// start runs an exporter, or protect if there is a policy, until stop is called or the test ends.
func (b *backlog) start(stateFile string, rules *policy.Policy) (stop func()) {
	config := exporter.Config{Cluster: collector.Default(), PollInterval: 30 * time.Second, StateFile: stateFile}
	config.Cluster.Brokers, config.Cluster.Dial = b.cluster.Addresses(), b.cluster.Dial
	config.Cluster.GroupExclude = b.exclude
	build := app.New
	if rules != nil {
		build = func(c exporter.Config, logger *slog.Logger) (*app.App, error) {
			return app.NewProtecting(c, logger, rules)
		}
	}
	a, err := build(config, slog.New(slog.DiscardHandler))
	harness.Must(b.t, err)
	b.handler, err = a.Handler("/metrics")
	harness.Must(b.t, err)
	ctx, cancel := context.WithCancel(b.t.Context())
	done := make(chan struct{})
	go func() { defer close(done); defer a.Close(); a.Run(ctx) }()
	stop = func() { cancel(); <-done }
	b.t.Cleanup(stop)
	return stop
}

func (b *backlog) run(minutes int) {
	for range minutes {
		now := fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: []byte("text")}
		first, err := b.cluster.Produce(b.t.Context(), orders.Topic, 0, now, now)
		harness.Must(b.t, err)
		if b.reading {
			harness.Must(b.t, b.cluster.Commit(b.t.Context(), "billing", orders.Topic, 0, first+2))
		}
		time.Sleep(time.Minute)
	}
	synctest.Wait()
}

// fallBehind stops the group for that long.
func (b *backlog) fallBehind(minutes int) {
	b.run(3)
	b.reading = false
	b.run(minutes)
}

func (b *backlog) setRetention(ms string) {
	responses, err := b.admin.AlterTopicConfigs(b.t.Context(), []kadm.AlterConfig{{Name: "retention.ms", Value: &ms}}, orders.Topic)
	harness.Must(b.t, err)
	harness.Must(b.t, responses[0].Err)
}

func (b *backlog) get(route string, into any) {
	response := httptest.NewRecorder()
	b.handler.ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/api/v1/"+route, nil))
	harness.Must(b.t, json.Unmarshal(response.Body.Bytes(), into))
}

// check expects an exit code, a number of raises, and phrases in the detailed table.
func (b *backlog) check(query string, exit, raises int, phrases ...string) (c answers.Check) {
	b.t.Helper()
	b.get("check?within=1h"+query, &c)
	var text strings.Builder
	harness.Must(b.t, c.Table(&text))
	if c.Exit != exit || len(c.Raises) != raises {
		b.t.Errorf("exit code %d and %d raises, want %d and %d:\n%s", c.Exit, len(c.Raises), exit, raises, &text)
	}
	for _, phrase := range phrases {
		if strings.Count(text.String(), phrase) != 1 {
			b.t.Errorf("%q is not once in:\n%s", phrase, &text)
		}
	}
	return c
}

func TestARaiseOutlastsACrashAndBecomesSafe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, first, second := newBacklog(t), filepath.Join(t.TempDir(), "state"), filepath.Join(t.TempDir(), "state")
		stop := b.start(first, nil)
		b.fallBehind(46)
		c := b.check("", answers.ExitRisk, 0, "Strimzi and Terraform undo", `{"retention.ms":"25200000"}`)
		if patch := c.Verdicts[0].Strimzi; !strings.HasPrefix(patch, "kubectl patch kafkatopic") {
			t.Errorf("the verdict's patch is %q", patch)
		}
		b.setRetention("10800000")
		b.run(1)
		saved, err := os.ReadFile(first)
		harness.Must(t, err)
		harness.Must(t, os.WriteFile(second, saved, 0o600))
		if stop(); !strings.Contains(string(saved), `"r":true`) {
			t.Errorf("the raise was not saved at once:\n%s", saved)
		}

		stop = b.start(second, nil)
		b.run(20)
		b.check("", answers.ExitSafe, 1, "raised from 1h to 3h", "group billing would lose records")
		b.check("&topic=other", answers.ExitUnsure, 0)
		b.reading = true
		b.run(8)
		b.check("&topic=orders", answers.ExitSafe, 1, "safe again", "--add-config 'retention.ms=3600000'", `{"retention.ms":"3600000"}`)

		stop()
		b.run(2)
		b.check("", answers.ExitUnsure, 1, "is unknown: the cluster cannot be read")
	})
}

func TestCheckCountsAnExtendedTopicByItsOriginalRetention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBacklog(t)
		rules, err := policy.Decode([]byte(`{state_topic: state, dry_run: false, rules: [{topic: orders, group: billing, max_retention_ms: 12h, max_duration: 1d}]}`))
		harness.Must(t, err)
		harness.Must(t, b.cluster.CreateTopic(t.Context(), "state", 1, map[string]string{"cleanup.policy": "compact"}))
		b.start("", rules)
		b.fallBehind(55)
		var forecasts struct {
			Protect  query.ProtectStatus
			Verdicts []answers.Verdict
			Pairs    []struct {
				TimeToLoss float64 `json:"time_to_loss_seconds"`
			}
		}
		b.get("forecasts", &forecasts)
		if e := forecasts.Protect.Extensions; len(e) != 1 || e[0].Limits[0].Original != 3_600_000 {
			t.Fatalf("protect is %+v", forecasts.Protect)
		}
		if v := forecasts.Verdicts[0]; v.Severity != "critical" || !strings.Contains(v.What, "protected until") || forecasts.Pairs[0].TimeToLoss < 1800 {
			t.Errorf("the verdict is %+v on %+v", v, forecasts.Pairs)
		}
		var soon answers.Check
		if b.get("check?within=15m", &soon); soon.Exit != answers.ExitRisk || !soon.Risks[0].Original {
			t.Errorf("within 15 minutes: %+v", soon)
		}
		if text := fmt.Sprint(soon.Findings); strings.Contains(text, "retention_short") {
			t.Errorf("check suggests a change that ends the extension: %s", text)
		}
		b.check("", answers.ExitRisk, 0, "is protected until", "original time")

		b.setRetention("86400000")
		b.run(2)
		b.check("", answers.ExitSafe, 1, "raised from 1h to 1d")
	})
}
