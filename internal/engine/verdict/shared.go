package verdict

import (
	"reflect"
	"slices"

	"kafka-retention-exporter/model"
)

// shared saves memory by letting the verdicts of one report point to a single copy of equal texts and equal lists of
// alerts. Thousands of idle groups have the same text, and the same alerts until their first forecast.
type shared struct {
	texts  map[Text]*Text
	alerts map[alertsKey][]Alert // alerts has the list that was stored last under each key.
}

// alertsKey is a map key for a list of alerts, made from the first alert. Equal lists have equal keys, but different
// lists can have the same key too.
type alertsKey struct {
	text      *Text
	deadline  model.Instant
	partition int32
}

func newShared() shared { return shared{map[Text]*Text{}, map[alertsKey][]Alert{}} }

// text returns a pointer to the shared copy of t. The caller must not modify that copy.
func (s shared) text(t Text) *Text {
	stored := s.texts[t]
	if stored == nil {
		stored = new(t)
		s.texts[t] = stored
	}
	return stored
}

// copyOf returns a shared copy of a list of alerts, or nil for an empty list. The caller must not modify that copy.
func (s shared) copyOf(alerts []Alert) []Alert {
	if len(alerts) == 0 {
		return nil
	}
	k := alertsKey{alerts[0].Text, alerts[0].Deadline.Or(0), alerts[0].state.Partition}
	if stored := s.alerts[k]; stored != nil && reflect.DeepEqual(stored, alerts) {
		return stored
	}
	s.alerts[k] = slices.Clip(slices.Clone(alerts))
	return s.alerts[k]
}
