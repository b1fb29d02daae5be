package habits

import "kafka-retention-exporter/model"

// forgetAfter drops the readings that are dated after now, because the clock was ahead then, and made each lag too large.
func (r *reader) forgetAfter(now model.Instant) {
	isLater := func(at model.Instant, _ model.Millis) bool { return at > now }
	r.Time, r.Bytes = r.Time.without(isLater), r.Bytes.without(isLater)
	for _, single := range []*reading[model.Millis]{&r.Period, &r.Replay} {
		if single.At > now {
			*single = reading[model.Millis]{}
		}
	}
	r.AlertedAt, r.ReplaysSince = min(r.AlertedAt, now), min(r.ReplaysSince, now)
}
