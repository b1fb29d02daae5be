// Package app is the composition root: the one place that connects collector, predictor and exporter
// as an [exporter.Config] says.
package app

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Core is a collector and a predictor without a poll loop, for callers that schedule their own polls.
type Core struct {
	Collector *collector.Collector
	Predictor *predictor.Predictor
	forecasts predictor.Config
}

// NewPredictor returns an empty predictor with the settings of c.Predictor, for another cluster.
func (c Core) NewPredictor() *predictor.Predictor { return predictor.New(c.forecasts) }

// NewCore builds a Core, which the caller must close. An unreachable cluster is not an error.
func NewCore(c exporter.Config) (Core, error) { return newCore(c, predictorConfig(c)) }

func newCore(c exporter.Config, forecasts predictor.Config) (Core, error) {
	if err := c.Validate(); err != nil {
		return Core{}, fmt.Errorf("check configuration: %w", err)
	}
	source, err := collector.New(c.CollectorConfig())
	if err != nil {
		return Core{}, err
	}
	return Core{Collector: source, Predictor: predictor.New(forecasts), forecasts: forecasts}, nil
}

func predictorConfig(c exporter.Config) predictor.Config {
	return predictor.Config{Poll: model.MillisOf(c.PollInterval), ClockTolerance: model.MillisOf(c.ClockTolerance)}
}

// Close closes the broker connections.
func (c Core) Close() { c.Collector.Close() }

// App is a complete exporter for one cluster. The embedded runtime provides Handler, Collectors,
// Ready and Healthy. Poll with one of [App.Run], [App.Start] and [App.Serve].
type App struct {
	*exporter.Runtime
	core   Core
	logger *slog.Logger
	stop   func() // ends the loop of Start and waits for it
	// controller is nil unless the App is from NewProtecting.
	controller *Controller
}

// New builds an App that has not polled yet. The caller must close it. A nil logger means slog.Default().
func New(c exporter.Config, logger *slog.Logger) (*App, error) {
	return NewWithHooks(c, logger, Hooks{})
}

// Hooks let system tests set the time and record the calls of the poll loop. Each may be nil.
type Hooks struct {
	Clock         func() time.Time
	WrapSource    func(*collector.Collector) exporter.Source
	WrapPredictor func(*predictor.Predictor) engine.Predictor
}

// NewWithHooks is [New] for system tests.
func NewWithHooks(c exporter.Config, logger *slog.Logger, hooks Hooks) (*App, error) {
	forecasts := predictorConfig(c)
	forecasts.BackgroundLookups = engine.BackgroundLookups // only a poll loop can leave lookups for later
	core, err := newCore(c, forecasts)
	if err != nil {
		return nil, err
	}
	var source exporter.Source = core.Collector
	if hooks.WrapSource != nil {
		source = hooks.WrapSource(core.Collector)
	}
	newPredictor := func() engine.Predictor {
		if hooks.WrapPredictor != nil {
			return hooks.WrapPredictor(core.NewPredictor())
		}
		return core.NewPredictor()
	}
	logger = cmp.Or(logger, slog.Default())
	runtime, err := exporter.New(c, source, newPredictor, hooks.Clock, logger)
	if err != nil {
		core.Close()
		return nil, err
	}
	return &App{Runtime: runtime, core: core, logger: logger, stop: func() {}}, nil
}

// Start polls in the background until ctx ends or Close is called.
func (a *App) Start(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var loop sync.WaitGroup
	loop.Go(func() { a.Run(ctx) })
	a.stop = func() { cancel(); loop.Wait() }
}

// Close closes the broker connections. After Start, it first ends the poll loop and waits for its
// last checkpoint. Handlers and collectors remain usable.
func (a *App) Close() {
	a.stop()
	a.core.Close()
	if a.controller != nil {
		a.controller.Close()
	}
}
