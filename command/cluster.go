package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/internal/app"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/poll"
	"kafka-retention-exporter/internal/query"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

const (
	minPolls     = 3
	maxPolls     = 6
	pollInterval = time.Second
	pollTimeout  = 20 * time.Second
	// maxScans bounds the search for future timestamps, which never ends while records arrive.
	maxScans = 3
)

// Cluster evaluates queries on the result of [Look].
type Cluster struct {
	core     app.Core
	snapshot *model.Snapshot
	report   *predictor.Report // nil if no broker responded
	alerts   *AlertSettings
}

// Look polls a cluster a few times. tolerance is the largest clock skew between brokers. topics
// names those that WhatIf will be called for; all their segments are located, whatever their
// retention.
//
// An unreachable cluster is reported by the queries, not by Look. The caller must close the result.
func Look(ctx context.Context, config collector.Config, tolerance time.Duration, topics []string) (*Cluster, error) {
	return LookWithProgress(ctx, config, tolerance, topics, func(Progress) {})
}

// Progress describes the latest poll of [LookWithProgress].
type Progress struct {
	Polls, MaxPolls    int
	Reached            bool // a broker responded
	Groups, Partitions int
}

// LookWithProgress is like [Look], and calls polled after each poll.
func LookWithProgress(ctx context.Context, config collector.Config, tolerance time.Duration, topics []string, polled func(Progress)) (*Cluster, error) {
	config.SizesEvery = time.Millisecond // at every poll, to measure byte rates
	core, err := app.NewCore(app.Config{Cluster: config, PollInterval: pollInterval, ClockTolerance: max(0, tolerance)})
	if err != nil {
		return nil, err
	}
	c := &Cluster{core: core, alerts: &AlertSettings{}}
	if err := c.warmUp(ctx, topics, polled); err != nil {
		core.Close()
		return nil, err
	}
	return c, nil
}

// Close closes the broker connections.
func (c *Cluster) Close() { c.core.Close() }

func now() model.Instant { return model.InstantOf(time.Now()) }

func (c *Cluster) warmUp(ctx context.Context, topics []string, polled func(Progress)) error {
	for polls := 1; ; polls++ {
		start := time.Now()
		c.poll(ctx, topics)
		polled(Progress{Polls: polls, MaxPolls: maxPolls, Reached: c.snapshot.Reached, Groups: len(c.snapshot.Groups), Partitions: len(c.snapshot.Partitions)})
		if polls >= maxPolls || polls >= minPolls && !c.needsHistory() {
			return ctx.Err()
		}
		c.awaitRemote(ctx, topics)
		select {
		case <-ctx.Done():
			return fmt.Errorf("poll cluster: %w", ctx.Err())
		case <-time.After(pollInterval - time.Since(start)):
		}
	}
}

// poll reads the cluster once and runs every timestamp search to its end.
func (c *Cluster) poll(ctx context.Context, topics []string) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	c.snapshot = c.core.Collector.Poll(ctx, now)
	if !c.snapshot.Reached {
		return
	}
	searches := []poll.Search{poll.Forecasts(c.core.Predictor, poll.Unlimited), {Next: c.core.Predictor.Scan, MaxBatches: maxScans}}
	for _, topic := range topics {
		searches = append(searches, query.Segments(c.core.Predictor, topic))
	}
	step := poll.Step{Predictor: c.core.Predictor, Lookup: c.core.Collector.RecordTimes, Now: now}
	c.report, _ = step.Run(ctx, c.snapshot, searches...) // a failed lookup makes the result unsure
}

// awaitRemote waits up to pollTimeout for lookups on tiered topics. It runs between polls, so that
// no report uses offsets that went stale during the wait.
func (c *Cluster) awaitRemote(ctx context.Context, topics []string) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	if !c.snapshot.Reached {
		return
	}
	search := query.Segments(c.core.Predictor, topics...)
	if len(topics) == 0 {
		search = poll.Forecasts(c.core.Predictor, poll.Unlimited)
	}
	poll.Step{Predictor: c.core.Predictor, Lookup: c.core.Collector.AwaitRecordTimes, Now: now}.Resolve(ctx, search)
}

func (c *Cluster) state() query.State {
	return query.State{Now: now(), Snapshot: c.snapshot, Report: c.report}
}

// needsHistory reports whether some pair needs more polls for a forecast.
func (c *Cluster) needsHistory() bool {
	return c.report != nil && slices.ContainsFunc(c.report.Pairs, func(f predictor.Forecast) bool {
		reason, ok := f.Reason.Get()
		return ok && reason == predictor.NotEnoughHistory
	})
}

// AlertSettings are the thresholds and overrides of the verdicts. The zero value is the defaults.
type AlertSettings = alertconfig.Settings

// SetAlerts sets what later calls of Check use.
func (c *Cluster) SetAlerts(settings AlertSettings) { c.alerts = &settings }

// Check returns what is at risk within a horizon.
func (c *Cluster) Check(_ context.Context, within time.Duration) (answers.Check, error) {
	s := c.state()
	s.Findings = advice.Findings(s.Snapshot, s.Report, advice.Lags{}.With(s.Snapshot, s.Report), s.Now)
	s.Verdicts = new(verdict.Judge).Evaluate(verdict.Input{Snapshot: s.Snapshot, Report: s.Report, Settings: *c.alerts})
	return s.Check(within, Filter{}).Collect(), nil
}

// WhatIf returns what the trials would delete. It looks up the first surviving record of each
// partition.
func (c *Cluster) WhatIf(ctx context.Context, trials []Trial, factor float64) (answers.WhatIf, error) {
	logs := &query.LogReader{Predictor: c.core.Predictor, Lookup: c.core.Collector.AwaitRecordTimes, Now: now, Timeout: pollTimeout}
	var out []advice.Outcome
	for _, t := range trials {
		out = append(out, c.state().WhatIf(ctx, logs, t.Topic, t.Changes, factor))
	}
	return answers.NewWhatIf(out, factor), c.connectionError()
}

// Plan is PlanWithin with the default horizon.
func (c *Cluster) Plan(ctx context.Context, topic string, rate float64, settings []string) (answers.Plan, error) {
	return c.PlanWithin(ctx, topic, rate, settings, advice.PlanHorizon.Duration())
}

// PlanWithin returns the disk space that logs need, and whether a volume fills up within a horizon.
// An empty topic means all topics. rate is in bytes per second; 0 means the measured rate.
func (c *Cluster) PlanWithin(_ context.Context, topic string, rate float64, settings []string, within time.Duration) (answers.Plan, error) {
	changes, err := query.ParseChanges(settings)
	if err != nil {
		return answers.Plan{}, err
	}
	return c.state().Plan(topic, rate, changes, within), c.connectionError()
}

// connectionError returns the causes if no poll reached a broker, and otherwise nil.
func (c *Cluster) connectionError() error {
	if c.report != nil {
		return nil
	}
	var causes []string
	for _, p := range c.snapshot.Problems {
		causes = append(causes, p.Cause)
	}
	slices.Sort(causes)
	return errors.New("no broker responded: " + strings.Join(slices.Compact(causes), ", "))
}
