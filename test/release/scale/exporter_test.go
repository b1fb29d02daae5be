package scale

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
)

// jobVariable passes a job to the child process.
const jobVariable = "KRE_SCALE_JOB"

var profiles = flag.String("profiles", "", "write the exporter's cpu.pprof and heap.pprof to this `directory`")

type job struct {
	Broker, ResultFile string
	HeapProfile        string // empty for none
	Mark               string // a label that shows that a group has the intended workload
	Polls              int
	Onset              time.Duration // polls before it are not counted
	Detail             metrics.Detail
	KafkaExporter      bool          // The metrics of kafka_exporter are scraped too.
	Lists              int           // This many further polls are each followed by a request for the status page.
	Paths              []string      // These are requested after the last poll, and count for the peak memory.
	Interval           time.Duration // It is the default poll interval if 0.
	// With a StateFile, the result also counts the losses.
	StateFile string
	binary    string // It is this test binary if empty.
	// beforeResponse, if set, gets the exporter's time in Unix seconds.
	beforeResponse func(now int64)
}

// result is what a job cost, from its onset on, and how it ended.
type result struct {
	CPUMillis, AllocatedMB float64 // per poll and scrape
	PeakMB                 float64 // resident; 0 without /proc
	LiveMB                 float64 // heap after the last poll
	Series, Marked         int     // all series, and those with the job's Mark
	Requests, Lookups      int64   // to the broker, since the start; a lookup asks for a timestamp on one partition
	// KafkaExporterSeconds is the time of the first scrape of those metrics, which no poll has prepared.
	KafkaExporterSeconds float64
	ListSeconds          float64        // the mean time of the status page after a poll
	AnswerBytes          map[string]int // by the job's Paths
	// These are set only with a state file. Half is the result after half of the polls.
	PairsWithLoss, LossRecords int
	StateMB                    float64
	Half                       *result
	// Calm is the cost of the last hour before the onset, with the peak memory until then. It needs so late an onset.
	Calm *result
}

var marks = map[workload]string{calm: `state="caught_up"`, incident: `state="progressing"`, slowing: `state="progressing"`, idle: `status="never_committed"`}

// measure runs the exporter against c in a child process, and checks that it saw the intended workload.
func measure(tb testing.TB, c cluster, polls int, detail metrics.Detail) result {
	return measureJob(tb, c, job{Polls: polls, Detail: detail})
}

// measureJob is measure for a job of which the caller has set the polls and what is scraped.
func measureJob(tb testing.TB, c cluster, j job) (r result) {
	var requests, lookups atomic.Int64
	j.Broker = serve(tb, func(request kmsg.Request, now int64) cluster {
		if j.beforeResponse != nil {
			j.beforeResponse(now)
		}
		requests.Add(1)
		lookups.Add(lookupsIn(request))
		return c
	})
	j.ResultFile = filepath.Join(tb.TempDir(), "result.json")
	j.Onset, j.Mark = time.Duration(c.onset)*time.Second, marks[c.workload]
	args := []string{"-test.run=^TestWorkloads$"}
	if *profiles != "" && j.binary == "" {
		if err := os.MkdirAll(*profiles, 0o750); err != nil {
			tb.Fatal(err)
		}
		j.HeapProfile = filepath.Join(*profiles, "heap.pprof")
		args = append(args, "-test.cpuprofile="+filepath.Join(*profiles, "cpu.pprof"), "-test.memprofilerate=65536")
	}
	text, _ := json.Marshal(j)
	child := exec.CommandContext(tb.Context(), cmp.Or(j.binary, os.Args[0]), args...)
	child.Env = append(os.Environ(), jobVariable+"="+string(text))
	out, err := child.CombinedOutput()
	if problems := strings.Count(string(out), "WARN") - strings.Count(string(out), "WARN Alert is firing"); err != nil || problems > 0 {
		tb.Fatalf("exporter: %v\n%s", err, out)
	}
	text, _ = os.ReadFile(j.ResultFile)
	if err := json.Unmarshal(text, &r); err != nil {
		tb.Fatal(err)
	}
	r.Requests, r.Lookups = requests.Load(), lookups.Load()
	want := c.topics * (c.readers - c.idleReaders)
	if j.Detail != metrics.Summary {
		want *= int(c.partitions())
	}
	if r.Marked != want && j.Mark != "" {
		tb.Fatalf("%+v: %d series have %s, want %d", c, r.Marked, j.Mark, want)
	}
	return r
}

func lookupsIn(request kmsg.Request) (n int64) {
	list, isList := request.(*kmsg.ListOffsetsRequest)
	if !isList {
		return 0
	}
	for _, topic := range list.Topics {
		for _, p := range topic.Partitions {
			if p.Timestamp >= 0 {
				n++
			}
		}
	}
	return n
}

// TestWorkloads runs the benchmark's workloads at a small size. It is also the entry point of the child
// process, because virtual time needs a *testing.T.
func TestWorkloads(t *testing.T) {
	var j job
	if json.Unmarshal([]byte(os.Getenv(jobVariable)), &j) == nil {
		synctest.Test(t, j.run)
		return
	}
	measure(t, cluster{layout: defaultConfigs, workload: calm, topics: 5, readers: 1}, 10, metrics.Full)
	measure(t, cluster{layout: hourlySegments, workload: incident, topics: 5, readers: 5}, 10, metrics.Summary)
	measure(t, cluster{layout: defaultConfigs, workload: idle, topics: 1, readers: 20}, 10, metrics.Summary)
}

func (j job) run(t *testing.T) {
	config := exporter.Default()
	config.TuneGC = true
	config.Cluster.Brokers, config.Cluster.Dial = []string{j.Broker}, dialWithClock
	config.Metrics.Detail = j.Detail
	config.PollInterval, config.StateFile = cmp.Or(j.Interval, config.PollInterval), j.StateFile
	logger := slog.Default()
	if j.StateFile != "" {
		logger = slog.New(slog.NewTextHandler(io.Discard, nil)) //nolint:sloglint // Formatting the lines is part of the cost.
	}
	var reports lastReport
	a, err := app.NewWithHooks(config, logger, app.Hooks{WrapPredictor: reports.of})
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	handler, err := a.Handler("/metrics")
	if err != nil {
		t.Fatal(err)
	}
	a.Start(t.Context())
	var before totals
	var half, calm *result
	var firstScrape time.Duration
	uncounted, inAnHour := int(j.Onset/config.PollInterval), int(time.Hour/config.PollInterval)
	for wait, i := config.PollInterval/2, -uncounted; i < j.Polls; wait, i = config.PollInterval, i+1 {
		if i == 0 && j.Onset > time.Hour {
			calm = new(usage(before, inAnHour))
		}
		if uncounted > 0 && (i == -inAnHour || i == 0) {
			before = readTotals()
		}
		if i == j.Polls/2 && j.StateFile != "" {
			half = new(usage(before, i))
		}
		time.Sleep(wait)
		scrape(handler, "/metrics", &httptest.ResponseRecorder{}, "gzip") // keeps no body
		if j.KafkaExporter {
			firstScrape = cmp.Or(firstScrape, timeRequest(t, handler, exporter.KafkaExporterPath))
		}
	}
	sizes := answerSizes(t, handler, j.Paths)
	r, last := usage(before, j.Polls), httptest.NewRecorder()
	r.AnswerBytes = sizes
	if j.HeapProfile != "" {
		writeHeapProfile(t, j.HeapProfile)
	}
	r.Calm, r.KafkaExporterSeconds = calm, firstScrape.Seconds()
	for range j.Lists {
		time.Sleep(config.PollInterval)
		r.ListSeconds += timeRequest(t, handler, "/").Seconds() / float64(j.Lists)
	}
	scrape(handler, "/metrics", last, "identity")
	r.Series, r.Marked = countSeries(last.Body.String(), j.Mark)
	if j.Detail == metrics.Summary {
		r.Marked += reports.readersInState(j.Mark)
	}
	if j.StateFile != "" {
		r.Half = half
		r.addLosses(t, j.StateFile)
	}
	text, _ := json.Marshal(r)
	if err := os.WriteFile(j.ResultFile, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

// timeRequest returns how long a request takes by the real clock.
func timeRequest(t *testing.T, handler http.Handler, path string) time.Duration {
	var began, ended syscall.Timeval
	w := &httptest.ResponseRecorder{}
	err := syscall.Gettimeofday(&began)
	scrape(handler, path, w, "gzip")
	if err := errors.Join(err, syscall.Gettimeofday(&ended)); err != nil || w.Code != http.StatusOK {
		t.Fatalf("status %d: %v", w.Code, err)
	}
	return time.Duration(ended.Nano() - began.Nano())
}

// answerSizes returns the length of the uncompressed answer at each path.
func answerSizes(t *testing.T, handler http.Handler, paths []string) map[string]int {
	sizes := map[string]int{}
	for _, path := range paths {
		w := &countingWriter{}
		if scrape(handler, path, w, "identity"); w.Code != http.StatusOK {
			t.Fatalf("%s has the status %d", path, w.Code)
		}
		sizes[path] = w.bytes
	}
	return sizes
}

// countingWriter keeps no body, which would add to the memory that is measured.
type countingWriter struct {
	httptest.ResponseRecorder
	bytes int
}

func (w *countingWriter) Write(part []byte) (int, error) {
	w.bytes += len(part)
	return w.ResponseRecorder.Write(part)
}

func (w *countingWriter) WriteString(part string) (int, error) { return w.Write([]byte(part)) }

func scrape(handler http.Handler, path string, w http.ResponseWriter, encoding string) {
	request := httptest.NewRequest(http.MethodGet, path, nil)
	request.Header.Set("Accept-Encoding", encoding)
	handler.ServeHTTP(w, request)
}

func countSeries(scraped, mark string) (all, marked int) {
	for line := range strings.Lines(scraped) {
		if line[0] == '#' {
			continue
		}
		all++
		if strings.HasPrefix(line, "kafka_retention_group_") && strings.Contains(line, mark) {
			marked++
		}
	}
	return all, marked
}

// lastReport is a predictor that keeps its latest report, because the summary has no series with the label state.
type lastReport struct {
	*predictor.Predictor
	report *forecast.Report
}

func (l *lastReport) of(p *predictor.Predictor) engine.Predictor {
	l.Predictor = p
	return l
}

func (l *lastReport) Report(now model.Instant) *forecast.Report {
	l.report = l.Predictor.Report(now)
	return l.report
}

// readersInState counts the groups and topics whose first partition would have that label.
func (l *lastReport) readersInState(label string) (n int) {
	for reader := range l.report.Readers() {
		if state, known := l.report.Pair(reader.From).State.Get(); known && label == fmt.Sprintf("state=%q", state) {
			n++
		}
	}
	return n
}

func writeHeapProfile(t *testing.T, path string) {
	var profile bytes.Buffer
	if err := errors.Join(pprof.WriteHeapProfile(&profile), os.WriteFile(path, profile.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// totals are counted from the start of the process.
type totals struct{ cpuMillis, allocatedMB float64 }

func readTotals() totals {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return totals{float64(u.Utime.Nano()+u.Stime.Nano()) / 1e6, float64(m.TotalAlloc) / 1e6}
}

func usage(before totals, polls int) result {
	after := readTotals()
	var peakKiB float64 // Rusage.Maxrss would include the parent's
	status, _ := os.ReadFile("/proc/self/status")
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	fmt.Sscan(peak, &peakKiB)
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return result{
		CPUMillis: (after.cpuMillis - before.cpuMillis) / float64(polls), AllocatedMB: (after.allocatedMB - before.allocatedMB) / float64(polls),
		PeakMB: peakKiB * 1024 / 1e6, LiveMB: float64(m.HeapAlloc) / 1e6,
	}
}
