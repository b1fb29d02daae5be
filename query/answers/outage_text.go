package answers

import (
	"fmt"
	"io"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// ShorteningWarning stands beside every saving.
const ShorteningWarning = "Shortening deletes data, and Kafka does not show who replays a topic or reads without commits. Ask its owners, and run whatif first."

// FitCells is a topic's row, in the table and on the status page.
type FitCells struct {
	Keeps, Lag, Survives, Needs, Disk, DiskChange string
	// WhatIf has the arguments of the whatif command that tries what the topic needs.
	WhatIf string
}

// Cells formats the topic.
func (t TopicFit) Cells() FitCells {
	c := FitCells{Keeps: t.KeepsMs.duration(), Lag: t.lag(), Survives: t.SurvivesMs.duration(), Needs: t.Fit, Disk: t.Disk.bytes()}
	if t.Rule != "" {
		c.Keeps += " by " + t.Rule
	}
	switch {
	case len(t.Readers) == 0:
		c.Survives = "-"
	case t.SurvivesMs.Or(0) > 0 && model.Millis(t.WatchedMs) < readers.WatchForHabits:
		c.Survives = "at most " + c.Survives
	}
	limits := t.namedLimits()
	if len(limits) == 0 {
		return c
	}
	c.WhatIf = "--topic=" + human.ShellWord(t.Topic) + " --set=" + strings.Join(t.Needs, ",")
	c.Needs, c.DiskChange = "raise to "+strings.Join(limits, ", "), "+"+t.DiskChange.bytes()
	if t.Fit == advice.CanShorten.String() {
		c.Needs, c.DiskChange = "only "+limits[0], "-"+human.Bytes(-t.DiskChange.Or(0))
	}
	return c
}

func (t TopicFit) namedLimits() (texts []string) {
	for _, k := range topicconfig.Keys() {
		switch value, named := t.Limits[string(k)]; {
		case named && k == topicconfig.RetentionBytes && model.Millis(t.WatchedMs) < readers.WatchForTraffic:
			texts = append(texts, "at least "+k.Format(value))
		case named:
			texts = append(texts, k.Format(value))
		}
	}
	return texts
}

func (t TopicFit) lag() string {
	switch {
	case t.LargestLagMs > t.UsualLagMs:
		return human.Duration(model.Millis(t.LargestLagMs)) + " (one time)"
	case t.UsualLagMs > 0:
		return human.Duration(model.Millis(t.UsualLagMs))
	case len(t.Readers) > 0:
		return "none seen"
	}
	return "-"
}

// Summary writes one row for each topic, and the whatif commands for the largest savings.
func (p OutagePlan) Summary(w io.Writer, _ model.Instant) error {
	out := newPrinter(w)
	p.writeRows(out)
	p.writeNotes(out, maxNames)
	return out.finish(p.Verdict())
}

// Table also names each topic's readers and exact limits, and shortens no list.
func (p OutagePlan) Table(w io.Writer) error {
	out := newPrinter(w)
	p.writeRows(out)
	for _, t := range p.Topics {
		if len(t.Readers) > 0 {
			out.linef("%s is read by %s.", t.Topic, strings.Join(t.Readers, ", "))
		}
		if t.LargestLagBy != "" {
			out.linef("  %s was %d ms behind at %s.", t.LargestLagBy, t.LargestLagMs, t.LargestLagAt)
		}
		out.lines("  It needs ", t.Needs)
	}
	out.section()
	p.writeNotes(out, len(p.Topics))
	return out.finish(p.Verdict())
}

func (p OutagePlan) writeRows(out *printer) {
	var rows [][]string
	for _, t := range p.Topics {
		c := t.Cells()
		rows = append(rows, []string{t.Topic, c.Keeps, human.Int(len(t.Readers)), c.Lag, c.Survives, c.Needs, strings.TrimSpace(c.Disk + " " + c.DiskChange)})
	}
	out.table([]string{"TOPIC", "KEEPS", "READERS", "LARGEST LAG", "SURVIVES", "NEEDS", "DISK"}, rows)
	out.section()
}

// writeNotes names up to limit topics in each list.
func (p OutagePlan) writeNotes(out *printer, limit int) {
	var commands []string
	for _, t := range p.Topics {
		if t.Fit == advice.CanShorten.String() && len(commands) < limit {
			commands = append(commands, t.Cells().WhatIf)
		}
	}
	if len(commands) > 0 {
		out.linef(ShorteningWarning)
		out.lines(`  kafka-retention-exporter whatif --from="$EXPORTER" `, commands)
		out.section()
	}
	for _, alike := range groupBy(p.Topics, func(t TopicFit) string { return t.Reason }) {
		names := human.List(distinct(alike, func(t TopicFit) string { return t.Topic }), limit)
		if first := alike[0]; first.Fit == advice.FitUnknown.String() {
			out.linef("cannot tell for %s: %s", names, first.Reason)
		} else if first.Reason != "" {
			out.linef("do not shorten %s: %s", names, first.Reason)
		}
	}
	out.lines("cannot tell: ", foldMessages(p.Unsure))
	out.lines("note: ", p.Notes)
}

// Verdict returns the totals as sentences.
func (p OutagePlan) Verdict() string {
	var more, less total
	for i := range p.Topics {
		switch t := &p.Topics[i]; t.Fit {
		case advice.TooShort.String():
			more.add(t.DiskChange.Get())
		case advice.CanShorten.String():
			less.add(-t.DiskChange.Or(0), true)
		}
	}
	outage := "an outage of " + human.Duration(model.Millis(p.OutageMs))
	text := "No topic is too short for " + outage + "."
	switch {
	case p.Exit == ExitRisk && p.count(advice.TooShort) == 0:
		text = "Committed offsets would expire in " + outage + "."
	case p.Exit == ExitUnsure:
		text = "Cannot tell whether every topic is long enough for " + outage + "."
	case p.Exit == ExitRisk:
		text = fmt.Sprintf("Too short for %s: %s of %s. More disk needed: %s. %s",
			outage, human.Int(p.count(advice.TooShort)), human.Count(len(p.Topics), "topic"), more.bytes(), p.room())
	}
	if n := p.count(advice.CanShorten); n > 0 {
		text += fmt.Sprintf(" Shortening %s would free %s.", human.Count(n, "topic"), less.bytes())
	}
	return text
}

func (p OutagePlan) room() string {
	switch {
	case p.RaisesFit == nil:
		return "Whether the volumes hold that is unknown."
	case *p.RaisesFit:
		return "The volumes hold that."
	}
	return "A volume would fill up."
}
