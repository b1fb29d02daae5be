package raised

import (
	"encoding/json"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Save returns one JSON record for each tracked topic and each kept raise, for the state file.
func (t *Tracker) Save() (saved []json.RawMessage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, records := range []map[string]*record{t.records, t.kept} {
		for _, name := range slices.Sorted(maps.Keys(records)) {
			line, _ := json.Marshal(records[name]) // No field of a record can fail to encode.
			saved = append(saved, line)
		}
	}
	return saved
}

// Restore loads the records that Save returned, and skips any record that it cannot decode. It must be called before the
// first Update.
func (t *Tracker) Restore(saved []json.RawMessage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, line := range saved {
		var decoded struct {
			record
			// This slice shadows the array record.Limits, so that its length shows whether the JSON has both retention
			// limits. Decoding into the array would silently turn a missing limit into a retention of 0.
			Limits []limit `json:"l"`
		}
		if json.Unmarshal(line, &decoded) != nil || len(decoded.Limits) != numLimits {
			continue
		}
		decoded.record.Limits = [numLimits]limit(decoded.Limits)
		decoded.Alerts.isRestored = true
		t.put(&decoded.record)
	}
}

// savedLimit is the JSON form of one tracked retention limit in the state file. Of the source of the value before the
// raise, it stores only whether that was a topic override or a broker default.
type savedLimit struct {
	Old struct {
		Value     int64 `json:"v"`
		Inherited bool  `json:"i,omitempty"`
	} `json:"o"`
	Raised    bool          `json:"r,omitempty"`
	Value     int64         `json:"v,omitempty"`
	LoweredAt model.Instant `json:"d,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (l limit) MarshalJSON() ([]byte, error) {
	saved := savedLimit{Raised: l.Raised, Value: l.Value, LoweredAt: l.LoweredAt}
	saved.Old.Value = l.Old.Value
	saved.Old.Inherited = l.Old.Inherited()
	return json.Marshal(saved)
}

// UnmarshalJSON implements json.Unmarshaler.
func (l *limit) UnmarshalJSON(text []byte) error {
	var saved savedLimit
	err := json.Unmarshal(text, &saved)
	old := topicconfig.NewSetting(saved.Old.Value, saved.Old.Inherited)
	*l = limit{Old: old, Raised: saved.Raised, Value: saved.Value, LoweredAt: saved.LoweredAt}
	return err
}
