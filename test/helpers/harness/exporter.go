package harness

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// Counters are a group's loss counters, summed over its topics, and when they first had these values.
type Counters struct {
	At            time.Time
	Lost, Skipped int64
}

// Exporter is the program under test. It is scraped every second.
type Exporter struct {
	Suite   *Suite
	Name    string
	Address string
	brokers []string
	flags   []string

	mu         sync.Mutex
	Program    *endtoend.Program
	earlierLog string // of the processes before a restart
	page       endtoend.Page
	changes    map[string][]Counters // by group
}

// StartExporter runs an exporter until the test ends. Its first poll begins at once.
func (s *Suite) StartExporter(name string, flags ...string) *Exporter {
	return s.StartExporterThrough(s.Kafka.Addresses(), name, flags...)
}

// StartExporterThrough is StartExporter with other bootstrap addresses, such as those of a proxy.
func (s *Suite) StartExporterThrough(brokers []string, name string, flags ...string) *Exporter {
	e := &Exporter{
		Suite: s, brokers: brokers, Name: name, Address: fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(s.T)),
		flags: slices.Concat(flags, s.options.Flags), changes: map[string][]Counters{},
	}
	e.Start()
	Every(s.T, time.Second, func(context.Context) error { e.Scrape(); return nil })
	return e
}

// Start runs the exporter again after Kill.
func (e *Exporter) Start() {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := e.Suite
	e.Program = endtoend.RunAt(s.T, s.options.Binary, e.Address, e.brokers, nil, e.flags...)
	s.T.Cleanup(e.saveArtifacts) // runs before the program is stopped
}

// Kill sends SIGKILL and waits for the exit.
func (e *Exporter) Kill() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.Program.Kill()
	e.earlierLog += e.Program.Log()
	e.page = nil
}

var lossCounter = regexp.MustCompile(`^group_(lost|skipped)_records_total\{consumergroup="([^"]+)"`)

// Scrape brings History and Polls up to date.
func (e *Exporter) Scrape() {
	e.mu.Lock()
	defer e.mu.Unlock()
	page := e.Program.Scrape()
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
		now, past := Counters{time.Now(), lost, sums["skipped"][group]}, e.changes[group]
		if n := len(past); n == 0 || past[n-1].Lost != now.Lost || past[n-1].Skipped != now.Skipped {
			e.changes[group] = append(past, now)
		}
	}
}

// History returns the changes of a group's counters; none if the exporter never served them.
func (e *Exporter) History(group string) []Counters {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.changes[group])
}

// Page returns the last scrape.
func (e *Exporter) Page() endtoend.Page {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.page
}

// Polls returns polls_total of the last scrape.
func (e *Exporter) Polls() float64 { return e.Page()["polls_total"] }

// AwaitPolls waits until n more polls have ended.
func (e *Exporter) AwaitPolls(t *testing.T, n float64) {
	e.Scrape()
	target := e.Polls() + n
	Await(t, fmt.Sprintf("exporter %s ends poll %g", e.Name, target), func() bool { return e.Polls() >= target })
}

func (e *Exporter) saveArtifacts() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.Suite.Save(e.Name+".log", []byte(e.earlierLog+e.Program.Log()))
	e.Suite.SaveJSON(e.Name+"-counters.json", e.changes)
	for suffix, path := range map[string]string{"-losses.json": "/api/v1/losses", "-metrics.txt": "/metrics"} {
		if body, ok := e.Program.Get(path); ok {
			e.Suite.Save(e.Name+suffix, body)
		}
	}
}
