package answers

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// none stands for an empty severity, risk or cause.
const none = "none"

// Verdict is the exporter's verdict on one group and topic.
type Verdict struct {
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// Topic is the topic's name, or empty if the group's partitions are unknown.
	Topic string `json:"topic"`
	// Severity is the highest severity of the alerts.
	Severity string `json:"severity"`
	// Risk says what will happen to the group's records.
	Risk string `json:"risk"`
	// Cause says why the group is at risk.
	Cause string `json:"cause"`
	// Deadline is when the group next loses records.
	Deadline When `json:"deadline"`
	// AtMost is true if retention.bytes may delete records before `deadline`, because the size of the log is unknown.
	AtMost bool `json:"at_most,omitempty"`
	// RecordsLost is `yes` if the verdict reports records that were deleted unread, and `possibly` if the group has only jumped over
	// some.
	RecordsLost string `json:"records_lost,omitempty"`
	// TimeLeft is the time from the poll to `deadline`, and never negative.
	TimeLeft Seconds `json:"time_left_seconds"`
	// Expiry is when the group's committed offsets expire, or have expired. It is null unless that expiry can page, in which case
	// `check` counts it too.
	Expiry When `json:"offsets_expiry"`
	// SkippedDeadline is when retention first deletes records that the group has certainly skipped, while an alert reports them.
	SkippedDeadline When `json:"skipped_deadline,omitzero"`
	// Partition is the partition that decides `risk` and `deadline`.
	Partition Number `json:"partition"`
	// Partitions counts the partitions that the verdict covers.
	Partitions int `json:"partitions"`
	// Unread is the lag, on the partitions for which it is known.
	Unread Number `json:"unread_records"`
	// Owner is the owner that the overrides give the group, or empty. `check` leaves it empty for a healthy group.
	Owner string `json:"owner"`
	// Required is true if the group must read the topic.
	Required bool `json:"required"`
	// RequiredBy names what decides `required`.
	RequiredBy string `json:"required_by"`
	Explanation
	// Alerts lists the verdict's alerts, each with its own message. The first decides `severity`.
	Alerts []Alert `json:"alerts"`
}

// Explanation describes a verdict or an alert in whole sentences.
type Explanation struct {
	// Why is the part of the message that gives the cause. It may be empty.
	Why string `json:"why"`
	// What is the part that says what will happen. It may be empty.
	What string `json:"what"`
	// Advice is the part that says what to do, and may be empty. It ends with `command_notes`, so that a client which shows only this
	// and `command` leaves nothing out.
	Advice string `json:"advice"`
	// Intro is the part of `advice` before `command_notes`. It is absent if there are none.
	Intro string `json:"intro,omitempty"`
	// Command is one line for a shell, or empty. It joins with `&&` the commands of the message, such as the raise of this topic and a
	// dry run of `recover`. The raise changes the config at once. No command moves or saves offsets.
	Command string `json:"command"`
	// Strimzi is `command` with its config change as a patch of the KafkaTopic. It is absent unless a topic config changes.
	Strimzi string `json:"strimzi,omitempty"`
	// Notes has the notes of all `steps` on one line.
	Notes string `json:"command_notes,omitempty"`
	// Steps has each command with its note. It is absent for a single command that needs no note.
	Steps []Step `json:"steps,omitempty"`
}

// Alert is a condition that raises an alert of the rules.
type Alert struct {
	// Name is the alert's name, without the prefix KafkaRetention.
	Name string `json:"alert"`
	// Severity is the alert's severity.
	Severity string `json:"severity"`
	// Status says for the alert NotConsumed why the group is not expected to read.
	Status string `json:"status,omitempty"`
	// Reason says for the alert ForecastMissing why there is no forecast. For LossPredicted, it says that the group has skipped
	// records, or must be reset before it starts.
	Reason string `json:"reason,omitempty"`
	// Deadline is when records are next lost.
	Deadline When `json:"deadline"`
	Explanation
}

// NewVerdict converts a verdict. pair returns a forecast of its report without stale values, by index.
func NewVerdict(v *verdict.Verdict, pair func(int) forecast.Pair, now model.Instant, login shell.Login) Verdict {
	out := Verdict{
		Group: v.Group, Topic: v.Topic, Owner: v.Owner, RequiredBy: v.Requirement.Source(),
		Severity: cmp.Or(string(v.Severity), none), Risk: cmp.Or(string(v.Risk), none), Cause: cmp.Or(string(v.Cause), none),
		Deadline: When{v.Deadline}, AtMost: v.AtMost, TimeLeft: secondsUntil(v.Deadline, now), Expiry: When{v.Expiry},
		Partitions: v.To - v.From, Explanation: explanationOf(v.Decision, login), Alerts: []Alert{},
		RecordsLost: string(verdict.LossOf(v, pair)), SkippedDeadline: When{v.SkippedDeadline},
	}
	if v.Risk != verdict.NoRisk && out.Partitions > 0 {
		out.Partition = Number{model.Known(int64(v.Partition))}
	}
	anyExpected := v.From == v.To
	for i := v.From; i < v.To; i++ {
		f := pair(i)
		anyExpected = anyExpected || f.Status.Expected()
		unread, known := advice.Unread(f).Get()
		if known {
			out.Unread = Number{model.Known(model.Sum(out.Unread.Or(0), int64(unread)))}
		}
	}
	out.Required = v.Requirement.MustRead(anyExpected)
	for _, a := range v.Alerts {
		out.Alerts = append(out.Alerts, Alert{string(a.Name), string(a.Severity), a.Status, a.Reason, When{a.Deadline}, explanationOf(a.Decision, login)})
	}
	return out
}

// explanationOf words a decision.
func explanationOf(d *verdict.Decision, login shell.Login) Explanation {
	t := wording.Of(d)
	steps := t.Steps
	e := Explanation{Why: t.Why, What: t.What, Advice: t.Advice, Command: steps.Commands(" && ").For(login)}
	if t.Notes != "" {
		e.Notes = steps.Notes(" ")
		e.Intro = cmp.Or(t.Advice, "Do this:")
		e.Advice = e.Intro + " " + e.Notes
		e.Steps = listSteps(steps, t.Strimzi, login)
	}
	if t.Strimzi != "" {
		steps[0].Command = shell.Text(t.Strimzi)
		e.Strimzi = steps.Commands(" && ").For(login)
	}
	return e
}

// Seconds is an optional duration. Its JSON form is a number, null if unknown, or "+Inf".
type Seconds struct{ model.Maybe[float64] }

func secondsUntil(deadline model.Maybe[model.Instant], now model.Instant) Seconds {
	t, known := deadline.Get()
	switch {
	case !known:
		return Seconds{}
	case t == model.Forever:
		return Seconds{model.Known(math.Inf(1))}
	}
	return Seconds{model.Known(float64(max(0, t.Sub(now))) / 1000)}
}

// MarshalJSON implements json.Marshaler.
func (s Seconds) MarshalJSON() ([]byte, error) {
	v, known := s.Get()
	switch {
	case !known:
		return []byte("null"), nil
	case math.IsInf(v, 1):
		return []byte(`"+Inf"`), nil
	}
	return json.Marshal(v)
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *Seconds) UnmarshalJSON(text []byte) error {
	v := math.Inf(1)
	if string(text) != `"+Inf"` {
		err := json.Unmarshal(text, &v)
		if err != nil {
			return fmt.Errorf("parse seconds: %w", err)
		}
	}
	*s = Seconds{model.MaybeOf(v, string(text) != "null")}
	return nil
}
