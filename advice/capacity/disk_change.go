package capacity

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
)

// presentNeed returns a topic's disk space under its present config.
func presentNeed(t *advice.Topic, s *model.Snapshot) TopicNeed {
	need, _ := topicNeed(t, s, overrides{})
	return need
}

// diskChange returns the disk space that the limits of a fit would add. It is unknown if the fit names none.
func diskChange(t *advice.Topic, s *model.Snapshot, fit TopicFit, now model.Instant) model.Maybe[model.Bytes] {
	if len(fit.Needs) == 0 {
		return model.Maybe[model.Bytes]{}
	}
	// A saving compares two steady sizes at the mean rate, because the present size falls with each deleted segment.
	before, assumed := presentNeed(t, s), overrides{changes: fit.Needs}
	if fit.Fit == TooShort {
		assumed.plannedAt = now
	}
	after, _ := topicNeed(t, s, assumed)
	change := after.OnDisk - before.OnDisk
	if fit.Fit == TooShort {
		change = max(0, after.OnDisk-before.Now.Or(0))
	}
	return model.MaybeOf(change, before.Now.IsKnown() && !after.Incomplete)
}
