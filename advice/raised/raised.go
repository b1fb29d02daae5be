package raised

import (
	"iter"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Increase is a retention limit that a person has raised.
type Increase struct {
	Key      topicconfig.Key
	From, To int64
	At       model.Instant // At is when a limit of the topic last changed.
}

// Increases yields the raised limits of a topic. The loop must not call the Tracker.
func (t *Tracker) Increases(topic string) iter.Seq[Increase] {
	return func(yield func(Increase) bool) {
		t.mu.Lock()
		defer t.mu.Unlock()
		r := t.records[topic]
		for i, k := range topicconfig.Keys() {
			if r != nil && r.Limits[i].Raised && !yield(Increase{k, r.Limits[i].Old.Value, r.Limits[i].Value, r.RaisedAt}) {
				return
			}
		}
	}
}
