package engine

import (
	"sync"

	"kafka-retention-exporter/advice/rollback"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Predictor turns snapshots into forecasts. *predictor.Predictor implements this interface, and also the optional
// methods that lockedPredictor detects by type assertion. An Engine never calls a Predictor concurrently.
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

// These interfaces hold the optional methods of a Predictor. They are separate because exporter.Predictor is a released
// interface, which cannot gain methods.
type (
	lookupDeferrer interface {
		CatchUp(limit int) []model.TimeQuestion
	}
	sampleObserver interface {
		ObserveSamples([]model.OffsetSample) (lost bool)
	}
	requirementSetter interface {
		Require(isRequired func(group, topic string) bool, offsets []predictor.PairMemory)
		Exempt(isExempt func(group, topic string) bool)
		RequireNow(isRequired func(group, topic string) bool, offsets []predictor.PairMemory, skips []predictor.LossRecord)
	}
	earliestTruster interface {
		TrustEarliest(isEarliest func(group, topic string) bool)
	}
	visitorIgnorer interface {
		IgnoreVisitors(isVisitor func(group, topic string) bool)
	}
	waitLimiter interface {
		LimitWaits(maxLag func(group, topic string) model.Millis)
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

// Questions returns up to limit timestamp lookups, choosing the ones that narrow the forecasts most.
func (l *lockedPredictor) Questions(limit int) []model.TimeQuestion {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.p.Questions(limit)
}

// CatchUp returns up to limit timestamp lookups that the predictor had put off to save broker time, and that forecasts
// are now waiting for. It returns nil if the predictor never puts off lookups.
func (l *lockedPredictor) CatchUp(limit int) []model.TimeQuestion {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p, ok := l.p.(lookupDeferrer); ok {
		return p.CatchUp(limit)
	}
	return nil
}

// Learn gives the predictor the results of timestamp lookups.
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

// Study returns the next timestamp lookups for locating all segments of a topic.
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

// LogsWithoutReaders returns a topic's logs without the groups that read them. If the predictor lacks that method, it
// falls back to the slower Logs.
func (l *lockedPredictor) LogsWithoutReaders(topic string, now model.Instant) []predictor.Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p, ok := l.p.(logsWithoutReaders); ok {
		return p.LogsWithoutReaders(topic, now)
	}
	return l.p.Logs(topic, now)
}

// ReportUnder forecasts a topic as if its retention.ms were age and its retention.bytes were size. It returns nil if
// the predictor lacks that method.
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

// ObserveSamples gives the predictor offsets that were read between two polls, and reports whether they show a loss. It
// returns false if the predictor lacks that method.
func (l *lockedPredictor) ObserveSamples(samples []model.OffsetSample) (lost bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	observer, ok := l.p.(sampleObserver)
	return ok && observer.ObserveSamples(samples)
}

// Require tells the predictor, for the following polls, which groups must read a topic and which need not. offsets are
// the committed offsets that protect has saved in case Kafka expires them. Require does nothing if the predictor lacks
// the methods for this.
func (l *lockedPredictor) Require(readers verdict.Readers, offsets []predictor.PairMemory) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p, ok := l.p.(requirementSetter); ok {
		p.Exempt(readers.IsExempt)
		p.Require(readers.IsRequired, offsets)
	}
	l.trustEarliest(readers.Settings)
}

func (l *lockedPredictor) trustEarliest(settings alertconfig.Settings) {
	if p, ok := l.p.(earliestTruster); ok {
		p.TrustEarliest(settings.StartsAtEarliest)
	}
}

// IgnoreVisitors passes the groups that have only looked at a topic to the predictor, unless it lacks that method.
func (l *lockedPredictor) IgnoreVisitors(isVisitor func(group, topic string) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p, ok := l.p.(visitorIgnorer); ok {
		p.IgnoreVisitors(isVisitor)
	}
}

// LimitWaits gives the predictor each group's max_lag for the following polls, unless it lacks that method.
func (l *lockedPredictor) LimitWaits(settings alertconfig.Settings) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p, ok := l.p.(waitLimiter)
	switch {
	case ok && settings.SetsMaxLag():
		p.LimitWaits(settings.MaxLag)
	case ok:
		p.LimitWaits(nil)
	}
}

// RequireNow tells the predictor which groups must read a topic and which need not. It also passes on what protect has
// saved: committed offsets, and offset ranges that groups may have skipped. All this applies to the last poll as well
// as later ones. RequireNow returns a new report for the time at, or nil if the predictor lacks the methods for this.
func (l *lockedPredictor) RequireNow(known rollback.Requirements, at model.Instant) *predictor.Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	p, ok := l.p.(requirementSetter)
	if !ok {
		return nil
	}
	l.trustEarliest(known.Readers.Settings)
	p.Exempt(known.Readers.IsExempt)
	p.RequireNow(known.Readers.IsRequired, known.Offsets, known.Skips)
	return l.p.Report(at)
}
