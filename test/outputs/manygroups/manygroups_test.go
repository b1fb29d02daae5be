package manygroups

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/cli"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
)

// Limits on one request for the status page.
const (
	maxPageBytes = 200_000
	maxAllocated = 60_000_000
)

func TestManyIdleGroups(t *testing.T) {
	groups := 300
	if tier.IsFull() {
		groups = 65_000
	}
	url := startExporter(t, groups)
	t.Run("commands", func(t *testing.T) { testCommands(t, url, groups) })
	t.Run("forecasts", func(t *testing.T) { testForecasts(t, url, groups) })
	t.Run("report", func(t *testing.T) { testReport(t, url, groups) })
	t.Run("pages", func(t *testing.T) { testPages(t, url, groups) })
}

func testCommands(t *testing.T, url string, groups int) {
	for _, c := range []struct {
		args, text  string
		exit, count int
	}{
		{"check", "  orders  ", answers.ExitRisk, groups},
		{"check --detail", " orders/9 ", answers.ExitRisk, groups},
		{"check --output=json", `"floor": `, answers.ExitRisk, groups * partitions},
		{"check --output=json --group.include=7$", `"floor": `, answers.ExitRisk, groups},
		{"whatif --topic=orders --set=retention.ms=1h --output=json", `"from_offset": `, answers.ExitRisk, groups * partitions},
		{"whatif --topic=orders --set=retention.ms=1h", "  10 partitions", answers.ExitRisk, groups},
		{"plan --output=json", `"bytes_now": `, answers.ExitUnsure, partitions}, // there are no rates yet
	} {
		t.Run(c.args, func(t *testing.T) {
			r, w := io.Pipe()
			exits := make(chan int, 1)
			go func() {
				exits <- cli.Run(t.Context(), strings.Fields(c.args+" --from="+url), func(string) (string, bool) { return "", false }, w, t.Output())
				_ = w.Close()
			}()
			count := countText(t, r, c.text)
			if exit := <-exits; exit != c.exit || count != c.count {
				t.Errorf("exit %d and %d times %q, want %d and %d", exit, count, c.text, c.exit, c.count)
			}
		})
	}
}

func testForecasts(t *testing.T, url string, groups int) {
	for params, want := range map[string]int{"": groups * partitions, "group=" + groupName(7): partitions, "topic=orders&severity=none": 0} {
		t.Run(params, func(t *testing.T) {
			if got := countText(t, get(t, url+"/api/v1/forecasts?"+params), `"inputs"`); got != want {
				t.Errorf("%d pairs, want %d", got, want)
			}
		})
	}
}

// testReport logs the time, and checks that the report is short and says what it has folded.
func testReport(t *testing.T, url string, groups int) {
	for path, folded := range map[string]string{"/report": "1 to 100 of " + human.Count(groups, "row"), "/api/v1/report?format=markdown": "Left out: "} {
		began := time.Now()
		text, err := io.ReadAll(get(t, url+path))
		t.Logf("%s: %d kB in %v", path, len(text)/1000, time.Since(began).Round(time.Millisecond))
		if err != nil || !bytes.Contains(text, []byte(folded)) || len(text) > maxPageBytes {
			t.Errorf("%s is too long, or lacks %q: %v\n%.3000s", path, folded, err, text)
		}
	}
}

func testPages(t *testing.T, url string, groups int) {
	half, one := "of "+human.Count(groups/2, "group"), groupName(7)
	for _, c := range []struct{ path, want string }{
		{"/", half},
		{"/?sort=-unread&page=2&abandoned_page=3", "101 to "},
		{"/?q=console+orders", half},
		{"/?topic=orders&risk=soon", half},
		{"/?group=" + one + "&topic=orders", "Partition 9"},
		{"/group?name=" + one, "10 partitions"},
		{"/pair?group=" + one + "&topic=orders&partition=0", "1,500"},
		{"/pair?group=" + one + "&topic=orders&partition=9", "never committed"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		began := time.Now()
		page, err := io.ReadAll(get(t, url+c.path))
		runtime.ReadMemStats(&after)
		allocated := after.TotalAlloc - before.TotalAlloc
		t.Logf("%s: %d kB in %v, %d MB allocated", c.path, len(page)/1000, time.Since(began).Round(time.Millisecond), allocated/1e6)
		if err != nil || !bytes.Contains(page, []byte(c.want)) {
			t.Errorf("%s has no %q: %v", c.path, c.want, err)
		}
		if len(page) > maxPageBytes || allocated > maxAllocated {
			t.Errorf("%s is too large, or allocates too much", c.path)
		}
	}
}

func get(t *testing.T, url string) io.Reader {
	t.Helper()
	res, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = res.Body.Close() })
	if res.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s", url, res.Status)
	}
	return res.Body
}

// countText reads r to its end, and returns how often text occurs. Text must have no comma and no line end.
func countText(t *testing.T, r io.Reader, text string) (count int) {
	t.Helper()
	parts := bufio.NewScanner(r)
	parts.Buffer(make([]byte, 1<<20), 0)
	parts.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		end := bytes.LastIndexAny(data, ",\n") + 1
		if atEOF {
			end = len(data)
		}
		if end == 0 {
			return 0, nil, nil
		}
		return end, data[:end], nil
	})
	for parts.Scan() {
		count += bytes.Count(parts.Bytes(), []byte(text))
	}
	if parts.Err() != nil {
		t.Fatal(parts.Err())
	}
	return count
}
