package engine

import (
	"context"
	"sync/atomic"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/unread"
)

// Config connects an Engine to a predictor, a cluster and a clock.
type Config struct {
	Predictor Predictor
	Lookup    LookupFunc
	Now       func() model.Instant
	// Interval is the time between two polls.
	Interval model.Millis
	// MaxAge is the age at which the inputs of a forecast become stale; see [MaxAge]. 0 means that they never do.
	MaxAge model.Millis
	// Address is the URL at which the command recover reaches this exporter. It is empty if there is none.
	Address string
}

// MaxAge returns how long data read from Kafka stays usable before it counts as stale: three poll intervals, and at
// least 10 s.
func MaxAge(interval model.Millis) model.Millis { return max(3*interval, 10_000) }

// Engine turns the polls of one cluster into results, and holds the state that lasts between polls: the predictor's
// history, the active alerts and the retentions that people have raised.
//
// The latest result is in one of three states:
//   - Before the first Step, it is empty.
//   - While no poll has reached a broker, it has a snapshot and problems, but no report.
//   - From the first poll that reaches a broker on, it has a report and verdicts. A later poll that fails keeps them.
//
// A published result is never modified: Step and ObserveSamples publish a changed copy in its place.
//
// Step, ObserveSamples and LastPoll must be called from one goroutine. The other methods are safe for concurrent use.
type Engine struct {
	config    Config
	predictor *lockedPredictor
	judge     verdict.Judge
	raises    raised.Tracker
	history   history.Recorder
	last      atomic.Pointer[Result]
}

// New returns an Engine that has seen no poll.
func New(config Config) *Engine {
	e := &Engine{config: config, predictor: &lockedPredictor{p: config.Predictor}}
	e.last.Store(&Result{})
	return e
}

// Successor returns an engine for another cluster, with p as its predictor. Clusters have different offsets, so it
// takes over only what describes the process: the number of polls, and when the last one succeeded.
func (e *Engine) Successor(p Predictor) *Engine {
	config, last := e.config, e.Last()
	config.Predictor = p
	next := New(config)
	next.last.Store(&Result{Polls: last.Polls, LastSuccess: last.LastSuccess, LastWatched: last.LastWatched})
	return next
}

// Accepts reports whether a snapshot may be given to Step. If it is of another cluster, it needs a Successor.
func (e *Engine) Accepts(s *model.Snapshot) bool {
	return !s.Reached || !IsOtherCluster(e.Last().cluster, s.ClusterID)
}

// IsOtherCluster reports whether a poll's cluster ID ends the polls of a cluster. A poll without an ID does not.
func IsOtherCluster(cluster model.Maybe[string], polled string) bool {
	id, isKnown := cluster.Get()
	return isKnown && polled != "" && polled != id
}

// Input is one poll of the cluster.
type Input struct {
	Snapshot *model.Snapshot
	Settings alertconfig.Settings
	// Searches are the timestamp lookups to make. If the list is empty, Step uses [Engine.SearchesForPoll].
	Searches []Search
	// Protect, if set, lets a [protect.Controller] raise or restore retentions for this poll, and returns its status.
	Protect func(lowering.Poll) *protect.Status
}

// Step processes one poll, and publishes and returns the new result. If ctx ends during the timestamp lookups, Step
// forecasts from the lookups made so far. A poll that reached no broker keeps the previous forecasts and verdicts,
// because such a poll does not show that any group or risk is gone.
func (e *Engine) Step(ctx context.Context, in Input) *Result {
	last := e.Last()
	r := last.copyForPoll(in)
	r.Address = e.config.Address
	if in.Snapshot.Reached {
		r.cluster = model.Known(last.cluster.Or(in.Snapshot.ClusterID))
		e.forecast(ctx, r, in.Searches)
		e.protect(r, in.Protect)
		e.followRaises(r)
		e.makeVerdicts(r)
		e.raises.NoteRisks(new(e.pollOf(r)), r.Verdicts)
		r.Undone = e.raises.Undone()
		r.addFindings()
		now := e.config.Now()
		r.LastSuccess = model.ReadAt(struct{}{}, now)
		r.noteWatched(now)
	}
	r.noteRebalances()
	e.recordHistory(r)
	return e.publish(last, r)
}

// ObserveSamples gives the predictor offsets that were read between two polls. If they show a loss, it publishes and
// returns a copy of the last result with new forecasts and verdicts. Otherwise it returns nil.
func (e *Engine) ObserveSamples(samples []model.OffsetSample) *Result {
	if !e.predictor.ObserveSamples(samples) {
		return nil
	}
	last := e.Last()
	r := *last
	r.Report = e.predictor.Report(last.Report.At)
	r.SaveNow = false
	e.makeVerdicts(&r)
	return e.publish(last, &r)
}

// Last returns the latest result, which is never nil.
func (e *Engine) Last() *Result { return e.last.Load() }

// LastPoll returns the snapshot and forecasts of the latest result, as input for "protect status" and "protect release".
// The poll's Report is nil if no poll has reached a broker.
func (e *Engine) LastPoll() lowering.Poll {
	unpublished := *e.Last()
	return e.pollOf(&unpublished)
}

// pollOf returns r in the form that the packages protect and raised use. The poll's Reviser can repeat the forecasts
// and then overwrites r.Report, so r must not yet be shared with other goroutines.
func (e *Engine) pollOf(r *Result) lowering.Poll {
	p := r.Poll()
	p.Predictor, p.Interval, p.Reviser = e.predictor, e.config.Interval, reviser{e, r}
	return *p
}

// Poll returns r for a query, which can make no other forecasts than those of r.Report.
func (r *Result) Poll() *lowering.Poll {
	return &lowering.Poll{Snapshot: r.Snapshot, Report: r.Report, Interval: r.Interval, Readers: new(r.Readers()), Verdicts: r.Verdicts}
}

// reviser implements [lowering.Reviser]: it repeats the forecasts of a poll, and stores them in a result that is not
// yet shared with other goroutines.
type reviser struct {
	engine *Engine
	result *Result
}

// Revise forecasts the same poll again, given which groups must read which topics. It stores the new report in the
// result and returns it.
func (v reviser) Revise(known lowering.Requirements) *forecast.Report {
	v.engine.predictor.Revise(v.engine.rules(known.Readers, known.Offsets), known.Skips)
	v.result.Report = v.engine.predictor.Report(v.result.Report.At)
	return v.result.Report
}

// rules returns what the predictor must know about the groups. lastOffsets are those that protect has saved.
func (e *Engine) rules(readers unread.Requirements, lastOffsets []predictor.LastOffset) predictor.Rules {
	rules := predictor.Rules{
		IsRequired:       readers.IsRequired,
		IsExempt:         readers.IsExempt,
		IsToolGroup:      unread.IsToolGroup,
		IsVisitor:        e.judge.IsVisitor, // Only Observe calls it and IsAtRisk, in the goroutine of Step.
		StartsAtEarliest: readers.Settings.StartsAtEarliest,
		ResetDuration:    readers.Settings.ResetDuration,
		IsAtRisk:         e.judge.IsAtRisk,
		LastOffsets:      lastOffsets,
	}
	if readers.Settings.SetsMaxLag() {
		rules.MaxLag = readers.Settings.MaxLag
	}
	return rules
}

// ResultUnder returns a copy of the last result with the alerts and the config advice that other alert settings would
// give, ignoring earlier alerts. It serves commands that learn their settings only after they have polled.
func (e *Engine) ResultUnder(settings alertconfig.Settings) *Result {
	r := new(*e.Last())
	r.Settings = settings
	if r.Report != nil {
		// The settings say which groups must read which topics, so forecast again. This replaces r.Report.
		reviser{e, r}.Revise(lowering.Requirements{Readers: r.Readers()})
		new(Engine).makeVerdicts(r) // Use an empty engine, so that the alerts of earlier polls have no effect.
		r.addFindings()
	}
	return r
}

// forecast gives r's snapshot to the predictor, makes the timestamp lookups, and sets r.Report. It adds the failures of
// lookups to that snapshot.
func (e *Engine) forecast(ctx context.Context, r *Result, searches []Search) {
	if len(searches) == 0 {
		earlierPolls := r.Polls - 1
		searches = e.SearchesForPoll(earlierPolls, r.Snapshot.Partitions.Len())
	}
	e.predictor.Observe(r.Snapshot, e.rules(r.Readers(), r.Protection.LastOffsets(r.Snapshot.At)))
	for _, search := range searches {
		r.addProblems(e.RunSearch(ctx, e.config.Lookup, search)...)
	}
	r.Report = e.predictor.Report(e.config.Now())
	if len(r.Report.Remembered.Groups) > 0 {
		r.predictor = e.predictor
	}
}

// protect runs one step of the protect controller, if there is one, and stores its status in r. It must run before
// makeVerdicts, which needs that status to judge an extended topic by its original retention.
func (e *Engine) protect(r *Result, step func(lowering.Poll) *protect.Status) {
	if step != nil {
		r.Protection = step(e.pollOf(r))
	}
}

// makeVerdicts sets r.Verdicts, the severity and message for each group and topic, from the forecasts in r.Report. It
// also sets r.Totals.
func (e *Engine) makeVerdicts(r *Result) {
	totals := r.updateTotals(e.config.Interval)
	r.Interval, r.MaxAge, r.lowered = e.config.Interval, e.config.MaxAge, e.raises.Lowered()
	r.endedRaises = e.raises.EndedRaises()
	in := r.verdictInput()
	in.Address, in.Judged = e.config.Address, totals.add
	r.Verdicts = e.judge.Evaluate(in)
	r.Incidents = e.judge.Incidents()
	r.Totals = totals.finish()
}

// followRaises sets r.Raises to the topics whose retention a person has raised while a group was at risk. If such a
// raise has begun, changed or ended, it sets r.SaveNow, which asks for the state file to be written. It must run before
// makeVerdicts, so that the first page after a retention was lowered says so.
func (e *Engine) followRaises(r *Result) {
	in := raised.Input{Poll: e.pollOf(r), Habits: r.Habits}
	if r.Protection != nil {
		// Pass on the topics that protect itself has raised, so that they are not mistaken for a person's raises.
		in.Extended = r.Protection.Originals()
		in.ExtendedUnknown = !r.Protection.StateKnown
	}
	r.Raises, r.KeptRaises, r.SaveNow = e.raises.Update(&in)
}

// addFindings sets r.Findings, the advice on topic configs, and r.Volumes, the forecasts of broker disk usage. r's
// verdicts and totals must already be set.
func (r *Result) addFindings() {
	r.Findings = findings.Review(r.Verdicts, r.Snapshot, r.Report, r.Lags, r.Habits.Traffic, r.Report.At)
	r.Volumes = capacity.Volumes(r.Snapshot, r.Report, r.Report.At)
}

// publish makes next the latest result in place of last, and returns it. If the two differ in which verdicts are
// critical, it sets next.SaveNow, which asks for the state file to be written.
func (e *Engine) publish(last, next *Result) *Result {
	next.SaveNow = next.SaveNow || !next.hasSamePages(last)
	e.last.Store(next)
	return next
}

// Logs describes each partition of a topic as the predictor models it: its offsets, its estimated segments and the
// groups that read it. The whatif command and the status page use it.
func (e *Engine) Logs(topic string, now model.Instant) []forecast.Log {
	return e.predictor.Logs(topic, now)
}

// LogsWithoutReaders is like Logs, but may leave out the groups that read each log, which are costly to compute.
func (e *Engine) LogsWithoutReaders(topic string, now model.Instant) []forecast.Log {
	return e.predictor.LogsWithoutReaders(topic, now)
}
