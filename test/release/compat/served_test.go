package compat

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// routes are requested to see whether they exist.
var routes = []string{
	"/", "/pair?group=stopped&topic=orders&partition=0", "/status.css", "/status.js", "/status.svg",
	"/metrics", "/-/healthy", "/-/ready", "/api/v1/forecasts", "/api/v1/check?within=1h",
	"/api/v1/whatif?topic=orders&set=retention.ms%3D60000&factor=2", "/api/v1/plan?topic=orders&rate=1000&within=30d",
	"/api/v1/losses", "/api/v1/losses?group=resumed&topic=orders", "/docs/", "/runbooks/",
	"/group?name=stopped", "/api/v1/forecasts?group=stopped&topic=orders&severity=critical", "/api/v1/openapi.json",
}

// addServed adds what running exporters serve after a loss: the routes, the fields of a loss record, and the
// series with their label names at each detail and granularity.
func (n names) addServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := fakebroker.Start(t.Context(), fakebroker.Options{CheckInterval: 37 * time.Second, Network: &kfake.VirtualNetwork{}})
		must(t, err)
		t.Cleanup(func() { c.Close() })
		exporters := map[string]http.Handler{}
		for word, detail := range details {
			for by, granularity := range map[string]exporter.Granularity{"partition": exporter.ByPartition, "topic": exporter.ByTopic} {
				config := configFor(t, c)
				config.Metrics = exporter.Shape{Detail: detail, Granularity: granularity}
				a, err := app.New(config, slog.New(slog.DiscardHandler))
				must(t, err)
				exporters[word+" by "+by] = start(t, a)
			}
		}
		exporters["protect"] = startProtect(t, c)
		hasFinding := map[string]string{"cleanup.policy": "compact", "retention.ms": "150000"}
		must(t, c.CreateTopic(t.Context(), "inert", 1, hasFinding))
		playLosses(t, c)
		raiseRetention(t, c)

		for shape, handler := range exporters {
			page := get(handler, "/metrics").Body.String()
			n.addSeries("series "+shape, page)
			n.addMatches("relayed "+shape, `\nkafka_retention_verdict_alert\{alert="(\w+)"`, page)
		}
		handler := exporters["full by partition"]
		n.addRoutes(t, handler)
		var losses any
		must(t, json.Unmarshal(get(handler, "/api/v1/losses").Body.Bytes(), &losses))
		n.addKeys("json losses", losses)
	})
}

func configFor(t *testing.T, c *fakebroker.Cluster) exporter.Config {
	config := exporter.Default()
	config.Cluster.Brokers, config.Cluster.Dial = c.Addresses(), c.Dial
	config.StateFile = filepath.Join(t.TempDir(), "state")
	return config
}

// start polls until the test ends, and returns the routes.
func start(t *testing.T, a *app.App) http.Handler {
	t.Cleanup(a.Close)
	handler, err := a.Handler("/metrics")
	must(t, err)
	a.Start(t.Context())
	return handler
}

// startProtect runs protect without its state topic, so that it reports a problem and changes nothing.
func startProtect(t *testing.T, c *fakebroker.Cluster) http.Handler {
	rules, err := policy.ReadFile(filepath.Join(next, "protect.yml"))
	must(t, err)
	a, err := app.NewProtecting(configFor(t, c), slog.New(slog.DiscardHandler), rules)
	must(t, err)
	return start(t, a)
}

// raiseRetention raises that of orders as an operator would, and waits until the exporters have seen it.
func raiseRetention(t *testing.T, c *fakebroker.Cluster) {
	client, err := kgo.NewClient(c.ClientOptions()...)
	must(t, err)
	defer client.Close()
	responses, err := kadm.NewClient(client).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "retention.ms", Value: new("200000")}}, "orders")
	must(t, err)
	must(t, responses[0].Err)
	time.Sleep(70 * time.Second)
}

// playLosses runs three groups for ten minutes. One keeps up, one stops, and one resumes at the log end after a loss.
func playLosses(t *testing.T, c *fakebroker.Cluster) {
	ctx := t.Context()
	must(t, c.CreateTopic(ctx, "orders", 1, map[string]string{"retention.ms": "150000", "retention.bytes": "1000000", "segment.ms": "71000"}))
	for second := 0; second < 600; second += 5 {
		records := make([]fakebroker.Record, 20)
		for i := range records {
			records[i].Timestamp = model.InstantOf(time.Now())
		}
		first, err := c.Produce(ctx, "orders", 0, records...)
		must(t, err)
		for group, running := range map[string]bool{"healthy": true, "stopped": second < 120, "resumed": second < 120 || second >= 520} {
			if running {
				must(t, c.Commit(ctx, group, "orders", 0, first))
			}
		}
		time.Sleep(5*time.Second + time.Millisecond)
	}
}

// addSeries adds the name and the label names of each series on a page of metrics.
func (n names) addSeries(kind, page string) {
	for _, series := range matches(`(?m)^(kafka_retention_.*) \S+$`, page) {
		name, labels, _ := strings.Cut(series, "{")
		n[fmt.Sprint(kind, " ", name, " ", matches(`(\w+)="[^"]*"`, labels))] = true
	}
}

// addRoutes adds the routes that respond with 200, including the runbooks, to which installed rule files link.
func (n names) addRoutes(t *testing.T, handler http.Handler) {
	rules, _ := runCommand(t, "rules")
	paths := slices.Clone(routes)
	for _, alert := range matches(`- alert: (\S+)`, rules) {
		paths = append(paths, "/runbooks/"+alert, "/runbooks/"+alert+".md")
	}
	for _, path := range paths {
		if get(handler, path).Code == http.StatusOK {
			n["route "+path] = true
		}
	}
}

func get(handler http.Handler, path string) *httptest.ResponseRecorder {
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, httptest.NewRequest(http.MethodGet, path, nil))
	return response
}
