package poll

import (
	"math"

	"kafka-retention-exporter/model"
)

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

// Forecasts returns the search that narrows p's forecasts.
func Forecasts(p Predictor, maxBatches int) Search {
	return Search{Next: func() []model.TimeQuestion { return p.Questions(batchSize) }, MaxBatches: maxBatches}
}

// Budget returns how many batches a running exporter may send in one poll, given the number of
// earlier polls and of partitions.
func Budget(polls int64, partitions int) int {
	batchesPerRound := max(1, (partitions+batchSize-1)/batchSize)
	if polls < warmupPolls {
		return warmupRounds * batchesPerRound
	}
	return steadyRounds * batchesPerRound
}

// Deferring is a Predictor that may defer lookups; see [predictor.Predictor.CatchUp].
type Deferring interface {
	Predictor
	CatchUp(limit int) []model.TimeQuestion
}

// Running returns the searches of a running exporter, with the arguments of Budget. A partition whose lookups were
// deferred gets the rounds of the first polls when it needs them.
func Running(p Deferring, polls int64, partitions int) []Search {
	budget := Budget(polls, partitions)
	catchUp := Search{Next: func() []model.TimeQuestion { return p.CatchUp(batchSize) }, MaxBatches: Budget(0, partitions) - budget}
	return []Search{Forecasts(p, budget), catchUp}
}
