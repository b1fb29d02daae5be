package pairs

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/invariants"
	"kafka-retention-exporter/test/helpers/ruletest"
	"kafka-retention-exporter/test/helpers/tier"
)

// byLevel is what each level means in each output. The unknown pairs here have been so for long enough to warn.
var byLevel = map[string]struct {
	severity, page string
	atRisk         bool
}{
	"lost": {"critical", "lost", true}, "critical": {"critical", "now", true}, "warning": {"warning", "soon", true},
	"later": {"", "later", true}, "unknown": {"warning", "unknown", false}, "safe": {"", "safe", false},
}

func (s scenario) at(minute int) verdict {
	if minute == before {
		return s.before
	}
	return s.after
}

func TestAllOutputsAgreeOnEveryKindOfPair(t *testing.T) {
	tier.Run(t)
	for name, shape := range map[string]exporter.Shape{
		"full":                      {Detail: metrics.Full},
		"summary":                   {Detail: metrics.Summary},
		"by topic, standard detail": {Granularity: exporter.ByTopic, Detail: metrics.Standard},
	} {
		t.Run(name, func(t *testing.T) {
			scraped := history{}
			t.Run("answers", func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { simulate(t, shape, scraped) })
			})
			t.Run("alerts", scraped.compareAlerts)
			t.Run("alerts about stale sources", scraped.checkStaleSources)
		})
	}
}

func simulate(t *testing.T, shape exporter.Shape, scraped history) {
	config := exporter.Config{PollInterval: 30 * time.Second, Metrics: shape, StateFile: filepath.Join(t.TempDir(), "state")}
	begin := time.Now()
	source := cluster{model.InstantOf(begin)}
	e := start(t, config, source)
	for m := 0; m <= after; m++ {
		if m == restart {
			e.stop()
			e = start(t, config, source)
		}
		synctest.Wait()
		page := e.get("/metrics")
		scraped.add(t, m, page, begin)
		if shape.Detail != metrics.Standard {
			must(t, invariants.New().Check(strings.NewReader(page)))
		}
		if m == before || m == after {
			e.compareAnswers(m)
		}
		time.Sleep(time.Minute)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type running struct {
	t       *testing.T
	handler http.Handler
	stop    func()
}

func start(t *testing.T, config exporter.Config, source cluster) running {
	p := predictor.New(predictor.Config{Poll: model.MillisOf(config.PollInterval)})
	runtime, err := exporter.New(config, source, func() engine.Predictor { return p }, time.Now, slog.New(slog.DiscardHandler))
	must(t, err)
	handler, err := runtime.Handler("/metrics")
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); runtime.Run(ctx) }()
	e := running{t, handler, func() { cancel(); <-done }}
	t.Cleanup(e.stop)
	return e
}

func (e running) get(path string) string {
	w := httptest.NewRecorder()
	e.handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	return w.Body.String()
}

type row struct {
	Consumergroup, Status, Command, Note string
	Partition                            int
}

func find(rows []row, group string) (row, bool) {
	for _, r := range rows {
		if r.Consumergroup == group && r.Partition == 1 {
			return r, true
		}
	}
	return row{}, false
}

func (e running) compareAnswers(m int) {
	var api struct{ Pairs, Risks, Unsure []row }
	must(e.t, json.Unmarshal([]byte(e.get("/api/v1/forecasts")), &api))
	must(e.t, json.Unmarshal([]byte(e.get("/api/v1/check")), &api))
	for name, s := range scenarios {
		want := s.at(m)
		means := byLevel[want.level]
		wrong := func(output string, got any) {
			e.t.Errorf("minute %d, %s is %v, but %s has %+v", m, name, want, output, got)
		}
		if r, _ := find(api.Pairs, name); r.Status != want.status {
			wrong("the JSON API", r)
		}
		r, atRisk := find(api.Risks, name)
		command := map[string]string{"abandoned": "--delete --group '" + name, "left": "--delete-offsets --topic " + name}[want.status]
		if atRisk != means.atRisk || atRisk && r.Status != want.status || !strings.Contains(r.Command, command) {
			wrong("check", r)
		}
		if r, unsure := find(api.Unsure, name); unsure != (want.level == "unknown") {
			wrong("check's unsure list", r)
		}
		_, table, _ := strings.Cut(e.get("/?group="+name+"&topic="+name+"&risk="+means.page), `<table class="pairs">`)
		if rows, _, _ := strings.Cut(table, "</table>"); strings.Contains(rows, "Partition 1<") != (want != verdict{}) {
			wrong("the status page", "another level")
		}
		if strings.HasSuffix(name, "-source") {
			note := fmt.Sprintf("Its offsets are %dm old: the consumer has stopped, or the source of the offsets is itself broken.", m)
			if page := e.get("/pair?partition=1&group=" + name + "&topic=" + name); !strings.Contains(r.Note, note) || !strings.Contains(page, note) {
				wrong("check or the status page", "no age, as in "+r.Note)
			}
		}
		if m == before && want.level != "unknown" {
			var whatif struct{ Exit int }
			body := e.get("/api/v1/whatif?set=retention.ms=3600000&topic=" + name)
			must(e.t, json.Unmarshal([]byte(body), &whatif))
			wantExit := map[bool]int{true: 1}[means.atRisk]
			mayRead := slices.Contains([]string{"left", "abandoned", "never_committed"}, want.status) && name != "empty-partition"
			mayHaveRecords := name == "aborted" || name == "idle-mirror" // Nothing shows that a running member is at markers.
			if mayRead || mayHaveRecords {
				wantExit = 2
			}
			if name == "two-markers-paused" { // The group has stopped, and was watched for less than the new retention.
				wantExit = 2
			}
			if whatif.Exit != wantExit {
				wrong("whatif", body)
			}
		}
	}
}

const verdictAlert = "kafka_retention_verdict_alert"

// history holds the value of each series in each minute, in promtool's notation.
type history map[string][]string

// add records a scrape. Timestamps are shifted, because promtool's clock starts at 0.
func (h history) add(t *testing.T, m int, page string, begin time.Time) {
	for line := range strings.Lines(page) {
		if !strings.HasPrefix(line, "kafka_retention_") || !strings.Contains(line, "topic=") {
			continue
		}
		end := strings.LastIndex(line, " ") // a message has spaces
		series := line[:end]
		value, err := strconv.ParseFloat(strings.TrimSpace(line[end:]), 64)
		must(t, err)
		if strings.Contains(series, "_timestamp_seconds") || strings.HasPrefix(series, verdictAlert) {
			value -= float64(begin.Unix())
		}
		if h[series] == nil {
			h[series] = slices.Repeat([]string{"stale"}, after+1)
		}
		h[series][m] = strconv.FormatFloat(value, 'f', -1, 64)
	}
}

// ruleTest is a test file of promtool.
type ruleTest struct{ strings.Builder }

// ruleTest begins a test of the rules on the series whose labels match.
func (h history) ruleTest(t *testing.T, matches func(series string) bool) *ruleTest {
	if _, err := exec.LookPath("promtool"); testing.Short() || err != nil && os.Getenv("KRE_BROKER") != "1" {
		t.Skip("needs promtool and no -short")
	}
	rules, err := filepath.Abs("../../../alerts/rules.yml")
	must(t, err)
	file := &ruleTest{}
	fmt.Fprintf(file, "rule_files: [%q]\nevaluation_interval: 1m\ntests:\n- interval: 1m\n  input_series:\n", rules)
	for series, values := range h {
		if matches(series) {
			fmt.Fprintf(file, "  - {series: %q, values: %q}\n", series, strings.Join(values, " "))
		}
	}
	file.WriteString("  promql_expr_test:\n")
	return file
}

func (file *ruleTest) expect(m int, expr, samples string) {
	fmt.Fprintf(file, "  - {eval_time: %dm, expr: %q, exp_samples: [%s]}\n", m, expr, samples)
}

func (file *ruleTest) run(t *testing.T) {
	path := filepath.Join(t.TempDir(), "test.yml")
	must(t, os.WriteFile(path, []byte(file.String()), 0o600))
	ruletest.Run(t, path)
}

// checkStaleSources requires that each stale source pages without a break, and is never said to have lost records.
func (h history) checkStaleSources(t *testing.T) {
	file := h.ruleTest(t, func(series string) bool { return strings.Contains(series, `-source"`) })
	for m := before; m <= after; m++ {
		file.expect(m, `count(ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", severity="critical"})`, "{labels: '{}', value: 2}")
		file.expect(m, `ALERTS{alertname="KafkaRetentionRecordsLost"}`, "")
	}
	file.run(t)
}

// compareAlerts evaluates the rules on the history.
func (h history) compareAlerts(t *testing.T) {
	file := h.ruleTest(t, func(string) bool { return true })
	for name, s := range scenarios {
		firing := func(severity string) string {
			return fmt.Sprintf(`ALERTS{consumergroup=%q, alertstate="firing", severity=~%q}`, name, severity)
		}
		seen := map[string]bool{}
		for _, m := range []int{before, after} {
			severity := byLevel[s.at(m).level].severity
			if seen[severity] = true; severity == "" {
				file.expect(m, firing("warning|critical"), "")
			} else {
				file.expect(m, "group("+firing(severity)+")", "{labels: '{}', value: 1}")
			}
			for _, higher := range []string{"critical", "warning"} { // nothing worse has fired up to now
				if seen[higher] {
					break
				}
				file.expect(m, "count_over_time("+firing(higher)+"[1h])", "")
			}
		}
	}
	file.run(t)
}
