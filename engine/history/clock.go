package history

import (
	"slices"

	"kafka-retention-exporter/model"
)

// followClock moves each time that lies after now back to now, if the clock was set back. What was recorded while the clock was
// ahead has happened, but the gap before it has not.
func (r *Recorder) followClock(now model.Instant) {
	wasSetBack := now < max(r.updatedAt, r.watchedAt)
	r.updatedAt = now
	if !wasSetBack {
		return
	}
	r.watchedAt, r.droppedAt = min(r.watchedAt, now), min(r.droppedAt, now)
	r.gaps, r.firing, r.histories = entries(r.gaps).until(now), slices.Clone(r.firing), nil
	for i := range r.firing {
		r.firing[i].SeenAt = min(r.firing[i].SeenAt, now)
	}
	for _, g := range r.groups {
		g.Entries = entries(g.Entries).until(now)
		g.pagedAt, g.firstLossAt, g.gapsUntil = min(g.pagedAt, now), min(g.firstLossAt, now), min(g.gapsUntil, now)
	}
}

func (list entries) until(now model.Instant) entries {
	list = slices.DeleteFunc(slices.Clone(list), func(e Entry) bool { return e.Kind == Gap && e.Until > now })
	for i := range list {
		list[i].At, list[i].Until = min(list[i].At, now), min(list[i].Until, now)
	}
	return list
}
