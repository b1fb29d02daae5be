package engine

import (
	"sync"

	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Predictor turns snapshots into forecasts. *predictor.Predictor implements it, and the further methods that
// lockedPredictor looks for. An Engine never calls it concurrently.
type Predictor interface {
	Observe(*model.Snapshot)
	Questions(limit int) []model.TimeQuestion
	Learn([]model.TimeAnswer)
	Report(now model.Instant) *predictor.Report
	Logs(topic string, now model.Instant) []predictor.Log
	Study(topic string) []model.TimeQuestion
	Memory() predictor.Memory
	Recall(predictor.Memory)
}

// A Predictor may lack these methods, because the released interface exporter.Predictor cannot gain any.
type (
	deferring interface {
		CatchUp(limit int) []model.TimeQuestion
	}
	sampleObserver interface {
		ObserveSamples([]model.OffsetSample) (lost bool)
	}
	requiring interface {
		Require(isRequired func(group, topic string) bool, offsets []predictor.PairMemory)
		Exempt(isExempt func(group, topic string) bool)
		RequireNow(isRequired func(group, topic string) bool, offsets []predictor.PairMemory, skips []predictor.LossRecord)
	}
	logsWithoutReaders interface {
		LogsWithoutReaders(topic string, now model.Instant) []predictor.Log
	}
)

// lockedPredictor serializes the calls that the poll loop and the HTTP handlers make to a Predictor. No
// call does I/O, so the lock is held only briefly.
type lockedPredictor struct {
	mu sync.Mutex
	p  Predictor
}

func (l *lockedPredictor) Observe(s *model.Snapshot) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.p.Observe(s)
}

func (l *lockedPredictor) Questions(limit int) []model.TimeQuestion {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Questions(limit)
}

// CatchUp forwards to the predictor if it defers lookups.
func (l *lockedPredictor) CatchUp(limit int) []model.TimeQuestion {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p, ok := l.p.(deferring); ok {
		return p.CatchUp(limit)
	}
	return nil
}

func (l *lockedPredictor) Learn(answers []model.TimeAnswer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.p.Learn(answers)
}

func (l *lockedPredictor) Report(now model.Instant) *predictor.Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Report(now)
}

func (l *lockedPredictor) Study(topic string) []model.TimeQuestion {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Study(topic)
}

func (l *lockedPredictor) Logs(topic string, now model.Instant) []predictor.Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Logs(topic, now)
}

func (l *lockedPredictor) LogsWithoutReaders(topic string, now model.Instant) []predictor.Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p, ok := l.p.(logsWithoutReaders); ok {
		return p.LogsWithoutReaders(topic, now)
	}
	return l.p.Logs(topic, now)
}

// ReportUnder forwards to the predictor if it can forecast under other limits. Otherwise it returns nil.
func (l *lockedPredictor) ReportUnder(topic string, age model.Millis, size model.Bytes, now model.Instant) *predictor.Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p, ok := l.p.(rollback.Predictor); ok {
		return p.ReportUnder(topic, age, size, now)
	}
	return nil
}

func (l *lockedPredictor) Memory() predictor.Memory {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Memory()
}

func (l *lockedPredictor) Recall(m predictor.Memory) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.p.Recall(m)
}

// ObserveSamples forwards to the predictor if it takes samples.
func (l *lockedPredictor) ObserveSamples(samples []model.OffsetSample) (lost bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	observer, ok := l.p.(sampleObserver)
	return ok && observer.ObserveSamples(samples)
}

// Require forwards to the predictor if it takes what the operator says.
func (l *lockedPredictor) Require(readers verdict.Readers, offsets []predictor.PairMemory) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p, ok := l.p.(requiring); ok {
		p.Exempt(readers.IsExempt)
		p.Require(readers.IsRequired, offsets)
	}
}

// RequireNow is Require for the last poll too. It returns a new report as of at, or nil if the predictor cannot.
func (l *lockedPredictor) RequireNow(known rollback.Requirements, at model.Instant) *predictor.Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	p, ok := l.p.(requiring)
	if !ok {
		return nil
	}
	p.Exempt(known.Readers.IsExempt)
	p.RequireNow(known.Readers.IsRequired, known.Offsets, known.Skips)
	return l.p.Report(at)
}
