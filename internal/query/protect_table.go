package query

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/verdict/wording"
	"kafka-retention-exporter/internal/human"
)

const groupsShown = 3

// Table writes the overview for people.
func (o ProtectStatus) Table(w io.Writer) error {
	sections := slices.DeleteFunc([]string{o.coverage(), o.extensions(), o.remarks(), o.summary()}, func(s string) bool { return s == "" })
	_, err := io.WriteString(w, strings.Join(sections, "\n"))
	return err
}

func (o ProtectStatus) coverage() string {
	var out strings.Builder
	for _, c := range o.Coverage {
		answer := "covered"
		if !c.Covered {
			answer = "NOT COVERED"
		}
		fmt.Fprintf(&out, "%s: %s. %s\n", protect.Coverage(c).Subject(), answer, c.Detail)
	}
	return out.String()
}

func (o ProtectStatus) extensions() string {
	if len(o.Extensions) == 0 {
		return ""
	}
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "TOPIC\tLIMITS\tORIGINAL\tEXTRA\tENDS\tGROUPS")
	for _, e := range o.Extensions {
		var limits, originals []string
		for _, l := range e.Limits {
			original := l.Key.Format(l.Original)
			if l.Inherited {
				original += " (inherited)"
			}
			limits, originals = append(limits, string(l.Key)+" "+l.Key.Format(l.Value)), append(originals, original)
		}
		extra := "unknown"
		if n, known := e.ExtraBytes.Get(); known {
			extra = human.Bytes(n)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", human.Escape(e.Topic), strings.Join(limits, ", "), strings.Join(originals, ", "),
			extra, wording.Timestamp(e.End.Or(0)), human.Escape(human.List(e.Groups, groupsShown)))
	}
	_ = table.Flush() // a Builder does not fail
	return out.String()
}

// remarks lists the problems, and then what the notes add to them.
func (o ProtectStatus) remarks() string {
	var out strings.Builder
	for _, p := range o.Problems {
		subject := p.Topic
		switch {
		case p.Topic == "" && o.StateError != "": // the summary has it
			continue
		case p.Topic == "":
			subject = "state topic"
		case p.Group != "":
			subject += ", group " + p.Group
		}
		lines := []string{p.Message}
		if p.Reason == protect.OffsetsExpired { // Its message may end with numbered steps.
			lines = strings.Split(p.Message, "\n")
		}
		fmt.Fprintln(&out, human.Escape(p.Severity+": "+subject+": "+lines[0]))
		for _, step := range lines[1:] {
			fmt.Fprintln(&out, "  "+human.Escape(step))
		}
	}
	note := func(topic, text string) {
		if text != "" {
			fmt.Fprintln(&out, human.Escape(topic+": "+text))
		}
	}
	for _, e := range o.Extensions {
		note(e.Topic, e.ownNote)
	}
	for _, n := range o.Notes {
		note(n.Topic, n.ownNote)
	}
	return out.String()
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
