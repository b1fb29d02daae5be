package consumer

import "kafka-retention-exporter/model"

// outage keeps time without a cluster out of the consumption rate. Polls that fail cannot tell whether the consumer
// had a cluster, so the first advances after them count only if they are as fast as before.
type outage struct {
	doubtful uint8 // advances still to be checked
	ignored  uint8 // slow ones in a row; bounded, or a consumer that slows down while polls keep failing would go unnoticed
}

// noteMissedPolls looks for a gap before the poll at the given time.
func (t *Tracker) noteMissedPolls(at model.Instant, poll model.Millis) {
	gap := at.Sub(t.seenAt)
	if float64(gap) <= missedPollFactor*float64(poll) || t.advances < 2 || !t.wasRunning(poll) || gap <= t.CommitInterval() {
		return
	}
	t.missedPolls, t.outage.doubtful = true, outageAdvances
}

// slowedByOutage reports whether to leave a reading out of the rate. It must be called once for each.
func (t *Tracker) slowedByOutage(r Reading, poll model.Millis) bool {
	o := &t.outage
	if *o == (outage{}) || r.Offset <= t.offsets.last {
		return false
	}
	trend, known := t.Fit(r.At, poll)
	expected := trend.PerMs * float64(r.At.Sub(t.offsets.lastAt()))
	switch {
	case !known || r.Lag <= 0 || float64(r.Offset-t.offsets.last) >= slowShare*expected:
		*o = outage{}
	case o.doubtful > 0 && o.ignored < outageAdvances:
		o.doubtful--
		o.ignored++
		return true
	default:
		o.doubtful = 0
	}
	return false
}
