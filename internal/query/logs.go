package query

import (
	"context"
	"sync"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/poll"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Predictor is the part of [predictor.Predictor] that whatif uses.
type Predictor interface {
	poll.Predictor
	Study(topic string) []model.TimeQuestion
	Logs(topic string, now model.Instant) []predictor.Log
}

// LogsWithoutReaders returns a topic's logs, and saves computing their readers if p can.
func LogsWithoutReaders(p Predictor, topic string, now model.Instant) []predictor.Log {
	cheaper, ok := p.(interface {
		LogsWithoutReaders(topic string, now model.Instant) []predictor.Log
	})
	if ok {
		return cheaper.LogsWithoutReaders(topic, now)
	}
	return p.Logs(topic, now)
}

// Segments returns the search that locates every segment of the topics, whatever their retention.
func Segments(p Predictor, topics ...string) poll.Search {
	return poll.Search{MaxBatches: poll.Unlimited, Next: func() (batch []model.TimeQuestion) {
		for _, topic := range topics {
			batch = append(batch, p.Study(topic)...)
		}
		return batch
	}}
}

// LogReader sends the timestamp lookups that whatif needs. It serves one query at a time, which
// bounds the load that clients of the API can put on brokers.
type LogReader struct {
	Predictor Predictor
	Lookup    poll.LookupFunc
	Now       func() model.Instant
	// Timeout bounds all lookups of one query.
	Timeout time.Duration
	// SegmentsTimeout is the part of Timeout that may be spent on locating segments. Zero skips that.
	SegmentsTimeout time.Duration

	mu sync.Mutex
}

// read returns a topic's logs after locating their segments and the first record that survives the
// changes. Failed lookups are not errors: they make the outcome unsure.
func (r *LogReader) read(ctx context.Context, topic string, changes []advice.Change, at model.Instant) []predictor.Log {
	r.mu.Lock()
	defer r.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	segmentsCtx, cancelSegments := context.WithTimeout(ctx, r.SegmentsTimeout)
	defer cancelSegments()

	step := poll.Step{Predictor: r.Predictor, Lookup: r.Lookup, Now: r.Now}
	step.Resolve(segmentsCtx, Segments(r.Predictor, topic))
	step.Resolve(ctx, poll.Search{MaxBatches: 1, Next: func() []model.TimeQuestion {
		return advice.Cutoffs(changes, LogsWithoutReaders(r.Predictor, topic, at))
	}})
	return r.Predictor.Logs(topic, at)
}
