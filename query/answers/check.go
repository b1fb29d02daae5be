package answers

import (
	"cmp"
	"math"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
)

// The exit codes.
const (
	ExitSafe   = 0
	ExitRisk   = 1
	ExitUnsure = 2
)

// Check is the result of the check command: verdicts, pairs that retention puts at risk, soonest first, and topic findings.
type Check struct {
	// Exit is the command's exit code: 0 if all is safe, 1 if a group is at risk, and 2 if that is unknown. It is also 2 if the given
	// owner has no groups, or a filter matches nothing.
	Exit int `json:"exit"`
	// At is when the forecasts were made, or null if there are none.
	At When `json:"at"`
	// WithinSeconds is how soon a loss must be to count as a risk.
	WithinSeconds float64 `json:"within_seconds"`
	// CriticalCounts is true if `within` was not given. A critical verdict then counts as a risk, whatever its time left.
	CriticalCounts bool `json:"critical_counts,omitempty"`
	// Verdicts has the verdicts with an alert or with a loss within `within_seconds`, the most urgent first.
	Verdicts []Verdict `json:"verdicts"`
	// Risks lists the pairs that have lost records or will within `within_seconds`, the soonest first.
	Risks []Risk `json:"risks"`
	// Findings lists the topic configs that behave unexpectedly.
	Findings []Finding `json:"findings"`
	// Raises lists the topics with a raised retention. Only a running exporter knows them.
	Raises []Raise `json:"raises,omitzero"`
	// Unsure lists the pairs and groups for which a loss cannot be ruled out.
	Unsure []Unsure `json:"unsure"`
	// Problems says what the last poll could not read.
	Problems []string `json:"problems"`
	// Groups counts the groups that were checked.
	Groups int `json:"groups,omitempty"`
	// NamedTopics has the values of the filter `topic`.
	NamedTopics []string `json:"named_topics,omitempty"`
	// ExpiredLosses lists what was deleted unread for groups that have not returned since their offsets expired. It comes only from a
	// running exporter, and does not change the exit code.
	ExpiredLosses []ExpiredLoss `json:"expired_losses,omitempty"`
	// LossesIncomplete is true if the exporter has dropped some loss records. It does not change the exit code.
	LossesIncomplete bool `json:"losses_incomplete,omitempty"`
	// GroupsWithoutOffsets counts the groups that have unread records, and whose offsets went so long ago that they have no verdict.
	// It comes only from a running exporter. Such a group is also in `risks` if its first loss is within `within_seconds`.
	GroupsWithoutOffsets int `json:"groups_without_offsets,omitempty"`
	// NeedsLogin is true if the exporter uses TLS or SASL. The commands then need a login option, which they have only with
	// `login=true`.
	NeedsLogin shell.Login `json:"needs_login,omitempty"`
}

// Risk is a pair that has lost records or is predicted to.
type Risk struct {
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Partition is the partition's number.
	Partition int32 `json:"partition"`
	// State says whether the loss has happened. It is `at_risk_if_stopped` if the consumption rate is unknown.
	State string `json:"state"`
	// Rule is the limit that deletes first, or empty if none is known.
	Rule string `json:"rule"`
	// Deadline is the time of the loss.
	Deadline When `json:"deadline"`
	// Floor is the lower bound on the loss time if the group stops now.
	Floor When `json:"floor"`
	// Records counts the unread offsets.
	Records Number `json:"records"`
	// Bytes is the size of the unread records.
	Bytes Number `json:"bytes"`
	// Lost counts the offsets that were deleted before the group read them.
	Lost int64 `json:"lost_records"`
	// Backfill counts the offsets to backfill in the pair's loss records. Unlike `lost_records`, it includes those that were skipped
	// first.
	Backfill int64 `json:"backfill_records,omitempty"`
	// BackfillInDoubt counts the offsets to backfill that the group may have read after all.
	BackfillInDoubt int64 `json:"backfill_records_in_doubt,omitempty"`
	// Status says whether the group is expected to read the partition. An `active` or `stopped` group is.
	Status string `json:"status"`
	// Nominal is true if the broker's retention code is not Apache Kafka's. `deadline` is then when a record exceeds a limit, and the
	// broker may keep it longer.
	Nominal bool `json:"nominal,omitempty"`
	// AtMost is true if records may be lost before `deadline`, because the size of the log is unknown.
	AtMost bool `json:"at_most,omitempty"`
	// Original is true during an extension by `protect`. The times are then those of the original retention.
	Original bool `json:"original_retention,omitempty"`
	// Note explains a status other than `active` or `stopped`.
	Note string `json:"note,omitempty"`
	// Command deletes the group's offsets. Run it only if the condition in `note` holds.
	Command string `json:"command,omitempty"`
	// Preview changes nothing. Run it before `command`, which has no dry run.
	Preview string `json:"preview_command,omitempty"`
}

// The values of Risk.State.
const (
	stateLost            = "lost"
	stateAtRisk          = "at_risk"
	stateAtRiskIfStopped = "at_risk_if_stopped"
)

// Unsure is a pair or group whose forecast is unknown, or for which a loss cannot be ruled out.
type Unsure struct {
	Group     string `json:"consumergroup"`   // Group is the group's ID.
	Topic     string `json:"topic,omitempty"` // Topic is the topic's name. It is absent if the group's partitions are unknown.
	Partition Number `json:"partition"`       // Partition is the partition's number, or null if the group's partitions are unknown.
	Reason    string `json:"reason"`          // Reason says why a loss cannot be ruled out.
}

func (u Unsure) key() model.ReaderKey { return model.ReaderKey{Group: u.Group, Topic: u.Topic} }

func (c Check) within() model.Millis {
	return model.Saturate[model.Millis](math.Round(c.WithinSeconds * 1000))
}

func isWithin(deadline model.Maybe[model.Instant], horizon model.Instant) bool {
	return deadline.Or(model.Forever) < model.Forever && deadline.Or(0) <= horizon
}

func (c Check) risksByName() map[model.ReaderKey][]Risk {
	out := map[model.ReaderKey][]Risk{}
	for _, r := range c.Risks {
		out[r.key()] = append(out[r.key()], r)
	}
	return out
}

func (r Risk) key() model.ReaderKey { return model.ReaderKey{Group: r.Group, Topic: r.Topic} }

func riskOf(r advice.Risk, login shell.Login) Risk {
	note := advice.NoteOn(r.Pair)
	out := Risk{
		Group: r.Key.Group, Topic: r.Key.Topic, Partition: r.Key.Partition, State: stateAtRisk,
		Deadline: at(r.Deadline), Floor: When{r.IfStopped.Floor}, Records: number(advice.Unread(r.Pair)), Bytes: number(r.Backlog.Bytes), Lost: r.Losses.Lost,
		Status: r.Status.String(), Note: note.Text, Command: note.Command.For(login), Preview: note.Preview.For(login),
		Nominal: r.Log.Basis.Has(logs.Nominal), AtMost: r.MayLoseSooner(),
	}
	if !note.Command.IsEmpty() {
		out.Note += " " + note.Condition + ", review its offsets, then delete them. The deletion has no dry run."
	}
	if rule, ok := r.IfStopped.Rule.Get(); ok {
		out.Rule = rule.String()
	}
	switch {
	case r.Lost:
		out.State = stateLost
	case !r.RateKnown:
		out.State = stateAtRiskIfStopped
	}
	return out
}

func problems(s *model.Snapshot) []string {
	out := []string{}
	if s == nil {
		return out
	}
	for _, p := range s.Problems {
		out = append(out, string(p.Stage)+": "+cmp.Or(p.Detail, p.Cause))
	}
	if !s.Reached {
		out = append(out, "no broker responded")
	}
	return out
}
