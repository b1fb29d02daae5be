package scale

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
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
	"testing"
	"testing/synctest"
	"text/tabwriter"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/cli"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/tier"
)

// interfacesVariable passes an interfacesJob to the child process.
const interfacesVariable = "KRE_SCALE_INTERFACES"

// pollsBeforeRequests includes the calm ones before an incident, and those after which it pages and is raised.
const pollsBeforeRequests = 50

// routes are requested in this order after one poll. The first status page also builds the rows that all others share.
var routes = []string{
	"/metrics",
	exporter.KafkaExporterPath,
	"/",
	"/?sort=-behind",
	"/?q=group-0000",
	"/?topic=topic-00000",
	"/?state=lost",
	"/group?name=group-00000",
	"/pair?group=group-00000&topic=topic-00000&partition=0",
	"/topics",
	"/report",
	"/whatif?topic=topic-00000&retention.ms=1h",
	"/api/v1/report",
	"/api/v1/forecasts",
	"/api/v1/forecasts?group=group-00000",
	"/api/v1/losses",
	"/api/v1/recovery?group=group-00000",
	"/api/v1/rollback",
	"/api/v1/history?group=group-00000",
	"/api/v1/history?group=group-00000&format=markdown",
	"/api/v1/check",
	"/api/v1/check?group=group-00000",
	"/api/v1/whatif?topic=topic-00000&set=retention.ms=1h",
	"/api/v1/plan",
	"/api/v1/plan?topic=topic-00000",
	"/api/v1/plan?outage=3d",
	"/api/v1/plan?outage=3d&topic=topic-00000",
}

// queries are the commands that can ask the brokers or an exporter.
var queries = []string{
	"check",
	"check --group=group-00000",
	"whatif --topic=topic-00000 --set=retention.ms=1h",
	"plan",
	"plan --topic=topic-00000",
	"plan --outage=3d",
	"recover group-00000",
}

// cost is that of one answer. Bytes is its length without compression.
type cost struct {
	Interface string
	CPUMillis float64
	Bytes     int
}

// BenchmarkInterfaces prints the CPU time and the length of each page, route and command, on each shape of cluster.
func BenchmarkInterfaces(b *testing.B) {
	for _, s := range shapes {
		for _, w := range []workload{calm, incident} {
			c := s.under(w)
			b.Run(fmt.Sprintf("exporter/%s/%s", s.name, w), func(b *testing.B) { printCosts(b, exporterCosts(b, c)) })
			b.Run(fmt.Sprintf("brokers/%s/%s", s.name, w), func(b *testing.B) { printCosts(b, commandCosts(b, c)) })
		}
	}
	for name, c := range groupOnManyTopics {
		b.Run("exporter/one-group/"+name, func(b *testing.B) { printCosts(b, exporterCosts(b, c)) })
	}
}

// nearlyExpired has logs whose first records reach retention.ms within three hours.
var nearlyExpired = layout{7 * day, 7 * day, 7*day - 3*hour}

// groupOnManyTopics has a group that loses records on all its topics, and one whose topics someone raises during its incident.
var groupOnManyTopics = map[string]cluster{
	"losing": {layout: shortSegments, workload: spread, topics: largeGroupTopics, readers: 1, onset: checkInterval},
	"raised": {layout: nearlyExpired, workload: spread, topics: largeGroupTopics, readers: 1, raisedAt: 1200},
}

// printCosts avoids b.Log, which shows only the first lines of a benchmark.
func printCosts(b *testing.B, costs []cost) {
	b.ReportMetric(0, "ns/op")
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(table, "CPU ms\tbytes\t  %s\n", b.Name())
	for _, c := range costs {
		fmt.Fprintf(table, "%.1f\t%d\t  %s\n", c.CPUMillis, c.Bytes, c.Interface)
	}
	table.Flush()
}

// commandCosts runs the program's commands without an exporter, by the real clock.
func commandCosts(b *testing.B, c cluster) (costs []cost) {
	program := endtoend.Build(b)
	broker := serveNow(b, c.onset, func(kmsg.Request, int64) cluster { return c })
	run := func(line string, flags ...string) {
		var problems bytes.Buffer
		command := exec.CommandContext(b.Context(), program, append(strings.Fields(line), flags...)...)
		command.Env, command.Stderr = []string{"HOME=" + b.TempDir()}, &problems
		answer, err := command.Output()
		if len(answer) == 0 { // The exit code of an answer can be that of an error.
			b.Fatalf("%s: %v\n%s", line, err, &problems)
		}
		cpu := command.ProcessState.UserTime() + command.ProcessState.SystemTime()
		costs = append(costs, cost{line, cpu.Seconds() * 1000, len(answer)})
	}
	for _, line := range append([]string{"doctor"}, queries...) {
		run(line, "--kafka.brokers="+broker)
	}
	run("rules")
	return costs
}

// exporterCosts measures the routes of an exporter in a child process, and the commands that ask it.
func exporterCosts(tb testing.TB, c cluster) (costs []cost) {
	j := interfacesJob{
		Broker:     serve(tb, func(_ kmsg.Request, now int64) cluster { return c.at(now) }),
		ResultFile: filepath.Join(tb.TempDir(), "costs.json"),
	}
	args := []string{"-test.run=^TestEachInterfaceAnswers$"}
	if *profiles != "" {
		if err := os.MkdirAll(*profiles, 0o750); err != nil {
			tb.Fatal(err)
		}
		args = append(args, "-test.cpuprofile="+filepath.Join(*profiles, strings.ReplaceAll(tb.Name(), "/", "-")+".pprof"))
	}
	text, _ := json.Marshal(j)
	child := exec.CommandContext(tb.Context(), os.Args[0], args...)
	child.Env = append(os.Environ(), interfacesVariable+"="+string(text))
	if out, err := child.CombinedOutput(); err != nil {
		tb.Fatalf("exporter: %v\n%s", err, out)
	}
	text, _ = os.ReadFile(j.ResultFile)
	if err := json.Unmarshal(text, &costs); err != nil {
		tb.Fatal(err)
	}
	return costs
}

// TestEachInterfaceAnswers runs the exporter's half of BenchmarkInterfaces at a small size. It is also the entry point of
// the child process.
func TestEachInterfaceAnswers(t *testing.T) {
	var j interfacesJob
	if json.Unmarshal([]byte(os.Getenv(interfacesVariable)), &j) == nil {
		synctest.Test(t, j.run)
		return
	}
	for _, c := range exporterCosts(t, cluster{layout: defaultConfigs, workload: incident, topics: 5, readers: 2})[1:] { // The first is the poll.
		if c.Bytes == 0 {
			t.Errorf("%s has no answer", c.Interface)
		}
	}
}

type interfacesJob struct{ Broker, ResultFile string }

func (j interfacesJob) run(t *testing.T) {
	config := exporter.Default()
	config.TuneGC, config.Metrics.Detail = true, metrics.Summary // These are the default flags.
	config.Cluster.Brokers, config.Cluster.Dial = []string{j.Broker}, dialWithClock
	a, err := app.New(config, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	handler, err := a.Handler("/metrics")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range []string{"/", "/group", "/pair", "/topics"} {
		scrape(handler, page, &httptest.ResponseRecorder{}, "gzip") // A template is prepared at its first use.
	}
	a.Start(t.Context())
	time.Sleep(pollsBeforeRequests*config.PollInterval - config.PollInterval/2)

	const timedPolls = 4
	pollsMillis := cpuMillisOf(t, "poll", func() { time.Sleep(timedPolls * config.PollInterval) })
	costs := []cost{{Interface: "a poll", CPUMillis: pollsMillis / timedPolls}}
	for _, path := range routes {
		costs = append(costs, routeCost(t, handler, path))
	}
	http.DefaultClient.Transport = inProcess{handler}
	for _, line := range append([]string{"check --detail", "check --output=json", "rollback", "rollback group-00000"}, queries...) {
		costs = append(costs, queryCost(t, line+" --from=localhost"))
	}
	text, _ := json.Marshal(costs)
	if err := os.WriteFile(j.ResultFile, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

// cpuMillisOf returns the CPU time of some work. A profile has the name as the tag "interface".
func cpuMillisOf(t *testing.T, name string, work func()) float64 {
	runtime.GC()
	before := readTotals()
	pprof.Do(t.Context(), pprof.Labels("interface", name), func(context.Context) { work() })
	return readTotals().cpuMillis - before.cpuMillis
}

// routeCost includes the compression, for which browsers and Prometheus ask.
func routeCost(t *testing.T, handler http.Handler, path string) cost {
	w := httptest.NewRecorder()
	cpu := cpuMillisOf(t, path, func() { scrape(handler, path, w, "gzip") })
	if w.Code != http.StatusOK {
		t.Fatalf("%s has the status %d: %s", path, w.Code, w.Body)
	}
	plain, err := gzip.NewReader(w.Body)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	length, err := io.Copy(io.Discard, plain)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return cost{path, cpu, int(length)}
}

// queryCost is that of the command and the exporter together.
func queryCost(t *testing.T, line string) cost {
	var answer countingWriter
	var problems bytes.Buffer
	var exit int
	cpu := cpuMillisOf(t, line, func() { exit = cli.Run(t.Context(), strings.Fields(line), noEnvironment, &answer, &problems) })
	if exit == answers.ExitUnsure && answer.bytes == 0 {
		t.Fatalf("%s: %s", line, &problems)
	}
	return cost{line, cpu, answer.bytes}
}

// inProcess passes requests to a handler, because a listening socket would stop the virtual time.
type inProcess struct{ handler http.Handler }

func (p inProcess) RoundTrip(request *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	scrape(p.handler, request.URL.String(), w, "identity")
	return w.Result(), nil
}

func TestACommandAboutOneGroupOrTopicSearchesNoOtherTopic(t *testing.T) {
	tier.Run(t)
	c := cluster{layout: defaultConfigs, workload: incident, topics: 200, readers: 1}
	var lookups atomic.Int64
	broker := serveNow(t, 0, func(request kmsg.Request, _ int64) cluster {
		lookups.Add(lookupsIn(request))
		return c
	})
	for line, want := range map[string]string{
		"whatif --topic=topic-00000 --set=retention.ms=1h": "1 group would lose records",
		"check --group=group-00000 --within=30d":           "Raise the retention to 21 days",
		"recover group-00000":                              "Retention to raise: 5 topics",
	} {
		lookups.Store(0)
		var out strings.Builder
		cli.Run(t.Context(), append(strings.Fields(line), "--kafka.brokers="+broker), noEnvironment, &out, &out)
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s does not say %q:\n%s", line, want, &out)
		}
		// Each partition needs one lookup for its oldest record. A search takes about 70, and a group has five topics.
		if most := int64(4 * c.topics * partitionsPerTopic); lookups.Load() > most {
			t.Errorf("%s makes %d lookups, want at most %d", line, lookups.Load(), most)
		}
	}
}

// serveNow returns the address of a broker that follows the real clock. Its cluster began so many seconds ago.
func serveNow(tb testing.TB, age int64, current func(request kmsg.Request, now int64) cluster) string {
	virtual := epoch
	tb.Cleanup(func() { epoch = virtual })
	epoch = time.Now().Unix() - age
	return serveWithClock(tb, func(io.Reader) (int64, error) { return time.Now().Unix(), nil }, current)
}

func noEnvironment(string) (string, bool) { return "", false }
