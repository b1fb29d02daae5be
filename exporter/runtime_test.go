package exporter_test

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestNilClockAndLoggerAreDefaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, time.Second, time.Now, exportertest.HealthyCluster)
		var err error
		cfg := exporter.Config{PollInterval: time.Second, StateFile: t.TempDir()} // a directory causes a warning
		if r.Runtime, err = exporter.New(cfg, r.Source, func() engine.Predictor { return r.Predictor }, nil, nil); err != nil {
			t.Fatal(err)
		}
		r.Start()
		synctest.Wait()
		if !r.Runtime.Ready() {
			t.Error("no poll was published")
		}
	})
}

func TestNilSourceOrPredictorIsAnError(t *testing.T) {
	cfg := exporter.Config{PollInterval: time.Second}
	if _, err := exporter.New(cfg, nil, func() engine.Predictor { return &exportertest.Predictor{} }, nil, nil); err == nil {
		t.Error("a nil source was accepted")
	}
	if _, err := exporter.New(cfg, &exportertest.Source{}, nil, nil, nil); err == nil {
		t.Error("a nil predictor was accepted")
	}
}

// The wall clock jumps when a virtual machine resumes, for example.
func TestHealthyAfterClockJump(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ahead atomic.Int64
		r := exportertest.NewRig(t, 30*time.Second, func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }, exportertest.HealthyCluster)
		r.Start()
		time.Sleep(31 * time.Second)
		ahead.Store(int64(time.Hour))
		if code := r.Get("/-/healthy").Code; code != http.StatusOK {
			t.Errorf("status %d", code)
		}
	})
}
