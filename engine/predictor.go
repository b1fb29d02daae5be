package engine

import (
	"sync"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
)

// Predictor turns snapshots into forecasts. [predictor.Predictor] implements it and describes the methods. An Engine
// never calls a Predictor concurrently.
type Predictor interface {
	Observe(s *model.Snapshot, rules predictor.Rules)
	ObserveSamples(samples []model.OffsetSample) (lost bool)
	Revise(rules predictor.Rules, skips []losses.Record)
	Lookups(limit int) []model.TimestampLookup
	CatchUp(limit int) []model.TimestampLookup
	Study(topic string) []model.TimestampLookup
	Learn(answers []model.LookupResult)
	Report(now model.Instant) *forecast.Report
	ReportUnder(topic string, age model.Millis, size model.Bytes, alsoRequired func(group, topic string) bool, now model.Instant) *forecast.TopicReport
	ForecastRemembered(g *remembered.Group, now model.Instant) []forecast.Pair
	Logs(topic string, now model.Instant) []forecast.Log
	LogsWithoutReaders(topic string, now model.Instant) []forecast.Log
	Save() predictor.Saved
	Restore(state predictor.Saved)
}

// lockedPredictor serializes the calls that the poll loop and the HTTP handlers make to a Predictor. No
// call does I/O, so the lock is held only briefly.
type lockedPredictor struct {
	mu sync.Mutex
	p  Predictor
}

func (l *lockedPredictor) Observe(s *model.Snapshot, rules predictor.Rules) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.p.Observe(s, rules)
}

func (l *lockedPredictor) ObserveSamples(samples []model.OffsetSample) (lost bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.ObserveSamples(samples)
}

func (l *lockedPredictor) Revise(rules predictor.Rules, skips []losses.Record) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.p.Revise(rules, skips)
}

func (l *lockedPredictor) Lookups(limit int) []model.TimestampLookup {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Lookups(limit)
}

func (l *lockedPredictor) CatchUp(limit int) []model.TimestampLookup {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.CatchUp(limit)
}

func (l *lockedPredictor) Study(topic string) []model.TimestampLookup {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Study(topic)
}

func (l *lockedPredictor) Learn(answers []model.LookupResult) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.p.Learn(answers)
}

func (l *lockedPredictor) Report(now model.Instant) *forecast.Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Report(now)
}

func (l *lockedPredictor) ReportUnder(topic string, age model.Millis, size model.Bytes, alsoRequired func(group, topic string) bool, now model.Instant) *forecast.TopicReport {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.ReportUnder(topic, age, size, alsoRequired, now)
}

func (l *lockedPredictor) ForecastRemembered(g *remembered.Group, now model.Instant) []forecast.Pair {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.ForecastRemembered(g, now)
}

func (l *lockedPredictor) Logs(topic string, now model.Instant) []forecast.Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Logs(topic, now)
}

func (l *lockedPredictor) LogsWithoutReaders(topic string, now model.Instant) []forecast.Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.LogsWithoutReaders(topic, now)
}

func (l *lockedPredictor) Save() predictor.Saved {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Save()
}

func (l *lockedPredictor) Restore(state predictor.Saved) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.p.Restore(state)
}
