package statefile_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

const stateHeader = `{"format":"kafka-retention-exporter memory","version":`

func TestStateFileWithoutAHeaderIsSetAside(t *testing.T) {
	for name, text := range map[string]string{
		"cut in the format name": stateHeader[:20],
		"cut in the cluster id":  stateHeader + `1,"cluster":"a`,
		"NUL bytes":              strings.Repeat("\x00", 4096),
		"cut, then 2 MiB of NUL": stateHeader[:20] + strings.Repeat("\x00", 2<<20),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				path := filepath.Join(t.TempDir(), "state")
				for range 2 { // the second copy must not replace the first
					if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
						t.Fatal(err)
					}
					runWithStateFile(t, path, time.Minute, &exportertest.Predictor{State: stateWithLost(7)})
					if got := savedLost(t, path); got != 7 {
						t.Errorf("the new file has %d lost records, want 7", got)
					}
				}
				copies, _ := filepath.Glob(path + ".damaged-*")
				if len(copies) != 2 {
					t.Fatalf("set aside: %v, want two files", copies)
				}
				if got, _ := os.ReadFile(copies[0]); string(got) != text {
					t.Errorf("%s differs from the damaged file", copies[0])
				}
			})
		})
	}
}

// startWithStateFile returns a function that checks the gauge after a few more polls.
func startWithStateFile(t *testing.T, path string) (expect func(value string)) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
		s := exportertest.HealthyCluster(now)
		s.ClusterID = "abc"
		return s
	})
	r.Predictor.State = stateWithLost(7)
	r.Build(exporter.Config{PollInterval: 30 * time.Second, StateFile: path}, time.Now)
	r.Start()
	return func(value string) {
		t.Helper()
		time.Sleep(100 * time.Second)
		exportertest.Has(t, r.Scrape(), "kafka_retention_state_file_write_failing "+value)
	}
}

func TestFailedStateFileWritesAreReportedAndRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "volume")
		expect := startWithStateFile(t, filepath.Join(dir, "state"))
		expect("1")
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		expect("0")
	})
}

func TestForeignStateFileIsKeptAndReportedUntilRemoved(t *testing.T) {
	for name, text := range map[string]string{
		"newer version":               stateHeader + `2,"cluster":"abc","at":1}` + "\n",
		"newer version, cut":          stateHeader + `2,"clu`,
		"newer version, other fields": `{"at":"noon","version":2,"format":"kafka-retention-exporter memory"}`,
		"indented JSON":               "{\n  \"a\": 1\n}\n",
		"one line of 2 MiB":           strings.Repeat("x", 2<<20),
		"data after NUL bytes":        strings.Repeat("\x00", 2<<20) + "data",
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				path := filepath.Join(t.TempDir(), "state")
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
				expect := startWithStateFile(t, path)
				expect("1")
				if got, _ := os.ReadFile(path); string(got) != text {
					t.Error("the file was changed")
				}
				if err := os.Remove(path); err != nil {
					t.Fatal(err)
				}
				expect("0")
				savedLost(t, path)
			})
		})
	}
}

func TestDirectoryAsStateFileStaysInPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		startWithStateFile(t, dir)("1")
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			t.Errorf("the directory was replaced: %v", err)
		}
	})
}
