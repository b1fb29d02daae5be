package verdict

import (
	"encoding/json"
	"slices"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
)

// savedVerdict is a verdict with alerts, as a record of the state file.
type savedVerdict struct {
	Group      string       `json:"g"`
	Topic      string       `json:"t,omitempty"`
	Alerts     []savedAlert `json:"as"`
	Departures *departures  `json:"dp,omitempty"`
}

type savedAlert struct {
	state
	Name     AlertName      `json:"n"`
	Reason   string         `json:"re,omitempty"`
	Deadline *model.Instant `json:"d,omitempty"`
	// Text is what the alert says until there is a forecast again.
	Text       [4]string          `json:"x"`
	Notes      string             `json:"xn,omitempty"`
	Strimzi    string             `json:"xs,omitempty"`
	Raise      topicconfig.Limits `json:"xr,omitzero"`
	RaiseWords string             `json:"xw,omitempty"`
}

// Save returns a record for each verdict with an alert. NotConsumed is left out: there can be very many, and the
// first poll raises them again.
func Save(verdicts []Verdict) (records []json.RawMessage) {
	for i := range verdicts {
		v := &verdicts[i]
		saved := savedVerdict{Group: v.Group, Topic: v.Topic, Departures: v.departures}
		for _, a := range v.Alerts {
			if a.Name == NotConsumed {
				continue
			}
			t := a.Text
			one := savedAlert{
				state: a.state, Name: a.Name, Reason: a.Reason,
				Text: [4]string{t.Why, t.What, t.Advice, t.Command}, Notes: t.Notes, Strimzi: t.Strimzi, Raise: t.Raise, RaiseWords: t.RaiseWords,
			}
			if at, ok := a.Deadline.Get(); ok {
				one.Deadline = &at
			}
			saved.Alerts = append(saved.Alerts, one)
		}
		if len(saved.Alerts) == 0 {
			continue
		}
		if record, err := json.Marshal(saved); err == nil { // fails only for a rate that is not finite
			records = append(records, record)
		}
	}
	return records
}

// Restore takes what Save returned, before the first Evaluate, and returns those verdicts. It skips what it cannot
// read: the next forecast replaces it.
func (j *Judge) Restore(records []json.RawMessage) (verdicts []Verdict) {
	for _, record := range records {
		var saved savedVerdict
		if json.Unmarshal(record, &saved) != nil {
			continue
		}
		v := Verdict{Group: saved.Group, Topic: saved.Topic, departures: saved.Departures}
		for _, one := range saved.Alerts {
			text := &Text{
				Why: one.Text[0], What: one.Text[1], Advice: one.Text[2], Command: one.Text[3], Notes: one.Notes,
				Strimzi: one.Strimzi, Raise: one.Raise, RaiseWords: one.RaiseWords,
			}
			a := Alert{Name: one.Name, Reason: one.Reason, Text: text, state: one.state}
			a.state.Restored = true
			if one.Deadline != nil {
				a.Deadline = model.Known(*one.Deadline)
			}
			known := slices.Contains([]AlertName{RecordsLost, LossPredicted, FailoverExposed, ForecastMissing, HalfUsed}, a.Name)
			if known && a.state.Severity.Rank() > 0 && alerts(v.Alerts).index(a.id()) < 0 {
				v.Alerts = append(v.Alerts, a)
			}
		}
		verdicts = append(verdicts, v)
	}
	sortByKey(verdicts)
	j.last = verdicts
	return verdicts
}
