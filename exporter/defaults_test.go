package exporter_test

import (
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
)

func TestNilClockAndLoggerAreDefaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, time.Second, time.Now, healthyCluster)
		var err error
		cfg := exporter.Config{PollInterval: time.Second, StateFile: t.TempDir()} // a directory causes a warning
		if r.runtime, err = exporter.New(cfg, r.source, r.predictor, nil, nil); err != nil {
			t.Fatal(err)
		}
		r.start()
		synctest.Wait()
		if !r.runtime.Ready() {
			t.Error("no poll was published")
		}
	})
}

func TestNilSourceOrPredictorIsAnError(t *testing.T) {
	cfg := exporter.Config{PollInterval: time.Second}
	if _, err := exporter.New(cfg, nil, &fakePredictor{}, nil, nil); err == nil {
		t.Error("a nil source was accepted")
	}
	if _, err := exporter.New(cfg, &fakeSource{}, nil, nil, nil); err == nil {
		t.Error("a nil predictor was accepted")
	}
}
