package query

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict/wording"
)

// namesShown is how many groups or topics a line names.
const namesShown = 3

// Table writes the overview for people. It gives each reason once, and folds many topics of a kind.
func (o ProtectStatus) Table(w io.Writer) error {
	sections := slices.DeleteFunc([]string{o.coverage(), o.extensions(), o.remarks(), o.summary()}, func(s string) bool { return s == "" })
	_, err := io.WriteString(w, strings.Join(sections, "\n"))
	return err
}

// foldedLine is a line of the form "heading, name, name: text".
type foldedLine struct{ heading, text string }

// foldedLines collects lines, and joins those that differ only in their names.
type foldedLines struct {
	lines []foldedLine
	names map[foldedLine][]string
}

// add adds a line. Either its heading or its name may be empty.
func (f *foldedLines) add(heading, name, text string) {
	if f.names == nil {
		f.names = map[foldedLine][]string{}
	}
	line := foldedLine{heading, text}
	if _, seen := f.names[line]; !seen {
		f.lines = append(f.lines, line)
	}
	f.names[line] = append(f.names[line], human.Escape(name))
}

func (f *foldedLines) String() string {
	var out strings.Builder
	for _, line := range f.lines {
		subjects := slices.DeleteFunc(append([]string{human.Escape(line.heading)}, f.names[line]...), func(s string) bool { return s == "" })
		fmt.Fprintf(&out, "%s: %s\n", strings.Join(subjects, ", "), line.text)
	}
	return out.String()
}

// coverage has a line for each rule. The lines of its groups and topics add only what that line does not say.
func (o ProtectStatus) coverage() string {
	var lines foldedLines
	var rule protect.CoverageDetail
	for _, c := range o.Coverage {
		name, detail := c.name(), c.parts
		if o.isInRemarks(detail.Obstacle) {
			detail.Obstacle = "See below."
		}
		isAtSamePlace := c.parts.Place == "" || c.parts.Place == rule.Place
		switch {
		case name == "":
			rule = c.parts
		case c.Covered:
			detail.Count = ""
		case isAtSamePlace && c.parts.Obstacle == rule.Obstacle:
			detail = protect.CoverageDetail{Obstacle: "See above."}
		}
		answer := "covered. "
		if !c.Covered {
			answer = "NOT COVERED. "
		}
		lines.add(fmt.Sprint("rule ", c.Rule), name, strings.TrimSpace(answer+detail.String()))
	}
	return lines.String()
}

// name returns the group or topic that the line is about, or "" if it is about the whole rule.
func (c Coverage) name() string {
	switch {
	case c.Group != "":
		return "group " + c.Group
	case c.Topic != "":
		return "topic " + c.Topic
	}
	return ""
}

// isInRemarks reports whether a problem or a note gives the same obstacle.
func (o ProtectStatus) isInRemarks(obstacle string) bool {
	isProblem := slices.ContainsFunc(o.Problems, func(p Problem) bool { return p.ownMessage == obstacle })
	isNote := slices.ContainsFunc(o.Notes, func(n Note) bool { return n.ownNote == obstacle })
	return obstacle != "" && (isProblem || isNote)
}

func (o ProtectStatus) extensions() string {
	if len(o.Extensions) == 0 {
		return ""
	}
	var rows [][]string
	for _, alike := range human.FoldUnless(o.detail, o.Extensions, Extension.kind) {
		rows = append(rows, extensionRow(alike))
	}
	var out strings.Builder
	_ = human.WriteTable(&out, []string{"TOPIC", "LIMITS", "ORIGINAL", "EXTRA", "ENDS", "GROUPS"}, rows) // a Builder does not fail
	if len(rows) < len(o.Extensions) {
		out.WriteString(useDetail + "\n")
	}
	return out.String()
}

const useDetail = "Use --detail to list every topic."

// kind returns what the extensions of one row share: their groups, which limits they raise, and whether their size is known.
func (e Extension) kind() string {
	limits := make([]Limit, len(e.Limits))
	for i, l := range e.Limits {
		limits[i] = Limit{Key: l.Key, Inherited: l.Inherited}
	}
	return fmt.Sprintf("%q %v %t", e.Groups, limits, e.ExtraBytes.IsKnown())
}

func extensionRow(alike []Extension) []string {
	first := alike[0]
	var limits, originals []string
	for i, l := range first.Limits {
		original := human.Span(alike, func(e Extension) int64 { return e.Limits[i].Original }, l.Key.Format)
		if l.Inherited {
			original += " (inherited)"
		}
		originals = append(originals, original)
		limits = append(limits, string(l.Key)+" "+human.Span(alike, func(e Extension) int64 { return e.Limits[i].Value }, l.Key.Format))
	}
	extra := "unknown"
	if first.ExtraBytes.IsKnown() {
		extra = human.Bytes(human.Sum(alike, func(e Extension) int64 { return e.ExtraBytes.Or(0) }))
	}
	topics := human.Names(alike, "topic", func(e Extension) string { return e.Topic })
	ends := human.Span(alike, func(e Extension) model.Instant { return e.End.Or(0) }, wording.Timestamp)
	return []string{topics, strings.Join(limits, ", "), strings.Join(originals, ", "), extra, ends, human.List(first.Groups, namesShown)}
}

// remarks lists the problems, and then what the notes add to them.
func (o ProtectStatus) remarks() string {
	var lines foldedLines
	isInSummary := func(p Problem) bool { return p.Topic == "" && o.StateError != "" }
	kindOf := func(p Problem) [3]string { return [...]string{p.Severity, string(p.Reason), p.Group} }
	for _, alike := range human.FoldUnless(o.detail, slices.DeleteFunc(slices.Clone(o.Problems), isInSummary), kindOf) {
		p := alike[0]
		group, message := "", p.indentedMessage(o.login)
		if p.Topic != "" && p.Group != "" {
			group = "group " + p.Group
		}
		if others := len(alike) - 1; others > 0 {
			message += "\n  The same problem is on " + human.Count(others, "more topic") + ". " + useDetail
		}
		lines.add(p.Severity+": "+cmp.Or(p.Topic, "state topic"), group, message)
	}
	var notes []Note
	for _, e := range o.Extensions {
		notes = append(notes, Note{Topic: e.Topic, ownNote: e.ownNote})
	}
	notes = slices.DeleteFunc(append(notes, o.Notes...), func(n Note) bool { return n.ownNote == "" })
	for _, same := range human.FoldUnless(o.detail, notes, func(n Note) string { return n.ownNote }) {
		lines.add("", human.Names(same, "topic", func(n Note) string { return n.Topic }), human.Escape(same[0].ownNote))
	}
	return lines.String()
}

// indentedMessage returns the escaped message, and its steps on lines of their own.
func (p Problem) indentedMessage(login shell.Login) string {
	return human.Escape(p.ownMessage) + strings.ReplaceAll(p.steps.MessageSuffix(login), "\n", "\n  ")
}

func (o ProtectStatus) summary() string {
	text := "The policy names " + human.Count(o.NamedTopics, "topic")
	if o.DryRun {
		text += " and is a dry run"
	}
	if o.StateError != "" {
		return text + ". Extensions are unknown, because the state topic cannot be read: " + o.StateError + "\n"
	}
	text += ". " + human.Count(len(o.Extensions), "extension") + ", " + human.Count(len(o.Problems), "problem") + "."
	if o.uncovered() > 0 {
		text += " Not all that it names is covered."
	}
	return text + "\n"
}
