package verdict

// Other modules can reach these methods through released types, so they keep the results of release 0.6.0. The exporter
// uses the package wording instead.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// Words returns the name of the cause.
//
// Deprecated: Use the label value.
func (c Cause) Words() string { return strings.ReplaceAll(string(c), "_", " ") }

// Words returns the name of the risk.
//
// Deprecated: Use the label value.
func (r Risk) Words() string { return strings.ReplaceAll(string(r), "_", " ") }

// Caption returns the words that follow the time left until a deadline.
//
// Deprecated: Use the message from answers.NewVerdict.
func (r Risk) Caption(deadline, now model.Instant) string {
	events := map[Risk]string{
		Losing:        "retention deletes more unread records",
		Skipped:       "retention deletes the records that it skipped",
		OffsetsExpire: "its committed offsets expire",
		Tombstones:    "compaction may remove unread tombstones",
	}
	event := cmp.Or(events[r], "retention deletes unread records")
	if deadline.Sub(now) < 1000 {
		return "at any moment, " + event
	}
	return "until " + event
}

// Words says whether a group must read a topic, and why. It returns "" if nothing is configured.
//
// Deprecated: Use Required, Exempt and Source.
func (q Requirement) Words() string {
	return map[Requirement]string{
		RequiredByOverrides: "Required by the overrides file.",
		ExemptByOverrides:   "Not required, says the overrides file.",
		RequiredByPolicy:    "Required by the policy of protect.",
		ExemptByName:        "Not required: it has the throw-away name of a Kafka tool, and no members.",
	}[q]
}

// Message returns the text as one string, with the commands last if they fit into 1,000 bytes.
//
// Deprecated: Use the message from answers.NewVerdict.
func (t *Text) Message() string {
	parts := slices.DeleteFunc([]string{t.Why, t.What, t.Advice}, func(part string) bool { return part == "" })
	prose, steps := strings.Join(parts, " "), t.Steps()
	switch whole := prose + steps.MessageSuffix(); {
	case len(whole) <= 1000:
		return whole
	case len(steps) > 1:
		return prose + " The steps are on its status page."
	}
	return prose + " The command is on its status page."
}

// Steps returns each line of Command with the same line of Notes.
//
// Deprecated: Use the steps from answers.NewVerdict.
func (t *Text) Steps() (steps Steps) {
	notes := t.Notes
	for line := range strings.Lines(t.Command) {
		step := Step{Command: strings.TrimSuffix(line, "\n")}
		step.Note, notes, _ = strings.Cut(notes, "\n")
		steps = append(steps, step)
	}
	return steps
}

// Step is one shell command, and the sentences that explain it.
type Step struct{ Command, Note string }

// Steps is the result of the deprecated [Text.Steps].
type Steps []Step

// Commands returns the commands, one on each line.
func (s Steps) Commands() string { return s.join(func(step Step) string { return step.Command }) }

// Notes returns the notes, one on each line.
func (s Steps) Notes() string { return s.join(func(step Step) string { return step.Note }) }

// OneLine returns a single shell command that stops at the first step that fails.
func (s Steps) OneLine() string { return strings.ReplaceAll(s.Commands(), "\n", " && ") }

// MessageSuffix returns the steps as the end of a message.
func (s Steps) MessageSuffix() (suffix string) {
	for i, step := range s {
		if len(s) > 1 {
			suffix += fmt.Sprintf("\n%d.", i+1)
		}
		suffix += strings.TrimSuffix(" "+step.Command+" # "+step.Note, " # ")
	}
	return suffix
}

func (s Steps) join(field func(Step) string) string {
	var lines []string
	for _, step := range s {
		lines = append(lines, field(step))
	}
	return strings.Join(lines, "\n")
}
