package consumer

import "kafka-retention-exporter/model"

// outage keeps an outage of the cluster out of the consumption rate. When polls fail, the consumer may not have reached
// the cluster either. Its first advances (rises of the committed offset) after failed polls therefore enter the rate
// only if they are as fast as before.
//
// The zero value means that no outage is suspected. Missed polls set toCheck to outageAdvances. Each slow advance is
// then left out of the rate, decrements toCheck and increments ignored. An advance at the earlier rate, or one that
// catches up, restores the zero value. Both counts stay within 0 and outageAdvances.
type outage struct {
	// toCheck is how many more rises of the committed offset may be blamed on the outage, and left out of the
	// consumption rate, if they are slow.
	toCheck uint8
	// ignored counts the slow rises of the committed offset that were left out of the consumption rate since the last
	// normal rise. Only outageAdvances are left out, or a consumer that really slows down while polls keep failing
	// would go unnoticed.
	ignored uint8
}

// noteMissedPolls suspects an outage of the cluster if polls were missed before the poll at the given time, while the
// consumer was reading at a known rate. The next outageAdvances rises of its offset are then checked for slowness.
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
	if !t.restored || gap <= longestDowntimeAtOldRate {
		t.outage.toCheck = outageAdvances
	}
}

// slowedByOutage reports whether the committed offset has risen more slowly than usual just after missed polls. An
// outage of the cluster is the likely cause, so that rise is to be left out of the consumption rate. The method counts
// such rises, so it must be called only once for each reading.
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
	if t.outage.toCheck == 0 || t.outage.ignored >= outageAdvances {
		// No outage explains this slow rise, or too many were blamed on it already: the consumer has really slowed
		// down.
		t.outage.toCheck = 0
		return false
	}
	t.outage.toCheck--
	t.outage.ignored++
	return true
}
