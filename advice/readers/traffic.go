package readers

import "kafka-retention-exporter/model"

const hour = model.Millis(3_600_000)

// A topic must be watched for this long before the answers about it are complete.
const (
	WatchForTraffic = 7 * 24 * hour  // A week has the busiest days.
	WatchForHabits  = 15 * 24 * hour // A weekend's pause and a weekly job have then recurred.
)

// Traffic is what the busiest partition of a topic gets.
type Traffic struct {
	Hourly []model.Bytes
	Rate   float64      // Rate is in bytes per second. It counts until Hourly has a day.
	Delay  model.Millis // Delay is how old the timestamps are on arrival.
}

// MostWritten returns the most bytes that arrive in a period.
func (t Traffic) MostWritten(period model.Millis) model.Bytes {
	period = max(0, period)
	known := len(t.Hourly)
	if known < 24 {
		return model.Saturate[model.Bytes](t.Rate * float64(period) / 1000)
	}
	// The traffic that was seen is assumed to repeat. A part of an hour goes by the busiest hour.
	hours := int(period / hour)
	repeats := float64(hours/known) * float64(t.busiest(known))
	rest := float64(period%hour) / float64(hour) * float64(t.busiest(1))
	return model.Saturate[model.Bytes](repeats + float64(t.busiest(hours%known)) + rest)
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
