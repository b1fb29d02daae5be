package consumer

import "kafka-retention-exporter/model"

// Backdate records that the consumer has left records unread since a time before the first poll, so that it stalls
// sooner. It changes nothing once the consumer has moved or caught up.
func (t *Tracker) Backdate(since model.Instant) {
	if t.unmoved {
		t.activeAt = min(t.activeAt, since)
	}
}

// Backdated reports whether State.ActiveAt lies before the first poll, because Backdate has moved it there.
func (t *Tracker) Backdated() bool { return t.unmoved && t.activeAt < t.rateSince }
