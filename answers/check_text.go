package answers

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/fold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Summary writes one row per group and topic, most urgent first, and folds notes and findings by
// kind. The time left counts from c.At, or from now if that is unknown.
func (c Check) Summary(w io.Writer, now model.Instant) error {
	p, sorted := newPrinter(w), sortedBy(c.Risks, byUrgency)
	var rows [][]string
	for _, partitions := range groupBy(sorted, Risk.groupAndTopic) {
		rows = append(rows, riskRow(partitions, c.At.Or(now)))
	}
	p.table([]string{"URGENCY", "TIME LEFT", "GROUP", "TOPIC", "PARTITIONS", "UNREAD", "STATUS", "RULE"}, rows)
	for _, risks := range groupBy(sorted, func(r Risk) string { return r.Note }) {
		writeNote(p, risks)
	}
	for _, kind := range groupBy(c.Findings, func(f Finding) string { return f.Finding }) {
		topics := distinct(kind, func(f Finding) string { return f.Topic })
		p.section()
		p.linef("%s on %s: %s", kind[0].Finding, human.Count(len(topics), "topic"), human.List(topics, maxNames))
		p.linef("  %s: %s", kind[0].Topic, kind[0].Evidence)
		kind[0].writeAdvice(p)
	}
	p.section()
	p.lines("not read: ", foldMessages(c.Problems))
	for _, kind := range groupBy(c.Unsure, func(u Unsure) string { return u.Reason }) {
		names := distinct(kind, func(u Unsure) string { return u.Group + " on " + cmp.Or(u.Topic, "all topics") })
		p.linef("cannot tell: %s: %s", human.List(names, maxNames), spaced(kind[0].Reason))
	}
	if len(c.Risks) > len(rows) || len(c.Findings)+len(c.Unsure) > 1 {
		return p.finish(c.verdict() + " Use --detail to list everything.")
	}
	return p.finish(c.verdict())
}

// Table writes every partition and finding, with exact times and sizes.
func (c Check) Table(w io.Writer) error {
	p := newPrinter(w)
	var rows [][]string
	for _, r := range sortedBy(c.Risks, byUrgency) {
		rows = append(rows, []string{
			r.Deadline.String(), r.Group, fmt.Sprintf("%s/%d", r.Topic, r.Partition), spaced(r.State),
			r.rule(), r.Records.String(), r.Bytes.String(), r.Floor.String(), spaced(r.Status), r.Urgency,
		})
	}
	p.table([]string{"DEADLINE (UTC)", "GROUP", "PARTITION", "STATE", "RULE", "UNREAD", "BYTES", "SAFE UNTIL", "STATUS", "URGENCY"}, rows)
	for _, risks := range groupBy(c.Risks, func(r Risk) string { return r.groupAndTopic() + r.Note }) {
		writeNote(p, risks)
	}
	for _, f := range c.Findings {
		p.section()
		p.linef("%s: %s", f.Topic, f.Finding)
		p.linef("  %s", f.Evidence)
		f.writeAdvice(p)
	}
	p.section()
	p.lines("not read: ", c.Problems)
	for _, u := range c.Unsure {
		where := "(all topics)"
		if u.Topic != "" {
			where = u.Topic + "/" + u.Partition.String()
		}
		p.linef("cannot tell: %s %s: %s", u.Group, where, spaced(u.Reason))
	}
	return p.finish(c.verdict())
}

func (r Risk) groupAndTopic() string { return r.Group + " on " + r.Topic }

func (r Risk) rule() string {
	if r.Nominal && r.Rule != "" {
		return r.Rule + " (nominal)"
	}
	return cmp.Or(r.Rule, "-")
}

// urgency returns r.Urgency, which older exporters do not send.
func (r Risk) urgency() string { return cmp.Or(r.Urgency, spaced(r.State)) }

// measures has the urgency 0 for a risk from an older exporter.
func (r *Risk) measures() fold.Measures {
	index := slices.IndexFunc(predictor.Urgencies(), func(u predictor.Urgency) bool { return u.String() == r.Urgency })
	return fold.Measures{
		Urgency: predictor.Urgency(index + 1), Deadline: r.Deadline.Or(fold.UnknownDeadline),
		Unread: model.MaybeOf(model.Offset(r.Records.Or(0)), r.Records.IsKnown()),
	}
}

func byUrgency(a, b Risk) int {
	x, y := a.measures(), b.measures()
	return cmp.Or(cmp.Compare(x.Urgency, y.Urgency), fold.Compare(x, y))
}

// riskRow describes a group and topic, whose partitions are sorted by urgency.
func riskRow(partitions []Risk, now model.Instant) []string {
	row := fold.Partitions(partitions, (*Risk).measures)
	r, unread := partitions[row.Worst], total{int64(row.Unread.Or(0)), row.UnreadPartial}
	left := r.Deadline.timeLeft(now)
	switch r.State {
	case stateLost:
		left = "lost"
	case stateAtRiskIfStopped:
		left += " if stopped"
	}
	return []string{partitions[0].urgency(), left, r.Group, r.Topic, human.Int(len(partitions)), unread.format(human.Int), cmp.Or(spaced(r.Status), "-"), r.rule()}
}

// writeNote writes the note that the risks share, with the commands for the first.
func writeNote(p *printer, risks []Risk) {
	r := risks[0]
	if r.Note == "" {
		return
	}
	p.section()
	p.linef("%s: %s", spaced(r.Status), human.List(distinct(risks, Risk.groupAndTopic), maxNames))
	p.linef("  %s", r.Note)
	if r.Command != "" {
		p.linef("  review: %s", r.Preview)
		p.linef("  delete: %s", r.Command)
	}
}

func (f Finding) writeAdvice(p *printer) {
	p.linef("  %s", f.Consequence)
	label := "fix:"
	for _, fix := range f.Cure {
		p.linef("  %-4s %s", label, fix)
		label = "or:"
	}
}

// verdict returns the summary line. It counts each group once, at its highest urgency.
func (c Check) verdict() string {
	text := "No group is at risk."
	switch groups := groupBy(sortedBy(c.Risks, byUrgency), func(r Risk) string { return r.Group }); {
	case len(groups) > 0:
		var counts []string
		for _, same := range groupBy(groups, func(risks []Risk) string { return risks[0].urgency() }) {
			label := same[0][0].urgency()
			if label == predictor.UrgencyUnknown.String() { // a risk has a deadline, so only the consumption rate is unknown
				label = "if stopped"
			}
			counts = append(counts, human.Int(len(same))+" "+label)
		}
		text = human.Count(len(groups), "group")
		if c.Groups >= len(groups) {
			text = human.Int(len(groups)) + " of " + human.Count(c.Groups, "group")
		}
		text += fmt.Sprintf(" at risk within %s: %s.", human.Duration(model.Millis(c.WithinSeconds*1000)), strings.Join(counts, ", "))
	case c.Exit == ExitUnsure:
		text = "Cannot tell whether a group is at risk."
	case c.Groups > 0:
		text += " " + human.Count(c.Groups, "group") + " checked."
	}
	if n := len(distinct(c.Unsure, func(u Unsure) string { return u.Group })); n > 0 {
		text += " " + human.Count(n, "group") + " with an unknown forecast."
	}
	if n := len(c.Findings); n > 0 {
		text += " " + human.Count(n, "finding") + "."
	}
	return text
}
