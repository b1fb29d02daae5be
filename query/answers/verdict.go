package answers

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// none stands for an empty severity, risk or cause.
const none = "none"

// Verdict is the exporter's verdict on one group and topic.
type Verdict struct {
	Group    string `json:"consumergroup"`
	Topic    string `json:"topic"`    // empty if the group's partitions are unknown
	Severity string `json:"severity"` // critical, warning, info or none
	Risk     string `json:"risk"`     // what will happen, or none
	Cause    string `json:"cause"`    // why, or none
	Deadline When   `json:"deadline"` // when the group next loses records
	// AtMost is set if retention.bytes may delete records before Deadline, because the size of the log is unknown.
	AtMost bool `json:"at_most,omitempty"`
	// RecordsLost is "yes" if the verdict reports records that are already lost, and "possibly" if the group has only
	// jumped over some. It is empty otherwise.
	RecordsLost string `json:"records_lost,omitempty"`
	// TimeLeft is from the poll to Deadline, and never negative.
	TimeLeft Seconds `json:"time_left_seconds"`
	// Expiry is when the offsets of a stopped group that was seen reading expire, or expired, with records unread.
	Expiry When `json:"offsets_expiry"`
	// SkippedDeadline is when retention first deletes records that the group has certainly skipped, while an alert reports them.
	SkippedDeadline When   `json:"skipped_deadline,omitzero"`
	Partition       Number `json:"partition"` // the one that decides Risk and Deadline
	Partitions      int    `json:"partitions"`
	Unread          Number `json:"unread_records"` // on the partitions for which it is known
	Owner           string `json:"owner"`
	// Required is whether the group must read the topic, and RequiredBy who says so: overrides, policy, name or evidence.
	Required   bool   `json:"required"`
	RequiredBy string `json:"required_by"`
	Explanation
	Alerts []Alert `json:"alerts"` // the one that decides Severity first
}

// Explanation describes a verdict or an alert in whole sentences. Any field may be empty.
type Explanation struct {
	Why  string `json:"why"`
	What string `json:"what"`
	// Advice ends with Notes, so that a client which shows only Advice and Command leaves nothing out.
	Advice string `json:"advice"`
	// Intro is the part of Advice before Notes. It is empty if there are none.
	Intro string `json:"intro,omitempty"`
	// Command is one line for a shell. It has the commands of the message, in their order.
	Command string `json:"command"`
	Strimzi string `json:"strimzi,omitempty"` // Command for a KafkaTopic, if it changes a topic config
	// Notes has the notes of all steps on one line. Notes and Steps are empty for a single command that needs no note.
	Notes string `json:"command_notes,omitempty"`
	Steps []Step `json:"steps,omitempty"`
}

// Alert is a condition that raises an alert of the rules.
type Alert struct {
	Name     string `json:"alert"` // without the prefix KafkaRetention
	Severity string `json:"severity"`
	Status   string `json:"status,omitempty"`
	Reason   string `json:"reason,omitempty"`
	Deadline When   `json:"deadline"`
	Explanation
}

// NewVerdict converts a verdict. pair returns a forecast of its report without stale values, by index.
func NewVerdict(v *verdict.Verdict, pair func(int) forecast.Pair, now model.Instant) Verdict {
	out := Verdict{
		Group: v.Group, Topic: v.Topic, Owner: v.Owner, RequiredBy: v.Requirement.Source(),
		Severity: cmp.Or(string(v.Severity), none), Risk: cmp.Or(string(v.Risk), none), Cause: cmp.Or(string(v.Cause), none),
		Deadline: When{v.Deadline}, AtMost: v.AtMost, TimeLeft: secondsUntil(v.Deadline, now), Expiry: When{v.Expiry},
		Partitions: v.To - v.From, Explanation: explanationOf(v.Decision), Alerts: []Alert{},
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
		out.Alerts = append(out.Alerts, Alert{string(a.Name), string(a.Severity), a.Status, a.Reason, When{a.Deadline}, explanationOf(a.Decision)})
	}
	return out
}

// explanationOf words a decision.
func explanationOf(d *verdict.Decision) Explanation {
	t := wording.Of(d)
	steps := t.Steps()
	e := Explanation{Why: t.Why, What: t.What, Advice: t.Advice, Command: steps.OneLine()}
	if t.Notes != "" {
		e.Notes = strings.ReplaceAll(t.Notes, "\n", " ")
		e.Intro = cmp.Or(t.Advice, "Do this:")
		e.Advice = e.Intro + " " + e.Notes
		e.Steps = listSteps(steps, t.Strimzi)
	}
	if t.Strimzi != "" {
		steps[0].Command = t.Strimzi
		e.Strimzi = steps.OneLine()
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
