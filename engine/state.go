package engine

import (
	"encoding/json"

	"kafka-retention-exporter/advice/habits"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// State is what an engine keeps across a restart. It shares nothing with the engine, so it can be written to the state
// file while the next poll runs.
type State struct {
	Cluster string
	// History is in the format of the package history.
	History   []json.RawMessage
	Predictor predictor.Saved
	// Verdicts, Raises and Habits are in the formats of the packages verdict, raised and habits.
	Verdicts, Raises, Habits []json.RawMessage
	// Incidents are in the format of the package verdict.
	Incidents []json.RawMessage
}

// Save returns the state as of the latest result.
func (e *Engine) Save() State {
	last := e.Last()
	return State{
		Cluster:   last.cluster.Or(""),
		History:   e.history.Save(),
		Predictor: e.predictor.Save(),
		Verdicts:  verdict.Save(last.Verdicts, wording.ToSave),
		Incidents: e.judge.Incidents().Save(),
		Raises:    e.raises.Save(),
		Habits:    last.Habits.Save(),
	}
}

// Restore loads a state of the engine's cluster. After the first forecast it only merges the loss records, so that
// saved alerts, habits and raises do not replace newer ones.
func (e *Engine) Restore(state State) {
	e.predictor.Restore(state.Predictor)
	if last := e.Last(); last.Report == nil {
		restored := *last
		restored.Habits = habits.Restore(state.Habits)
		e.last.CompareAndSwap(last, &restored)
		e.judge.Restore(state.Verdicts)
		e.judge.RestoreIncidents(state.Incidents)
		e.raises.Restore(state.Raises)
		e.history.Restore(state.History)
	}
}
