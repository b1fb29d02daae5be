package answers

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/wording"
)

// maxExplanations is how many verdicts a summary explains.
const maxExplanations = 10

// Summary writes the totals and a row per group and topic, most urgent first, and explains the first. It folds a group's
// many rows of a kind, and the findings that concern the rows. The time left counts from c.At, or from now if that is unknown.
func (c Check) Summary(w io.Writer, now model.Instant) error {
	p, entries := newPrinter(w), c.entries(c.At.Or(now))
	p.brief = true
	writeTotals(p, entries)
	foldsEntries := writeEntries(p, entries)
	omitsExplanations := writeFirstExplanations(p, entries)
	expired, raises := human.Fold(c.ExpiredLosses, ExpiredLoss.kind), human.Fold(c.Raises, Raise.isSafe)
	writeExpiredLosses(p, expired, maxExplanations)
	writeRaises(p, raises)
	for _, kind := range groupBy(c.findingsThatConcern(entries), func(f Finding) string { return f.Finding }) {
		topics := distinct(kind, func(f Finding) string { return f.Topic })
		p.section()
		p.linef("%s on %s: %s", kind[0].Finding, human.Count(len(topics), "topic"), human.List(topics, maxNames))
		example := kind[0].Topic
		if len(topics) > 1 {
			example = "For " + example + " only"
		}
		p.linef("  %s: %s", example, kind[0].Evidence)
		kind[0].writeAdvice(p)
	}
	p.section()
	p.lines("not read: ", foldMessages(c.Problems))
	for _, kind := range groupBy(c.Unsure, func(u Unsure) string { return u.Reason }) {
		p.linef("cannot tell: %s: %s", readerNames(kind, Unsure.key), spaced(kind[0].Reason))
	}
	foldsRows := foldsEntries || isFolded(expired) || isFolded(raises)
	omitsLines := omitsExplanations || len(expired) > maxExplanations
	hasMoreDetail := len(c.Risks) > len(entries) || len(c.Findings) > 0 || len(c.Unsure) > 1
	if foldsRows || omitsLines || hasMoreDetail {
		return p.finish(c.conclusion(entries) + " " + useDetail)
	}
	return p.finish(c.conclusion(entries))
}

// findingsThatConcern returns the findings on the topics of some entries. It leaves out those that healthy topics have,
// and outlives_retention, which Kafka's default segment.ms causes and which loses no record.
// A topic that was named keeps all its findings.
func (c Check) findingsThatConcern(entries []entry) []Finding {
	topics, harmless := map[string]bool{}, map[string]bool{}
	for _, e := range entries {
		topics[e.Topic] = true
	}
	for _, kind := range findings.Kinds() {
		harmless[kind.String()] = kind.Harmless() || kind == findings.OutlivesRetention
	}
	return slices.DeleteFunc(slices.Clone(c.Findings), func(f Finding) bool {
		concernsEntry := topics[f.Topic] && !harmless[f.Finding]
		return !concernsEntry && !slices.Contains(c.NamedTopics, f.Topic)
	})
}

// Table writes a row for each partition at risk, with exact times and sizes, and every explanation and finding.
func (c Check) Table(w io.Writer) error {
	p, entries := newPrinter(w), c.entries(c.At.Or(model.InstantOf(time.Now())))
	writeTotals(p, entries)
	writePartitions(p, entries, c.risksByName())
	writeAllExplanations(p, entries)
	explained := map[string]bool{}
	for _, e := range entries {
		explained[e.deletion] = e.deletion != ""
	}
	for _, risks := range groupBy(c.Risks, func(r Risk) [3]string { return [...]string{r.Group, r.Topic, r.Note} }) {
		if !explained[risks[0].Command] {
			writeNote(p, risks)
		}
	}
	writeExpiredLosses(p, human.Unfolded(c.ExpiredLosses), len(c.ExpiredLosses))
	writeRaises(p, human.Unfolded(c.Raises))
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
	return p.finish(c.conclusion(entries))
}

// writeNote writes the note that the risks share, with the commands for the first.
func writeNote(p *printer, risks []Risk) {
	r := risks[0]
	if r.Note == "" {
		return
	}
	p.section()
	p.linef("%s: %s", statusWords(r.Status), readerNames(risks, Risk.key))
	p.linef("  %s", r.Note)
	writeDeletion(p, r.Preview, r.Command)
}

func writeDeletion(p *printer, review, deletion string) {
	if deletion != "" {
		p.linef("  review: %s", review)
		p.linef("  delete: %s", deletion)
	}
}

func (f Finding) writeAdvice(p *printer) {
	p.linef("  %s", cmp.Or(f.Effect, f.Consequence))
	label := "fix:"
	for _, fix := range f.fixes() {
		p.linef("  %-4s %s", label, fix.ShellLine(shell.NoLogin))
		label = "or:"
	}
	p.strimzi(f.fixes()...)
}

// conclusion returns the last line. It counts each group once, at its highest severity.
func (c Check) conclusion(entries []entry) string {
	atRisk := groupBy(slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return !e.isAtRisk() }), entry.group)
	others := c.countOthers(entries)
	text := "No group is at risk."
	switch {
	case len(atRisk) > 0:
		text = human.Count(len(atRisk), "group")
		if c.Groups >= len(atRisk) {
			text = human.Int(len(atRisk)) + " of " + human.Count(c.Groups, "group")
		}
		text += " at risk within " + human.Duration(c.within())
		if slices.ContainsFunc(entries, func(e entry) bool { return e.countsAsCritical && !e.inHorizon }) {
			text += " or critical"
		}
		text += ": " + severityCounts(atRisk) + "."
	case c.Exit == ExitUnsure:
		text = "Cannot tell whether a group is at risk."
	case len(c.ExpiredLosses) > 0:
		text = "Only groups whose offsets have expired are losing records, or have lost some."
	case others > 0:
		text = "No group is at risk within " + human.Duration(c.within()) + "."
	case c.Groups > 0:
		text += " " + human.Count(c.Groups, "group") + " checked."
	default:
		text += " There is no group to check."
	}
	if others > 0 {
		text += " The table also lists " + human.Count(others, "group") + " with a later or different risk."
	}
	if n := len(distinct(c.Unsure, func(u Unsure) string { return u.Group })); n > 0 {
		text += " " + human.Count(n, "group") + " with an unknown forecast."
	}
	if n := len(distinct(c.ExpiredLosses, func(l ExpiredLoss) string { return l.Group })); n > 0 {
		text += " " + human.Count(n, "expired group") + " with records deleted unread."
	}
	if n := c.GroupsWithoutOffsets; n > 0 {
		text += " " + human.Count(n, "group") + " without offsets but with unread records."
	}
	if c.LossesIncomplete {
		text += " The list of losses is incomplete."
	}
	if n := len(c.Raises); n > 0 {
		text += " " + human.Count(n, "topic") + " with a raised retention."
	}
	if n := len(c.Findings); n > 0 {
		text += " " + human.Count(n, "finding") + "."
	}
	return text
}

// countOthers returns how many of the listed groups are neither at risk nor unsure.
func (c Check) countOthers(entries []entry) int {
	others := map[string]bool{}
	for _, e := range entries {
		others[e.Group] = true
	}
	for _, e := range entries {
		if e.isAtRisk() {
			delete(others, e.Group)
		}
	}
	for _, u := range c.Unsure {
		delete(others, u.Group)
	}
	return len(others)
}

// severityCounts returns, for example, "1 critical, 2 warning". The first entry of a group is its most urgent.
func severityCounts(groups [][]entry) string {
	var counts []string
	for _, same := range groupBy(groups, func(g []entry) string { return g[0].severity }) {
		label := same[0][0].severity
		if label == wording.Severity("") {
			label = "with " + label
		}
		counts = append(counts, human.Int(len(same))+" "+label)
	}
	return strings.Join(counts, ", ")
}
