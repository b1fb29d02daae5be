package verdict

import (
	"math"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// departures is a series of times at which a group lost its last member on a topic, each within maxDepartureGap of
// the one before. A value never changes, and nil is no series. The JSON tags are those of the state file.
type departures struct {
	Count int           `json:"n"`
	First model.Instant `json:"f"`
	Last  model.Instant `json:"l"`
	// Period is the mean time between two of them, as the message gives it.
	Period model.Millis `json:"p"`
}

// followMembers carries the departures of the last verdict, which may be nil, over to v and adds that of this poll.
func (s *subject) followMembers(v, last *Verdict) {
	v.hasMembers = s.snapshot.Groups[s.group].HasMembers() && !s.hasLeft()
	if last == nil {
		return
	}
	if last.departures.continues(s.now) {
		s.departures = last.departures
	}
	if last.hasMembers && !v.hasMembers {
		s.departures = s.departures.with(s.now)
	}
	v.departures = s.departures
}

// continues reports whether a departure at that time would belong to the series.
func (d *departures) continues(at model.Instant) bool {
	return d != nil && at.Sub(d.Last) <= maxDepartureGap
}

// recur reports whether the group keeps joining and leaving.
func (d *departures) recur(now model.Instant) bool {
	return d.continues(now) && d.Count >= minDepartures
}

// with returns the series with one more departure.
func (d *departures) with(at model.Instant) *departures {
	if d == nil {
		return &departures{Count: 1, First: at, Last: at}
	}
	next := departures{Count: d.Count + 1, First: d.First, Last: at, Period: d.Period}
	mean := at.Sub(d.First) / model.Millis(max(1, d.Count))
	if math.Abs(float64(mean-d.Period)) > periodTolerance*float64(mean) {
		next.Period = max(minute, (mean+minute/2)/minute*minute)
	}
	return &next
}

func (d *departures) text() string {
	return "Its members have joined and left about once in " + human.Words(d.Period) + " since " + minuteOf(d.First) + "."
}
