package answers

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/capacity"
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
	c := fitCells([]TopicFit{t})
	if len(t.Limits) > 0 {
		c.WhatIf = "--topic=" + human.ShellWord(t.Topic) + " --set=" + strings.Join(t.Needs, ",")
	}
	return c
}

// fitCells formats some topics of one kind. It leaves WhatIf empty.
func fitCells(topics []TopicFit) FitCells {
	first := topics[0]
	c := FitCells{
		Keeps:    timeSpan(topics, func(t TopicFit) Number { return t.KeepsMs }),
		Survives: timeSpan(topics, func(t TopicFit) Number { return t.SurvivesMs }),
		Disk:     totalOf(topics, func(t TopicFit) total { return t.Disk.total() }).bytes(),
		Lag:      largestLag(topics), Needs: spaced(first.Fit),
	}
	if first.Rule != "" {
		c.Keeps += " by " + first.Rule
	}
	maySurviveLess := func(t TopicFit) bool {
		return t.SurvivesMs.Or(0) > 0 && model.Millis(t.WatchedMs) < readers.WatchForHabits
	}
	switch {
	case len(first.Readers) == 0:
		c.Survives = "-"
	case slices.ContainsFunc(topics, maySurviveLess):
		c.Survives = "at most " + c.Survives
	}
	if first.LimitedBy == capacity.ByOffsetsExpiry && first.SurvivesMs.IsKnown() {
		c.Survives += " by offsets"
	}
	limits := namedLimits(topics)
	if len(limits) == 0 {
		return c
	}
	change := totalOf(topics, func(t TopicFit) total { return t.DiskChange.total() })
	c.Needs, c.DiskChange = "raise to "+strings.Join(limits, ", "), "+"+change.bytes()
	if first.Fit == capacity.CanShorten.String() {
		c.Needs, c.DiskChange = "only "+limits[0], "-"+human.Bytes(-change.sum)
	}
	return c
}

// timeSpan returns the range of a time that is known for all topics or for none.
func timeSpan(topics []TopicFit, timeOf func(TopicFit) Number) string {
	if first := timeOf(topics[0]); first.Or(-1) < 0 {
		return first.duration()
	}
	return human.Span(topics, func(t TopicFit) model.Millis { return model.Millis(timeOf(t).Or(0)) }, human.Duration)
}

func namedLimits(topics []TopicFit) (texts []string) {
	mayMissPeaks := func(t TopicFit) bool { return model.Millis(t.WatchedMs) < readers.WatchForTraffic }
	for _, k := range topicconfig.Keys() {
		if _, named := topics[0].Limits[string(k)]; !named {
			continue
		}
		text := human.Span(topics, func(t TopicFit) int64 { return t.Limits[string(k)] }, k.Format)
		if k == topicconfig.RetentionBytes && slices.ContainsFunc(topics, mayMissPeaks) {
			text = "at least " + text
		}
		texts = append(texts, text)
	}
	return texts
}

// largestLag returns the lag of the topic on which it is largest.
func largestLag(topics []TopicFit) string {
	largest := slices.MaxFunc(topics, func(a, b TopicFit) int {
		return cmp.Compare(a.LargestLagMs, b.LargestLagMs)
	}).lag()
	if slices.ContainsFunc(topics, func(t TopicFit) bool { return t.lag() != largest }) {
		return "up to " + largest
	}
	return largest
}

func (t TopicFit) lag() string {
	switch {
	case t.RecordAgeMs > 0:
		return human.Duration(model.Millis(t.LargestLagMs)) + " (records " + human.Duration(model.Millis(t.RecordAgeMs)) + " old)"
	case t.LargestLagMs > t.UsualLagMs:
		return human.Duration(model.Millis(t.LargestLagMs)) + " (one time)"
	case t.LargestLagMs > 0:
		return human.Duration(model.Millis(t.LargestLagMs))
	case t.readerCount() > 0:
		return "none seen"
	}
	return "-"
}

func (t TopicFit) readerCount() int { return len(t.Readers) + len(t.MayRead) }

// fitKind is what the topics of one row share.
type fitKind struct {
	fit, rule                        string
	neededAge                        int64
	needsSize, hasReaders, byOffsets bool
	// keeps and survives have the word that stands in place of such a time.
	keeps, survives string
}

func (t TopicFit) kind() fitKind {
	word := func(time Number) string {
		if time.Or(-1) >= 0 {
			return ""
		}
		return time.duration()
	}
	_, needsSize := t.Limits[string(topicconfig.RetentionBytes)]
	byOffsets := t.LimitedBy == capacity.ByOffsetsExpiry
	return fitKind{t.Fit, t.Rule, t.Limits[string(topicconfig.RetentionMs)], needsSize, len(t.Readers) > 0, byOffsets, word(t.KeepsMs), word(t.SurvivesMs)}
}

// Summary writes the totals, a row for each topic or for many of a kind, and the whatif commands for the largest savings.
func (p OutagePlan) Summary(w io.Writer, _ model.Instant) error {
	out, rows := newPrinter(w), human.Fold(p.Topics, TopicFit.kind)
	p.writeRows(out, rows)
	p.writeShortenings(out, maxNames)
	reasons := human.Fold(p.byReason(), func(same []TopicFit) [2]string { return [...]string{same[0].Fit, kindOfMessage(same[0].Reason)} })
	p.writeNotes(out, reasons, maxNames)
	if isFolded(rows) || isFolded(reasons) {
		return out.finish(p.Verdict() + " " + useDetail)
	}
	return out.finish(p.Verdict())
}

// Table also names each topic's readers and exact limits, and shortens no list.
func (p OutagePlan) Table(w io.Writer) error {
	out := newPrinter(w)
	p.writeRows(out, human.Unfolded(p.Topics))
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
	p.writeShortenings(out, len(p.Topics))
	p.writeNotes(out, human.Unfolded(p.byReason()), len(p.Topics))
	return out.finish(p.Verdict())
}

// Totals says how many topics have each fit.
func (p OutagePlan) Totals() string {
	byFit := groupBy(p.Topics, func(t TopicFit) string { return t.Fit })
	counts := convert(byFit, func(same []TopicFit) string { return human.Int(len(same)) + " " + spaced(same[0].Fit) })
	return human.Count(len(p.Topics), "topic") + ": " + strings.Join(counts, ", ") + "."
}

// writeRows writes how many topics have each fit, and then the table.
func (p OutagePlan) writeRows(out *printer, rows [][]TopicFit) {
	if len(p.Topics) > 1 {
		out.linef("%s", p.Totals())
		out.section()
	}
	out.table([]string{"TOPIC", "KEEPS", "READERS", "LARGEST LAG", "SURVIVES", "NEEDS", "DISK"}, convert(rows, func(topics []TopicFit) []string {
		c := fitCells(topics)
		readers := human.Span(topics, TopicFit.readerCount, human.Int)
		return []string{human.Names(topics, "topic", TopicFit.name), c.Keeps, readers, c.Lag, c.Survives, c.Needs, strings.TrimSpace(c.Disk + " " + c.DiskChange)}
	}))
	out.section()
}

func (t TopicFit) name() string { return t.Topic }

// writeShortenings writes the whatif commands for up to limit topics.
func (p OutagePlan) writeShortenings(out *printer, limit int) {
	var commands []string
	for _, t := range p.Topics {
		if t.Fit == capacity.CanShorten.String() && len(commands) < limit {
			commands = append(commands, t.Cells().WhatIf)
		}
	}
	if len(commands) > 0 {
		out.linef(ShorteningWarning)
		out.lines(`  kafka-retention-exporter whatif --from="$EXPORTER" `, commands)
		out.section()
	}
}

// byReason groups the topics that have a reason.
func (p OutagePlan) byReason() [][]TopicFit {
	withReason := slices.DeleteFunc(slices.Clone(p.Topics), func(t TopicFit) bool { return t.Reason == "" })
	return groupBy(withReason, func(t TopicFit) string { return t.Reason })
}

// writeNotes writes a line for each row of reasons, which names up to limit topics, and then the other notes.
func (p OutagePlan) writeNotes(out *printer, reasons [][][]TopicFit, limit int) {
	for _, alike := range reasons {
		topics := slices.Concat(alike...)
		first, names := topics[0], human.List(convert(topics, TopicFit.name), limit)
		if len(alike) > 1 {
			names += ", for reasons like that of " + first.Topic
		}
		switch first.Fit {
		case capacity.TooShort.String():
			out.linef("about %s: %s", names, first.Reason)
		case capacity.FitUnknown.String():
			out.linef("cannot tell for %s: %s", names, first.Reason)
		default:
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
		case capacity.TooShort.String():
			more.add(t.DiskChange.Or(0), t.DiskChange.IsKnown() || len(t.Needs) == 0)
		case capacity.CanShorten.String():
			less.add(-t.DiskChange.Or(0), true)
		}
	}
	outage := "an outage of " + human.Duration(model.Millis(p.OutageMs))
	text := "No topic is too short for " + outage + "."
	switch {
	case p.Exit == ExitRisk && p.count(capacity.TooShort) == 0:
		text = "Committed offsets would expire in " + outage + "."
	case p.Exit == ExitUnsure:
		text = "Cannot tell whether every topic is long enough for " + outage + "."
	case p.Exit == ExitRisk:
		text = fmt.Sprintf("Too short for %s: %s of %s. More disk needed: %s. %s",
			outage, human.Int(p.count(capacity.TooShort)), human.Count(len(p.Topics), "topic"), more.bytes(), p.room())
	}
	if n := p.count(capacity.CanShorten); n > 0 {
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
