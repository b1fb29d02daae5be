package exporter_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestTheAPIServesAHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		want := func(query string, code int, texts ...string) {
			t.Helper()
			response := r.Get("/api/v1/history?" + query)
			for _, text := range texts {
				if response.Code != code || !strings.Contains(response.Body.String(), text) {
					t.Errorf("%s: got %d %s, want %d %s", query, response.Code, response.Body, code, text)
				}
			}
		}
		wait := func(d time.Duration) {
			time.Sleep(d)
			synctest.Wait()
		}
		want("group=billing", http.StatusServiceUnavailable, "no poll has reached a broker")
		r.Start()
		synctest.Wait()
		want("group=billing", http.StatusOK, `"entries":[]`)
		wait(3 * time.Minute)
		want("group=billing", http.StatusOK, `{"kind":"paged","at":{"time":"2000-01-01T00:02:00`, `"topics":1,"topic_names":["orders"],"alert":"LossPredicted"`)
		want("group=billing&format=markdown", http.StatusOK, "## History of the consumer group `billing` on `c-1`\n", "- **2000-01-01 00:02:00 UTC** It paged: ")
		want("group=other", http.StatusNotFound, "no history of the group 'other'")
		want("", http.StatusBadRequest, "group is missing")
		want("group=billing&format=html", http.StatusBadRequest, "format: must be json or markdown")
		want("group=billing&topic=orders", http.StatusBadRequest, "unknown parameter")

		healthy := func(_ context.Context, now func() model.Instant) *model.Snapshot {
			return exportertest.HealthyCluster(now())
		}
		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			return exportertest.Unreachable(now())
		})
		wait(time.Hour)
		want("group=billing", http.StatusOK, `"kind":"paged"`, "No poll has succeeded since 2000-01-01 00:03:00 UTC")
		r.Source.SetPoll(healthy)
		wait(time.Minute)
		want("group=billing", http.StatusOK, `"kind":"gap"`, "The exporter has no poll for 1h, until 2000-01-01 01:03:30 UTC.")
	})
}
