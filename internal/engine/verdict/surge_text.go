package verdict

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// surge is what a message says about traffic far above the usual rate. The zero value is none. The rates are per
// second, and the JSON tags are those of the state file.
type surge struct {
	Since model.Instant `json:"a"`
	// Records and Bytes are written to the group's partitions of the topic.
	Records float64 `json:"r"`
	Bytes   float64 `json:"b"`
	// LagGrowth is the bytes by which the backlog grows on the partition that decides the alert.
	LagGrowth float64 `json:"g,omitempty"`
}

// surgeOf returns the surge that brings a condition's loss nearer, if there is one.
func (s *subject) surgeOf(c *condition) surge {
	f := c.pair
	outlook, _ := s.report.Outlook(f.Key.PartitionKey)
	onPartition, surges := outlook.Surge.Get()
	byRetention := c.risk == Retention || c.risk == RetentionUsed || c.risk == Losing
	bySize := f.Rule != model.Known(predictor.ByTime) || f.LossIfSurgeLasts.Or(model.Forever) < f.Stopped.Or(model.Forever)
	if !surges || !byRetention || !bySize {
		return surge{}
	}
	out := surge{Since: onPartition.Since}
	for _, pair := range s.pairs {
		out.Records += pair.Inputs.ProduceRate.Or(0)
		out.Bytes += pair.Inputs.ByteRate.Or(0)
	}
	if own, _ := ratesOf([]*predictor.Forecast{f}); own.Read < own.Written {
		out.LagGrowth = onPartition.ByteRate * (1 - own.Read/own.Written)
	}
	return out
}

// update returns u while it is still a fair description of current. A surge keeps the beginning that it was first given,
// because that is known less precisely as it recedes.
func (u surge) update(current surge) surge {
	sameTraffic := similarRates(u.Records, current.Records) && similarRates(u.Bytes, current.Bytes)
	if u.Since == 0 || current.Since == 0 || !sameTraffic {
		return current
	}
	if !similarRates(u.LagGrowth, current.LagGrowth) {
		u.LagGrowth = current.LagGrowth
	}
	return u
}

// why returns the sentence that describes the surge, or "" for none.
func (u surge) why() string {
	if u.Since == 0 {
		return ""
	}
	rate := roundRate(u.Records, 2) + " records (" + human.RoughBytes(model.Saturate[model.Bytes](u.Bytes)) + ")"
	return "The traffic has surged to " + rate + " each second since " + minuteOf(u.Since) + "."
}

// cure returns the sentence that points to the producer, or "" for no surge.
func (u surge) cure() string {
	if u.Since == 0 {
		return ""
	}
	return "Find out which producer writes so much."
}

// timeBoughtBy continues "To buy" for a raise of retention.bytes by that much. It gives a figure only in a surge.
func (u surge) timeBoughtBy(bytes model.Bytes) string {
	if u.LagGrowth <= 0 || bytes <= 0 {
		return "time"
	}
	d := model.Saturate[model.Millis](1000 * float64(bytes) / u.LagGrowth)
	return "about " + human.Words(roundPeriod(d)) + " at the present rates"
}
