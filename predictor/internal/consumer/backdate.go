package consumer

import "kafka-retention-exporter/model"

// Backdate takes a time before the first poll since which the consumer has left records unread. It changes nothing
// once the consumer has moved or caught up.
func (t *Tracker) Backdate(since model.Instant) {
	if t.unmoved {
		t.activeAt = min(t.activeAt, since)
	}
}

// Backdated reports whether State.ActiveAt comes from Backdate.
func (t *Tracker) Backdated() bool { return t.unmoved && t.activeAt < t.rateSince }
