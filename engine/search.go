package engine

import (
	"context"
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// LookupFunc asks the brokers for offsets by timestamp. Its second argument is the clock. A lookup that fails has no
// answer, and one of the returned problems explains why.
type LookupFunc func(context.Context, func() model.Instant, []model.TimestampLookup) ([]model.LookupResult, []model.Problem)

// Search is a series of batches of timestamp lookups. Each batch is chosen from the answers to the earlier batches.
type Search struct {
	// Next returns the next batch, or nothing when the search is done.
	Next       func() []model.TimestampLookup
	MaxBatches int
}

// Unlimited is the value of Search.MaxBatches for a search that runs until it is done or its context ends.
const Unlimited = math.MaxInt

// These constants limit how many timestamp lookups a running exporter makes per poll. A round is one lookup per
// partition. The first polls get more rounds, because a new predictor knows nothing of the logs' timestamps yet.
const (
	warmupPolls  = 5  // This many polls after the start form the warm-up, which gets extra lookups.
	warmupRounds = 16 // A poll in the warm-up may make this many timestamp lookups per partition.
	steadyRounds = 3  // A poll after the warm-up may make this many timestamp lookups per partition.
)

// BatchSize is the most timestamp lookups that are sent as one batch.
const BatchSize = 10_000

// BackgroundLookups is the mean number of timestamp lookups per poll that a running exporter may spend on partitions
// where no record is at risk. They cost a few milliseconds of broker time. See [predictor.Config.BackgroundLookups].
const BackgroundLookups = 200

// ForecastSearch returns a search for the timestamp lookups that make the forecasts more precise, most urgent first.
func (e *Engine) ForecastSearch(maxBatches int) Search {
	return Search{Next: func() []model.TimestampLookup { return e.predictor.Lookups(BatchSize) }, MaxBatches: maxBatches}
}

// batchesPerPoll returns how many batches of timestamp lookups a running exporter may send in one poll. The first
// polls, which are the warm-up, get more batches than later ones.
func batchesPerPoll(earlierPolls int64, partitions int) int {
	// A round is one lookup for each partition.
	batchesPerRound := max(1, (partitions+BatchSize-1)/BatchSize)
	if earlierPolls < warmupPolls {
		return warmupRounds * batchesPerRound
	}
	return steadyRounds * batchesPerRound
}

// SearchesForPoll returns the two series of timestamp lookups that a running exporter makes in one poll. The first
// makes the forecasts more precise. The second serves partitions whose lookups were deferred and are needed after all:
// it adds enough batches to give them as many lookups as in the exporter's first polls.
func (e *Engine) SearchesForPoll(earlierPolls int64, partitions int) []Search {
	batches := batchesPerPoll(earlierPolls, partitions)
	warmupBatches := batchesPerPoll(0, partitions)
	catchUp := Search{
		Next:       func() []model.TimestampLookup { return e.predictor.CatchUp(BatchSize) },
		MaxBatches: warmupBatches - batches,
	}
	return []Search{e.ForecastSearch(batches), catchUp}
}

// SegmentSearch returns a search for the timestamp lookups that locate all log segments of the topics, whatever their
// retention. Predictor.Study chooses the lookups.
func (e *Engine) SegmentSearch(topics ...string) Search {
	return Search{MaxBatches: Unlimited, Next: func() (batch []model.TimestampLookup) {
		for _, topic := range topics {
			batch = append(batch, e.predictor.Study(topic)...)
		}
		return batch
	}}
}

// RunSearch sends the batches of a search and gives the results to the predictor. It stops when the search is done or
// has sent MaxBatches, when a batch gets no answer, or when ctx ends. It returns the failures of the lookups.
func (e *Engine) RunSearch(ctx context.Context, lookup LookupFunc, search Search) (problems []model.Problem) {
	asked := lookupHistory{}
	for sent := 0; sent < search.MaxBatches && ctx.Err() == nil; sent++ {
		batch := slices.DeleteFunc(search.Next(), asked.wasInVain)
		if len(batch) == 0 {
			break
		}
		results, failed := lookup(ctx, e.config.Now, batch)
		problems = append(problems, failed...)
		if len(results) == 0 {
			break
		}
		e.predictor.Learn(results)
		if search.MaxBatches == Unlimited { // The few batches of a poll are not worth the memory.
			asked.add(results)
		}
	}
	return problems
}

// lookupHistory has the last answer to each lookup of a search. The predictor asks again if it cannot keep an answer.
type lookupHistory map[model.TimestampLookup]pastAnswer

type pastAnswer struct {
	record     model.OffsetAndTimestamp
	isRepeated bool
}

func (h lookupHistory) add(results []model.LookupResult) {
	for _, a := range results {
		last, wasAsked := h[a.TimestampLookup]
		h[a.TimestampLookup] = pastAnswer{a.OffsetAndTimestamp, wasAsked && last.record == a.OffsetAndTimestamp}
	}
}

// wasInVain reports whether a lookup has told nothing new.
func (h lookupHistory) wasInVain(q model.TimestampLookup) bool { return h[q].isRepeated }
