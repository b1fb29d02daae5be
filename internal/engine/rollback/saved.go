package rollback

import (
	"encoding/json"
	"maps"
	"slices"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
)

// Save returns the records for the state file, sorted by topic.
func (t *Tracker) Save() (saved []json.RawMessage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(t.records)) {
		line, _ := json.Marshal(t.records[name]) // it has no field that can fail
		saved = append(saved, line)
	}
	return saved
}

// Restore takes what Save returned, before the first Update. It skips what it cannot read.
func (t *Tracker) Restore(saved []json.RawMessage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, line := range saved {
		var whole struct {
			record
			Limits []limit `json:"l"` // a missing limit must not become an old value of 0
		}
		if json.Unmarshal(line, &whole) == nil && len(whole.Limits) == keys {
			whole.record.Limits = [keys]limit(whole.Limits)
			t.put(&whole.record)
		}
	}
}

// savedLimit is a limit as the state file has it. The file does not say which of the broker's defaults is inherited.
type savedLimit struct {
	Old struct {
		Value     int64 `json:"v"`
		Inherited bool  `json:"i,omitempty"`
	} `json:"o"`
	Raised  bool          `json:"r,omitempty"`
	Value   int64         `json:"v,omitempty"`
	Lowered model.Instant `json:"d,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (l limit) MarshalJSON() ([]byte, error) {
	saved := savedLimit{Raised: l.Raised, Value: l.Value, Lowered: l.Lowered}
	saved.Old.Value, saved.Old.Inherited = l.Old.Value, l.Old.Inherited()
	return json.Marshal(saved)
}

// UnmarshalJSON implements json.Unmarshaler.
func (l *limit) UnmarshalJSON(text []byte) error {
	var saved savedLimit
	err := json.Unmarshal(text, &saved)
	old := topicconfig.Setting{Value: saved.Old.Value, Source: model.SourceTopic}
	if saved.Old.Inherited {
		old.Source = model.SourceDefault
	}
	*l = limit{Old: old, Raised: saved.Raised, Value: saved.Value, Lowered: saved.Lowered}
	return err
}
