package engine

import (
	"context"
	"math"

	"kafka-retention-exporter/model"
)

// LookupFunc looks up offsets by timestamp. A lookup that fails has no result and is explained by a problem.
type LookupFunc func(context.Context, func() model.Instant, []model.TimeQuestion) ([]model.TimeAnswer, []model.Problem)

// Search is a series of batches of timestamp lookups, each chosen from the results of those before it.
type Search struct {
	// Next returns the next batch, or nothing when the search is done.
	Next       func() []model.TimeQuestion
	MaxBatches int
}

// Unlimited as MaxBatches leaves the context as the only limit.
const Unlimited = math.MaxInt

// A round is one lookup per partition. Each round halves a new predictor's uncertainty, so the
// first polls get more of them.
const (
	warmupPolls  = 5
	warmupRounds = 16
	steadyRounds = 3
	batchSize    = 10_000 // lookups
)

// BackgroundLookups is a running exporter's [predictor.Config.BackgroundLookups]: a few milliseconds of broker time.
const BackgroundLookups = 200

// Forecasts returns the search that narrows the forecasts.
func (e *Engine) Forecasts(maxBatches int) Search {
	return Search{Next: func() []model.TimeQuestion { return e.predictor.Questions(batchSize) }, MaxBatches: maxBatches}
}

// budget returns how many batches a running exporter may send in one poll, given the number of
// earlier polls and of partitions.
func budget(polls int64, partitions int) int {
	batchesPerRound := max(1, (partitions+batchSize-1)/batchSize)
	if polls < warmupPolls {
		return warmupRounds * batchesPerRound
	}
	return steadyRounds * batchesPerRound
}

// Running returns the searches of a running exporter, after a number of polls of that many partitions. A partition
// whose lookups were deferred gets the rounds of the first polls when it needs them.
func (e *Engine) Running(polls int64, partitions int) []Search {
	batches := budget(polls, partitions)
	catchUp := Search{Next: func() []model.TimeQuestion { return e.predictor.CatchUp(batchSize) }, MaxBatches: budget(0, partitions) - batches}
	return []Search{e.Forecasts(batches), catchUp}
}

// Segments returns the search that locates every segment of the topics, whatever their retention.
func (e *Engine) Segments(topics ...string) Search {
	return Search{MaxBatches: Unlimited, Next: func() (batch []model.TimeQuestion) {
		for _, topic := range topics {
			batch = append(batch, e.predictor.Study(topic)...)
		}
		return batch
	}}
}

// Resolve sends the batches of a search and gives the results to the predictor. It stops when the
// search is done or at its limit, when a batch yields nothing, or when ctx ends.
func (e *Engine) Resolve(ctx context.Context, lookup LookupFunc, search Search) (problems []model.Problem) {
	for sent := 0; sent < search.MaxBatches && ctx.Err() == nil; sent++ {
		batch := search.Next()
		if len(batch) == 0 {
			break
		}
		results, failed := lookup(ctx, e.config.Now, batch)
		problems = append(problems, failed...)
		if len(results) == 0 {
			break
		}
		e.predictor.Learn(results)
	}
	return problems
}
