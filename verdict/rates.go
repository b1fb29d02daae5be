package verdict

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// Rates are the records that are read and written each second, summed over some partitions of a topic. Both cover the
// same period. The JSON tags define the format in the state file.
type Rates struct {
	Read    float64 `json:"r"`
	Written float64 `json:"w"`
	// CatchUp is how long the group takes to read its backlog at these rates, or 0 if it does not clearly gain on it.
	CatchUp model.Millis `json:"c,omitempty"`
}

// ratesOf sums the read and write rates of the given partitions. Where the group keeps up, it counts as reading all
// that is written. measured is true if some partition with a backlog has a consumption rate above 0.
func ratesOf(pairs []*forecast.Pair) (r Rates, measured bool) {
	for _, f := range pairs {
		read, written := f.RecentRates()
		measured = measured || read > 0 && !f.KeepsUp()
		r.Read += read
		r.Written += written
	}
	return r, measured
}

// update returns the rates for the next message. The rates r from the last message stay while they are close to the
// current Rates, and agree with them on whether the backlog grows and on the time to catch up.
func (r Rates) update(current Rates) Rates {
	writtenIsStated := r.CatchUp == 0
	areClose := similarRates(r.Read, current.Read) && (!writtenIsStated || similarRates(r.Written, current.Written))
	backlogGrew := r.Read < r.Written
	backlogGrows := current.Read < current.Written
	sameCatchUp := math.Abs(float64(r.CatchUp-current.CatchUp)) <= periodTolerance*float64(r.CatchUp)
	if areClose && backlogGrew == backlogGrows && sameCatchUp {
		return r
	}
	return current
}

// FallsBehind reports whether the group reads, but clearly less than is written.
func (r Rates) FallsBehind() bool { return r.Read > 0 && r.Read < behindShare*r.Written }

// timeToCatchUp returns how long the group takes to read its backlog on some partitions together. It returns 0 unless the
// group clearly gains on it.
func timeToCatchUp(pairs ...*forecast.Pair) model.Millis {
	r, _ := ratesOf(pairs)
	if r.Written >= behindShare*r.Read {
		return 0
	}
	var backlog float64
	for _, f := range pairs {
		backlog += float64(f.Lag().Or(0))
	}
	return max(1, model.Saturate[model.Millis](1000*backlog/(r.Read-r.Written)))
}

// similarRates reports whether two rates differ by at most rateTolerance, so that a message need not change
// between them.
func similarRates(a, b float64) bool { return math.Abs(a-b) <= rateTolerance*max(a, b) }

// Surge holds the figures that a message gives about traffic far above the usual rate. The zero value means that there
// is no surge. The JSON tags define the format in the state file.
type Surge struct {
	// Records and Bytes are the amounts that are written each second to the group's partitions of the topic.
	Records float64 `json:"r"`
	Bytes   float64 `json:"b"`
	// No message uses Since and LagGrowth. A released state file has them, and is saved again whole.
	Since     model.Instant `json:"a,omitempty"`
	LagGrowth float64       `json:"g,omitempty"`
}

// surgeOf returns the figures for a message about traffic far above the usual rate on the partition of c. Records and
// Bytes are summed over the group's partitions of the topic. It returns the zero value if there is no such surge, or if
// retention.bytes is not what threatens the group.
func (s *situation) surgeOf(c *condition) Surge {
	f := c.pair
	outlook, _ := s.report.Outlook(f.Key.PartitionKey)
	surges := outlook.Surge.IsKnown()
	byRetention := c.risk == Retention || c.risk == RetentionUsed || c.risk == Losing
	// Even if retention.ms applies now, retention.bytes is the threat if a lasting surge would lose records before
	// Stopped, the loss time of a group that reads nothing.
	bySize := f.IfStopped.Rule != model.Known(logs.ByTime) || f.AtItsRate.IfSurgeLasts.Or(model.Forever) < f.Stopped().Or(model.Forever)
	if !surges || !byRetention || !bySize {
		return Surge{}
	}
	var out Surge
	for _, pair := range s.pairs {
		out.Records += pair.Log.ProduceRate.Or(0)
		out.Bytes += pair.Log.ByteRate.Or(0)
	}
	return out
}

// update returns the figures on a traffic surge for the next message. The figures in u, from the last message, stay
// while they are close to the current ones.
func (u Surge) update(current Surge) Surge {
	if similarRates(u.Records, current.Records) && similarRates(u.Bytes, current.Bytes) {
		return u
	}
	return current
}
