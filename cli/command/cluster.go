package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict/alertconfig"
)

const (
	minPolls       = 3
	maxPolls       = 6
	pollInterval   = time.Second
	minPollTimeout = 20 * time.Second
	// maxScans bounds the search for future timestamps, which never ends while records arrive.
	maxScans = 3
)

// Cluster evaluates queries on the result of [Look].
type Cluster struct {
	core   app.Core
	engine *engine.Engine
	alerts *alertconfig.Settings
	filter query.Filter
	// pollTimeout limits a poll with its lookups. It is the interval of an exporter that waits as long for a slow broker.
	pollTimeout time.Duration
	scope       Scope
	// onlyTopics are those that the scope can select in the last poll. It is nil if all topics need forecasts.
	onlyTopics map[string]bool
	// located are the topics whose segments the last poll has located.
	located []string
	// hasPlanned is set once Recovery has used the last poll.
	hasPlanned bool
}

// Look polls a cluster a few times. tolerance is the largest clock skew between brokers. topics
// names those that WhatIf will be called for.
//
// An unreachable cluster is reported by the queries, not by Look. The caller must close the result.
func Look(ctx context.Context, config collector.Config, tolerance time.Duration, topics []string) (*Cluster, error) {
	return LookWithProgress(ctx, config, tolerance, Scope{Topics: topics}, func(Progress) {})
}

// Scope says which timestamp lookups a look makes.
type Scope struct {
	// Topics have all their segments located, whatever their retention.
	Topics []string
	// Only spares the brokers the lookups on the topics that it cannot select, whose groups then have no forecasts.
	Only selector.Selector
	// File takes the place of both for the proposals of a file. Only the topics that it changes get lookups.
	File model.Maybe[[]whatif.Proposal]
}

// topicsIn returns the topics whose segments are located, and those that need forecasts, which is nil if all do.
func (s Scope) topicsIn(snapshot *model.Snapshot) (located []string, forecast map[string]bool) {
	proposals, isFile := s.File.Get()
	if !isFile {
		return s.Topics, s.Only.MayNeedTopics(snapshot)
	}
	forecast = map[string]bool{}
	for _, p := range proposals {
		if !p.ChangesNothing(whatif.TopicConfigOf(snapshot, p.Topic)) {
			located, forecast[p.Topic] = append(located, p.Topic), true
		}
	}
	return located, forecast
}

// Progress describes the latest poll of [LookWithProgress].
type Progress struct {
	Polls, MaxPolls    int
	Reached            bool // a broker responded
	Groups, Partitions int
}

// LookWithProgress is like [Look], and calls polled after each poll.
func LookWithProgress(ctx context.Context, config collector.Config, tolerance time.Duration, scope Scope, polled func(Progress)) (*Cluster, error) {
	config.SizesEvery = time.Millisecond // at every poll, to measure byte rates
	core, err := app.NewCore(exporter.Config{Cluster: config, PollInterval: pollInterval, ClockTolerance: max(0, tolerance)})
	if err != nil {
		return nil, err
	}
	c := &Cluster{core: core, alerts: &alertconfig.Settings{}, scope: scope, pollTimeout: max(minPollTimeout, config.SlowBrokerDeadline*3/2)}
	c.engine = engine.New(engine.Config{Predictor: core.Predictor, Lookup: core.Collector.RecordTimes, Now: now, Interval: model.MillisOf(pollInterval)})
	if err := c.warmUp(ctx, polled); err != nil {
		core.Close()
		return nil, err
	}
	return c, nil
}

// Close closes the broker connections.
func (c *Cluster) Close() { c.core.Close() }

func now() model.Instant { return model.InstantOf(time.Now()) }

func (c *Cluster) warmUp(ctx context.Context, polled func(Progress)) error {
	for polls := 1; ; polls++ {
		start := time.Now()
		snapshot := c.poll(ctx).Snapshot
		polled(Progress{Polls: polls, MaxPolls: maxPolls, Reached: snapshot.Reached, Groups: len(snapshot.Groups), Partitions: snapshot.Partitions.Len()})
		if polls >= maxPolls || polls >= minPolls && !c.needsHistory() {
			return ctx.Err()
		}
		c.awaitRemote(ctx)
		select {
		case <-ctx.Done():
			return fmt.Errorf("poll cluster: %w", ctx.Err())
		case <-time.After(pollInterval - time.Since(start)):
		}
	}
}

// poll reads the cluster once and runs every timestamp search to its end.
func (c *Cluster) poll(ctx context.Context) *engine.Result {
	ctx, cancel := context.WithTimeout(ctx, c.pollTimeout)
	defer cancel()
	snapshot := c.core.Collector.Poll(ctx, now)
	if !c.engine.Accepts(snapshot) {
		c.core.Predictor = c.core.NewPredictor()
		c.engine = c.engine.Successor(c.core.Predictor)
	}
	c.located, c.onlyTopics = c.scope.topicsIn(snapshot)
	searches := []engine.Search{c.forecastSearch(), c.futureTimestampSearch()}
	for _, topic := range c.located {
		searches = append(searches, c.engine.SegmentSearch(topic))
	}
	return c.engine.Step(ctx, engine.Input{Snapshot: snapshot, Searches: searches})
}

func (c *Cluster) forecastSearch() engine.Search {
	search := c.engine.ForecastSearch(engine.Unlimited)
	if c.onlyTopics != nil {
		search.Next = func() []model.TimestampLookup { return c.core.Predictor.LookupsOn(c.onlyTopics, engine.BatchSize) }
	}
	return search
}

func (c *Cluster) futureTimestampSearch() engine.Search {
	isOnOtherTopic := func(l model.TimestampLookup) bool { return c.onlyTopics != nil && !c.onlyTopics[l.Key.Topic] }
	next := func() []model.TimestampLookup { return slices.DeleteFunc(c.core.Predictor.Scan(), isOnOtherTopic) }
	return engine.Search{Next: next, MaxBatches: maxScans}
}

// awaitRemote waits up to pollTimeout for lookups on tiered topics. It runs between polls, so that
// no report uses offsets that went stale during the wait.
func (c *Cluster) awaitRemote(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, c.pollTimeout)
	defer cancel()
	if !c.engine.Last().Snapshot.Reached {
		return
	}
	search := c.engine.SegmentSearch(c.located...)
	if len(c.located) == 0 {
		search = c.forecastSearch()
	}
	c.engine.RunSearch(ctx, c.core.Collector.AwaitRecordTimes, search)
}

// needsHistory reports whether some pair needs more polls for a forecast.
func (c *Cluster) needsHistory() bool {
	last := c.engine.Last()
	anyLacksHistory := last.Reasons[forecast.NotEnoughHistory] > 0
	if !anyLacksHistory || c.onlyTopics == nil {
		return anyLacksHistory
	}
	for _, f := range last.Report.Only(func(reader model.ReaderKey) bool { return c.onlyTopics[reader.Topic] }).All() {
		if f.LacksHistory() {
			return true
		}
	}
	return false
}

// SetAlerts sets what later calls of Check, Plan and PlanOutage use.
func (c *Cluster) SetAlerts(settings alertconfig.Settings) { c.alerts = &settings }

// Select sets what later calls of Check, Plan and PlanOutage cover.
func (c *Cluster) Select(only selector.Selector) { c.filter = query.Filter{Selector: only} }

// NoHorizon makes a check look 24 hours ahead. A critical verdict then counts as a risk even beyond them.
const NoHorizon = query.NoHorizon

// Check returns what is at risk within a horizon. Its commands have the login option if the cluster needs one.
func (c *Cluster) Check(_ context.Context, within time.Duration) (answers.Check, error) {
	return query.Check(c.engine.ResultUnder(*c.alerts), now(), within, c.filter, true).Collect(), nil
}

// CheckJSON returns the exit code of Check, and a function that writes its JSON, whose commands have no login option.
func (c *Cluster) CheckJSON(_ context.Context, within time.Duration) (exit int, write func(io.Writer) error, err error) {
	check := query.Check(c.engine.ResultUnder(*c.alerts), now(), within, c.filter, false)
	return check.Exit(), func(w io.Writer) error { return check.WriteJSON(w, jsonstream.Indented) }, nil
}

// WhatIf returns what the proposals would delete. It looks up the first surviving record of each partition.
func (c *Cluster) WhatIf(ctx context.Context, request query.WhatIfRequest) (answers.WhatIf, error) {
	source := c.core.Collector
	logs := &query.LogReader{
		Engine: func() *engine.Engine { return c.engine }, Lookup: source.AwaitRecordTimes, Timeout: c.pollTimeout,
		LacksTopic: func(ctx context.Context, topic string) bool { return source.LacksTopic(ctx, now, topic) },
		Defaults:   func(ctx context.Context, topic string) []model.Inherited { return source.Inherited(ctx, now, topic) },
	}
	return query.WhatIf(ctx, c.engine.Last(), now(), logs, request), c.connectionError()
}

// Plan returns the disk space that logs need, and whether a volume fills up within a horizon.
// rate is in bytes per second; 0 means the measured rate.
func (c *Cluster) Plan(_ context.Context, rate float64, settings []string, within time.Duration) (answers.Plan, error) {
	changes, err := query.ParseValues(settings)
	if err != nil {
		return answers.Plan{}, err
	}
	return query.Plan(c.engine.ResultUnder(*c.alerts), now(), c.filter, rate, changes, within), c.connectionError()
}

// PlanOutage returns the retention that each topic needs, so that its readers survive an outage.
// within is the horizon for the volumes.
func (c *Cluster) PlanOutage(_ context.Context, outage, within time.Duration) (answers.OutagePlan, error) {
	return query.PlanOutage(c.engine.ResultUnder(*c.alerts), now(), c.filter, outage, within), c.connectionError()
}

// connectionError returns the causes if no poll reached a broker, and otherwise nil.
func (c *Cluster) connectionError() error {
	last := c.engine.Last()
	if last.Report != nil {
		return nil
	}
	var causes []string
	for _, p := range last.Snapshot.Problems {
		causes = append(causes, p.Cause)
	}
	slices.Sort(causes)
	return errors.New("no broker responded: " + strings.Join(slices.Compact(causes), ", "))
}
