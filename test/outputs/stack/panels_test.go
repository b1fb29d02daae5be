package stack_test

import (
	"encoding/json"
	"math"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// TestPanels compares what Grafana's own packages make of each panel with the truth of the scenes, and follows the links.
func TestPanels(t *testing.T) {
	if os.Getenv("KRE_PANELS") != "1" {
		t.Skip("needs Node.js, and runs in test/full")
	}
	s := recordScenes(t)
	g := startGrafana(t, s)
	s.checkCases(t, func(t *testing.T, v visit) []cell { return g.open(t, v).Cells })
	t.Run("the order of the groups", func(t *testing.T) {
		s.checkOrder(t, func(t *testing.T, v visit) (groups []string) {
			for _, c := range cellsOf(g.open(t, v).Cells, "Groups") {
				groups = append(groups, c.Row["Group"])
			}
			return groups
		})
	})
	t.Run("links in the header", func(t *testing.T) { checkHeaderLinks(t, g) })
	t.Run("links in a table", func(t *testing.T) { checkTableLinks(t, g) })
}

// grafana is the program in testdata/grafana.
type grafana struct {
	*scenes
	requests *json.Encoder
	answers  *json.Decoder
}

// startGrafana bundles the program in the folder where test/lib.sh has installed its packages, and starts it.
func startGrafana(t *testing.T, s *scenes) grafana {
	const installed = "../../../.cache/grafana"
	modules, err := filepath.Abs(installed + "/node_modules")
	noError(t, err)
	dir := t.TempDir()
	noError(t, os.CopyFS(dir, os.DirFS("testdata/grafana")))
	noError(t, os.Symlink(modules, filepath.Join(dir, "node_modules")))
	bundle := exec.CommandContext(t.Context(), modules+"/.bin/esbuild", "main.js", "--bundle", "--outfile=main.cjs",
		"--platform=node", "--external:jsdom", "--loader:.css=empty", "--log-level=error")
	bundle.Dir, bundle.Stderr = dir, t.Output()
	noError(t, bundle.Run())

	node := exec.CommandContext(t.Context(), "node", "main.cjs", s.prometheus.URL())
	node.Dir, node.Stderr, node.Env = dir, t.Output(), append(os.Environ(), "LC_ALL=en_US")
	requests, err := node.StdinPipe()
	noError(t, err)
	answers, err := node.StdoutPipe()
	noError(t, err)
	noError(t, node.Start())
	t.Cleanup(func() { _ = node.Wait() }) // The end of the test's context has killed it.
	return grafana{s, json.NewEncoder(requests), json.NewDecoder(answers)}
}

// opened is what a dashboard shows.
type opened struct {
	Variables map[string]string // the text of each
	Links     map[string]string // the URLs in the header, by title
	Cells     []cell
}

func (g grafana) open(t *testing.T, v visit) opened {
	t.Helper()
	definition, err := os.ReadFile("../../../dashboards/" + g.dashboards[v.uid].File)
	noError(t, err)
	noError(t, g.requests.Encode(map[string]any{"Dashboard": json.RawMessage(definition), "Query": v.query, "Now": v.now}))
	var page opened
	noError(t, g.answers.Decode(&page))
	for i := range page.Cells {
		c := &page.Cells[i]
		c.displayed = true
		c.kind, c.value, c.precision = readText(c.Text)
	}
	return page
}

// follow opens a link to a dashboard.
func (g grafana) follow(t *testing.T, link string) opened {
	t.Helper()
	parsed, err := url.Parse(link)
	noError(t, err)
	uid, ok := strings.CutPrefix(parsed.Path, "/d/")
	if !ok {
		t.Fatalf("%q leads to no dashboard", link)
	}
	return g.open(t, visit{uid, parsed.RawQuery, g.incident.now})
}

var (
	numberWithUnit = regexp.MustCompile(`^([\d,.]+) ?([A-Za-z%/]*)$`)
	// shownUnits has the kind and size of each unit that Grafana prints.
	shownUnits = map[string]struct {
		kind kind
		size float64
	}{
		"": {plainNumber, 1}, "K": {plainNumber, 1e3}, "%": {percentage, 0.01}, "ops/s": {perSecond, 1}, "req/s": {perSecond, 1},
		"B": {byteSize, 1}, "KiB": {byteSize, 1 << 10}, "MiB": {byteSize, 1 << 20}, "GiB": {byteSize, 1 << 30}, "TiB": {byteSize, 1 << 40},
		"ms": {duration, 1e-3}, "s": {duration, 1}, "min": {duration, 60}, "hour": {duration, 3600}, "day": {duration, 86400}, "week": {duration, 7 * 86400},
	}
)

// readText returns the quantity that a person reads in a text, and by how much it may be rounded.
func readText(text string) (k kind, value, precision float64) {
	if at, err := time.Parse(time.DateTime, text); err == nil {
		return date, float64(at.UnixMilli()), 1000
	}
	found := numberWithUnit.FindStringSubmatch(text)
	if found == nil {
		return words, math.NaN(), 0
	}
	unit, ok := shownUnits[found[2]]
	if !ok {
		unit = shownUnits[strings.TrimSuffix(found[2], "s")]
	}
	number, err := strconv.ParseFloat(strings.ReplaceAll(found[1], ",", ""), 64)
	if err != nil || unit.size == 0 {
		return words, math.NaN(), 0
	}
	_, decimals, _ := strings.Cut(found[1], ".")
	return unit.kind, number * unit.size, unit.size * math.Pow10(-len(decimals)) / 2
}

const exporterURL = "https://ops.example.com/retention"

// checkHeaderLinks goes from each dashboard to each other one, after "Exporter URL" was set on the first.
func checkHeaderLinks(t *testing.T, g grafana) {
	titles := map[string]string{overviewUID: "Overview", groupUID: "Group and partition", healthUID: "Exporter health"}
	for from := range titles {
		first := g.open(t, visit{from, "var-kafka_cluster=main&var-exporter_url=" + url.QueryEscape(exporterURL), g.incident.now})
		for to, title := range titles {
			if to == from {
				continue
			}
			page := g.follow(t, first.Links[title])
			if page.Links["Runbooks"] != exporterURL+"/runbooks/" || page.Variables["kafka_cluster"] != "main" {
				t.Errorf("%s, opened from %s, has %v and %v", to, from, page.Variables, page.Links)
			}
			if to == groupUID {
				checkOpensOn(t, page, "analytics")
			}
		}
	}
}

func checkOpensOn(t *testing.T, page opened, group string) {
	t.Helper()
	showsLag := slices.ContainsFunc(page.Cells, func(c cell) bool { return c.Panel == "Behind by" && c.value > 0 })
	if page.Variables["group"] != group || !showsLag {
		t.Errorf("it opens with %v, want the lag of %s", page.Variables, group)
	}
}

func checkTableLinks(t *testing.T, g grafana) {
	overview := g.open(t, visit{overviewUID, "var-job=summary&var-exporter_url=" + url.QueryEscape(exporterURL), g.incident.now})
	linkOf := func(column string) string {
		found, _ := find(overview.Cells, "Groups", "exports orders: "+column)
		return found.Link
	}
	page := g.follow(t, linkOf("Group"))
	checkOpensOn(t, page, "exports")
	if page.Links["Status page"] != exporterURL+"/group?name=exports" || linkOf("Topic") != exporterURL+"/?group=exports&topic=orders" {
		t.Errorf("the links to the status page are %s and %s", page.Links["Status page"], linkOf("Topic"))
	}
}
