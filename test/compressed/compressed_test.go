package compressed

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/predictor/backtest/report"
	"kafka-retention-exporter/predictor/backtest/score"
	"kafka-retention-exporter/predictor/backtest/track"
	kafkatest "kafka-retention-exporter/test/kafka"
	"kafka-retention-exporter/test/scenario"
)

var (
	reportFile = flag.String("report", "", "write the result tables to this file, in Markdown")
	only       = flag.String("only", "", "regular expression of the scenarios to run")
	length     = flag.Duration("length", 0, "duration of each run")
	polls      = flag.String("polls", "", "write every poll to files with this prefix")
	seeds      = flag.String("seeds", "", "comma-separated seeds, one per run")
)

// TestForecastsOnARealBroker runs scenario.Compressed and checks the forecasts against
// report.Promises. With KRE_FULL=1 it pools three runs of six retentions and checks every target.
// The default three-minute run has few losses and more warm-up, so it checks only the targets that
// need no losses and allows twice the error. A late floor under the time rule always fails.
func TestForecastsOnARealBroker(t *testing.T) {
	kafkatest.Require(t)
	p := plan{retention: 2 * time.Minute, length: 3 * time.Minute, seeds: []int64{1}, setupLock: &sync.Mutex{}}
	full, slack := os.Getenv("KRE_FULL") == "1", 2.0
	if full {
		slack = 1
		p.length, p.seeds = 6*p.retention+20*time.Second, []int64{1, 2, 3}
	}
	if *seeds != "" {
		p.seeds = nil
		for text := range strings.SplitSeq(*seeds, ",") {
			seed, err := strconv.ParseInt(text, 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			p.seeds = append(p.seeds, seed)
		}
	}
	if *length > 0 {
		p.length = *length
	}
	bySeed := make([][]*track.Track, len(p.seeds))
	t.Run("seeds", func(t *testing.T) {
		for i, seed := range p.seeds {
			t.Run(strconv.FormatInt(seed, 10), func(t *testing.T) {
				t.Parallel() // each on a broker of its own
				bySeed[i] = runSeed(t, p, seed)
			})
		}
	})
	result, runs := p.score(bySeed)
	if len(runs) == 0 {
		return
	}
	text := report.OnBroker(p.describe(), result, runs)
	t.Logf("\n%s", text)
	for _, promise := range report.Promises() {
		if kept, message := promise.Kept(&result, slack); !kept && (full || promise.Soon) {
			t.Error(message)
		}
	}
	if *reportFile != "" {
		if err := os.WriteFile(*reportFile, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// score scores the runs pooled and separately.
func (p plan) score(bySeed [][]*track.Track) (result score.Result, runs []report.Played) {
	all := score.NewOf(1, report.Distances())
	for i, tracks := range bySeed {
		if tracks == nil {
			continue // it failed
		}
		one := score.NewOf(1, report.Distances())
		for _, t := range tracks {
			all.Add(t)
			one.Add(t)
		}
		runs = append(runs, report.Played{Seed: p.seeds[i], Result: one.Result()})
	}
	return all.Result(), runs
}

// plan holds the parameters of the runs.
type plan struct {
	retention, length time.Duration
	seeds             []int64
	setupLock         *sync.Mutex // serializes the setup of runs, which uses all cores
}

func (p plan) scenarios(t *testing.T, seed int64) (some []scenario.Scenario) {
	pattern, err := regexp.Compile(*only)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range scenario.Compressed(p.retention, seed) {
		if pattern.MatchString(s.Name) {
			some = append(some, s)
		}
	}
	return some
}

func (p plan) describe() string {
	scenarios := scenario.Compressed(p.retention, 1)
	pairs := 0
	for _, s := range scenarios {
		pairs += len(s.Groups)
	}
	return fmt.Sprintf("Measured on %s by `test/compressed` on %s/%s, %d cores: %d scenarios with %d pairs on one Kafka %s broker per seed. "+
		"Retention R is %v, with 1.3 R of history. Retention checks and polls run every second. Each run lasts %v; seeds %v. "+
		"The broker and the exporter (with its state file) restart once each. The ground truth is sampled five times a second.",
		time.Now().UTC().Format(time.DateOnly), runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), len(scenarios), pairs, kafkatest.DefaultVersion, p.retention, p.length, p.seeds)
}

// setUp starts a broker and the scenarios.
func (p plan) setUp(t *testing.T, seed int64) (*kafkatest.Cluster, *scenario.Stage) {
	p.setupLock.Lock()
	defer p.setupLock.Unlock()
	cluster := kafkatest.Start(t, kafkatest.Options{})
	return cluster, scenario.Set(t, cluster.Addresses(), p.scenarios(t, seed))
}

// runSeed runs the scenarios and the exporter, and returns the episodes.
func runSeed(t *testing.T, p plan, seed int64) []*track.Track {
	cluster, stage := p.setUp(t, seed)
	w := &watcher{t: t, stage: stage, addresses: cluster.Addresses(), file: filepath.Join(t.TempDir(), "state"), polls: map[scenario.Pair][]track.Poll{}, pairs: stage.Pairs()}
	ctx, cancel := context.WithCancel(t.Context())
	watching := make(chan error, 1)
	go func() { watching <- w.watch(ctx, p.length*7/10) }()
	restarted := make(chan error, 1)
	go func() { restarted <- restart(ctx, cluster.Broker(1), p.length*4/10) }()
	records := stage.Run(p.length, pollEvery, func(time.Time) []scenario.Forecast { return nil })
	cancel()
	for what, done := range map[string]chan error{"watch": watching, "restart the broker": restarted} {
		if err := <-done; err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	var all []*track.Track
	forecasts := 0
	for i, r := range records {
		some := tracks(r, w.polls[r.Pair], seed, i)
		for _, episode := range some {
			if message, ok := firstLateFloor(episode, r.Pair.Group); ok {
				t.Logf("late floor: %s", message)
			}
			w.print(episode, r.Pair.Group)
		}
		forecasts += len(w.polls[r.Pair])
		all = append(all, some...)
		if len(r.Moves) == 0 {
			t.Errorf("the log start of %s never moved", r.Pair.Topic)
		}
	}
	t.Logf("%d episodes of %d pairs, %d forecasts, %v each", len(all), len(records), forecasts, w.spent/time.Duration(max(1, forecasts)))
	return all
}

// print writes an episode's polls if -polls is set.
func (w *watcher) print(episode *track.Track, group string) {
	if *polls == "" {
		return
	}
	out, err := os.OpenFile(fmt.Sprintf("%s-%d", *polls, episode.Seed), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		w.t.Fatal(err)
	}
	if err := errors.Join(printPolls(out, episode, group, w.starts[0]), out.Close()); err != nil {
		w.t.Fatal(err)
	}
}

// watch runs an exporter and restarts it once, with its state file.
func (w *watcher) watch(ctx context.Context, restart time.Duration) error {
	first, end := context.WithTimeout(ctx, restart)
	defer end()
	if err := w.run(first); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case <-time.After(2 * time.Second):
	}
	return w.run(ctx)
}

// restart stops the broker after a while and starts it again.
func restart(ctx context.Context, b *kafkatest.Broker, after time.Duration) error {
	select {
	case <-ctx.Done():
		return nil
	case <-time.After(after):
	}
	b.Stop()
	starting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return b.Start(starting)
}
