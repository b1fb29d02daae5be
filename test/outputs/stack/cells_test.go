package stack_test

import (
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/version"

	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/test/outputs/stack"
)

// TestPanelValues compares the result of each panel's queries with the truth of the scenes. TestPanels also checks
// the texts and colors.
func TestPanelValues(t *testing.T) {
	s := recordScenes(t)
	s.checkCases(t, s.queryCells)
	s.checkAgainstStatusPage(t)
	s.checkOrder(t, s.groupsBySortKey)
	s.checkNoOpenPanelIsEmpty(t)
	s.checkNoQueryOfATableIsEmpty(t)
}

// checkNoOpenPanelIsEmpty opens the dashboard of a group without an alert.
func (s *scenes) checkNoOpenPanelIsEmpty(t *testing.T) {
	cells := s.queryCells(t, visit{groupUID, "var-job=summary&var-group=billing", s.incident.now})
	for _, panel := range s.dashboards[groupUID].Panels {
		if panel.Type != "row" && panel.CollapsedIn == "" && len(cellsOf(cells, panel.Title)) == 0 {
			t.Errorf("%s is empty for a healthy group", panel.Title)
		}
	}
}

// scenes has the incident, the outage and the recovery in one Prometheus.
type scenes struct {
	incident   *incident
	outage     *outage
	recovery   *recovery
	prometheus *stack.Prometheus
	dashboards map[string]dashboards.Dashboard // by uid
}

const sceneVersion = "1.2.3"

func recordScenes(t *testing.T) *scenes {
	requirePrometheus(t)
	version.Version = sceneVersion
	s := &scenes{incident: recordIncident(t), outage: recordOutage(t), recovery: recordRecovery(t), dashboards: map[string]dashboards.Dashboard{}}
	s.prometheus = stack.Load(t, slices.Concat(recordCrowd(t), s.recovery.samples.Bytes(), s.outage.samples.Bytes(), s.incident.samples.Bytes()))
	all, err := dashboards.All()
	noError(t, err)
	for _, d := range all {
		s.dashboards[d.UID] = d
	}
	return s
}

// visit is a dashboard as it is opened at some time, with the query of its URL.
type visit struct {
	uid, query string
	now        time.Time
}

// cell is a value of a stat, a cell of a table, or the last point of a series.
type cell struct {
	Panel, Name string
	Row         map[string]string // in a table, the texts of the row by column
	Text, Color string
	Link        string
	Named       bool      // a stat shows the name beside the value
	Bars        []float64 // the points of a series that are above 0

	displayed        bool // It comes from Grafana's packages. Otherwise only a label has a text.
	kind             kind
	value, precision float64
}

// title is the legend, or a row and column such as "billing orders 0: Lag".
func (c cell) title() string {
	if c.Row == nil {
		return strings.Join(strings.Fields(c.Name), " ")
	}
	row := strings.Fields(c.Row["Group"] + " " + c.Row["Topic"] + " " + c.Row["Partition"] + " " + c.Row["Broker"])
	return strings.Join(row, " ") + ": " + c.Name
}

func (c cell) String() string {
	return fmt.Sprintf("%s = %v %q %s", c.title(), c.value, c.Text, c.Color)
}

func cellsOf(cells []cell, panel string) []cell {
	return slices.DeleteFunc(slices.Clone(cells), func(c cell) bool { return c.Panel != panel })
}

// find returns the cell of a panel that has that title. The cluster at the end of a legend may be left out, and so
// may the whole title if the panel has one cell.
func find(cells []cell, panel, title string) (cell, bool) {
	found := slices.DeleteFunc(cellsOf(cells, panel), func(c cell) bool {
		return !slices.Contains([]string{"", c.title(), strings.TrimSuffix(c.title(), " main"), strings.TrimSuffix(c.title(), " edge")}, title)
	})
	if len(found) != 1 {
		return cell{value: math.NaN()}, false
	}
	return found[0], true
}

// view fills in the variables without Grafana. One that the URL lacks is All.
func (v visit) view(t *testing.T) stack.View {
	view := stack.View{
		From: v.now.Add(-12 * time.Hour).Truncate(time.Minute), To: v.now, Now: v.now, Step: time.Minute, Scrape: incidentScrape,
		Variables: map[string]string{"job": ".*", "kafka_cluster": ".*", "group": ".*", "topic": ".*", "instance": ".*", "partition": ".*", "owner": ".*"},
	}
	query, err := url.ParseQuery(v.query)
	noError(t, err)
	for key, values := range query {
		view.Variables[strings.TrimPrefix(key, "var-")] = strings.Join(values, "|")
	}
	return view
}

var legendLabel = regexp.MustCompile(`\{\{(\w+)\}\}`)

// queryCells returns the results of a dashboard's queries.
func (s *scenes) queryCells(t *testing.T, v visit) (cells []cell) {
	view := v.view(t)
	for _, panel := range s.dashboards[v.uid].Panels {
		for _, q := range panel.Targets {
			results, err := view.Ask(t.Context(), s.prometheus, panel, q)
			noError(t, err)
			for _, series := range results {
				if panel.Type == "table" {
					cells = append(cells, tableCells(t, panel, q, series)...)
				} else {
					cells = append(cells, seriesCell(panel, q, series))
				}
			}
		}
	}
	return cells
}

func seriesCell(panel dashboards.Panel, q dashboards.Query, series stack.Series) cell {
	c := cell{Panel: panel.Title, value: series.Points[len(series.Points)-1].Value}
	if panel.FieldConfig.Defaults.Unit == "m" {
		c.value *= time.Minute.Seconds()
	}
	c.Name = legendLabel.ReplaceAllStringFunc(q.Legend, func(label string) string { return series.Labels[strings.Trim(label, "{}")] })
	c.Text = c.Name
	for _, point := range series.Points {
		if point.Value > 0 {
			c.Bars = append(c.Bars, point.Value)
		}
	}
	return c
}

// tableCells returns the cell of a series' value, and one for each label that says more than which row it is.
func tableCells(t *testing.T, panel dashboards.Panel, q dashboards.Query, series stack.Series) []cell {
	var organize struct{ RenameByName map[string]string }
	noError(t, json.Unmarshal(panel.Transformations[len(panel.Transformations)-1].Options, &organize))
	row := map[string]string{}
	cells := []cell{{Panel: panel.Title, Row: row, Name: organize.RenameByName["Value #"+q.RefID], value: series.Points[0].Value}}
	for label, text := range series.Labels {
		column := organize.RenameByName[label]
		row[column] = text
		if !slices.Contains([]string{"Cluster", "Group", "Topic", "Partition", "Broker", "Directory"}, column) {
			cells = append(cells, cell{Panel: panel.Title, Row: row, Name: column, Text: text})
		}
	}
	return cells
}

// kind is how a value must read.
type kind string

const (
	words       kind = "words"
	plainNumber kind = "number"
	percentage  kind = "percentage"
	duration    kind = "duration"
	date        kind = "date"
	byteSize    kind = "size"
	perSecond   kind = "rate"
)

// truth is what a cell must show. Dates are in Unix milliseconds, and durations in seconds.
type truth struct {
	kind      kind
	low, high float64 // NaN if there must be no value
	text      string  // of the kind words
	color     string
	named     bool
	bars      []float64
}

func between(k kind, low, high float64) truth { return truth{kind: k, low: low, high: high} }

func near(k kind, value, tolerance float64) truth {
	return between(k, value-tolerance, value+tolerance)
}

func exactly(n float64) truth { return near(plainNumber, n, 0) }

// lasts allows for the time since the last poll, and for a step of a chart.
func lasts(d time.Duration) truth { return near(duration, d.Seconds(), forecastError.Seconds()) }

func during(from, to time.Time) truth {
	return between(date, float64(from.UnixMilli()), float64(to.UnixMilli()))
}

// mapped is a value that is shown as words.
func mapped(value float64, text string) truth {
	return truth{kind: words, low: value, high: value, text: text}
}

func infinite(text string) truth { return mapped(math.Inf(1), text) }

func absent(text string) truth { return mapped(math.NaN(), text) }

// labeled is the text of a label, or its first sentences.
func labeled(text string) truth { return truth{text: text} }

func (w truth) in(color string) truth {
	w.color = color
	return w
}

// withName requires a stat to show which of its values this is.
func (w truth) withName() truth {
	w.named = true
	return w
}

// withBars requires these to be the only points of a series that are above 0.
func (w truth) withBars(bars ...float64) truth {
	w.bars = bars
	return w
}

func (w truth) isMetBy(c cell) bool {
	if w.bars != nil && !slices.Equal(c.Bars, w.bars) {
		return false
	}
	if c.displayed && (c.Color != w.color || w.named && !c.Named) {
		return false
	}
	inRange := w.low-c.precision <= c.value && c.value <= w.high+c.precision
	switch {
	case w.kind == "":
		return c.Text == w.text || strings.HasPrefix(c.Text, w.text+" ")
	case w.kind == words && c.displayed:
		return c.Text == w.text
	case math.IsNaN(w.low):
		return math.IsNaN(c.value)
	}
	return inRange && (!c.displayed || c.kind == w.kind)
}

// want names a cell and its truth.
type want struct {
	panel, title string
	truth        truth
}

// panelCase is a visit and what it must show.
type panelCase struct {
	name  string
	visit visit
	wants []want
	// only has all titles of some panels.
	only map[string][]string
}

// checkCases runs every case, and requires a truth for every panel.
func (s *scenes) checkCases(t *testing.T, open func(*testing.T, visit) []cell) {
	checked := map[[2]string]bool{}
	for _, c := range s.cases() {
		t.Run(c.name, func(t *testing.T) { c.check(t, open(t, c.visit)) })
		for _, w := range c.wants {
			checked[[2]string{c.visit.uid, w.panel}] = true
		}
	}
	for uid, d := range s.dashboards {
		for _, panel := range d.Panels {
			if panel.Type != "row" && !checked[[2]string{uid, panel.Title}] {
				t.Errorf("no case has a truth for %q of %s", panel.Title, uid)
			}
		}
	}
}

func (c panelCase) check(t *testing.T, cells []cell) {
	for _, w := range c.wants {
		got, found := find(cells, w.panel, w.title)
		isAmbiguous := !found && w.title == "" && len(cellsOf(cells, w.panel)) > 1
		lacksText := !found && slices.ContainsFunc(cells, func(c cell) bool { return c.displayed })
		if isAmbiguous || lacksText || !w.truth.isMetBy(got) {
			t.Errorf("%s, %q: want %+v, got %v among %v", w.panel, w.title, w.truth, got, cellsOf(cells, w.panel))
		}
	}
	for panel, want := range c.only {
		var titles []string
		for _, got := range cellsOf(cells, panel) {
			titles = append(titles, got.title())
		}
		if slices.Sort(titles); !slices.Equal(titles, want) {
			t.Errorf("%s has %q, want %q", panel, titles, want)
		}
	}
}
