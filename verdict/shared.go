package verdict

import (
	"reflect"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// shared saves memory by letting the verdicts of one report point to a single copy of equal lists of alerts and their
// decisions. Thousands of idle groups have the same ones until their first forecast.
type shared struct {
	alerts  map[alertsKey][]Alert // alerts has the list that was stored last under each key.
	missing map[forecast.Reason]*Decision
}

// alertsKey is a map key for a list of alerts, made from the first alert. Equal lists have equal keys, but different
// lists can have the same key too.
type alertsKey struct {
	id         alertID
	cause      Cause
	retirement Retirement
	deadline   model.Instant
	partition  int32
}

func newShared() shared { return shared{map[alertsKey][]Alert{}, map[forecast.Reason]*Decision{}} }

// noForecast returns the shared decision for a group that has no alert, and no forecast for that reason.
func (s shared) noForecast(reason forecast.Reason) *Decision {
	if s.missing[reason] == nil {
		s.missing[reason] = noForecast(reason)
	}
	return s.missing[reason]
}

// copyOf returns a shared copy of a list of alerts, or nil for an empty list. The caller must not modify that copy.
func (s shared) copyOf(alerts []Alert) []Alert {
	if len(alerts) == 0 {
		return nil
	}
	if slices.ContainsFunc(alerts, func(a Alert) bool { return a.Decision.Plan.isDraft }) {
		return slices.Clip(slices.Clone(alerts)) // They are shared once their decisions are complete.
	}
	first := &alerts[0]
	k := alertsKey{first.id(), first.state.Cause, first.Decision.Plan.Retirement, first.Deadline.Or(0), first.state.Partition}
	if stored := s.alerts[k]; stored != nil && reflect.DeepEqual(stored, alerts) {
		return stored
	}
	s.alerts[k] = slices.Clip(slices.Clone(alerts))
	return s.alerts[k]
}
