package scale

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/internal/app"
)

// jobVariable passes a job to the child process.
const jobVariable = "KRE_SCALE_JOB"

type job struct {
	Broker, ResultFile string
	Polls              int
	Detail             exporter.Detail
}

// result is what a job cost, from its first poll on, and how it ended.
type result struct {
	CPUMillis, AllocatedMB float64 // per poll and scrape
	PeakMB                 float64 // resident; 0 without /proc
	LiveMB                 float64 // heap after the last poll
	CaughtUp, Progressing  int     // series of kafka_retention_group_state
}

// measure runs the exporter against c in a child process, and checks that it saw the intended workload.
func measure(tb testing.TB, c cluster, polls int, detail exporter.Detail, childFlags ...string) (r result) {
	j := job{serve(tb, func() cluster { return c }), filepath.Join(tb.TempDir(), "result.json"), polls, detail}
	text, _ := json.Marshal(j)
	child := exec.CommandContext(tb.Context(), os.Args[0], append(childFlags, "-test.run=^TestWorkloads$")...)
	child.Env = append(os.Environ(), jobVariable+"="+string(text))
	if out, err := child.CombinedOutput(); err != nil || strings.Contains(string(out), "WARN") {
		tb.Fatalf("exporter: %v\n%s", err, out)
	}
	text, _ = os.ReadFile(j.ResultFile)
	if err := json.Unmarshal(text, &r); err != nil {
		tb.Fatal(err)
	}
	got, want := r.CaughtUp, c.topics*c.readers
	if c.incident {
		got = r.Progressing
	}
	if detail != exporter.Summary {
		want *= partitionsPerTopic
	}
	if got != want {
		tb.Fatalf("%+v: %d series have the workload's state, want %d", c, got, want)
	}
	return r
}

// TestWorkloads runs the benchmark's workloads at a small size. It is also the entry point of the child
// process, because virtual time needs a *testing.T.
func TestWorkloads(t *testing.T) {
	var j job
	if json.Unmarshal([]byte(os.Getenv(jobVariable)), &j) == nil {
		synctest.Test(t, j.run)
		return
	}
	measure(t, cluster{layout: defaultConfigs, topics: 5, readers: 1}, 10, exporter.Full)
	measure(t, cluster{layout: hourlySegments, topics: 5, readers: 5, incident: true}, 10, exporter.Summary)
}

func (j job) run(t *testing.T) {
	config := app.Default()
	config.TuneGC()
	config.Cluster.Brokers, config.Cluster.Dial = []string{j.Broker}, dialWithClock
	config.Metrics.Detail, config.Logger = j.Detail, slog.Default()
	a, err := app.New(config)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	handler, err := a.Handler("/metrics")
	if err != nil {
		t.Fatal(err)
	}
	a.Start(t.Context())
	for wait, i := config.PollInterval/2, 0; i < j.Polls; wait, i = config.PollInterval, i+1 {
		time.Sleep(wait)
		scrape(handler, &httptest.ResponseRecorder{}, "gzip") // keeps no body
	}
	r, last := usage(j.Polls), httptest.NewRecorder()
	scrape(handler, last, "identity")
	r.CaughtUp, r.Progressing = strings.Count(last.Body.String(), `state="caught_up"`), strings.Count(last.Body.String(), `state="progressing"`)
	text, _ := json.Marshal(r)
	if err := os.WriteFile(j.ResultFile, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

func scrape(handler http.Handler, w http.ResponseWriter, encoding string) {
	request := httptest.NewRequest(http.MethodGet, "/metrics", nil)
	request.Header.Set("Accept-Encoding", encoding)
	handler.ServeHTTP(w, request)
}

func usage(polls int) result {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	var peakKiB float64 // u.Maxrss would include the parent's
	status, _ := os.ReadFile("/proc/self/status")
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	fmt.Sscan(peak, &peakKiB)
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return result{
		CPUMillis: float64(u.Utime.Nano()+u.Stime.Nano()) / 1e6 / float64(polls), AllocatedMB: float64(m.TotalAlloc) / 1e6 / float64(polls),
		PeakMB: peakKiB * 1024 / 1e6, LiveMB: float64(m.HeapAlloc) / 1e6,
	}
}
