package dashboards_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// choices has the values that Grafana's schema allows, by the path of an option in a panel or dashboard.
var choices = map[string]string{
	"options.orientation":            "auto horizontal vertical",
	"options.textMode":               "auto value value_and_name name none",
	"options.colorMode":              "value background background_solid none",
	"options.graphMode":              "none line area",
	"options.justifyMode":            "auto center",
	"options.percentChangeColorMode": "standard inverted same_as_value",
	"options.reduceOptions.calcs":    "last lastNotNull",
	"options.legend.displayMode":     "list table hidden",
	"options.legend.calcs":           "sum",
	"options.legend.placement":       "bottom right",
	"options.tooltip.mode":           "single multi none",
	"options.tooltip.sort":           "asc desc none",
	"options.showValue":              "auto never always",
	"options.alignValue":             "left center right",
	"options.cellHeight":             "sm md lg auto",

	"fieldConfig.defaults.color.mode":                    "thresholds fixed shades palette-classic",
	"fieldConfig.defaults.custom.scaleDistribution.type": "linear log ordinal symlog",
	"fieldConfig.defaults.thresholds.mode":               "absolute percentage",
	"fieldConfig.defaults.custom.align":                  "auto left right center",
	"fieldConfig.defaults.custom.drawStyle":              "line bars points",
	"fieldConfig.defaults.custom.showPoints":             "auto never always",
	"fieldConfig.defaults.custom.stacking.mode":          "none normal percent",
	"fieldConfig.defaults.custom.thresholdsStyle.mode":   "off line dashed area line+area dashed+area series",

	"targets.format":  "time_series table heatmap",
	"links.type":      "link dashboards",
	"links.placement": "", // Its only value moves the link from the header into a menu.
}

// needsChoices matches the paths at which a string is one of a few choices.
var needsChoices = regexp.MustCompile(`^(options|fieldConfig\.defaults\.custom)\.`)

// invalidOptions lists the invalid strings in a JSON value. The SDK's strict decoding accepts any string as a choice.
func invalidOptions(path string, value any) (found []string) {
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			innerPath := strings.TrimPrefix(path+"."+key, ".")
			if key == "panels" {
				innerPath = ""
			}
			found = append(found, invalidOptions(innerPath, inner)...)
		}
	case []any:
		for _, inner := range value {
			found = append(found, invalidOptions(path, inner)...)
		}
	case string:
		allowed, listed := choices[path]
		isChoice := listed || needsChoices.MatchString(path) && path != "options.sortBy.displayName"
		if isChoice && !slices.Contains(strings.Fields(allowed), value) {
			found = append(found, fmt.Sprintf("%s is %q", path, value))
		}
	}
	return found
}

func invalidOptionsIn(t *testing.T, text string) []string {
	t.Helper()
	var file any
	if err := json.Unmarshal([]byte(text), &file); err != nil {
		t.Fatal(err)
	}
	return slices.Compact(slices.Sorted(slices.Values(invalidOptions("", file))))
}

func textOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestOptionsAreValid(t *testing.T) {
	for _, d := range all(t) {
		if found := invalidOptionsIn(t, textOf(t, d.File)); len(found) > 0 {
			t.Errorf("%s: %s", d.File, strings.Join(found, "; "))
		}
	}
}

func TestInvalidOptionsAreFound(t *testing.T) {
	for _, text := range []string{
		`{"panels": [{"options": {"orientation": ""}}]}`,
		`{"panels": [{"panels": [{"options": {"tooltip": {"mode": "all"}}}]}]}`,
		`{"panels": [{"options": {"aNewDefault": ""}}]}`,
		`{"links": [{"placement": "inControlsMenu"}]}`,
	} {
		if found := invalidOptionsIn(t, text); len(found) != 1 {
			t.Errorf("%s: found %v", text, found)
		}
	}
}

// TestAbsentValuesHaveNoColor checks the lowest step of all thresholds, which Grafana also uses for an absent value.
func TestAbsentValuesHaveNoColor(t *testing.T) {
	lowestStep := regexp.MustCompile(`"value": null,\s+"color": "(\w+)"`)
	for _, d := range all(t) {
		steps := lowestStep.FindAllStringSubmatch(textOf(t, d.File), -1)
		if len(steps) == 0 || slices.ContainsFunc(steps, func(step []string) bool { return step[1] != "text" }) {
			t.Errorf("%s: not each of its %d lowest steps has the color of text", d.File, len(steps))
		}
	}
}

func TestExporterURLIsSetOnce(t *testing.T) {
	toDashboard := regexp.MustCompile(`"url": "/d/([\w-]+)([^"]*)"`)
	for _, d := range all(t) {
		text, targets := textOf(t, d.File), map[string]bool{}
		for _, link := range toDashboard.FindAllStringSubmatch(text, -1) {
			targets[link[1]] = true
			if !strings.Contains(link[2], "${exporter_url:queryparam}") {
				t.Errorf("%s: a link to %s drops the URL", d.File, link[1])
			}
		}
		if len(targets) != len(all(t))-1 {
			t.Errorf("%s links to %v, want every other dashboard", d.File, targets)
		}
		if strings.Contains(text, `"includeVars": true`) {
			t.Errorf("%s passes on every variable, even All for a group", d.File)
		}
		if !d.Editable {
			t.Errorf("%s cannot be saved with another URL", d.File)
		}
		// docs/reference/dashboards.md has a command that replaces this default in provisioned files.
		if !strings.Contains(text, `"query": "http://localhost:10059"`) {
			t.Errorf("%s has another default", d.File)
		}
	}
}
