package exporter_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// withTopics runs an exporter that has watched so many topics for nine days. Each has a group, and they keep 1, 4 or 30 days in turn.
func withTopics(tb testing.TB, n int) *exportertest.Rig {
	const day = 86_400_000
	clock := time.Now()
	now := model.InstantOf(clock)
	s, one := exportertest.HealthyCluster(now), exportertest.HealthyCluster(now)
	s.Topics, s.Partitions, s.Groups = map[string]model.Topic{}, model.Partitions{}, map[string]model.Group{}
	outlooks := map[model.PartitionKey]logs.Outlook{}
	for i := range n {
		name, settings := fmt.Sprintf("payments.transactions.eu-%04d", i), model.DefaultSettings()
		settings.RetentionMs = []model.Millis{day, 4 * day, 30 * day}[i%3]
		s.Topics[name] = model.Topic{Name: name, Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(settings, now)}}
		p, g := one.Partitions.Get(model.PartitionKey{Topic: "orders"}), one.Groups["billing"]
		p.Key.Topic, p.Size = name, model.ReadAt(model.SizeRead{Bytes: 100 * model.Bytes(settings.RetentionMs)}, now)
		g.Name, g.Offsets = fmt.Sprintf("billing-invoicer-%04d", i), model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{p.Key: model.ReadAt(model.Commit{Offset: 99}, now)})
		s.Partitions.Put(p.Key, p)
		s.Groups[g.Name] = g
		outlooks[p.Key] = logs.Outlook{ByteRate: model.Known(1e5), Rose: model.Known(now - 20_000)}
	}
	report := exportertest.SimpleReport(s, now)
	report.Partitions = outlooks
	for i := range report.Pairs {
		f, never := &report.Pairs[i], model.Known(model.Forever)
		f.State, f.AtItsRate.At, f.AtItsRate.Earliest, f.AtItsRate.Latest = model.Known(forecast.CaughtUp), never, never, never
	}
	saved := engine.State{Cluster: s.ClusterID, Predictor: predictor.Saved{At: now}}
	for name := range s.Topics {
		saved.Habits = append(saved.Habits, fmt.Appendf(nil, `{"n":%q,"a":%d,"w":%d}`, name, now, 16*day))
	}
	config := exporter.Config{PollInterval: time.Hour, StateFile: filepath.Join(tb.TempDir(), "state")}
	if err := statefile.Save(config.StateFile, saved); err != nil {
		tb.Fatal(err)
	}
	r := exportertest.NewRig(tb, time.Hour, func() time.Time { return clock }, func(model.Instant) *model.Snapshot { return s })
	r.Predictor.ReportFunc = func(*model.Snapshot, model.Instant) *reporttest.Draft { return report }
	r.Build(config, func() time.Time { return clock })
	r.Start()
	for !r.Runtime.Ready() {
		time.Sleep(time.Millisecond)
	}
	return r
}

func TestTopicsForAnOutage(t *testing.T) {
	r := withTopics(t, 150)
	for path, want := range map[string]string{
		"/topics":                                    "Too short for an outage of 3d: 50 of 150 topics.",
		"/topics?outage=3d":                          "--topic=payments.transactions.eu-0002 --set=retention.ms=345600000",
		"/topics?outage=72h":                         "--entity-name payments.transactions.eu-0000 --add-config &#39;retention.ms=345600000",
		"/topics?page=1":                             answers.ShorteningWarning,
		"/topics?outage=12h":                         "No topic is too short for an outage of 12h.",
		"/topics?outage=10d&page=2":                  `href="topics?outage=10d&amp;page=1#fits"`,
		"/api/v1/plan?outage=3d&topic=none":          `"exit":2`,
		"/topics?outage=3":                           "400 has no unit",
		"/api/v1/plan?outage=-1d":                    "400 outage: ",
		"/api/v1/plan?outage=0s":                     "400 outage: ",
		"/api/v1/plan?outage=3d&set=retention.ms=1h": "400 cannot be combined",
	} {
		want, rejected := strings.CutPrefix(want, "400 ")
		res := r.Get(path)
		body := res.Body.String()
		onlyRaisesHaveCommands := strings.Count(body, "kafka-configs") == strings.Count(body, ">raise to ")
		if !strings.Contains(body, want) || !onlyRaisesHaveCommands || rejected != (res.Code == http.StatusBadRequest) {
			t.Errorf("%s: want %q, got %d:\n%.2000s", path, want, res.Code, body)
		}
	}
}

func TestTheTableOfAnOutageFits120Columns(t *testing.T) {
	var plan answers.OutagePlan
	var text strings.Builder
	err := json.Unmarshal(withTopics(t, 5).Get("/api/v1/plan?outage=3d").Body.Bytes(), &plan)
	if err != nil || plan.Summary(&text, 0) != nil || plan.Exit != answers.ExitRisk {
		t.Fatalf("%v: %+v", err, plan)
	}
	table, _, _ := strings.Cut(text.String(), "\n\n")
	for line := range strings.Lines(table) {
		if len(line) > 120 {
			t.Errorf("too long: %s", line)
		}
	}
}

// BenchmarkTopicsPage compares the page of 1,000 topics with the list of their groups.
func BenchmarkTopicsPage(b *testing.B) {
	r := withTopics(b, 1000)
	spent := map[string]time.Duration{}
	for b.Loop() {
		for _, path := range []string{"/", "/topics"} {
			began := time.Now()
			r.Get(path)
			spent[path] += time.Since(began)
		}
	}
	b.ReportMetric(float64(spent["/topics"])/float64(spent["/"]), "topics/groups")
}
