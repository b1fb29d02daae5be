package statefile_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/locked"
)

// finishedRun holds the predictor and the log of a finished run.
type finishedRun struct {
	predictor *exportertest.Predictor
	log       *locked.Buffer
}

// runWithStateFile runs an exporter with a state file for d, then shuts it down cleanly.
func runWithStateFile(t *testing.T, path string, d time.Duration, p *exportertest.Predictor) finishedRun {
	t.Helper()
	k := finishedRun{predictor: p, log: &locked.Buffer{}}
	source := &exportertest.Source{PollFunc: func(_ context.Context, now func() model.Instant) *model.Snapshot {
		s := exportertest.HealthyCluster(now())
		s.ClusterID = "abc"
		return s
	}}
	if p.ReportFunc == nil {
		p.ReportFunc = exportertest.SimpleReport
	}
	r, err := exporter.New(exporter.Config{PollInterval: 30 * time.Second, StateFile: path}, source, func() engine.Predictor { return p }, time.Now, slog.New(slog.NewTextHandler(k.log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	r.Run(ctx)
	return k
}

// savedLost returns the lost record count in the state file.
func savedLost(t *testing.T, path string) int64 {
	t.Helper()
	m, damage, err := statefile.Load(path)
	if err != nil || damage.Any() || m.Cluster != "abc" || len(m.Predictor.Pairs) != 1 {
		t.Fatalf("the file has %+v, damage %+v, %v", m, damage, err)
	}
	return m.Predictor.Pairs[0].Lost
}

func stateWithLost(lost int64) predictor.Saved {
	return predictor.Saved{At: 1, Pairs: []predictor.SavedPair{{Group: "billing", Topic: "orders", Lost: lost}}}
}

func TestStateIsSavedAndRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "state")
		first := runWithStateFile(t, path, 45*time.Second, &exportertest.Predictor{State: stateWithLost(7)})
		if len(first.predictor.Restored) != 0 {
			t.Errorf("%v was restored before there was a file", first.predictor.Restored)
		}
		if got := savedLost(t, path); got != 7 {
			t.Errorf("%d lost records saved, want 7", got)
		}
		second := runWithStateFile(t, path, time.Second, &exportertest.Predictor{State: stateWithLost(8)})
		if got := second.predictor.Restored; len(got) != 1 || got[0].Pairs[0].Lost != 7 {
			t.Errorf("%+v was restored", got)
		}
		if exportertest.WithoutSummary(second.log.String()) != "" {
			t.Errorf("log: %s", second.log)
		}
	})
}

func TestForeignStateFileIsNotRestored(t *testing.T) {
	for name, write := range map[string]func(path string) error{
		"not a state file": func(path string) error { return os.WriteFile(path, []byte("my diary\nday 1\n"), 0o600) },
		"unreadable":       func(path string) error { return os.Symlink(path, path) }, // a symlink loop is unreadable even for root
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				path := filepath.Join(t.TempDir(), "state")
				if err := write(path); err != nil {
					t.Fatal(err)
				}
				before, _ := os.ReadFile(path)
				k := runWithStateFile(t, path, 5*time.Minute, &exportertest.Predictor{State: stateWithLost(7)})
				after, _ := os.ReadFile(path)
				if string(before) != string(after) || len(k.predictor.Restored) != 0 || strings.Count(k.log.String(), `WARN msg="State file`) != 1 {
					t.Errorf("file %q, before %q; restored %v; log %s", after, before, k.predictor.Restored, k.log)
				}
			})
		})
	}
}

func TestTruncatedStateFileIsPartlyRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "state")
		if err := statefile.Save(path, engine.State{Cluster: "abc", Predictor: stateWithLost(5)}); err != nil {
			t.Fatal(err)
		}
		whole, _ := os.ReadFile(path)
		if err := os.WriteFile(path, whole[:len(whole)-40], 0o600); err != nil {
			t.Fatal(err)
		}
		k := runWithStateFile(t, path, time.Minute, &exportertest.Predictor{State: stateWithLost(7)})
		if len(k.predictor.Restored) != 1 || strings.Count(k.log.String(), "level=WARN") != 1 {
			t.Errorf("restored %v; log %s", k.predictor.Restored, k.log)
		}
		if got := savedLost(t, path); got != 7 {
			t.Errorf("%d lost records saved, want 7", got)
		}
	})
}

func TestUnwritableStateFileIsLoggedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := runWithStateFile(t, filepath.Join(t.TempDir(), "none", "state"), 10*time.Minute, &exportertest.Predictor{State: stateWithLost(7)})
		if n := strings.Count(k.log.String(), `WARN msg="State file`); n != 1 || k.predictor.Observed.Load() < 20 {
			t.Errorf("%d polls, log %s", k.predictor.Observed.Load(), k.log)
		}
	})
}
