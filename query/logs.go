package query

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// LogReader sends the requests that whatif needs. It serves one query at a time, which
// bounds the load that clients of the API can put on brokers.
type LogReader struct {
	// Engine returns the engine of the present cluster.
	Engine func() *engine.Engine
	Lookup engine.LookupFunc
	// LacksTopic reports whether the brokers say that a topic does not exist. It may be nil.
	LacksTopic func(ctx context.Context, topic string) bool
	// Defaults returns what each broker with a replica would give a topic without its overrides. It may be nil.
	Defaults func(ctx context.Context, topic string) []model.Inherited
	// Timeout bounds all lookups of one query.
	Timeout time.Duration
	// SegmentsTimeout is the part of Timeout that may be spent on locating segments. Zero skips that.
	SegmentsTimeout time.Duration

	mu sync.Mutex
}

// takeTurn waits until no other query sends requests, and starts the timeout. The caller must call done.
func (r *LogReader) takeTurn(ctx context.Context) (_ context.Context, done func()) {
	r.mu.Lock()
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	return ctx, func() {
		cancel()
		r.mu.Unlock()
	}
}

// lacks reports whether the brokers say that a topic does not exist.
func (r *LogReader) lacks(ctx context.Context, topic string) bool {
	if r.LacksTopic == nil {
		return false
	}
	ctx, done := r.takeTurn(ctx)
	defer done()
	return r.LacksTopic(ctx, topic)
}

// inherited returns what each broker with a replica would give a topic without its overrides.
func (r *LogReader) inherited(ctx context.Context, topic string) []model.Inherited {
	if r.Defaults == nil {
		return nil
	}
	ctx, done := r.takeTurn(ctx)
	defer done()
	return r.Defaults(ctx, topic)
}

// read returns a topic's logs after locating their segments and the first record that survives the
// changes. If the lookups for that record fail, unsure says why.
func (r *LogReader) read(ctx context.Context, topic string, changes []advice.Change, at model.Instant) (logs []forecast.Log, unsure []whatif.Caveat) {
	ctx, done := r.takeTurn(ctx)
	defer done()
	segmentsCtx, cancelSegments := context.WithTimeout(ctx, r.SegmentsTimeout)
	defer cancelSegments()

	e := r.Engine()
	e.RunSearch(segmentsCtx, r.Lookup, e.SegmentSearch(topic))
	failures := e.RunSearch(ctx, r.Lookup, engine.Search{MaxBatches: 1, Next: func() []model.TimestampLookup {
		return whatif.Cutoffs(changes, e.LogsWithoutReaders(topic, at))
	}})
	for _, p := range failures {
		unsure = append(unsure, whatif.Caveat{Kind: "lookup_failed", Text: "a timestamp lookup failed: " + cmp.Or(p.Detail, p.Cause)})
	}
	return e.Logs(topic, at), slices.Compact(unsure)
}
