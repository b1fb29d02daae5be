package dashboards_test

import (
	"cmp"
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/metrics"
)

// fieldConfig holds the display settings of a panel.
type fieldConfig struct {
	Defaults  struct{ Mappings json.RawMessage }
	Overrides []override
}

type override struct {
	Matcher    struct{ ID, Options string }
	Properties []struct {
		ID    string
		Value json.RawMessage
	}
}

func (o override) matches(t *testing.T, name string) bool {
	t.Helper()
	switch o.Matcher.ID {
	case "byName":
		return name == o.Matcher.Options
	case "byRegexp":
		return regexp.MustCompile(strings.Trim(o.Matcher.Options, "/")).MatchString(name)
	}
	t.Fatalf("unknown matcher %s", o.Matcher.ID)
	return false
}

func fieldConfigOf(t *testing.T, d dashboards.Dashboard, p dashboards.Panel) fieldConfig {
	t.Helper()
	text, err := os.ReadFile(d.File)
	if err != nil {
		t.Fatal(err)
	}
	type panel struct {
		ID          uint32
		FieldConfig fieldConfig
		Panels      []panel
	}
	var file panel
	if err := json.Unmarshal(text, &file); err != nil {
		t.Fatal(err)
	}
	panels := slices.Clone(file.Panels)
	for _, row := range file.Panels {
		panels = append(panels, row.Panels...)
	}
	return panels[slices.IndexFunc(panels, func(other panel) bool { return other.ID == p.ID })].FieldConfig
}

// fieldName returns the name under which Grafana shows a query's values, if every label has the given value.
func fieldName(t *testing.T, p dashboards.Panel, q dashboards.Query, label string) string {
	t.Helper()
	if p.Type != "table" {
		return regexp.MustCompile(`\{\{\w+\}\}`).ReplaceAllLiteralString(q.Legend, label)
	}
	var organize struct{ RenameByName map[string]string }
	if err := json.Unmarshal(p.Transformations[len(p.Transformations)-1].Options, &organize); err != nil {
		t.Fatal(err)
	}
	return cmp.Or(organize.RenameByName["Value #"+q.RefID], organize.RenameByName["Value"])
}

func TestStylesDoNotDependOnLabelValues(t *testing.T) {
	forEachPanel(t, func(t *testing.T, d dashboards.Dashboard, p dashboards.Panel) {
		if p.Type == "table" { // columns have fixed names
			return
		}
		labels := []string{"main", "backend"}
		for _, q := range p.Targets {
			labels = append(labels, fieldName(t, p, q, ""))
		}
		for _, o := range fieldConfigOf(t, d, p).Overrides {
			styled := func(label string) (ids []string) {
				for _, q := range p.Targets {
					if o.matches(t, fieldName(t, p, q, label)) {
						ids = append(ids, q.RefID)
					}
				}
				return ids
			}
			for _, label := range labels {
				if len(styled("")) == 0 || !slices.Equal(styled(label), styled("")) {
					t.Errorf("%s styles %v with the label %q, and %v without", o.Matcher.Options, styled(label), label, styled(""))
				}
			}
		}
	})
}

func TestInfinityIsDroppedOrShownAsText(t *testing.T) {
	var infinite []string
	for _, f := range metrics.Families() {
		if strings.Contains(f.Help, "+Inf") || strings.Contains(f.Name, "_loss_") {
			infinite = append(infinite, f.Name)
		}
	}
	if len(infinite) == 0 {
		t.Fatal("no metric's help mentions +Inf")
	}
	forEachPanel(t, func(t *testing.T, d dashboards.Dashboard, p dashboards.Panel) {
		config := fieldConfigOf(t, d, p)
		for _, q := range p.Targets {
			// The first metric gives the value; others filter. A column named 1 is hidden.
			if !slices.Contains(infinite, metricsIn(q.Expr)[0]) || strings.Contains(q.Expr, "< Inf") || strings.HasPrefix(q.Expr, "(count(") || fieldName(t, p, q, "") == "1" {
				continue
			}
			mappings := config.Defaults.Mappings
			for _, o := range config.Overrides {
				for _, property := range o.Properties {
					if property.ID == "mappings" && o.matches(t, fieldName(t, p, q, "")) {
						mappings = property.Value
					}
				}
			}
			if !strings.Contains(string(mappings), `"Infinity":`) || !strings.Contains(string(mappings), `"+Inf":`) {
				t.Errorf("query %s has no value mapping for +Inf: %s", q.RefID, mappings)
			}
		}
	})
}

// On a logarithmic axis, the lag of a stopped group seems to level off.
func TestAxesAreLinear(t *testing.T) {
	for _, d := range all(t) {
		if strings.Contains(textOf(t, d.File), `"scaleDistribution"`) {
			t.Errorf("%s sets the scale of an axis", d.File)
		}
	}
}

// A name without a hyphen cannot wrap. One of 45 characters needs about 330 pixels.
func TestTheTableOfGroupsHasRoomForLongNames(t *testing.T) {
	const tableWidth, nameWidth = 1406, 330 // in a window of 1440 pixels
	left := tableWidth
	forEachPanel(t, func(t *testing.T, d dashboards.Dashboard, p dashboards.Panel) {
		if p.Title != "Groups" || p.Type != "table" {
			return
		}
		for _, o := range fieldConfigOf(t, d, p).Overrides {
			for _, property := range o.Properties {
				if width, err := strconv.Atoi(string(property.Value)); err == nil && property.ID == "custom.width" {
					left -= width
				}
			}
		}
	})
	if left == tableWidth || left < 2*nameWidth {
		t.Errorf("the other columns leave %d pixels for the group and the topic", left)
	}
}

func TestHistogramsAreReadInBothForms(t *testing.T) {
	forEachPanel(t, func(t *testing.T, _ dashboards.Dashboard, p dashboards.Panel) {
		for _, f := range metrics.Families() {
			for _, q := range p.Targets {
				if native, classic := strings.Contains(q.Expr, f.Name+"{"), strings.Contains(q.Expr, f.Name+"_"); f.Type == "histogram" && native != classic {
					t.Errorf("query %s reads %s as native: %t, as classic: %t", q.RefID, f.Name, native, classic)
				}
			}
		}
	})
}
