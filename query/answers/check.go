package answers

import (
	"cmp"
	"math"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/wording"
)

// The exit codes.
const (
	ExitSafe   = 0
	ExitRisk   = 1
	ExitUnsure = 2
)

// Check is the result of the check command: verdicts, pairs that retention puts at risk, soonest first, and topic findings.
type Check struct {
	Exit          int     `json:"exit"`
	At            When    `json:"at"`
	WithinSeconds float64 `json:"within_seconds"`
	// CriticalCounts is set if no horizon was given. A critical verdict then counts as a risk, whatever its time left.
	CriticalCounts bool `json:"critical_counts,omitempty"`
	// Verdicts are those with an alert or a loss within the horizon, most urgent first.
	Verdicts []Verdict `json:"verdicts"`
	Risks    []Risk    `json:"risks"`
	Findings []Finding `json:"findings"`
	Raises   []Raise   `json:"raises,omitzero"` // only a running exporter knows them
	Unsure   []Unsure  `json:"unsure"`
	Problems []string  `json:"problems"`         // what the last poll could not read
	Groups   int       `json:"groups,omitempty"` // how many were checked
	// ExpiredLosses and LossesIncomplete come only from a running exporter, and do not change the exit code.
	ExpiredLosses    []ExpiredLoss `json:"expired_losses,omitempty"`
	LossesIncomplete bool          `json:"losses_incomplete,omitempty"`
	// GroupsWithoutOffsets counts the groups that have unread records, and whose offsets went so long ago that they have no verdict.
	// It comes only from a running exporter, and does not change the exit code.
	GroupsWithoutOffsets int `json:"groups_without_offsets,omitempty"`
	// NeedsLogin is set if Kafka's tools need a login option. The text adds it to each command, and the JSON does not.
	NeedsLogin wording.Login `json:"needs_login,omitempty"`
}

// Risk is a pair that has lost records or is predicted to.
type Risk struct {
	Group     string `json:"consumergroup"`
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	State     string `json:"state"` // lost, at_risk, or at_risk_if_stopped if the consumption rate is unknown
	Rule      string `json:"rule"`  // time or size; empty if already lost
	Deadline  When   `json:"deadline"`
	Floor     When   `json:"floor"` // lower bound on the loss time if the group stops now
	Records   Number `json:"records"`
	Bytes     Number `json:"bytes"`
	Lost      int64  `json:"lost_records"`
	// Backfill counts the offsets of the pair's recorded losses that are gone. Unlike Lost, it includes those that were skipped first.
	Backfill int64 `json:"backfill_records,omitempty"`
	// BackfillInDoubt counts those of them that the group may have read after all.
	BackfillInDoubt int64  `json:"backfill_records_in_doubt,omitempty"`
	Status          string `json:"status"`            // see forecast.Status
	Nominal         bool   `json:"nominal,omitempty"` // Deadline is a nominal estimate; see logs.Nominal
	AtMost          bool   `json:"at_most,omitempty"` // AtMost is as in Verdict.
	// Original is set during an extension by protect. The times are then those of the original retention.
	Original bool `json:"original_retention,omitempty"`
	// Note explains a status other than active or stopped. Command deletes the offsets, if the note's condition holds.
	Note    string `json:"note,omitempty"`
	Command string `json:"command,omitempty"`
	Preview string `json:"preview_command,omitempty"` // read-only; run it before Command, which has no dry run
}

// The values of Risk.State.
const (
	stateLost            = "lost"
	stateAtRisk          = "at_risk"
	stateAtRiskIfStopped = "at_risk_if_stopped"
)

// Unsure is a pair or group whose forecast is unknown, or for which a loss cannot be ruled out.
type Unsure struct {
	Group     string `json:"consumergroup"`
	Topic     string `json:"topic,omitempty"`
	Partition Number `json:"partition"`
	Reason    string `json:"reason"`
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

func riskOf(r advice.Risk) Risk {
	note := advice.NoteOn(r.Pair)
	out := Risk{
		Group: r.Key.Group, Topic: r.Key.Topic, Partition: r.Key.Partition, State: stateAtRisk,
		Deadline: at(r.Deadline), Floor: When{r.IfStopped.Floor}, Records: number(advice.Unread(r.Pair)), Bytes: number(r.Backlog.Bytes), Lost: r.Losses.Lost,
		Status: r.Status.String(), Note: note.Text, Command: note.Command, Preview: note.Preview,
		Nominal: r.Log.Basis.Has(logs.Nominal), AtMost: r.MayLoseSooner(),
	}
	if note.Command != "" {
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
