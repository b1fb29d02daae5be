// Package query evaluates check, whatif and plan on the result of a poll. The HTTP API and the
// one-shot commands share it, so they agree.
package query

import (
	"context"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Defaults for a query that does not set them.
const (
	// DefaultHorizon is how soon a loss must be for check to count it as a risk.
	DefaultHorizon = 24 * time.Hour
	// DefaultFactor is the multiple of the largest lag that whatif considers safe.
	DefaultFactor = 2.0
)

// State is what is known about a cluster at Now.
type State struct {
	Now      model.Instant
	Snapshot *model.Snapshot
	Report   *predictor.Report // nil if there is no current forecast
	Verdicts []verdict.Verdict // they outlast Report
	Raises   []rollback.Raise
	// Extensions are the topics on which Report has the forecasts of [verdict.Judged].
	Extensions map[string]verdict.Extension
	Findings   []advice.Finding
	Lags       advice.Lags // the largest lags of past polls, if any were kept
}

// Check returns what is at risk within a horizon, among the groups and topics that the filter selects.
func (s State) Check(within time.Duration, filter Filter) answers.CheckStream {
	findings := keep(filter.Findings(s.Findings), func(f *advice.Finding) bool {
		_, extended := s.Extensions[f.Topic]
		return !extended || f.Kind != advice.RetentionShort // its fix would end the extension
	})
	c := answers.NewCheckStream(filter.snapshot(s.Snapshot), filter.report(s.Report), findings, model.MillisOf(within))
	c = c.WithRaises(filter.Raises(s.Raises)).WithExtensions(s.Extensions)
	verdicts := s.Verdicts
	if !filter.IsZero() {
		verdicts = keep(verdicts, func(v *verdict.Verdict) bool { return filter.Selects(v.Group, v.Topic) })
	}
	if s.Report == nil {
		return c.WithVerdicts(verdicts, func(int) predictor.Forecast { return predictor.Forecast{} }, s.Now)
	}
	return c.WithVerdicts(verdicts, s.Report.Pair, s.Report.At)
}

// WhatIf returns what changes to a topic's config would delete. It is the only query that waits for brokers.
func (s State) WhatIf(ctx context.Context, logs *LogReader, topic string, changes []advice.Change, factor float64) advice.Outcome {
	q := advice.Question{Topic: topic, Changes: changes, Factor: factor}
	if s.Report == nil {
		return advice.WhatIf(q, nil, s.Now)
	}
	q.Seen = s.Lags[topic]
	q.Replicas = advice.ReplicasOf(s.Snapshot, topic)
	q.Release = advice.ReleasesOf(s.Snapshot)
	q.Consumed = advice.Consumed(s.Snapshot, topic)
	q.Unsure = advice.Blind(s.Snapshot, s.Report, topic)
	return advice.WhatIf(q, logs.read(ctx, topic, changes, s.Now), s.Now)
}

// Plan returns the disk space that logs need, and whether a volume fills up within a horizon.
// An empty topic means all topics. rate is in bytes per second; 0 means the measured rate.
func (s State) Plan(topic string, rate float64, changes []advice.Change, within time.Duration) answers.Plan {
	var override model.Maybe[float64]
	if rate != 0 {
		override = model.Known(rate)
	}
	need := advice.Plan(s.Snapshot, s.Report, topic, override, changes, s.Now)
	need.Within = model.MillisOf(within)
	return answers.NewPlan(need, topic != "")
}
