package stack_test

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/outputs/stack"
)

const (
	overviewUID = "kafka-retention-overview"
	groupUID    = "kafka-retention-group-partition"
	healthUID   = "kafka-retention-exporter-health"
)

// requirePrometheus skips the test if Prometheus is missing, or fails it with KRE_BROKER=1.
func requirePrometheus(t *testing.T) {
	t.Helper()
	tier.Run(t)
	_, err := exec.LookPath("promtool")
	if err != nil && os.Getenv("KRE_BROKER") != "1" {
		t.Skip("needs the Debian package prometheus")
	}
	noError(t, err)
}

// board asks the dashboards' queries about an incident.
type board struct {
	*incident
	prometheus *stack.Prometheus
	dashboards map[string]dashboards.Dashboard // by uid
}

// TestIncident runs the dashboards' queries on a real Prometheus, while two groups have lost
// records and another is about to.
func TestIncident(t *testing.T) {
	requirePrometheus(t)
	b := board{incident: recordIncident(t), dashboards: map[string]dashboards.Dashboard{}}
	b.prometheus = stack.Load(t, b.samples.Bytes())
	all, err := dashboards.All()
	noError(t, err)
	for _, d := range all {
		b.dashboards[d.UID] = d
		t.Run(d.UID+" opens with data on the summary", func(t *testing.T) { b.checkOpenPanels(t, d) })
		t.Run(d.UID+" has data in the rows that need more", func(t *testing.T) { b.checkFullRows(t, d) })
	}
	t.Run("the manual's change to a chart has data", b.checkExampleOfManual)
}

// view opens a dashboard on one of the jobs. The group dashboard shows analytics.
func (b board) view(uid, job string) stack.View {
	v := stack.View{
		From: b.now.Add(-12 * time.Hour), To: b.now, Now: b.now, Step: time.Minute, Scrape: incidentScrape,
		Variables: map[string]string{"job": job, "kafka_cluster": ".*", "group": ".*", "topic": ".*", "instance": ".*", "owner": ".*", "partition": ".*"},
	}
	if uid == groupUID {
		v.Variables["group"] = "analytics"
	}
	return v
}

func (b board) checkOpenPanels(t *testing.T, d dashboards.Dashboard) {
	v, queries := b.view(d.UID, "summary"), 0
	for _, panel := range d.Panels {
		if panel.CollapsedIn != "" {
			continue
		}
		for _, q := range panel.Targets {
			checkHasData(t, b.prometheus, v, panel, q)
			queries++
		}
		if panel.Type == "table" {
			b.checkLabelColumns(t, v, panel)
		}
	}
	b.checkVariables(t, v, d)
	if queries == 0 {
		t.Error("no panel is open")
	}
	t.Logf("%d queries", queries)
}

// checkLabelColumns expects a value for each column that shows a label. Without a partition, Grafana omits that column.
func (b board) checkLabelColumns(t *testing.T, v stack.View, panel dashboards.Panel) {
	var organize struct{ RenameByName map[string]string }
	noError(t, json.Unmarshal(panel.Transformations[len(panel.Transformations)-1].Options, &organize))
	missing := organize.RenameByName
	maps.DeleteFunc(missing, func(field, _ string) bool { return field == "partition" || strings.HasPrefix(field, "Value") })
	for _, q := range panel.Targets {
		got, err := v.Ask(t.Context(), b.prometheus, panel, q)
		noError(t, err)
		for _, s := range got {
			maps.DeleteFunc(missing, func(field, _ string) bool { return s.Labels[field] != "" })
		}
	}
	if len(missing) > 0 {
		t.Errorf("%s has the empty columns %v", panel.Title, missing)
	}
}

var labelValues = regexp.MustCompile(`^label_values\((.+), (\w+)\)$`)

// checkVariables expects a choice in each variable but the partition.
func (b board) checkVariables(t *testing.T, v stack.View, d dashboards.Dashboard) {
	for _, variable := range d.Templating.List {
		if variable.Type != "query" || variable.Name == "partition" {
			continue
		}
		var definition struct{ Query string }
		noError(t, json.Unmarshal(variable.Query, &definition))
		parts := labelValues.FindStringSubmatch(definition.Query)
		got, err := v.Ask(t.Context(), b.prometheus, dashboards.Panel{}, dashboards.Query{Expr: parts[1], Range: true})
		if err != nil || len(got) == 0 || got[0].Labels[parts[2]] == "" {
			t.Errorf("the variable %s has no choice (%v)", variable.Name, err)
		}
	}
}

func (b board) checkFullRows(t *testing.T, d dashboards.Dashboard) {
	for _, panel := range d.Panels {
		if strings.Contains(panel.CollapsedIn, "--metrics.detail=full") {
			for _, q := range panel.Targets {
				checkHasData(t, b.prometheus, b.view(d.UID, "full"), panel, q)
			}
		}
	}
}

// checkExampleOfManual changes a chart as docs/reference/dashboards.md says.
func (b board) checkExampleOfManual(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/reference/dashboards.md")
	noError(t, err)
	firstLine := regexp.MustCompile("```promql\n(.*)").FindSubmatch(manual)[1]
	panels := b.dashboards[overviewUID].Panels
	chart := panels[slices.IndexFunc(panels, func(p dashboards.Panel) bool { return p.Title == "Unread offsets" })]
	q := chart.Targets[0]
	_, rest, _ := strings.Cut(q.Expr, "\n")
	q.Expr = string(firstLine) + "\n" + rest
	checkHasData(t, b.prometheus, b.view(overviewUID, "summary"), chart, q)
}

// forecastError allows for a poll and a step of a chart.
const forecastError = 90 * time.Second
