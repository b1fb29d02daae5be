package exporter

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/exporter/alertlog"
	"kafka-retention-exporter/exporter/eventlog"
	"kafka-retention-exporter/exporter/setup"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/web/httpcache"
)

// Runtime polls one cluster and serves the results.
type Runtime struct {
	cfg    Config
	source Source
	// newPredictor is called once for each cluster.
	newPredictor func() engine.Predictor
	clock        func() time.Time
	started      time.Time

	// Used only by the poll loop.
	problemLog *eventlog.Problems
	lossLog    *eventlog.Losses
	alertLog   *alertlog.Log
	stateFile  *statefile.File
	alerts     *alertconfig.Source
	setup      setup.Notes
	logger     *slog.Logger
	controller *protect.Controller // nil unless the command is protect
	// hasGarbageOfWrite is set from the start of a write of the state file until the next poll.
	hasGarbageOfWrite bool

	// Shared with the HTTP handlers.
	current      atomic.Pointer[view.State] // never nil
	cluster      atomic.Pointer[cluster]    // never nil
	progress     atomic.Int64               // nanoseconds from started until the loop last began or ended a poll
	pollDuration prometheus.Histogram
	logs         *query.LogReader
	scrapes      *setup.Scrapes
	views        view.Cache
	// Each path of metrics has its own cache.
	responses, kafkaExporterResponses httpcache.Cache
}

// New returns a Runtime that has not polled yet. It calls newPredictor once for each cluster that the polls reach.
// A nil clock is time.Now.
func New(cfg Config, source Source, newPredictor func() engine.Predictor, clock func() time.Time, logger *slog.Logger) (*Runtime, error) {
	if err := checkPollInterval(cfg.PollInterval); err != nil {
		return nil, fmt.Errorf("check poll interval: %w", err)
	}
	if clock == nil {
		clock = time.Now
	}
	alerts, err := cfg.Alerts.Open()
	if err != nil {
		return nil, err
	}
	alerts.LogWarnings(logger)
	r := &Runtime{
		cfg: cfg, source: source, newPredictor: newPredictor, clock: clock, started: time.Now(),
		problemLog: eventlog.NewProblems(logger), lossLog: eventlog.NewLosses(logger), pollDuration: metrics.NewPollDuration(),
		alerts: alerts, logger: logger, alertLog: alertlog.New(logger, cmp.Or(cfg.address(), cfg.ExternalURL)),
		scrapes: setup.NewScrapes(cfg.PollInterval),
	}
	r.stateFile = r.newStateFile()
	r.setup = setup.Notes{Logger: logger, Scrapes: r.scrapes}
	r.use(engine.New(engine.Config{
		Predictor: newPredictor(), Lookup: source.RecordTimes, Now: r.now, Interval: model.MillisOf(cfg.PollInterval), MaxAge: cfg.maxAge(),
		Address: cfg.address(),
	}))
	r.logs = newLogReader(source, r.engine, r.now)
	state := view.NewState(cfg.Metrics.MaxPairs)
	state.Settings, state.OverridesFailing = alerts.Settings(), r.overridesFailing()
	state.Info = view.Info{URL: cfg.address(), FilterHash: filterHash(cfg.Cluster), Name: cfg.ClusterName}
	r.current.Store(state)
	r.markProgress()
	return r, nil
}

// Protect makes each poll run the controller of the protect command. Call it before Run. It is not a stable API.
func (r *Runtime) Protect(c *protect.Controller) { r.controller = c }

func (r *Runtime) now() model.Instant { return model.InstantOf(r.clock()) }

func (r *Runtime) stateFileFailing() model.Maybe[bool] {
	if r.cfg.StateFileMissing {
		return model.Known(true)
	}
	return r.stateFile.Failing()
}

func (r *Runtime) overridesFailing() model.Maybe[bool] {
	return model.MaybeOf(r.alerts.Failing(), r.cfg.Alerts.OverridesFile != "")
}

func (r *Runtime) markProgress() { r.progress.Store(int64(time.Since(r.started))) }

// Healthy reports whether the poll loop makes progress. A poll that fails in time counts, because a
// restart does not fix unreachable brokers. It uses the monotonic clock and ignores clock jumps.
func (r *Runtime) Healthy() bool {
	return time.Since(r.started)-time.Duration(r.progress.Load()) <= r.cfg.healthTimeout()
}

// Ready reports whether a poll that reached a broker has been published.
func (r *Runtime) Ready() bool {
	_, ok := r.current.Load().LastSuccess.At()
	return ok
}

// view returns the published state as of now.
func (r *Runtime) view() *view.View {
	return r.views.At(r.current.Load(), view.Freshness{Now: r.now(), MaxAge: r.cfg.maxAge(), SizesEvery: model.MillisOf(r.cfg.Cluster.SizesEvery)})
}

// newLogReader returns the reader behind whatif, the only route that waits for brokers.
func newLogReader(source Source, current func() *engine.Engine, now func() model.Instant) *query.LogReader {
	reader := &query.LogReader{
		Engine: current, Lookup: source.AwaitRecordTimes, Timeout: minPollTimeout,
		SegmentsTimeout: minPollTimeout * 3 / 4, // slow lookups must leave time for the cutoffs
	}
	if finder, ok := source.(topicFinder); ok {
		reader.LacksTopic = func(ctx context.Context, topic string) bool { return finder.LacksTopic(ctx, now, topic) }
		reader.Defaults = func(ctx context.Context, topic string) []model.Inherited { return finder.Inherited(ctx, now, topic) }
	}
	return reader
}
