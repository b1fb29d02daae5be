package engine

import (
	"context"
	"math"

	"kafka-retention-exporter/model"
)

// LookupFunc asks the brokers for offsets by timestamp. Its second argument is the clock. A lookup that fails has no
// answer, and one of the returned problems explains why.
type LookupFunc func(context.Context, func() model.Instant, []model.TimeQuestion) ([]model.TimeAnswer, []model.Problem)

// Search is a series of batches of timestamp lookups. Each batch is chosen from the answers to the earlier batches.
type Search struct {
	// Next returns the next batch, or nothing when the search is done.
	Next       func() []model.TimeQuestion
	MaxBatches int
}

// Unlimited is the value of Search.MaxBatches for a search that runs until it is done or its context ends.
const Unlimited = math.MaxInt

// These constants limit the timestamp lookups of a running exporter. A round is one lookup per partition. Each round
// halves a new predictor's uncertainty, so the first polls get more rounds.
const (
	warmupPolls  = 5      // The warm-up lasts this many polls.
	warmupRounds = 16     // A poll gets this many rounds during the warm-up.
	steadyRounds = 3      // A poll gets this many rounds after the warm-up.
	batchSize    = 10_000 // A batch of a round has at most this many lookups.
)

// BackgroundLookups is the mean number of timestamp lookups per poll that a running exporter may spend on partitions
// where no record is at risk. They cost a few milliseconds of broker time. See [predictor.Config.BackgroundLookups].
const BackgroundLookups = 200

// Forecasts returns a search for the timestamp lookups that make the forecasts more precise, most urgent first.
func (e *Engine) Forecasts(maxBatches int) Search {
	return Search{Next: func() []model.TimeQuestion { return e.predictor.Questions(batchSize) }, MaxBatches: maxBatches}
}

// budget returns how many batches of timestamp lookups a running exporter may send in one poll. polls is the number of
// earlier polls.
func budget(polls int64, partitions int) int {
	batchesPerRound := max(1, (partitions+batchSize-1)/batchSize)
	if polls < warmupPolls {
		return warmupRounds * batchesPerRound
	}
	return steadyRounds * batchesPerRound
}

// Running returns the searches that a running exporter makes in one poll. polls is the number of earlier polls.
// The first search makes the forecasts more precise. The second serves partitions whose lookups were deferred and are
// needed after all: it adds enough batches to give them as many rounds as during the warm-up.
func (e *Engine) Running(polls int64, partitions int) []Search {
	batches := budget(polls, partitions)
	warmupBatches := budget(0, partitions)
	catchUp := Search{
		Next:       func() []model.TimeQuestion { return e.predictor.CatchUp(batchSize) },
		MaxBatches: warmupBatches - batches,
	}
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
