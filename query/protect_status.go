package query

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// ProtectStatus is the result of protect status.
type ProtectStatus struct {
	Exit   int  `json:"exit"`
	DryRun bool `json:"dry_run"`
	// StateError is why the state topic cannot be read. The extensions are then unknown.
	StateError  string      `json:"state_error,omitempty"`
	NamedTopics int         `json:"named_topics"`
	Extensions  []Extension `json:"extensions"`
	// Notes are about topics that are not extended.
	Notes    []Note     `json:"notes"`
	Problems []Problem  `json:"problems"`
	Coverage []Coverage `json:"coverage"`

	login  wording.Login
	detail bool
}

// InDetail returns a status whose Table lists every topic.
func (o ProtectStatus) InDetail() ProtectStatus {
	o.detail = true
	return o
}

// WithLogin returns a status whose Table has commands that log in as login says. Its JSON stays the same.
func (o ProtectStatus) WithLogin(login wording.Login) ProtectStatus {
	o.login = login
	return o
}

// Coverage is a [protect.Coverage].
type Coverage struct {
	Rule    int    `json:"rule"`
	Group   string `json:"consumergroup"`
	Topic   string `json:"topic"`
	Covered bool   `json:"covered"`
	Detail  string `json:"detail"`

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
	Topic      string         `json:"topic"`
	Groups     []string       `json:"consumergroups"`
	Limits     []Limit        `json:"limits"`
	ExtraBytes answers.Number `json:"extra_bytes"`
	Start      answers.When   `json:"start"`
	End        answers.When   `json:"end"`
	Note       string         `json:"note,omitempty"`

	ownNote string // Note without the problems
}

// Limit is a raised retention.ms or retention.bytes.
type Limit struct {
	Key       topicconfig.Key `json:"key"`
	Value     int64           `json:"value"`
	Original  int64           `json:"original"`
	Inherited bool            `json:"original_inherited"`
}

// Note says why a topic is not raised, or what a dry run would do.
type Note struct {
	Topic string `json:"topic"`
	Note  string `json:"note"`

	ownNote string // Note without the problems
}

// Problem is a [protect.Problem].
type Problem struct {
	Topic    string                `json:"topic"`
	Group    string                `json:"consumergroup"`
	Reason   protect.ProblemReason `json:"reason"`
	Severity string                `json:"severity"`
	Message  string                `json:"message"`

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
		steps := wording.StepsOf(p.Command, p.Notes)
		o.Problems = append(o.Problems, Problem{p.Topic, p.Group, p.Reason, severity, p.Message + steps.MessageSuffix(), p.Message, steps})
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
