package answers

import (
	"cmp"
	"fmt"
	"maps"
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
	deadline           When // deadline is the end of timeLeft.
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

func (e entry) key() model.ReaderKey { return e.ReaderKey }

func (e entry) group() string { return e.Group }

func (e entry) topic() string { return e.Topic }

// entryKind is what the entries of one row share.
type entryKind struct {
	group, severity, cause, risk, owner string
	loss                                verdict.Loss
	// noDeadline has the words that stand in place of a time left.
	noDeadline string
}

func (e entry) kind() entryKind {
	kind := entryKind{group: e.Group, severity: e.severity, cause: e.cause, risk: e.risk, owner: e.owner, loss: e.loss}
	if e.deadline.Or(model.Forever) == model.Forever {
		kind.noDeadline = e.timeLeft
	}
	return kind
}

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
		delete(risks, e.key())
	}
	for _, key := range slices.SortedFunc(maps.Keys(risks), model.ReaderKey.Compare) { // These groups are only remembered.
		v := Verdict{Group: key.Group, Topic: key.Topic, Risk: string(verdict.OffsetsExpired), Deadline: risks[key][0].Deadline}
		out = append(out, entryOfVerdict(v, risks[key], now))
	}
	return out
}

// entryOfVerdict takes the verdict's partitions that retention puts at risk, soonest first.
func entryOfVerdict(v Verdict, risks []Risk, now model.Instant) entry {
	judged := verdict.Verdict{Severity: verdict.Severity(orEmpty(v.Severity)), Risk: verdict.Risk(orEmpty(v.Risk)), Deadline: v.Deadline.Maybe, AtMost: v.AtMost}
	loss := verdict.Loss(v.RecordsLost)
	e := entry{
		Group: v.Group, Topic: v.Topic, severity: wording.Severity(judged.Severity),
		loss: loss, timeLeft: wording.TimeLeft(&judged, loss, now), deadline: v.Deadline,
		partitions: v.Partitions, unread: v.Unread.total(),
		cause: wording.Cause(verdict.Cause(orEmpty(v.Cause))), risk: wording.Risk(judged.Risk),
		owner: v.Owner, Explanation: v.Explanation, inHorizon: len(risks) > 0,
	}
	if len(risks) == 0 {
		return e
	}
	if v.Deadline.Or(model.Forever) == model.Forever && risks[0].State == stateAtRiskIfStopped {
		e.timeLeft, e.deadline = risks[0].timeLeft(now), risks[0].Deadline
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
	left := wording.TimeUntil(verdict.Retention, r.Deadline.Maybe, r.AtMost, now)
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

// writeTotals sums up several entries, and names the groups that have lost records, or may have.
func writeTotals(p *printer, entries []entry) {
	if len(entries) > 1 {
		groups, topics := distinct(entries, entry.group), distinct(entries, entry.topic)
		p.linef("Listed: %s on %s. Unread records: %s.", human.Count(len(groups), "group"), human.Count(len(topics), "topic"), unreadText(entries))
	}
	write := func(label string, loss verdict.Loss) {
		lost := slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.loss != loss })
		if len(lost) > 0 {
			p.linef("%s: %s.", label, readerNames(lost, entry.key))
		}
	}
	write("Records lost", verdict.CertainLoss)
	write("Records may be lost", verdict.PossibleLoss)
	p.section()
}

func unreadText(entries []entry) string {
	return totalOf(entries, func(e entry) total { return e.unread }).format(human.Int)
}

// writeEntries writes a row for each entry, or one for a group's many entries of a kind. It returns whether it has folded any.
func writeEntries(p *printer, entries []entry) (folded bool) {
	head := []string{"SEVERITY", "TIME LEFT", "GROUP", "TOPIC", "PARTITIONS", "UNREAD", "CAUSE", "RISK"}
	owned := slices.ContainsFunc(entries, func(e entry) bool { return e.owner != "" })
	if owned {
		head = append(head, "OWNER")
	}
	var rows [][]string
	for _, alike := range human.Fold(entries, entry.kind) {
		slices.SortStableFunc(alike, func(a, b entry) int { return cmp.Compare(a.deadline.sortKey(), b.deadline.sortKey()) })
		e := alike[0]
		timeLeft := e.lossAndTimeLeft()
		if slices.ContainsFunc(alike, func(other entry) bool { return other.timeLeft != e.timeLeft }) {
			timeLeft += " (soonest)"
		}
		partitions := human.Int(human.Sum(alike, func(e entry) int64 { return int64(e.partitions) }))
		rows = append(rows, cells(head, e.severity, timeLeft, e.Group, human.Names(alike, "topic", entry.topic), partitions, unreadText(alike), e.cause, e.risk, e.owner))
	}
	p.table(head, rows)
	return len(rows) < len(entries)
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

// withExplanation returns the entries that have one.
func withExplanation(entries []entry) []entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.texts() == explanation{}.texts() })
}

// writeFirstExplanations explains the most urgent entries, and returns whether it left any out. Of a group's many topics with
// one cause, it explains only the first.
func writeFirstExplanations(p *printer, entries []entry) (omitted bool) {
	type groupAndCause struct{ group, cause string }
	type sameText struct {
		texts  [8]string
		topics int
	}
	rows := human.Fold(withExplanation(entries), func(e entry) groupAndCause { return groupAndCause{e.Group, e.cause} })
	alike := groupBy(rows, func(row []entry) sameText { return sameText{row[0].texts(), len(row)} })
	for _, same := range alike[:min(len(alike), maxExplanations)] {
		explained := convert(same, func(row []entry) entry { return row[0] })
		heading := readerNames(explained, entry.key)
		if topics := len(same[0]); topics > 1 {
			heading += ", the most urgent of " + human.Count(topics, "topic") + ". The figures and any config change are for this topic only"
		}
		writeExplanation(p, heading, explained[0].explanation)
	}
	return len(alike) > maxExplanations || isFolded(rows)
}

// writeAllExplanations writes each distinct explanation once.
func writeAllExplanations(p *printer, entries []entry) {
	for _, same := range groupBy(withExplanation(entries), entry.texts) {
		writeExplanation(p, readerNames(same, entry.key), same[0].explanation)
	}
}

func writeExplanation(p *printer, heading string, e explanation) {
	p.section()
	p.linef("%s:", heading)
	for _, sentence := range []string{e.Why, e.What, cmp.Or(e.Intro, e.Advice)} {
		if sentence != "" {
			p.linef("  %s", sentence)
		}
	}
	writeSteps(p, e.stepsToPrint())
	writeDeletion(p, e.review, e.deletion)
}
