package query

import (
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// ProtectStatus is the result of protect status.
type ProtectStatus struct {
	// Exit is the exit code of `protect status`: 0 if everything is protected and there is no extension or problem, and otherwise 1.
	// It is 2 while the state topic has not been read.
	Exit int `json:"exit"`
	// DryRun is true if the policy is a dry run.
	DryRun bool `json:"dry_run"`
	// StateError says why the state topic cannot be used. The extensions may then be unknown.
	StateError string `json:"state_error,omitempty"`
	// NamedTopics counts the watched topics that the policy names.
	NamedTopics int `json:"named_topics"`
	// Extensions lists the topics whose retention `protect` has raised.
	Extensions []Extension `json:"extensions"`
	// Notes lists topics that are not extended.
	Notes []Note `json:"notes"`
	// Problems lists what raises an alert.
	Problems []Problem `json:"problems"`
	// Coverage has an entry for each rule, and for each group and topic that a rule names literally.
	Coverage []Coverage `json:"coverage"`

	login  shell.Login
	detail bool
}

// InDetail returns a status whose Table lists every topic.
func (o ProtectStatus) InDetail() ProtectStatus {
	o.detail = true
	return o
}

// WithLogin returns a status whose Table has commands that log in as login says. Its JSON stays the same.
func (o ProtectStatus) WithLogin(login shell.Login) ProtectStatus {
	o.login = login
	return o
}

// Coverage is a [protect.Coverage].
type Coverage struct {
	Rule    int    `json:"rule"`          // Rule is the rule's number in the policy, from 1.
	Group   string `json:"consumergroup"` // Group is the group that the entry is about, or empty.
	Topic   string `json:"topic"`         // Topic is the topic that the entry is about, or empty.
	Covered bool   `json:"covered"`       // Covered is true if `protect` would prevent a loss.
	Detail  string `json:"detail"`        // Detail says in sentences what is covered, or why it is not.

	parts protect.CoverageDetail
}

func (o ProtectStatus) uncovered() (lines int) {
	for _, c := range o.Coverage {
		if !c.Covered {
			lines++
		}
	}
	return lines
}

// Extension is a topic whose retention is raised.
type Extension struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Groups lists the groups for which the retention was raised.
	Groups []string `json:"consumergroups"`
	// Limits lists the raised limits.
	Limits []Limit `json:"limits"`
	// ExtraBytes estimates what all replicas hold beyond what the original retention would keep.
	ExtraBytes answers.Number `json:"extra_bytes"`
	// Start is when the extension began.
	Start answers.When `json:"start"`
	// End is when the extension reaches max_duration, and the original retention is restored at the latest.
	End answers.When `json:"end"`
	// Note says why the topic is not restored yet, and names its problems.
	Note string `json:"note,omitempty"`

	ownNote string // Note without the problems
}

// Limit is a raised retention.ms or retention.bytes.
type Limit struct {
	Key       topicconfig.Key `json:"key"`                // Key is the name of the topic config.
	Value     int64           `json:"value"`              // Value is the raised value.
	Original  int64           `json:"original"`           // Original is the value before the extension.
	Inherited bool            `json:"original_inherited"` // Inherited is true if the original value is the brokers' default.
}

// Note says why a topic is not raised, or what a dry run would do.
type Note struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Note says why the topic is not extended, or what `protect` would do if it were not a dry run.
	Note string `json:"note"`

	ownNote string // Note without the problems
}

// Problem is a [protect.Problem].
type Problem struct {
	Topic    string                `json:"topic"`         // Topic is the topic's name, or empty for a problem with the state topic.
	Group    string                `json:"consumergroup"` // Group is a group that the problem puts at risk, or empty.
	Reason   protect.ProblemReason `json:"reason"`        // Reason is the kind of the problem.
	Severity string                `json:"severity"`      // Severity is `critical` if the problem should page.
	Message  string                `json:"message"`       // Message gives the cause and the cure in sentences.

	ownMessage string // Message without the steps
	steps      wording.Steps
}

// NewProtectStatus converts the result of [protect.Controller.Inspect].
func NewProtectStatus(s *protect.Status) ProtectStatus {
	o := ProtectStatus{DryRun: s.DryRun, StateError: s.StateErr, NamedTopics: s.Named, Extensions: []Extension{}, Notes: []Note{}, Problems: []Problem{}, Coverage: []Coverage{}}
	for _, c := range s.Coverage {
		o.Coverage = append(o.Coverage, Coverage{c.Rule, c.Group, c.Topic, c.Covered, c.Detail.String(), c.Detail})
	}
	for _, t := range s.Topics {
		if t.Extended {
			o.Extensions = append(o.Extensions, newExtension(t, t.NoteWith(s.Problems)))
		} else {
			o.Notes = append(o.Notes, Note{t.Topic, t.NoteWith(s.Problems), t.Note})
		}
	}
	for _, p := range s.Problems {
		severity := "warning"
		if p.Critical {
			severity = "critical"
		}
		steps := p.Restore.Steps()
		o.Problems = append(o.Problems, Problem{p.Topic, p.Group, p.Reason, severity, p.Message + steps.MessageSuffix(shell.NoLogin), p.Message, steps})
	}
	switch {
	case !s.StateKnown:
		o.Exit = answers.ExitUnsure
	case len(o.Extensions)+len(o.Problems)+o.uncovered() > 0:
		o.Exit = answers.ExitRisk
	}
	return o
}

func newExtension(t protect.TopicStatus, note string) Extension {
	extra, known := t.ExtraBytes.Get()
	e := Extension{
		Topic: t.Topic, Groups: append([]string{}, t.Groups...), Limits: []Limit{}, Note: note, ownNote: t.Note,
		ExtraBytes: answers.Number{Maybe: model.MaybeOf(int64(extra), known)},
		Start:      answers.When{Maybe: model.Known(t.Start)}, End: answers.When{Maybe: model.Known(t.End)},
	}
	for _, l := range t.Limits {
		e.Limits = append(e.Limits, Limit{l.Key, l.Value, l.Original.Value, l.Original.Inherited()})
	}
	return e
}
