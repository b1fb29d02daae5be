package api_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestParametersTakeTheFormsOfFlags(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		for typed, plain := range map[string]string{
			"check?within=2d":                                            "check?within=48h",
			"check?within=1+second&_=1234":                               "check?within=1s",
			"plan?rate=2kB/s&within=1w":                                  "plan?rate=2000&within=168h",
			"whatif?topic=orders&set=retention.ms=5400000&factor=150%25": "whatif?topic=orders&set=retention.ms=5400000&factor=1.5",
		} {
			got, want := r.Get("/api/v1/"+typed), r.Get("/api/v1/"+plain)
			if got.Code != http.StatusOK || got.Body.String() != want.Body.String() {
				t.Errorf("%s: %d %s; want %s", typed, got.Code, got.Body, want.Body)
			}
		}
	})
}

func TestHarmlessParametersAreIgnored(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		for _, path := range []string{"check?trace.id=1", "check?topic=", "check?factor=2&rate=1", "check?from=50%&a=1;b=2", "plan?date=1"} {
			route, _, _ := strings.Cut(path, "?")
			if got, want := r.Get("/api/v1/"+path), r.Get("/api/v1/"+route); got.Code != http.StatusOK || got.Body.String() != want.Body.String() {
				t.Errorf("%s: %d %s; want %s", path, got.Code, got.Body, want.Body)
			}
		}
	})
}

func TestRejectedParametersAreNamed(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		for path, want := range map[string]string{
			"check?within=-1h":           `within: "-1h" is negative`,
			"check?within=3600":          `within: "3600" has no unit`,
			"check?within=1h&within=2h":  "within: given twice",
			"check?witin=1h":             "unknown parameter witin; this route takes within",
			"check?partition=1":          "unknown parameter partition",
			"plan?retention.ms=1":        "unknown parameter retention.ms",
			"check?topic.include=*a":     `topic.include: "*a" is a glob`,
			"check?group.inclde=a":       "unknown parameter group.inclde",
			"plan?rate=1e30":             "rate: ",
			"plan?topic=orders;rate=1":   "separate parameters with &",
			"losses?consumergroup=a":     "this route takes owner, group, topic, q",
			"forecasts?urgency=lost":     "use severity",
			"forecasts?severty=critical": "unknown parameter severty",
			"forecasts?consumergroup=a":  "unknown parameter consumergroup",
			"forecasts?group.include=*a": `group.include: "*a" is a glob`,
		} {
			if w := r.Get("/api/v1/" + path); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), want) {
				t.Errorf("%s: %d %s; want 400 %s", path, w.Code, w.Body, want)
			}
		}
	})
}

func TestACostlyPatternIsRefused(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		for _, params := range []string{"group.include=" + strings.Repeat("a{1000}", 60), strings.Repeat("topic.exclude=(ab){1000}&", 60)} {
			if w := r.Get("/api/v1/check?" + params); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), "is too large") {
				t.Errorf("%.40s: %d %s", params, w.Code, w.Body)
			}
		}
	})
}

func TestPlanTakesSeveralTopics(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		for _, route := range []string{"/api/v1/plan?", "/api/v1/plan?outage=1d&"} {
			plan := getJSON[struct {
				Topics namedRows
				Unsure []string
			}](r, route+"topic=orders&topic=changes&topic=&topic=odrers")
			names := strings.Fields(plan.Topics.String())
			slices.Sort(names)
			if !slices.Equal(names, []string{"changes", "orders"}) || !slices.Contains(plan.Unsure, "topic odrers is not known") {
				t.Errorf("%s: %+v", route, plan)
			}
		}
	})
}
