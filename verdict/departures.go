package verdict

import "kafka-retention-exporter/model"

// departures recognizes a group that keeps joining and leaving, such as a consumer in a crash loop. A departure is a
// poll in which the group has lost its last member on a topic, and the struct sums up a series of departures.
//
// A nil pointer means that there is no series. The first departure starts a series, and each departure within
// maxDepartureGap of the last one extends it. From minDepartures on, the series counts as recurring. A longer gap ends
// the series. Published verdicts point to these values, so a value is replaced and never modified.
//
// The JSON tags define the format in the state file.
type departures struct {
	Count int           `json:"n"`
	First model.Instant `json:"f"`
	Last  model.Instant `json:"l"`
	// Period is at least the mean time between two departures, in whole minutes. It falls only when the mean has fallen a lot,
	// so that the alert's message stays the same. Polls miss departures, so the true period may be far shorter.
	Period model.Millis `json:"p"`
}

// trackDepartures counts how often the group has lost its last member on the topic. It copies the count from last, the
// previous verdict, to s and the new verdict v, and adds one if the last member has gone since. The count starts again
// after a long gap. last may be nil.
func (s *situation) trackDepartures(v, last *Verdict) {
	v.hasMembers = s.snapshot.Groups[s.Group].HasMembers() && !s.hasLeftTopic()
	if last == nil {
		return
	}
	series := last.departures
	if len(last.Alerts) > 0 && last.Alerts[0].state.Restored {
		series = series.assumedUntil(s.now, last.Alerts[0].state.Confirmed)
	}
	if series.continues(s.now) {
		s.departures = series
	}
	if last.hasMembers && !v.hasMembers {
		s.departures = s.departures.withDeparture(s.now)
	}
	v.departures = s.departures
}

// continues reports whether the group last lost all its members at most maxDepartureGap before that time, so that
// another such departure would belong to the same series. d may be nil.
func (d *departures) continues(at model.Instant) bool {
	return d != nil && at.Sub(d.Last) <= maxDepartureGap
}

// areRecurring reports whether the group keeps joining and leaving: it has lost its last member at least minDepartures
// times in a row, most recently within maxDepartureGap.
func (d *departures) areRecurring(now model.Instant) bool {
	return d.continues(now) && d.Count >= minDepartures
}

// withDeparture returns a copy of d that also counts that the group lost its last member at the given time. d may be
// nil.
func (d *departures) withDeparture(at model.Instant) *departures {
	if d == nil {
		return &departures{Count: 1, First: at, Last: at}
	}
	next := departures{Count: d.Count + 1, First: d.First, Last: at, Period: d.Period}
	mean := at.Sub(d.First) / model.Millis(max(1, d.Count))
	roundedUp := max(minute, (mean+minute-1)/minute*minute)
	isFarTooLong := float64(d.Period-mean) > periodTolerance*float64(mean)
	if roundedUp > d.Period || isFarTooLong {
		next.Period = roundedUp
	}
	return &next
}

// assumedUntil returns a copy of d as if recurring departures had gone on while the exporter was down, which was from
// stoppedAt until now. d may be nil.
func (d *departures) assumedUntil(now, stoppedAt model.Instant) *departures {
	if !d.areRecurring(stoppedAt) || d.continues(now.Add(d.Period)) {
		return d
	}
	unseen := now.Sub(d.Last) / max(minute, d.Period)
	return &departures{Count: d.Count + int(unseen), First: d.First, Last: now, Period: d.Period}
}
