package dashboards_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/test/helpers/names"
	"kafka-retention-exporter/verdict/wording"
)

func all(t *testing.T) []dashboards.Dashboard {
	t.Helper()
	read, err := dashboards.All()
	if err != nil {
		t.Fatal(err)
	}
	return read
}

// forEachPanel runs a subtest for every panel except rows.
func forEachPanel(t *testing.T, do func(t *testing.T, d dashboards.Dashboard, p dashboards.Panel)) {
	for _, d := range all(t) {
		for _, p := range d.Panels {
			if p.Type != "row" {
				t.Run(d.File+"/"+p.Title, func(t *testing.T) { do(t, d, p) })
			}
		}
	}
}

// TestUIDsAreStable protects links, bookmarks and provisioning.
func TestUIDsAreStable(t *testing.T) {
	want := map[string]string{
		"retention-overview.json":  "kafka-retention-overview",
		"group-and-partition.json": "kafka-retention-group-partition",
		"exporter-health.json":     "kafka-retention-exporter-health",
	}
	for _, d := range all(t) {
		if d.UID != want[d.File] {
			t.Errorf("%s has the uid %q, want %q", d.File, d.UID, want[d.File])
		}
		delete(want, d.File)
		if d.Title == "" || d.Description == "" {
			t.Errorf("%s: title %q, description %q", d.File, d.Title, d.Description)
		}
	}
	for file := range want {
		t.Errorf("%s is missing", file)
	}
}

func TestPanelsAreComplete(t *testing.T) {
	forEachPanel(t, func(t *testing.T, _ dashboards.Dashboard, p dashboards.Panel) {
		if p.Title == "" || len(p.Description) < 40 || p.FieldConfig.Defaults.Unit == "" {
			t.Errorf("title %q, description %q, unit %q", p.Title, p.Description, p.FieldConfig.Defaults.Unit)
		}
		if p.Datasource.UID != "${datasource}" || p.Datasource.Type != "prometheus" {
			t.Errorf("data source %+v is not the variable", p.Datasource)
		}
		if len(p.Targets) == 0 {
			t.Error("no query")
		}
		for _, q := range p.Targets {
			if q.Instant == q.Range {
				t.Errorf("query %s: instant %t, range %t", q.RefID, q.Instant, q.Range)
			}
		}
	})
}

// People edit these queries. VictoriaMetrics also refuses one above 16 KiB, after each $group is filled in.
func TestQueriesAreShort(t *testing.T) {
	for _, d := range all(t) {
		total := 0
		for _, p := range d.Panels {
			for _, q := range p.Targets {
				total += len(q.Expr)
				if len(q.Expr) > 1200 {
					t.Errorf("%s, %s: query %s has %d characters", d.File, p.Title, q.RefID, len(q.Expr))
				}
			}
		}
		if total > 18_000 {
			t.Errorf("the queries of %s have %d characters", d.File, total)
		}
	}
}

// standardMetrics come from Prometheus and its Go client.
var standardMetrics = []string{"up", "process_cpu_seconds_total", "process_resident_memory_bytes", "go_goroutines"}

func TestEveryMetricExists(t *testing.T) {
	known := slices.Concat(names.Served(), standardMetrics)
	forEachPanel(t, func(t *testing.T, _ dashboards.Dashboard, p dashboards.Panel) {
		for _, q := range p.Targets {
			metrics := metricsIn(q.Expr)
			if len(metrics) == 0 {
				t.Errorf("query %s names no metric: %s", q.RefID, q.Expr)
			}
			for _, m := range metrics {
				if !slices.Contains(known, m) {
					t.Errorf("query %s uses %s, which does not exist", q.RefID, m)
				}
			}
		}
	})
	for _, d := range all(t) {
		for _, v := range d.Templating.List {
			for _, m := range regexp.MustCompile(`kafka_retention_\w+`).FindAllString(string(v.Query), -1) {
				if !slices.Contains(known, m) {
					t.Errorf("%s: variable %s uses %s, which does not exist", d.File, v.Name, m)
				}
			}
		}
	}
}

func TestPanelsBeyondTheSummaryAreInACollapsedRowThatNamesTheFlag(t *testing.T) {
	forEachPanel(t, func(t *testing.T, _ dashboards.Dashboard, p dashboards.Panel) {
		for _, f := range metrics.Families() {
			uses := slices.ContainsFunc(p.Targets, func(q dashboards.Query) bool { return slices.Contains(metricsIn(q.Expr), f.Name) })
			if uses && !metrics.Summary.Serves(f.Name) && !strings.Contains(p.CollapsedIn, "--metrics.detail=full") {
				t.Errorf("it uses %s, and its collapsed row is %q", f.Name, p.CollapsedIn)
			}
		}
	})
}

// metricsIn returns the metric names in expr. It relies on every selector having matchers.
func metricsIn(expr string) (metrics []string) {
	for _, found := range regexp.MustCompile(`([a-zA-Z_:][\w:]*)\{`).FindAllStringSubmatch(expr, -1) {
		metrics = append(metrics, found[1])
	}
	return metrics
}

// TestTimestampsAreNeverAveraged exists because one +Inf (no loss predicted) makes any sum or
// average +Inf.
func TestTimestampsAreNeverAveraged(t *testing.T) {
	forEachPanel(t, func(t *testing.T, _ dashboards.Dashboard, p dashboards.Panel) {
		for _, q := range p.Targets {
			if averagesTimestamps(q.Expr) {
				t.Errorf("query %s averages or sums timestamps: %s", q.RefID, q.Expr)
			}
		}
	})
	for expr, want := range map[string]bool{
		`avg(kafka_retention_group_loss_timestamp_seconds{})`:                           true,
		`sum by (topic) (kafka_retention_group_time_to_loss_seconds{})`:                 true,
		`avg_over_time(kafka_retention_volume_full_timestamp_seconds{}[5m])`:            true,
		`min by (topic) (kafka_retention_group_loss_timestamp_seconds{})`:               false,
		`sum(kafka_retention_group_lag_records{})`:                                      false,
		`count(min by (topic) (kafka_retention_group_loss_timestamp_seconds{}) > 5)`:    false,
		`max_over_time(timestamp(kafka_retention_group_loss_timestamp_seconds{})[5m:])`: false,
	} {
		if averagesTimestamps(expr) != want {
			t.Errorf("averagesTimestamps(%s) is %t", expr, !want)
		}
	}
}

func averagesTimestamps(expr string) bool {
	mixing := regexp.MustCompile(`\b(avg|sum|stddev|stdvar|quantile)(_over_time)?( (by|without) \([^)]*\))? ?\(`)
	timestamp := regexp.MustCompile(`_timestamp_seconds|_time_to_loss_seconds|_topic_retention_`)
	return slices.ContainsFunc(mixing.FindAllStringIndex(expr, -1), func(at []int) bool {
		return timestamp.MatchString(untilClosed(expr[at[1]:]))
	})
}

// untilClosed returns the text before the parenthesis that closes one which is already open.
func untilClosed(text string) string {
	depth := 1
	for i, c := range text {
		if depth += map[rune]int{'(': 1, ')': -1}[c]; depth == 0 {
			return text[:i]
		}
	}
	return text
}

// Google's and Azure's managed Prometheus refuse such a matcher.
func TestNoRegularExpressionOnAMetricName(t *testing.T) {
	files := []string{"../alerts/rules.tmpl", "../alerts/rules.yml"}
	for _, d := range all(t) {
		files = append(files, d.File)
	}
	for _, file := range files {
		if found := regexp.MustCompile(`__name__\s*[=!]~.{0,60}`).FindString(textOf(t, file)); found != "" {
			t.Errorf("%s has %s", file, found)
		}
	}
}

func TestTextWrapsInGrafana11And12(t *testing.T) {
	text := textOf(t, "group-and-partition.json")
	if older, newer := strings.Count(text, `"wrapText": true`), strings.Count(text, `"custom.wrapText"`); older == 0 || older != newer {
		t.Errorf("%d columns wrap in Grafana 11, and %d in Grafana 12", older, newer)
	}
}

// TestMatchersUseEveryVariable also checks that every selector filters by job and cluster.
func TestMatchersUseEveryVariable(t *testing.T) {
	for _, d := range all(t) {
		var exprs strings.Builder
		for _, p := range d.Panels {
			for _, q := range p.Targets {
				for _, v := range []string{`job=~"$job"`, `kafka_cluster=~"$kafka_cluster"`} {
					if strings.Count(q.Expr, v) != len(metricsIn(q.Expr)) {
						t.Errorf("%s, %s, query %s: not every series has %s", d.File, p.Title, q.RefID, v)
					}
				}
				exprs.WriteString(q.Expr)
			}
		}
		for _, v := range d.Templating.List {
			if v.Name != "datasource" && v.Name != "exporter_url" && !regexp.MustCompile(`\$\{?`+v.Name+`[":]`).MatchString(exprs.String()) {
				t.Errorf("%s offers the variable %s and does not use it", d.File, v.Name)
			}
		}
	}
}

func TestTablesHaveTheWordsOfTheStatusPage(t *testing.T) {
	text := strings.Join(strings.Fields(textOf(t, "retention-overview.json")), " ")
	for _, cause := range wording.Causes() {
		words := strings.TrimSuffix(wording.Cause(cause), " at an unknown rate") // The column is too narrow for that.
		if words != string(cause) && !strings.Contains(text, fmt.Sprintf(`%q: { "text": %q`, cause, words)) {
			t.Errorf("the cause %s is not shown as %q", cause, words)
		}
	}
}

func TestVariables(t *testing.T) {
	want := map[string][]string{
		"retention-overview.json":  {"datasource", "kafka_cluster", "job", "owner", "group", "topic", "exporter_url"},
		"group-and-partition.json": {"datasource", "kafka_cluster", "job", "group", "topic", "partition", "exporter_url"},
		"exporter-health.json":     {"datasource", "kafka_cluster", "job", "instance", "exporter_url"},
	}
	for _, d := range all(t) {
		var have []string
		for _, v := range d.Templating.List {
			have = append(have, v.Name)
		}
		if !slices.Equal(have, want[d.File]) {
			t.Errorf("%s has the variables %v, want %v", d.File, have, want[d.File])
		}
	}
}

// TestLinksLeadToRunbooks checks that links lead to the exporter's status page or to existing runbooks.
func TestLinksLeadToRunbooks(t *testing.T) {
	const home = "${exporter_url:raw}/runbooks"
	for _, d := range all(t) {
		text, err := os.ReadFile(d.File)
		if err != nil {
			t.Fatal(err)
		}
		links := regexp.MustCompile(`"url": "((?:http|\$)[^"]*)"`).FindAllStringSubmatch(string(text), -1)
		if len(links) == 0 {
			t.Errorf("%s has no link to the runbooks", d.File)
		}
		toStatusPage := func(link []string) bool {
			path, _, _ := strings.Cut(link[1], "?")
			return path == "${exporter_url:raw}/" || path == "${exporter_url:raw}/group"
		}
		if !slices.ContainsFunc(links, toStatusPage) {
			t.Errorf("%s has no link to the status page", d.File)
		}
		for _, link := range slices.DeleteFunc(links, toStatusPage) {
			page, there := strings.CutPrefix(link[1], home)
			if _, err := os.Stat("../alerts/runbooks" + page); !there || err != nil {
				t.Errorf("%s links to %s (%v)", d.File, link[1], err)
			}
		}
	}
}
