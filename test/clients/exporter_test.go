package clients

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/kafka"
)

// counters are a group's loss counters, summed over its topics, and when they first had these values.
type counters struct {
	At            time.Time
	Lost, Skipped int64
}

// exporter is the program under test. It is scraped every second.
type exporter struct {
	suite   *suite
	name    string
	address string
	flags   []string

	mu         sync.Mutex
	program    *endtoend.Program
	earlierLog string // of the processes before a restart
	page       endtoend.Page
	changes    map[string][]counters // by group
}

func (s *suite) startExporter(name string, flags ...string) *exporter {
	if extra, set := os.LookupEnv("KRE_CLIENTS_FLAGS"); set {
		flags = append(flags, strings.Fields(extra)...)
	}
	e := &exporter{
		suite: s, name: name, address: fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(s.t)),
		flags: flags, changes: map[string][]counters{},
	}
	e.start()
	every(s.t, time.Second, func(context.Context) error { e.scrape(); return nil })
	return e
}

func (e *exporter) start() {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := e.suite
	e.program = endtoend.RunAt(s.t, s.binary, e.address, s.kafka.Addresses(), nil, e.flags...)
	s.t.Cleanup(e.saveArtifacts) // runs before the program is stopped
}

func (e *exporter) kill() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.program.Kill()
	e.earlierLog += e.program.Log()
	e.page = nil
}

var lossCounter = regexp.MustCompile(`^group_(lost|skipped)_records_total\{consumergroup="([^"]+)"`)

func (e *exporter) scrape() {
	e.mu.Lock()
	defer e.mu.Unlock()
	page := e.program.Scrape()
	if page == nil {
		return
	}
	e.page = page
	sums := map[string]map[string]int64{"lost": {}, "skipped": {}}
	for series, value := range page {
		if match := lossCounter.FindStringSubmatch(series); match != nil {
			sums[match[1]][match[2]] += int64(value)
		}
	}
	for group, lost := range sums["lost"] {
		now, past := counters{time.Now(), lost, sums["skipped"][group]}, e.changes[group]
		if n := len(past); n == 0 || past[n-1].Lost != now.Lost || past[n-1].Skipped != now.Skipped {
			e.changes[group] = append(past, now)
		}
	}
}

// history returns the changes of a group's counters; none if the exporter never served them.
func (e *exporter) history(group string) []counters {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.changes[group])
}

func (e *exporter) polls() float64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.page["polls_total"]
}

// awaitPolls waits until n more polls have ended.
func (e *exporter) awaitPolls(t *testing.T, n float64) {
	e.scrape()
	target := e.polls() + n
	await(t, fmt.Sprintf("exporter %s ends poll %g", e.name, target), func() bool { return e.polls() >= target })
}

func (e *exporter) saveArtifacts() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.suite.save(e.name+".log", []byte(e.earlierLog+e.program.Log()))
	e.suite.saveJSON(e.name+"-counters.json", e.changes)
	for suffix, path := range map[string]string{"-losses.json": "/api/v1/losses", "-metrics.txt": "/metrics"} {
		if body, ok := e.program.Get(path); ok {
			e.suite.save(e.name+suffix, body)
		}
	}
}
