package verdict

import (
	"reflect"
	"slices"

	"kafka-retention-exporter/model"
)

// shared stores equal parts of the verdicts of one report once. Thousands of idle groups have the same text, and the
// same alerts until their first forecast.
type shared struct {
	texts  map[Text]*Text
	alerts map[alertsKey][]Alert // the last with that key
}

// alertsKey is taken from the first alert. It is equal for equal alerts.
type alertsKey struct {
	text      *Text
	deadline  model.Instant
	partition int32
}

func newShared() shared { return shared{map[Text]*Text{}, map[alertsKey][]Alert{}} }

// text returns a copy of t that must not be modified.
func (s shared) text(t Text) *Text {
	stored := s.texts[t]
	if stored == nil {
		stored = new(t)
		s.texts[t] = stored
	}
	return stored
}

// copyOf returns a copy of the alerts that must not be modified, or nil for none.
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
