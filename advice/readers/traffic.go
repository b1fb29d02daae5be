package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
)

const hour = model.Millis(3_600_000)

// A topic must be watched for this long before the answers about it are complete.
const (
	WatchForTraffic = 7 * 24 * hour  // A week has the busiest days.
	WatchForHabits  = 15 * 24 * hour // A weekend's pause and a weekly job have then recurred.
)

// Traffic is what the busiest partition of a topic gets.
type Traffic struct {
	Hourly []model.Bytes
	// Rate is the highest of Rates. If those are unknown, it is the log's size over its age.
	Rate  float64
	Rates disks.Rates
	Delay model.Millis // Delay is how old the timestamps are on arrival.
}

// MostWritten returns the most bytes that arrive in a period, at the rate to plan with or in the busiest hours.
func (t Traffic) MostWritten(period model.Millis) model.Bytes {
	period = max(0, period)
	known := len(t.Hourly)
	atRate := t.Rate * float64(period) / 1000
	if known < 24 {
		return model.Saturate[model.Bytes](atRate)
	}
	// The traffic that was seen is assumed to repeat. A part of an hour goes by the busiest hour.
	hours := int(period / hour)
	repeats := float64(hours/known) * float64(t.busiest(known))
	rest := float64(period%hour) / float64(hour) * float64(t.busiest(1))
	return model.Saturate[model.Bytes](max(atRate, repeats+float64(t.busiest(hours%known))+rest))
}

// busiest returns the largest sum of so many consecutive hours.
func (t Traffic) busiest(hours int) (most model.Bytes) {
	var sum model.Bytes
	for i, written := range t.Hourly {
		sum += written
		if i >= hours {
			sum -= t.Hourly[i-hours]
		}
		most = max(most, sum)
	}
	return most
}
