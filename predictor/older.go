package predictor

import (
	"math"

	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// This file converts the values that only the state files of older releases have. A value is converted when a poll
// finds its pair or partition, and is saved again as it was until then.

// upgradePair returns a saved pair in the present form.
func upgradePair(saved SavedPair) SavedPair {
	if saved.Added && saved.Arrived == nil {
		saved.Arrived = &pairstate.SavedRange{From: saved.Position, To: saved.Position}
	}
	if saved.SeenReading == nil {
		// A zero Activity means that nothing suggested an unused offset.
		saved.SeenReading = new(saved.Activity == pairstate.Activity{})
	}
	if saved.LastRead != nil && saved.LastRead.Superseded {
		saved.LastRead = nil
		saved.Activity.Abandoned = saved.Activity.Inactive
	}
	return saved
}

// upgradePartition turns the rate and the beginning of a rise in traffic into one period of recent traffic.
func upgradePartition(saved *checkpoint.Partition) {
	took := saved.At.Sub(saved.PresentSince)
	isPlausibleRate := 0 <= saved.PresentRate && saved.PresentRate <= math.MaxInt32
	if isPlausibleRate && saved.PresentSince > 0 && took > 0 {
		saved.Recent = [][2]int64{{int64(took), int64(saved.PresentRate * float64(took))}}
	}
}
