package api_test

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

type namedRows []struct {
	Group string `json:"consumergroup"`
	Topic string
}

func (rows namedRows) String() string {
	if rows == nil {
		return "null"
	}
	var names []string
	for _, r := range rows {
		names = append(names, strings.Trim(r.Group+"/"+r.Topic, "/"))
	}
	return strings.Join(names, " ")
}

type forecastNames struct {
	Pairs, Verdicts, Findings namedRows
	Unknown                   namedRows `json:"unknown_groups"`
}

func TestForecastsFollowTheFilter(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		for params, want := range map[string]struct{ pairs, verdicts, unknown string }{
			"group=billing": {"billing/orders billing/secret", "billing/orders billing/secret", ""},
			"group=billing&group=shared&topic=orders":              {"billing/orders", "billing/orders shared", "shared"},
			"topic=secret&group=&severity=&urgency=":               {"billing/secret", "billing/secret shared", "shared"},
			"group.include=^(a|r)&group.exclude=ive$":              {"reports/orders", "reports/orders", ""},
			"severity=critical&group=reports":                      {"reports/orders", "reports/orders", ""},
			"severity=critical&severity=none&group.include=^(a|r)": {"archive/orders reports/orders", "archive/orders reports/orders", ""},
			"severity=None,critical&group.include=^(a|r)":          {"archive/orders reports/orders", "archive/orders reports/orders", ""},
			"topic=secret&group=billing&group=shared":              {"billing/secret", "billing/secret shared", "shared"}, // its inputs are stale
			"severity=critical&group=archive":                      {},
			"group=bill":                                           {},
			"group=archive&_=1234&trace.id=1&topic=orders":         {"archive/orders", "archive/orders", ""},
		} {
			got := getJSON[forecastNames](r, "/api/v1/forecasts?"+params)
			if got.Pairs.String() != want.pairs || got.Verdicts.String() != want.verdicts || got.Unknown.String() != want.unknown {
				t.Errorf("%s: %+v, want %+v", params, got, want)
			}
		}
		got := getJSON[forecastNames](r, "/api/v1/forecasts?topic=orders").Findings.String()
		if got == "" || strings.Trim(strings.ReplaceAll(got, "orders", ""), " ") != "" {
			t.Errorf("findings on %q", got)
		}
	})
}

func TestForecastsSelectPartitionsAndUnusualGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.SimpleReport(s, now)
			empty, near, safe, invalid := report.Pairs[0], report.Pairs[0], report.Pairs[0], report.Pairs[0]
			empty.Key.Group, invalid.Key.Group = "", "z\xff"
			safe.Key.Partition, safe.AtItsRate.At = 1, model.Known(model.Forever)
			report.Pairs = []forecast.Pair{empty, near, safe, invalid}
			report.UnknownGroups = map[string]forecast.Reason{"new": forecast.NoCommit}
			return report
		}
		r.Start()
		synctest.Wait()
		all := getJSON[forecastNames](r, "/api/v1/forecasts")
		if len(all.Pairs) != 4 || all.Unknown.String() != "new" {
			t.Fatalf("%+v", all)
		}
		for params, want := range map[string]int{
			"group=billing": 2, "group=" + url.QueryEscape(all.Pairs[3].Group): 1, "topic=orders&group.exclude=^$|^z": 2,
		} {
			got := getJSON[forecastNames](r, "/api/v1/forecasts?"+params)
			if len(got.Pairs) != want || len(got.Verdicts) != 1 || len(got.Unknown) != 0 {
				t.Errorf("%s: %+v", params, got)
			}
		}
	})
}

func TestStreamedResponsesAreGzippedOnRequest(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		for _, path := range []string{"/api/v1/forecasts", "/api/v1/check"} {
			w := r.Get(path, "Accept-Encoding", "gzip")
			z, err := gzip.NewReader(w.Body)
			if err != nil || w.Code != http.StatusOK || w.Header().Get("Content-Encoding") != "gzip" {
				t.Fatalf("%s: %d %v, %v", path, w.Code, w.Header(), err)
			}
			got, err := io.ReadAll(z)
			if err != nil || !json.Valid(got) || string(got) != r.Get(path).Body.String() {
				t.Errorf("%s: %s, %v", path, got, err)
			}
		}
	})
}
