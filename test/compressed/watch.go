package compressed

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/internal/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/backtest/track"
	"kafka-retention-exporter/test/scenario"
)

// pollEvery is the exporter's poll interval.
const pollEvery = time.Second

// watcher runs an exporter and records its inputs and forecasts for every pair.
type watcher struct {
	t         testing.TB
	stage     *scenario.Stage
	addresses []string
	file      string // its state file
	pairs     []scenario.Pair

	mu     sync.Mutex
	polls  map[scenario.Pair][]track.Poll
	spent  time.Duration // in Report
	starts []model.Instant
}

// run lets an exporter poll until the context ends.
func (w *watcher) run(ctx context.Context) error {
	c := collector.Default()
	c.Brokers = w.addresses
	r, err := app.New(app.Config{
		Cluster: c, PollInterval: pollEvery, StateFile: w.file, Logger: slog.New(slog.DiscardHandler),
		ClockTolerance: 0, // brokers and exporter share one clock
		WrapPredictor:  func(p *predictor.Predictor) exporter.Predictor { return &recordingPredictor{Predictor: p, watcher: w} },
	})
	if err != nil {
		return err
	}
	defer r.Close()
	w.starts = append(w.starts, model.InstantOf(time.Now()))
	r.Run(ctx)
	return nil
}

// recordingPredictor passes the report of each poll to a watcher.
type recordingPredictor struct {
	*predictor.Predictor
	watcher  *watcher
	snapshot *model.Snapshot // nil once its report is recorded
}

// Observe keeps the snapshot for the next Report.
func (p *recordingPredictor) Observe(s *model.Snapshot) {
	p.snapshot = s
	p.Predictor.Observe(s)
}

// Report records the forecasts and the time they took.
func (p *recordingPredictor) Report(now model.Instant) *predictor.Report {
	began := time.Now()
	r := p.Predictor.Report(now)
	if p.snapshot != nil {
		p.watcher.record(p.snapshot, r, time.Since(began))
		p.snapshot = nil
	}
	return r
}

func (w *watcher) record(s *model.Snapshot, r *predictor.Report, spent time.Duration) {
	forecasts := map[model.PairKey]predictor.Forecast{}
	for _, f := range r.All() {
		forecasts[f.Key] = *f
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.spent += spent
	for _, pair := range w.pairs {
		key := keyOf(pair)
		poll := track.Poll{At: s.Started, Seen: w.baselineInputs(s, pair), Said: forecasts[key]}
		w.polls[pair] = append(w.polls[pair], poll)
	}
}

func keyOf(p scenario.Pair) model.PairKey {
	return model.PairKey{Group: p.Group, PartitionKey: model.PartitionKey{Topic: p.Topic}}
}

// baselineInputs returns the inputs of the baseline estimators, which get current offsets and
// record timestamps at every poll.
func (w *watcher) baselineInputs(s *model.Snapshot, pair scenario.Pair) track.Seen {
	seen := track.Seen{At: s.Started, Committed: -1}
	log, ok := w.stage.Log(pair.Topic)
	if !ok {
		return seen
	}
	key := keyOf(pair).PartitionKey
	seen.Start, seen.End = model.Offset(log.Start), model.Offset(log.End)
	if size, ok := s.Partitions[key].Size.Get(); ok {
		seen.Size = size.Bytes
	}
	if commit, ok := s.Groups[pair.Group].Offsets[key].Get(); ok {
		seen.Committed = commit.Offset
	}
	seen.Next = w.timestamp(pair.Topic, max(seen.Committed, seen.Start))
	seen.Oldest = w.timestamp(pair.Topic, seen.Start)
	return seen
}

func (w *watcher) timestamp(topic string, offset model.Offset) model.Maybe[model.Instant] {
	timestamp, ok := w.stage.Stamp(topic, int64(offset))
	if !ok {
		return model.Maybe[model.Instant]{}
	}
	return model.Known(model.InstantOf(timestamp))
}
