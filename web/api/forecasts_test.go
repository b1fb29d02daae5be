package api_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func TestForecastsAsJSON(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.VariedCluster(now)
			s.TopicsHidden = strings.Split("abcdefghijkl", "")
			return s
		})
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.VariedReport(s, now)
			report.Pairs[1].Log = logs.Facts{
				Start: model.Known(model.Offset(10)), End: model.Known(model.Offset(100)), Size: model.Known(model.Bytes(9000)),
				RetentionMs: model.Known(model.Millis(86_400_000)), Leader: model.Known(model.BrokerID(1)),
			}
			report.Pairs[1].Pace = forecast.Pace{Rate: model.Known(1.5), RecentRead: model.Known(1.5)}
			report.Pairs[1].Standing.GroupState = "Stable"
			return report
		}
		r.Start()
		synctest.Wait()
		var indented bytes.Buffer
		if err := json.Indent(&indented, r.Get("/api/v1/forecasts").Body.Bytes(), "", "  "); err != nil {
			t.Fatal(err)
		}
		exportertest.CompareGolden(t, "testdata/forecasts.golden.json", indented.String())
	})
}

func TestForecastsBeforeTheFirstPollAreAnEmptyList(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	var got struct {
		Up       bool  `json:"up"`
		LastPoll any   `json:"last_poll"`
		Pairs    []any `json:"pairs"`
	}
	if err := json.Unmarshal(r.Get("/api/v1/forecasts").Body.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if got.Up || got.LastPoll != nil || got.Pairs == nil || len(got.Pairs) != 0 {
		t.Errorf("got %+v", got)
	}
}

func TestTimesAfterYear9999(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.SimpleReport(s, now)
			report.Pairs[0].AtItsRate.At, report.Pairs[0].AtItsRate.Latest = model.Known(model.Instant(1e18)), model.Known(model.Forever)
			return report
		}
		r.Start()
		synctest.Wait()
		if body := r.Get("/api/v1/forecasts").Body.String(); !strings.Contains(body, `"loss":{"time":null,"unix":1000000000000000},`) {
			t.Errorf("got %s", body)
		}
		if page := r.Get("/").Body.String(); !strings.Contains(page, "100y or more") {
			t.Errorf("got %s", page)
		}
	})
}
