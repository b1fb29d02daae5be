package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/docs"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func parsed(t *testing.T, lines ...string) scrape {
	t.Helper()
	s, err := parseScrape(strings.Join(lines, "\n"))
	must(t, err)
	return s
}

func TestPublishedReportMatchesResults(t *testing.T) {
	t.Chdir("../..")
	all, err := readResults()
	must(t, err)
	if all.Cluster.Size != fullScenario().size {
		t.Errorf("%s is of the cluster %v", resultsFile, all.Cluster.Size)
	}
	for _, s := range all.sections() {
		page, err := os.ReadFile(s.file)
		must(t, err)
		if docs.Part(string(page), s.name) != s.text {
			t.Errorf("section %s of %s does not match %s; run go run ./test/bench -write -only none", s.name, s.file, resultsFile)
		}
	}
}

func TestWriteReplacesOnlyTheMarkedSections(t *testing.T) {
	t.Chdir(t.TempDir())
	costing := func(n float64) costs {
		p := phaseCost{Polls: 2, CPUMs: n, BrokerMs: n, PeakMB: n, Prometheus: prometheusCost{ScrapedSeries: int(50 * n), RuleMs: n, PeakMB: n}}
		return costs{p, p, p}
	}
	all := results{Cluster: comparison{Day: today(), Size: fullScenario().size, Release: costing(987), Full: costing(1100), Summary: costing(401)}}
	old, want := map[string]string{}, map[string]string{}
	for _, s := range all.sections() {
		old[s.file] += "before\n" + docs.Place(s.name, "old\n") + "after\n"
		want[s.file] += "before\n" + docs.Place(s.name, s.text) + "after\n"
	}
	must(t, os.MkdirAll(filepath.Dir(resultsFile), 0o755))
	must(t, os.MkdirAll(filepath.Dir(reportFile), 0o755))
	for file, page := range old {
		must(t, os.WriteFile(file, []byte(page), 0o644))
	}
	must(t, publish(all))
	if saved, err := readResults(); err != nil || !reflect.DeepEqual(saved, all) {
		t.Errorf("saved %+v, %v", saved, err)
	}
	for file, page := range want {
		if got, err := os.ReadFile(file); err != nil || string(got) != page {
			t.Errorf("got %v:\n%s\nwant:\n%s", err, got, page)
		}
	}
	if row := "| Broker CPU per poll, calm | 200 ms | 550 ms |\n"; !strings.Contains(want[reportFile], row) {
		t.Errorf("no %q in:\n%s", row, want[reportFile])
	}
}

func TestFailedTrialKeepsItsFiguresAndTheNextRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.MkdirAll(filepath.Dir(resultsFile), 0o755))
	must(t, os.MkdirAll(filepath.Dir(reportFile), 0o755))
	must(t, os.WriteFile(reportFile, []byte(docs.Place("idle", "")), 0o644))
	failure := errors.New("the broker died")
	chosen := []trial{
		{"kafka", func(_ context.Context, _ workspace, r *results) error {
			r.Cluster.Day = today()
			r.Cluster.Release.Calm = phaseCost{Polls: 2, CPUMs: 400, BrokerMs: 200, PeakMB: 100}
			r.Cluster.Summary.Calm = phaseCost{Polls: 1, CPUMs: 240, BrokerMs: 100, PeakMB: 60}
			return failure
		}},
		{"idle", func(_ context.Context, _ workspace, r *results) error {
			r.Idle = idleComparison{Day: today(), Groups: 65_000, Release: idleCost{Polls: 5, PeakMB: 1600}, Summary: idleCost{Polls: 5, PeakMB: 400}}
			return nil
		}},
	}
	var out strings.Builder
	if err := measureAll(t.Context(), chosen, workspace{kept: "kept", out: &out}, true); !errors.Is(err, failure) {
		t.Errorf("error %v", err)
	}
	want := `| Exporter peak memory, calm | 100 MB | 60 MB | 0.600 | 1.1 | met |
| Exporter CPU per poll and scrape, calm | 200 ms | 240 ms | 1.200 | 1.1 | missed |
| Broker CPU per poll, calm | 100 ms | 100 ms | 1.000 | 1.1 | met |
| Exporter peak memory, 65,000 idle groups | 1,600 MB | 400 MB | 0.250 | 1.05 | met |
`
	if !strings.Contains(out.String(), want) {
		t.Errorf("printed:\n%s\nwant:\n%s", &out, want)
	}
	if kept, err := os.ReadFile("kept/results.json"); err != nil || !strings.Contains(string(kept), `"CPUMs": 240`) {
		t.Errorf("kept %s, %v", kept, err)
	}
	if published, err := readResults(); err != nil || published.Cluster.Day != "" || published.Idle.Summary.PeakMB != 400 {
		t.Errorf("published %+v, %v", published, err)
	}
}

func TestFirstVerdictsAreComparedOneByOne(t *testing.T) {
	// Each string gives a group's state after each poll: calm, lagging without a loss time, or with a verdict.
	observed := func(groups map[string]string) firstVerdicts {
		f := firstVerdicts{}
		for group, states := range groups {
			for i, state := range states {
				lines := []string{fmt.Sprintf("%s{consumergroup=%q} %v", usedRatio, group, map[rune]float64{'c': 0.5, 'l': 0.7, 'v': 0.7}[state])}
				if state != 'l' {
					lines = append(lines, fmt.Sprintf("%s{consumergroup=%q} 1e9", floor, group))
				}
				f.observe(parsed(t, lines...), i+1)
			}
		}
		return f
	}
	got := compareVerdicts(
		observed(map[string]string{"same": "cvv", "earlier": "ccv", "later": "vvv", "never": "ccv"}),
		observed(map[string]string{"same": "lvv", "earlier": "vvv", "later": "lcv", "never": "cll"}))
	want := verdictDelay{Compared: 4, Later: 2, Release: map[int]int{1: 1, 2: 1, 3: 2}, Current: map[int]int{1: 1, 2: 1, 3: 1}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestParseScrape(t *testing.T) {
	s := parsed(t, "# HELP polls Polls.", "polls 7.0", `requests{api="a b"} 2.0`, `requests{api="c"} 4e+01`, "")
	if s.sum("polls") != 7 || s.sum("requests") != 42 {
		t.Errorf("%+v", s)
	}
	other := parsed(t, "polls 1", `requests{api="c"} 1`, `requests{api="a b",added="label"} 1`)
	if got := s.missingFrom(other); !maps.Equal(got, map[string]int{"requests": 1}) {
		t.Errorf("missing: %v", got)
	}
}

func TestChecksRejectInvalidPhases(t *testing.T) {
	const forecast = usedRatio + " 0\n" + lossTime + " 1\n" + floor + " 1"
	described := func(text string) []rule {
		return []rule{{Alerts: []alert{{map[string]string{"topic": "orders"}, map[string]string{"description": text}}}}}
	}
	alerts := map[string]int{incidentAlert: 2}
	must(t, checkForecasts(parsed(t, forecast), 1))
	must(t, checkRules(described("orders lags"), scrape{}))
	must(t, checkCalm(nil))
	must(t, checkIdle(parsed(t, forecast, "kafka_retention_polls_total 5"), idleScenario{groups: 1, polls: 5}))
	must(t, checkReleasedSeries(parsed(t, forecast), parsed(t, forecast, "added 1")))
	risk := func(group, risk string) string {
		return verdictInfo + `{consumergroup="` + group + `",risk="` + risk + `"} 1`
	}
	atRisk := func(group, kind string) scrape { return parsed(t, risk(group, kind)) }
	must(t, checkReleasedIdleSeries(atRisk("a", "unknown"), atRisk("b", "unknown")))
	must(t, checkIncident(alerts, 2))
	for name, err := range map[string]error{
		"missing forecast":    checkForecasts(parsed(t, forecast), 2),
		"unknown forecast":    checkForecasts(parsed(t, forecast, `kafka_retention_forecasts_unknown{reason="stale"} 1`), 1),
		"failing rule":        checkRules([]rule{{LastError: "duplicate series"}}, scrape{}),
		"earlier failure":     checkRules(nil, parsed(t, "prometheus_rule_evaluation_failures_total 1")),
		"broken template":     checkRules(described("orders <no value>"), scrape{}),
		"topic not named":     checkRules(described("lags"), scrape{}),
		"alert while calm":    checkCalm(alerts),
		"missing idle group":  checkIdle(parsed(t, forecast, "kafka_retention_polls_total 5"), idleScenario{groups: 2, polls: 5}),
		"slow idle polls":     checkIdle(parsed(t, forecast, "kafka_retention_polls_total 3"), idleScenario{groups: 1, polls: 5}),
		"removed series":      checkReleasedSeries(parsed(t, forecast, "removed 1"), parsed(t, forecast)),
		"another risk":        checkReleasedIdleSeries(atRisk("a", "unknown"), atRisk("a", "")),
		"fewer groups":        checkReleasedIdleSeries(parsed(t, risk("a", ""), risk("b", "")), atRisk("a", "")),
		"removed idle series": checkReleasedIdleSeries(parsed(t, risk("a", ""), "removed 1"), atRisk("a", "")),
		"incomplete incident": checkIncident(alerts, 3),
	} {
		if err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

func TestRuleTimeExcludesPauses(t *testing.T) {
	between := func(start, end int64) span { return span{time.Unix(start, 0), time.Unix(end, 0)} }
	p := prometheus{
		pauses:      []span{between(28, 31), between(33, 35), between(39, 50)},
		evaluations: map[string][]span{"a": {between(0, 20), between(30, 40)}, "b": {between(51, 52), between(60, 63)}},
	}
	if ms, n := p.ruleTime(time.Unix(25, 0)); ms != 6000+2000 || n != 1 {
		t.Errorf("%v ms from %d evaluations", ms, n)
	}
	if _, n := p.ruleTime(time.Unix(45, 0)); n != 0 {
		t.Errorf("%d evaluations, though one group has none", n)
	}
}

func TestTrafficCountsLookupsApart(t *testing.T) {
	var got traffic
	for version, timestamp := range map[int16]int64{4: 0, 5: time.Now().UnixMilli(), 7: 1e12, 8: -1} {
		request := listOffsets([]kadm.TopicDetail{{Topic: "a"}}, 10, timestamp)
		request.SetVersion(version)
		one, err := trafficOf(kmsg.NewRequestFormatter(kmsg.FormatterClientID("test")).AppendRequest(nil, request, 1)[4:])
		must(t, err)
		got.add(one)
	}
	if want := (traffic{Requests: map[string]int{"ListOffsets": 4}, Lookups: 30, OfOldest: 10, OfRecent: 10, Offsets: 10}); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestScenarioLags(t *testing.T) {
	const retention = 7 * 24 * time.Hour
	s, now := fullScenario(), time.Now()
	timestamps := history(now, s.slot())
	if s.pairs() != 10_000 || s.partitions() != 10_000 || !slices.IsSortedFunc(timestamps, time.Time.Compare) || now.Sub(timestamps[0]) >= retention {
		t.Fatalf("%v, with records from %v", s, timestamps[0])
	}
	l := load{end: int64(len(timestamps))}
	l.startIncident()
	read := int64(recordsPerWrite * (slotsPerInterval*s.incidentPolls + maxIncidentSlots))
	for g := range s.Groups {
		if age := now.Sub(timestamps[l.end-calmLag(g)]); age > time.Hour || (age > s.slot()) != (g%10 == 0) {
			t.Errorf("group %d lags by %v while calm", g, age)
		}
		if age := now.Sub(timestamps[l.end-l.lag(g)+read]); age <= retention/2 {
			t.Errorf("group %d lags by %v late in the incident", g, age)
		}
	}
}

func TestRequestThreadsAreMatchedByName(t *testing.T) {
	if _, err := threadCPU(os.Getpid(), servesRequests); err == nil {
		t.Error("no error for a process that is not a broker")
	}
	for name, want := range map[string]bool{
		"data-plane-kafk": true, "group-coordinat": true,
		"GC Thread#1": false, "C2 CompilerThre": false, "kafka-1-raft-io": false, "kafka-scheduler": false,
	} {
		if got := servesRequests(name); got != want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestProcessUsageAndMedian(t *testing.T) {
	before, err := cpuOf(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	for now := before; now < before+time.Millisecond; {
		if now, err = cpuOf(os.Getpid()); err != nil {
			t.Fatal(err)
		}
	}
	if peak, err := peakOf(os.Getpid()); err != nil || peak < 1 || peak > 10_000 {
		t.Errorf("%v MB, %v", peak, err)
	}
	if got := median([]float64{3, 1, 2}); got != 2 {
		t.Errorf("the median of three is %v", got)
	}
	if got := median([]float64{4, 1, 2, 3}); got != 2.5 {
		t.Errorf("the median of four is %v", got)
	}
}

func TestParsePredictorCost(t *testing.T) {
	var s predictorCost
	err := s.read(`=== RUN   TestStateSizePerPartition
    bench_test.go:125: 7113 bytes a partition
    bench_test.go:161: 1246 bytes a pair
BenchmarkForecast-2         	     222	   5324404 ns/op	      5205 cpu-ns/pair	      5324 ns/pair	 1325258 B/op
BenchmarkForecastShared-2   	       1	1007281988 ns/op	      3457 cpu-ns/pair	     10073 ns/pair	69102288 B/op
`)
	if want := (predictorCost{PartitionBytes: 7113, PairBytes: 1246, ForecastNs: 5205, SharedNs: 3457}); err != nil || s != want {
		t.Errorf("%+v, %v, want %+v", s, err, want)
	}
	if err := s.read("7113 bytes a partition\n"); err == nil {
		t.Error("no error, though figures are missing")
	}
}
