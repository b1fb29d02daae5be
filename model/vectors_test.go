package model_test

import (
	"os"
	"path/filepath"
	"testing"

	"kafka-retention-exporter/test/model/vectors/replay"
)

// TestVectors replays logs recorded from Kafka's UnifiedLog: those in testdata, and those in the
// directory $RETENTION_VECTORS if it is set.
func TestVectors(t *testing.T) {
	files := vectorFiles(t, filepath.Join("testdata", "vectors"))
	if folder := os.Getenv("RETENTION_VECTORS"); folder != "" {
		files = append(files, vectorFiles(t, folder)...)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) { replayFile(t, file) })
	}
}

// vectorFiles lists the vector files in a directory and fails if there are none.
func vectorFiles(t *testing.T, folder string) []string {
	t.Helper()
	files, err := replay.Files(folder)
	if err != nil {
		t.Fatal(err)
	}
	if len(files) == 0 {
		t.Fatalf("%s holds no *.jsonl or *.jsonl.gz", folder)
	}
	return files
}

// replayFile replays the logs in a file and stops after three differences.
func replayFile(t *testing.T, file string) {
	t.Helper()
	failed := 0
	counts, err := replay.File(file, func(difference error) bool {
		t.Error(difference)
		failed++
		return failed < 3
	})
	if err != nil {
		t.Fatal(err)
	}
	if counts.Checks == 0 {
		t.Error("no check in the file")
	}
	t.Logf("%d logs, %d steps, %d checks", counts.Logs, counts.Steps, counts.Checks)
}
