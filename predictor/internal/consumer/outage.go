package consumer

import "kafka-retention-exporter/model"

// outage keeps an outage of the cluster out of the consumption rate. When polls fail, it is unknown whether the
// consumer could reach the cluster, so its first advances after them count only if they are as fast as before.
//
// The zero value means that no outage is suspected. Missed polls set toCheck to outageAdvances. Each slow advance is
// then left out of the rate, and moves one from toCheck to ignored. An advance at the earlier rate, or one that catches
// up, restores the zero value. Both counts stay within 0 and outageAdvances.
type outage struct {
	toCheck uint8 // toCheck is how many more advances may be left out of the rate if they are slow.
	// ignored counts the slow advances that were left out since the last normal one. It is bounded, or a consumer that
	// slows down while polls keep failing would go unnoticed.
	ignored uint8
}

// noteMissedPolls suspects an outage if polls were missed before the poll at the given time, while the consumer was
// reading at a known rate.
func (t *Tracker) noteMissedPolls(at model.Instant, poll model.Millis) {
	gap := at.Sub(t.seenAt)
	if float64(gap) <= missedPollFactor*float64(poll) {
		return
	}
	if !t.advancing() || !t.wasRunning(poll) {
		return
	}
	if gap <= t.CommitInterval() { // The consumer often goes this long without a commit anyway.
		return
	}
	t.missedPolls = true
	t.outage.toCheck = outageAdvances
}

// slowedByOutage reports whether a reading is a slow advance just after missed polls, which is to be left out of the
// rate. It counts such advances, so it must be called only once for each reading.
func (t *Tracker) slowedByOutage(r Reading, poll model.Millis) bool {
	if t.outage == (outage{}) || r.Offset <= t.offsets.last {
		return false
	}
	trend, rateKnown := t.FitTrend(r.At, poll)
	expected := trend.PerMs * float64(r.At.Sub(t.offsets.lastAt()))
	asFastAsBefore := float64(r.Offset-t.offsets.last) >= slowShare*expected
	if !rateKnown || r.Lag <= 0 || asFastAsBefore {
		t.outage = outage{}
		return false
	}
	if t.outage.toCheck == 0 || t.outage.ignored >= outageAdvances { // The consumer has really slowed down.
		t.outage.toCheck = 0
		return false
	}
	t.outage.toCheck--
	t.outage.ignored++
	return true
}
