package exporter_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/predictor"
)

func TestTheTelemetryPathTakesPrecedenceOverTheLossesRoute(t *testing.T) {
	var neverPolled struct{ exporter.Source }
	r, err := exporter.New(exporter.Config{PollInterval: time.Minute}, neverPolled, predictor.New(predictor.Config{}), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for telemetryPath, want := range map[string]string{"/metrics": `{"losses":[]}`, "/api/v1/losses": "kafka_retention_up 0"} {
		handler, err := r.Handler(telemetryPath)
		if err != nil {
			t.Fatal(err)
		}
		page := httptest.NewRecorder()
		handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/api/v1/losses", nil))
		if !strings.Contains(page.Body.String(), want) {
			t.Errorf("with metrics at %s the page lacks %q:\n%s", telemetryPath, want, page.Body)
		}
	}
}
