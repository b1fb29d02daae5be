// Package engine turns each snapshot of a cluster into one immutable [Result]. [Engine.Step] lists the steps in order.
// The exporter, the commands, the backtest and the simulations all run it.
//
// The engine owns what is remembered between polls. It has no timer and does no I/O itself: its caller supplies the
// clock, the timestamp lookups and the controller of protect.
package engine

import (
	"context"
	"sync/atomic"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Config connects an Engine to a predictor, a cluster and a clock.
type Config struct {
	Predictor Predictor
	Lookup    LookupFunc
	Now       func() model.Instant
	// Interval is the time between two polls.
	Interval model.Millis
	// MaxAge is the age from which the inputs of a forecast are stale; see [MaxAge]. With 0, none is.
	MaxAge model.Millis
}

// MaxAge returns how long a running exporter trusts a value after it was read: three polls, and at least 10 s.
func MaxAge(interval model.Millis) model.Millis { return max(3*interval, 10_000) }

// Engine makes the results of one cluster. Step, ObserveSamples and LastPoll must be called from one goroutine. The
// other methods are safe for concurrent use.
type Engine struct {
	config    Config
	predictor *lockedPredictor
	judge     verdict.Judge
	raises    rollback.Tracker
	last      atomic.Pointer[Result]
}

// New returns an Engine that has seen no poll.
func New(config Config) *Engine {
	e := &Engine{config: config, predictor: &lockedPredictor{p: config.Predictor}}
	e.last.Store(&Result{})
	return e
}

// Input is one poll of the cluster.
type Input struct {
	Snapshot *model.Snapshot
	Settings alertconfig.Settings
	// Searches are the timestamp lookups to make. Without any, those of a running exporter are made.
	Searches []Search
	// Protect, if set, runs a step of a [protect.Controller].
	Protect func(rollback.Poll) *protect.Status
}

// Step returns the result after one more poll. If ctx ends first, it forecasts from the lookups that it has. A poll
// that reached no broker keeps the previous forecasts and verdicts, because it does not show that anything is gone.
func (e *Engine) Step(ctx context.Context, in Input) *Result {
	last := e.Last()
	r := last.next(in)
	if in.Snapshot.Reached {
		e.forecast(ctx, r, in.Searches)
		e.protect(r, in.Protect)
		e.makeVerdicts(r)
		e.followRaises(r)
		r.addTotals()
		r.addFindings()
		r.LastSuccess = model.ReadAt(struct{}{}, e.config.Now())
	}
	return e.publish(last, r)
}

// ObserveSamples takes offsets that were read between two polls. If they show a loss, it returns the last result with
// new forecasts and verdicts, and otherwise nil.
func (e *Engine) ObserveSamples(samples []model.OffsetSample) *Result {
	if !e.predictor.ObserveSamples(samples) {
		return nil
	}
	last := e.Last()
	r := *last
	r.Report, r.SaveNow = e.predictor.Report(last.Report.At), false
	e.makeVerdicts(&r)
	r.addTotals()
	return e.publish(last, &r)
}

// Last returns the latest result. It is never nil.
func (e *Engine) Last() *Result { return e.last.Load() }

// LastPoll returns what a command of protect decides on. Its Report is nil if no poll has reached a broker.
func (e *Engine) LastPoll() rollback.Poll { return e.pollOf(new(*e.Last())) }

// pollOf returns the poll of a result that is not published, because its Reviser replaces the result's report.
func (e *Engine) pollOf(r *Result) rollback.Poll {
	return rollback.Poll{
		Snapshot: r.Snapshot, Report: r.Report, Predictor: e.predictor, Interval: e.config.Interval, Readers: new(r.Readers()),
		Reviser: reviser{e.predictor, r},
	}
}

// reviser replaces the report of a result.
type reviser struct {
	predictor *lockedPredictor
	result    *Result
}

func (v reviser) Revise(known rollback.Requirements) *predictor.Report {
	if report := v.predictor.RequireNow(known, v.result.Report.At); report != nil {
		v.result.Report = report
	}
	return v.result.Report
}

// Under returns the last result with the verdicts and findings that other settings give, regardless of earlier alerts.
// It is for a command that learns its settings after it has polled.
func (e *Engine) Under(settings alertconfig.Settings) *Result {
	r := new(*e.Last())
	r.Settings = settings
	if r.Report != nil {
		reviser{e.predictor, r}.Revise(rollback.Requirements{Readers: r.Readers()})
		new(Engine).makeVerdicts(r)
		r.addTotals()
		r.addFindings()
	}
	return r
}

func (e *Engine) forecast(ctx context.Context, r *Result, searches []Search) {
	if len(searches) == 0 {
		searches = e.Running(r.Polls-1, len(r.Snapshot.Partitions))
	}
	e.predictor.Require(r.Readers(), r.Protection.LastOffsets(r.Snapshot.At))
	e.predictor.Observe(r.Snapshot)
	for _, search := range searches {
		r.Problems = append(r.Problems, e.Resolve(ctx, e.config.Lookup, search)...)
	}
	r.Report = e.predictor.Report(e.config.Now())
}

// protect comes before the verdicts, because they judge an extended topic by its original retention.
func (e *Engine) protect(r *Result, step func(rollback.Poll) *protect.Status) {
	if step != nil {
		r.Protection = step(e.pollOf(r))
	}
}

func (e *Engine) makeVerdicts(r *Result) {
	r.Verdicts = e.judge.Evaluate(verdict.Input{
		Snapshot: r.Snapshot, Report: r.Report, Settings: r.Settings, MaxAge: e.config.MaxAge,
		Protected: r.Protection.Protects, Cover: r.Protection.CoverOf, Extensions: r.Protection.Extensions(),
	})
}

func (e *Engine) followRaises(r *Result) {
	in := rollback.Input{Poll: e.pollOf(r), Verdicts: r.Verdicts}
	if r.Protection != nil {
		in.Extended, in.ExtendedUnknown = r.Protection.Originals(), !r.Protection.StateKnown
	}
	r.Raises, r.SaveNow = e.raises.Update(&in)
}

func (r *Result) addFindings() {
	r.Findings, r.Volumes = advice.Review(r.Verdicts, r.Snapshot, r.Report, r.Lags, r.Report.At)
}

func (e *Engine) publish(last, next *Result) *Result {
	next.SaveNow = next.SaveNow || !next.pagesAs(last)
	e.last.Store(next)
	return next
}

// Memory returns the content of the state file.
func (e *Engine) Memory() predictor.Memory {
	m := e.predictor.Memory()
	m.Verdicts, m.Raises = verdict.Save(e.Last().Verdicts), e.raises.Save()
	return m
}

// Recall restores the content of a state file. After the first report, the engine's own verdicts and raises stay.
func (e *Engine) Recall(m predictor.Memory) {
	e.predictor.Recall(m)
	if e.Last().Report == nil {
		e.judge.Restore(m.Verdicts)
		e.raises.Restore(m.Raises)
	}
}

// Logs returns what whatif and the page of a pair need to know about a topic's logs.
func (e *Engine) Logs(topic string, now model.Instant) []predictor.Log {
	return e.predictor.Logs(topic, now)
}

// LogsWithoutReaders is Logs for callers that do not need the readers, which are costly to compute.
func (e *Engine) LogsWithoutReaders(topic string, now model.Instant) []predictor.Log {
	return e.predictor.LogsWithoutReaders(topic, now)
}
