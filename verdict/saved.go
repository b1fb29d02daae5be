package verdict

import (
	"encoding/json"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// savedVerdict is the form in which the state file stores a verdict that has alerts or has paged lately, or whose group is established.
type savedVerdict struct {
	Group       string       `json:"g"`
	Topic       string       `json:"t,omitempty"`
	Alerts      []savedAlert `json:"as"`
	Departures  *departures  `json:"dp,omitempty"`
	Established bool         `json:"es,omitempty"`
	LastPage    lastPage     `json:"lp,omitzero"`
}

// savedAlert is an alert in the format of the state file.
type savedAlert struct {
	state
	Name     AlertName      `json:"n"`
	Reason   string         `json:"re,omitempty"`
	Deadline *model.Instant `json:"d,omitempty"`
	// Text has the Why, What, Advice and Command of the message. The restored alert shows them until a report
	// updates it.
	Text         [4]string          `json:"x"`
	Notes        string             `json:"xn,omitempty"`
	Strimzi      string             `json:"xs,omitempty"`
	Raise        topicconfig.Limits `json:"xr,omitzero"`
	RaiseWords   string             `json:"xw,omitempty"`
	Notification string             `json:"xm,omitempty"`
	Recover      string             `json:"xc,omitempty"`
}

// Text is the message of an alert in words, as the state file has it. The package wording writes it.
type Text struct {
	Why    string // Why gives any loss so far and then the cause, such as "It has no members."
	What   string // What gives the risk, such as "Its unread records will be deleted by retention.ms (6h)."
	Advice string // Advice says what to do or know before the Command. It ends with a colon if there are no Notes for that.
	// Command has a shell command on each line, or is empty. None moves or saves offsets.
	Command string
	// Notes has the whole note of each line of Command. It is empty if Advice explains the only command.
	Notes string
	// Strimzi makes the same config change as the first line of Command, on a Strimzi KafkaTopic resource. It is
	// empty if that line changes no topic config.
	Strimzi string
	// Raise has the retention limits that Command sets, and 0 for a limit that Command leaves alone.
	Raise topicconfig.Limits
	// RaiseWords is the phrase in Advice or Notes that states the suggested retention and the extra disk space that it
	// needs. It is empty if no higher retention is suggested.
	RaiseWords string
	// Notification is what follows the headline in the message of the alert, and Recover the command that ends it, if any.
	// Older state files have neither.
	Notification, Recover string
}

// HasProhibition reports whether a text says not to start or restart the group.
func (t *Text) HasProhibition() bool {
	return strings.Contains(t.Advice, "not start or restart") || strings.Contains(t.Advice, "Do not restart")
}

// Save returns the records of the state file for the verdicts. It leaves out NotConsumed alerts, which are about groups
// that are not expected to read: there can be very many, and the first poll raises them again. textOf words a decision.
func Save(verdicts []Verdict, textOf func(*Decision) Text) (records []json.RawMessage) {
	for i := range verdicts {
		v := &verdicts[i]
		saved := savedVerdict{Group: v.Group, Topic: v.Topic, Departures: v.departures, Established: v.established, LastPage: v.lastPage}
		for j := range v.Alerts {
			if a := &v.Alerts[j]; a.Name != NotConsumed {
				saved.Alerts = append(saved.Alerts, a.toSaved(textOf(a.Decision)))
			}
		}
		if len(saved.Alerts) == 0 && !saved.Established && saved.LastPage == (lastPage{}) {
			continue
		}
		if record, err := json.Marshal(saved); err == nil { // Marshal fails only for a rate that is not finite.
			records = append(records, record)
		}
	}
	return records
}

// toSaved converts an alert to the format of the state file.
func (a *Alert) toSaved(t Text) savedAlert {
	saved := savedAlert{
		state: a.state, Name: a.Name, Reason: a.Reason,
		Text:  [4]string{t.Why, t.What, t.Advice, t.Command},
		Notes: t.Notes, Strimzi: t.Strimzi, Raise: t.Raise, RaiseWords: t.RaiseWords,
		Notification: t.Notification, Recover: t.Recover,
	}
	if at, known := a.Deadline.Get(); known {
		saved.Deadline = &at
	}
	return saved
}

// Restore loads the records that Save returned before a restart, and returns their verdicts. It must be called before
// the first Evaluate. It skips a record or an alert that it cannot understand, because the next forecast raises the
// alert again if it still applies.
func (j *Judge) Restore(records []json.RawMessage) (verdicts []Verdict) {
	savedNames := []AlertName{RecordsLost, LossPredicted, FailoverExposed, ForecastMissing, HalfUsed, MaxLagExceeded}
	for _, record := range records {
		var saved savedVerdict
		if json.Unmarshal(record, &saved) != nil {
			continue
		}
		v := Verdict{Group: saved.Group, Topic: saved.Topic, departures: saved.Departures, established: saved.Established, lastPage: saved.LastPage}
		for i := range saved.Alerts {
			a := saved.Alerts[i].toAlert()
			isValid := slices.Contains(savedNames, a.Name) && a.state.Severity.Rank() > 0
			isDuplicate := alerts(v.Alerts).hasID(a.id())
			if isValid && !isDuplicate {
				v.Alerts = append(v.Alerts, a)
			}
		}
		verdicts = append(verdicts, v)
	}
	sortByKey(verdicts)
	j.last = verdicts
	return verdicts
}

// toAlert converts an alert from the format of the state file, and marks it as restored.
func (saved *savedAlert) toAlert() Alert {
	text := &Text{
		Why: saved.Text[0], What: saved.Text[1], Advice: saved.Text[2], Command: saved.Text[3],
		Notes: saved.Notes, Strimzi: saved.Strimzi, Raise: saved.Raise, RaiseWords: saved.RaiseWords,
		Notification: saved.Notification, Recover: saved.Recover,
	}
	text.dropOffsetCommands()
	decision := &Decision{Alert: saved.Name, Risk: saved.Risk, Cause: saved.Cause, Saved: text}
	decision.AtMost = strings.Contains(text.Why, "has at most that")
	a := Alert{Name: saved.Name, Reason: saved.Reason, Decision: decision, state: saved.state}
	a.state.Restored = true
	if saved.Deadline != nil {
		a.Deadline = model.Known(*saved.Deadline)
		decision.HasDeadline = *saved.Deadline != model.Forever
	}
	return a
}

// WaitForStatusPage is the prohibition of a text that has no command to end it.
const WaitForStatusPage = "Do not start or restart it until its status page says so."

// dropOffsetCommands removes the commands that move or save offsets, which older state files have. Their offsets may be wrong by
// now. Only a raise stays.
func (t *Text) dropOffsetCommands() {
	all := t.Advice + t.Command + t.Notes
	if !strings.Contains(all, "--reset-offsets") {
		return
	}
	first, _, _ := strings.Cut(t.Command, "\n")
	first, _, _ = strings.Cut(first, " && ")
	t.Advice, t.Command, t.Notes = WaitForStatusPage, "", ""
	t.Strimzi, _, _ = strings.Cut(t.Strimzi, " && ")
	if strings.HasPrefix(first, topicconfig.AlterTopic.String()) {
		t.Command, t.Notes = strings.Clone(first), "Raise the retention, unless it is already higher."
	}
}
