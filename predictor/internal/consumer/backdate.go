package consumer

import "kafka-retention-exporter/model"

// Backdate records that the consumer has left records unread since a time before the first poll, so that it counts as
// stalled sooner. It changes nothing once the consumer has moved or caught up.
func (t *Tracker) Backdate(since model.Instant) {
	if t.unmoved && since < t.activeAt {
		t.noteProgress(since)
	}
}

// Backdated reports whether Backdate has moved the start of the consumer's inactivity (activeAt) to before the first
// poll. While the offset has never moved, rateSince is the time of that poll.
func (t *Tracker) Backdated() bool { return t.unmoved && t.activeAt < t.rateSince }
