package answers

import (
	"cmp"
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// entry is a group and topic in the text of check.
type entry struct {
	model.ReaderKey
	severity, timeLeft string
	loss               verdict.Loss
	partitions         int
	unread             total
	cause, risk        string
	owner              string
	explanation
	// An entry counts for the exit code if it is at risk within the horizon, or if it counts as critical.
	inHorizon, countsAsCritical bool
}

func (e entry) isAtRisk() bool { return e.inHorizon || e.countsAsCritical }

// explanation adds the commands that delete unused offsets.
type explanation struct {
	Explanation
	review, deletion string
}

// texts returns what tells explanations apart. Command, Strimzi and Notes join those of the steps.
func (e explanation) texts() [8]string {
	return [...]string{e.Why, e.What, e.Advice, e.Command, e.Strimzi, e.Notes, e.review, e.deletion}
}

// entries returns the groups and topics, most urgent first.
func (c Check) entries(now model.Instant) (out []entry) {
	risks := c.risksByName()
	for _, v := range c.Verdicts {
		e := entryOfVerdict(v, risks[model.ReaderKey{Group: v.Group, Topic: v.Topic}], now)
		horizon := now.Add(c.within())
		e.inHorizon = e.inHorizon || isWithin(v.Expiry.Maybe, horizon) || isWithin(v.SkippedDeadline.Maybe, horizon)
		e.countsAsCritical = c.CriticalCounts && v.Severity == string(alertconfig.Critical)
		out = append(out, e)
	}
	return out
}

// entryOfVerdict takes the verdict's partitions that retention puts at risk, soonest first.
func entryOfVerdict(v Verdict, risks []Risk, now model.Instant) entry {
	judged := verdict.Verdict{Severity: verdict.Severity(orEmpty(v.Severity)), Risk: verdict.Risk(orEmpty(v.Risk)), Deadline: v.Deadline.Maybe}
	loss := verdict.Loss(v.RecordsLost)
	e := entry{
		ReaderKey: model.ReaderKey{Group: v.Group, Topic: v.Topic}, severity: wording.Severity(judged.Severity),
		loss: loss, timeLeft: wording.TimeLeft(&judged, loss, now),
		partitions: v.Partitions, unread: total{v.Unread.Or(0), !v.Unread.IsKnown()},
		cause: wording.Cause(verdict.Cause(orEmpty(v.Cause))), risk: wording.Risk(judged.Risk),
		owner: v.Owner, explanation: explanation{Explanation: v.Explanation}, inHorizon: len(risks) > 0,
	}
	if len(risks) == 0 {
		return e
	}
	if v.Deadline.Or(model.Forever) == model.Forever && risks[0].State == stateAtRiskIfStopped {
		e.timeLeft = risks[0].timeLeft(now)
	}
	if r := risks[0]; r.Command != "" && r.Preview == v.Command { // there may be no group's page to refer to
		e.Explanation = Explanation{Why: r.Note, What: v.What}
		e.review, e.deletion = r.Preview, r.Command
	}
	if risks[0].Nominal {
		e.risk += " (nominal)"
	}
	return e
}

// lossAndTimeLeft returns the cell of the column TIME LEFT, which names a loss first.
func (e entry) lossAndTimeLeft() string {
	loss := wording.Loss(e.loss)
	if loss == "" || e.timeLeft == "" {
		return loss + e.timeLeft
	}
	return loss + ", " + e.timeLeft
}

func orEmpty(value string) string {
	if value == none {
		return ""
	}
	return value
}

func (r Risk) timeLeft(now model.Instant) string {
	left := wording.TimeUntil(verdict.Retention, r.Deadline.Maybe, now)
	switch r.State {
	case stateLost:
		return "lost"
	case stateAtRiskIfStopped:
		return left + " if stopped"
	}
	return left
}

func (r Risk) rule() string {
	rule := r.Rule
	if r.Original && rule != "" {
		rule = "original " + rule
	}
	if r.Nominal && rule != "" {
		rule += " (nominal)"
	}
	return cmp.Or(rule, "-")
}

// writeLosses names the groups that have lost records, or may have.
func writeLosses(p *printer, entries []entry) {
	write := func(label string, loss verdict.Loss) {
		lost := slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.loss != loss })
		if len(lost) > 0 {
			p.linef("%s: %s.", label, human.List(distinct(lost, func(e entry) string { return readerName(e.ReaderKey) }), maxNames))
		}
	}
	write("Records lost", verdict.CertainLoss)
	write("Records may be lost", verdict.PossibleLoss)
	p.section()
}

func writeEntries(p *printer, entries []entry) {
	head := []string{"SEVERITY", "TIME LEFT", "GROUP", "TOPIC", "PARTITIONS", "UNREAD", "CAUSE", "RISK"}
	owned := slices.ContainsFunc(entries, func(e entry) bool { return e.owner != "" })
	if owned {
		head = append(head, "OWNER")
	}
	var rows [][]string
	for _, e := range entries {
		row := []string{e.severity, e.lossAndTimeLeft(), e.Group, e.Topic, human.Int(e.partitions), e.unread.format(human.Int), e.cause, e.risk, e.owner}
		rows = append(rows, cells(head, row...))
	}
	p.table(head, rows)
}

// writePartitions repeats each entry for its partitions that retention puts at risk. An entry without any has one row.
func writePartitions(p *printer, entries []entry, risks map[model.ReaderKey][]Risk) {
	head := []string{"SEVERITY", "TIME LEFT", "GROUP", "PARTITION", "CAUSE", "RISK", "STATE", "RULE", "UNREAD", "BYTES", "DELETION (UTC)", "EARLIEST IF STOPPED"}
	var rows [][]string
	for _, e := range entries {
		if len(risks[e.ReaderKey]) == 0 {
			rows = append(rows, cells(head, e.severity, e.lossAndTimeLeft(), e.Group, e.Topic, e.cause, e.risk, "", "", e.unread.exact()))
		}
		for _, r := range risks[e.ReaderKey] {
			rows = append(rows, cells(
				head, e.severity, e.lossAndTimeLeft(), e.Group, fmt.Sprintf("%s/%d", r.Topic, r.Partition), e.cause, e.risk,
				spaced(r.State), r.rule(), r.Records.String(), r.Bytes.String(), r.Deadline.String(), r.Floor.String(),
			))
		}
	}
	p.table(head, rows)
}

// cells returns one value for each heading, with "-" for an empty or missing one.
func cells(head []string, values ...string) []string {
	row := make([]string, len(head))
	copy(row, values)
	for i := range row {
		row[i] = cmp.Or(row[i], "-")
	}
	return row
}

// writeExplanations writes each distinct explanation once, up to a limit, and returns whether it left any out.
func writeExplanations(p *printer, entries []entry, limit int) (omitted bool) {
	explained := slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.texts() == explanation{}.texts() })
	alike := groupBy(explained, entry.texts)
	for _, same := range alike[:min(len(alike), limit)] {
		e := same[0].explanation
		p.section()
		p.linef("%s:", human.List(distinct(same, func(e entry) string { return readerName(e.ReaderKey) }), maxNames))
		for _, sentence := range []string{e.Why, e.What, cmp.Or(e.Intro, e.Advice)} {
			if sentence != "" {
				p.linef("  %s", sentence)
			}
		}
		writeSteps(p, e.stepsToPrint())
		writeDeletion(p, e.review, e.deletion)
	}
	return len(alike) > limit
}
