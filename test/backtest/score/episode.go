package score

import (
	"math"
	"slices"

	"kafka-retention-exporter/test/backtest/track"
)

// perEpisode is the largest number of forecasts that one episode contributes to a figure.
const perEpisode = 8

// episode is the summary of a scored track. The slices brier, never, pages and floors are indexed by player.
type episode struct {
	cells  []cell
	brier  [horizons][]fraction // The sum of the squared errors, over the number of forecasts.
	never  []fraction           // The share of forecasts that predict a loss, among those after which none came.
	pages  []pageTally
	floors []floorTally
	states fraction // The share of polls at which the exporter's state was correct.
	cold   cold
	lost   lostTally
	spent  fraction // The milliseconds spent forecasting, over the number of polls.
	events []recovery
}

// metric says what a cell measures, and so what its two lists of values, a and b, hold.
type metric uint8

const (
	deadline metric = iota // For the deletion time, a has the relative errors and b the errors in check intervals.
	loss                   // For the loss time, a has the relative errors.
	interval               // For the prediction interval, a has 1 if it covers the loss or else 0, and b its relative width.
	tight                  // For the floor, a has the time to the floor divided by the time to the deletion.
	metrics                // This is the number of metrics.
)

// A bucket selects forecasts by their true time left and by how long the exporter has run. The hours below hold for a
// retention of one day. Floors use only Warm, Begun and Anytime, and at any time left.
const (
	Near    = iota // 0.5 to 2 hours are left.
	Mid            // 4 to 8 hours are left.
	Far            // 16 to 30 hours are left.
	Warm           // Up to 8 hours are left, and a record written after the exporter's start has been deleted.
	Drawn          // This replaces Warm for the deletion times of a topic with segment.jitter.ms.
	Begun          // Up to 8 hours are left, and the exporter has seen two log start advances or run for a retention.
	Cold           // 4 to 8 hours are left, and this is one of the first two polls.
	Anytime        // This selects every forecast.
	buckets        // This is the number of buckets.
)

// horizons is the number of Brier score horizons.
const horizons = 3

// cell holds an episode's values for one metric, bucket and player.
type cell struct {
	metric            metric
	bucket, player    uint8
	eligible, present int32     // The number of polls in the bucket, and how many of them had a forecast.
	a, b              []float32 // The values of the forecasts; the constants of metric say what they mean.
}

// cell returns the matching cell, or an empty one.
func (e *episode) cell(w metric, bucket, player int) *cell {
	for i := range e.cells {
		if c := &e.cells[i]; c.metric == w && int(c.bucket) == bucket && int(c.player) == player {
			return c
		}
	}
	return &cell{}
}

// thin returns at most perEpisode evenly spaced values.
func thin(values []float32) []float32 {
	n := len(values)
	if n <= perEpisode {
		return slices.Clone(values)
	}
	out := make([]float32, perEpisode)
	for i := range out {
		out[i] = values[(2*i+1)*n/(2*perEpisode)]
	}
	return out
}

// lostTally scores the exporter's count of lost offsets in one episode.
type lostTally struct {
	truth float64 // The number of offsets that were deleted unread.
	off   float64 // The absolute difference between that number and the exporter's count.
}

func tallyLost(t *track.Track) lostTally {
	off := float64(t.LostSaid - t.LostTrue)
	return lostTally{float64(t.LostTrue), math.Abs(off)}
}
