package api_test

import (
	"context"
	_ "embed"
	"encoding/json"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/openapitest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The generator also fails if a field has no comment.
func TestOpenAPIFileIsCurrent(t *testing.T) {
	generated := generateOpenAPI(t)
	if !t.Failed() {
		exportertest.CompareGolden(t, "openapi.json", generated)
	}
}

// openAPIAtBuild is the file as it was before -update.
//
//go:embed openapi.json
var openAPIAtBuild string

func TestOpenAPIFileIsServed(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	w := r.Get("/api/v1/openapi.json")
	if w.Code != http.StatusOK || w.Body.String() != openAPIAtBuild {
		t.Errorf("got the status %d with %d bytes, want the %d of the file", w.Code, w.Body.Len(), len(openAPIAtBuild))
	}
}

// A route that refuses a parameter names those that it takes.
func TestOpenAPIFileHasTheParametersOfEachRoute(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	for _, route := range routes() {
		var described []string
		for _, p := range route.parameters {
			described = append(described, p.Name)
		}
		var taken []string
		w := r.Get("/api/v1/" + route.name + "?partition=0")
		if w.Code == http.StatusBadRequest {
			_, list, _ := strings.Cut(strings.TrimSpace(w.Body.String()), "this route takes ")
			taken = strings.Split(list, ", ")
		}
		slices.Sort(described)
		slices.Sort(taken)
		if !slices.Equal(described, taken) {
			t.Errorf("%s takes %q, but the file has %q", route.name, taken, described)
		}
	}
}

func parsedOpenAPI(t *testing.T) *openapitest.File {
	t.Helper()
	file, err := openapitest.Parse(generateOpenAPI(t))
	must(t, err)
	return file
}

// checkAnswers asks each route, also for what does not exist, and with parameters that are invalid.
func checkAnswers(t *testing.T, file *openapitest.File, r *exportertest.Rig) {
	t.Helper()
	paths := []string{
		"openapi.json", "forecasts", "losses", "check", "check?within=7d", "rollback", "rollback?topic=missing", "plan", "plan?outage=3d",
		"report", "report?format=markdown", "report?owner=missing",
		"whatif?topic=orders&set=retention.ms=5400000", "whatif?topic=orders&set=cleanup.policy=compact", "whatif?topic=missing",
	}
	for _, group := range []string{"billing", "reports", "stream-job", "skipped", "expiring", "missing"} {
		paths = append(paths, "recovery?group="+group, "history?group="+group, "history?format=markdown&group="+group)
	}
	for _, route := range routes() {
		paths = append(paths, route.name+"?partition=0")
	}
	for _, path := range paths {
		url := "/api/v1/" + path
		if err := file.CheckResponse(url, r.Get(url)); err != nil {
			t.Error(err)
		}
	}
}

// Package compat also checks the answers during a long incident under protect.
func TestAnswersMatchTheOpenAPIFile(t *testing.T) {
	file := parsedOpenAPI(t)
	t.Run("before the first poll", func(t *testing.T) {
		checkAnswers(t, file, exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster))
	})
	checkOverTime := func(r *exportertest.Rig) {
		checkAfter := func(wait time.Duration) {
			time.Sleep(wait)
			synctest.Wait()
			checkAnswers(t, file, r)
		}
		checkAfter(0)
		checkAfter(20 * time.Minute) // The alerts are then in the histories.
		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			return exportertest.Unreachable(now())
		})
		checkAfter(3 * time.Minute) // The forecasts are then stale.
		checkAfter(time.Hour)       // The verdicts are then gone.
	}
	withQueries(t, checkOverTime)
	withDeadlines(t, checkOverTime)
	t.Run("a sidecar of a shard", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
				s := exportertest.VariedCluster(now)
				s.Shard = model.ShardOf(50, []int32{model.OffsetsPartition("billing", 50)})
				return s
			})
			r.Start()
			synctest.Wait()
			checkAnswers(t, file, r)
		})
	})
}

func TestOpenAPIFileAcceptsTheGoldenFileAndNoChangeOfItsForm(t *testing.T) {
	file := parsedOpenAPI(t)
	golden, err := os.ReadFile("testdata/forecasts.golden.json")
	must(t, err)
	must(t, file.CheckJSON("Forecasts", golden))
	for name, change := range map[string]func(pair object){
		"an unknown field":        func(pair object) { pair["colour"] = "red" },
		"a missing field":         func(pair object) { delete(pair, "topic") },
		"an unknown value":        func(pair object) { pair["status"] = "asleep" },
		"null for a string":       func(pair object) { pair["topic"] = nil },
		"null for an absent list": func(pair object) { pair["basis"] = nil },
		"a number for a time":     func(pair object) { pair["loss"] = 1 },
	} {
		var forecasts object
		must(t, json.Unmarshal(golden, &forecasts))
		change(forecasts["pairs"].([]any)[0].(object))
		changed, err := json.Marshal(forecasts)
		must(t, err)
		if file.CheckJSON("Forecasts", changed) == nil {
			t.Errorf("a pair with %s is valid", name)
		}
	}
}
