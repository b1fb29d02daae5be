package positions_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/model"
)

const readAt = model.Instant(1_800_000_000_000)

func now() model.Instant { return readAt }

// document returns a valid document dated at.
func document(at model.Instant) string {
	return fmt.Sprintf(`{"at": %q, "by": "job 7", "positions": [{"topic": "orders", "partition": 0, "offset": 42}, {"topic": "orders", "partition": 1, "offset": 0}]}`, at)
}

func want() map[model.PartitionKey]model.Offset {
	return map[model.PartitionKey]model.Offset{{Topic: "orders", Partition: 0}: 42, {Topic: "orders", Partition: 1}: 0}
}

func file(t *testing.T, text string) positions.Source {
	t.Helper()
	path := filepath.Join(t.TempDir(), "positions.json")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	written := time.UnixMilli(int64(readAt))
	if err := os.Chtimes(path, written, written); err != nil {
		t.Fatal(err)
	}
	return positions.Source{Name: "job", File: path, MaxAge: time.Minute}
}

func served(t *testing.T, status int, text string) positions.Source {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, text)
	}))
	t.Cleanup(server.Close)
	return positions.Source{Name: "job", URL: server.URL, MaxAge: time.Minute}
}

func read(t *testing.T, s positions.Source) (positions.Told, error) {
	t.Helper()
	r := positions.NewFetcher(s)
	t.Cleanup(r.Close)
	return r.Read(t.Context(), now)
}

func TestReadsFileAndURL(t *testing.T) {
	at := readAt.Add(-10_000)
	for name, s := range map[string]positions.Source{"file": file(t, document(at)), "url": served(t, 200, document(at))} {
		t.Run(name, func(t *testing.T) {
			got, err := read(t, s)
			if err != nil || got.At != at || !maps.Equal(got.Offsets, want()) {
				t.Errorf("have %+v, %v", got, err)
			}
		})
	}
}

func TestDefaultDocumentTime(t *testing.T) {
	const text = `{"positions": [{"topic": "orders", "partition": 0, "offset": 1}]}`
	s := file(t, text)
	written := time.UnixMilli(int64(readAt) - 77_000)
	if err := os.Chtimes(s.File, written, written); err != nil {
		t.Fatal(err)
	}
	if got, err := read(t, s); err != nil || got.At != readAt.Add(-77_000) {
		t.Errorf("file: %v, %v", got.At, err)
	}
	if got, err := read(t, served(t, 200, text)); err != nil || got.At != readAt {
		t.Errorf("url: %v, %v", got.At, err)
	}
}

func TestInvalidDocuments(t *testing.T) {
	one := func(fields string) string { return `{"positions": [{` + fields + `}]}` }
	for name, c := range map[string]struct{ text, why string }{
		"nothing":         {"", "unexpected end"},
		"cut off":         {document(readAt)[:60], "unexpected end"},
		"no list":         {`{"position": []}`, `want a list "positions"`},
		"null":            {"null", `want a list "positions"`},
		"two documents":   {document(readAt) + document(readAt), "after top-level value"},
		"no offset":       {one(`"topic": "a", "partition": 0`), "entry 1"},
		"no partition":    {one(`"topic": "a", "offset": 0`), "entry 1"},
		"no topic":        {one(`"partition": 0, "offset": 0`), "entry 1"},
		"negative":        {one(`"topic": "a", "partition": 0, "offset": -1`), "entry 1"},
		"text for offset": {one(`"topic": "a", "partition": 0, "offset": "seven"`), "not a whole number"},
		"too large":       {one(`"topic": "a", "partition": 0, "offset": 9223372036854775808`), "out of range"},
		"partition twice": {`{"positions": [{"topic": "a", "partition": 0, "offset": 1}, {"topic": "a", "partition": 0, "offset": 2}]}`, "appears twice"},
		"future time":     {document(readAt.Add(3_600_000)), "ahead of this clock"},
		"invalid time":    {`{"at": "yesterday", "positions": []}`, "is not a time"},
		"too long":        {`{"positions": []}` + strings.Repeat(" ", 32<<20), "the limit is 32 MiB"},
	} {
		t.Run(name, func(t *testing.T) {
			if got, err := read(t, file(t, c.text)); err == nil || !strings.Contains(err.Error(), c.why) {
				t.Errorf("have %+v, %v; want an error about %q", got, err, c.why)
			}
		})
	}
}

func TestUnreadableSources(t *testing.T) {
	if _, err := read(t, served(t, 503, document(readAt))); err == nil || !strings.Contains(err.Error(), "503") {
		t.Errorf("status 503: %v", err)
	}
	missing := positions.Source{Name: "job", File: filepath.Join(t.TempDir(), "none"), MaxAge: time.Minute}
	if _, err := read(t, missing); !os.IsNotExist(err) {
		t.Errorf("no such file: %v", err)
	}
	pipe := positions.Source{Name: "job", File: filepath.Join(t.TempDir(), "pipe"), MaxAge: time.Minute}
	if err := syscall.Mkfifo(pipe.File, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := read(t, pipe); err == nil || !strings.Contains(err.Error(), "not a regular file") {
		t.Errorf("pipe: %v", err)
	}
}

func TestReadEndsWithItsContext(t *testing.T) {
	hangs := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-hangs }))
	defer server.Close()
	defer close(hangs)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := positions.NewFetcher(positions.Source{Name: "job", URL: server.URL}).Read(ctx, now); ctx.Err() == nil || err == nil {
		t.Errorf("returned %v before the deadline", err)
	}
}

func FuzzFile(f *testing.F) {
	for _, text := range formats {
		f.Add(text)
	}
	f.Add(`{"positions": [{"topic": "a", "partition": 1e9, "offset": 1}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		got, err := read(t, file(t, text))
		if err != nil && (got.At != 0 || got.Offsets != nil) {
			t.Errorf("%+v in spite of %v", got, err)
		}
		for key, offset := range got.Offsets {
			if key.Topic == "" || key.Partition < 0 || offset < 0 {
				t.Errorf("%v at %v", key, offset)
			}
		}
	})
}

func TestACheckpointAtAURLIsNamedByItsScheme(t *testing.T) {
	for _, scheme := range []string{"s3a://", "hdfs://", "abfss://", "dbfs:/"} {
		_, err := read(t, positions.Source{Name: "job", File: scheme + "key:secret@bucket/checkpoint", MaxAge: time.Minute})
		if err == nil || !strings.Contains(err.Error(), "from "+scheme+"; mount or copy") || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", scheme, err)
		}
	}
}
