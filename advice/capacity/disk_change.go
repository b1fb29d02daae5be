package capacity

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
)

// presentNeed returns a topic's disk space under its present config.
func presentNeed(t *advice.Topic, s *model.Snapshot) TopicNeed {
	need, _ := topicNeed(t, s, overrides{})
	return need
}

// diskChange returns the disk space that the limits of a fit would add. It is unknown if the fit names none.
func diskChange(t *advice.Topic, s *model.Snapshot, fit TopicFit, rates disks.Rates) model.Maybe[model.Bytes] {
	if len(fit.Needs) == 0 {
		return model.Maybe[model.Bytes]{}
	}
	before, _ := topicNeed(t, s, overrides{rates: rates})
	after, _ := topicNeed(t, s, overrides{rates: rates, changes: fit.Needs})
	// A saving compares two steady sizes, because the present size falls with each deleted segment.
	change := after.OnDisk - before.OnDisk
	if fit.Fit == TooShort {
		change = max(0, after.OnDisk-before.Now.Or(0))
	}
	return model.MaybeOf(change, before.Now.IsKnown() && !after.Incomplete)
}
