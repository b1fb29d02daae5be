package exportertest

import (
	"context"
	"maps"
	"sync"
	"sync/atomic"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// Source is an exporter.Source scripted by functions.
type Source struct {
	PollFunc      func(ctx context.Context, now func() model.Instant) *model.Snapshot
	LookupFunc    func([]model.TimestampLookup) ([]model.LookupResult, []model.Problem)
	AttendFunc    func(model.ReadSchedule)
	RequestCounts map[string]int64
	mu            sync.Mutex // guards PollFunc
}

// SetPoll replaces PollFunc while the loop runs.
func (s *Source) SetPoll(poll func(ctx context.Context, now func() model.Instant) *model.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.PollFunc = poll
}

// Poll implements exporter.Source.
func (s *Source) Poll(ctx context.Context, now func() model.Instant) *model.Snapshot {
	s.mu.Lock()
	poll := s.PollFunc
	s.mu.Unlock()
	return poll(ctx, now)
}

// Attend implements exporter.Source.
func (s *Source) Attend(a model.ReadSchedule) {
	if s.AttendFunc != nil {
		s.AttendFunc(a)
	}
}

// RecordTimes implements exporter.Source.
func (s *Source) RecordTimes(_ context.Context, _ func() model.Instant, q []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	if s.LookupFunc == nil {
		return nil, nil
	}
	return s.LookupFunc(q)
}

// AwaitRecordTimes implements exporter.Source.
func (s *Source) AwaitRecordTimes(ctx context.Context, now func() model.Instant, q []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	return s.RecordTimes(ctx, now, q)
}

// SampleOffsets implements exporter.Source.
func (*Source) SampleOffsets(context.Context, func() model.Instant, []model.PairKey) []model.OffsetSample {
	return nil
}

// RestoreGroups implements exporter.Source.
func (*Source) RestoreGroups([]string) {}

// Requests implements exporter.Source.
func (s *Source) Requests() map[string]int64 { return maps.Clone(s.RequestCounts) }

// Predictor is an engine.Predictor scripted by functions.
type Predictor struct {
	ReportFunc  func(s *model.Snapshot, now model.Instant) *reporttest.Draft
	LookupsFunc func() []model.TimestampLookup
	LogsFunc    func(topic string, now model.Instant) []forecast.Log
	last        *model.Snapshot
	State       predictor.Saved
	Restored    []predictor.Saved
	Observed    atomic.Int64 // snapshots
	Rounds      atomic.Int64 // rounds of timestamp lookups
	Learned     atomic.Int64 // lookup results
}

// Observe implements engine.Predictor.
func (p *Predictor) Observe(s *model.Snapshot, _ predictor.Rules) {
	p.last = s
	p.Observed.Add(1)
}

// Lookups implements engine.Predictor.
func (p *Predictor) Lookups(int) []model.TimestampLookup {
	p.Rounds.Add(1)
	if p.LookupsFunc == nil {
		return nil
	}
	return p.LookupsFunc()
}

// Study implements engine.Predictor.
func (p *Predictor) Study(string) []model.TimestampLookup { return nil }

// Save implements engine.Predictor.
func (p *Predictor) Save() predictor.Saved { return p.State }

// Restore implements engine.Predictor.
func (p *Predictor) Restore(m predictor.Saved) { p.Restored = append(p.Restored, m) }

// Logs implements engine.Predictor.
func (p *Predictor) Logs(topic string, now model.Instant) []forecast.Log {
	if p.LogsFunc == nil {
		return nil
	}
	return p.LogsFunc(topic, now)
}

// LogsWithoutReaders implements engine.Predictor.
func (p *Predictor) LogsWithoutReaders(topic string, now model.Instant) []forecast.Log {
	return p.Logs(topic, now)
}

// ObserveSamples implements engine.Predictor.
func (p *Predictor) ObserveSamples([]model.OffsetSample) (lost bool) { return false }

// Revise implements engine.Predictor.
func (p *Predictor) Revise(predictor.Rules, []losses.Record) {}

// CatchUp implements engine.Predictor.
func (p *Predictor) CatchUp(int) []model.TimestampLookup { return nil }

// ReportUnder implements engine.Predictor.
func (p *Predictor) ReportUnder(_ string, _ model.Millis, _ model.Bytes, _ func(string, string) bool, now model.Instant) *forecast.TopicReport {
	return &forecast.TopicReport{At: now}
}

// ForecastRemembered implements engine.Predictor.
func (p *Predictor) ForecastRemembered(*remembered.Group, model.Instant) []forecast.Pair {
	return nil
}

// Learn implements engine.Predictor.
func (p *Predictor) Learn(a []model.LookupResult) { p.Learned.Add(int64(len(a))) }

// Report implements engine.Predictor.
func (p *Predictor) Report(now model.Instant) *forecast.Report {
	return p.ReportFunc(p.last, now).Pack()
}
