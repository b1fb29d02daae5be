package answers

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// Summary writes, for each topic, one row per group that would lose records. Topics and groups are
// ordered by their first loss. Of many topics with the same kind of outcome, it describes only the first.
func (a WhatIf) Summary(w io.Writer, now model.Instant) error {
	p := newPrinter(w)
	a.summarize(p, now)
	return p.finish(a.Verdict())
}

// Blocks returns the parts of Summary that come before the verdict.
func (a WhatIf) Blocks(now model.Instant) (blocks []Block) {
	a.summarize(&printer{blocks: &blocks}, now)
	return blocks
}

func (a WhatIf) summarize(p *printer, now model.Instant) {
	existing, newTopics := a.splitNew()
	byFirstLoss := sortedBy(existing, func(a, b Outcome) int { return cmp.Compare(a.firstLoss(), b.firstLoss()) })
	for _, alike := range human.Fold(byFirstLoss, Outcome.kind) {
		o := alike[0]
		doubts, notes := o.foldCaveats()
		o.writeHeading(p, doubts)
		o.writeNextCheck(p, now)
		var rows [][]string
		for _, losses := range lossesByGroup(o.Losing) {
			rows = append(rows, lossRow(losses, now))
		}
		p.section()
		p.table([]string{"LOSES", "TIME LEFT", "RECORDS", "SIZE", "WHERE"}, rows)
		p.section()
		if a.countsLosses(o) {
			o.writeCures(p)
		}
		if len(o.Partitions)+len(o.Safe) > 0 {
			p.linef("Safe: %s", cmp.Or(human.List(o.Safe, maxNames), "no group"))
		}
		o.writeSurvival(p)
		var deadlines []string
		for _, losses := range lossesByGroup(o.Pending) {
			deadlines = append(deadlines, human.Name(losses[0].Group)+" within "+losses[0].deadline().timeLeft(now))
		}
		if len(deadlines) > 0 {
			p.linef("Must keep reading: %s", human.List(deadlines, maxNames))
		}
		p.lines("note: ", notes)
		if slices.ContainsFunc(o.Losing, Loss.isByRetention) {
			o.Smallest.write(p, human.Duration(model.Millis(o.Smallest.LargestLagMs)))
		}
		if others := convert(alike[1:], func(o Outcome) string { return o.Topic }); len(others) > 0 {
			p.linef("The outcome is alike on %s: %s. The figures above are for %s only. %s",
				human.Count(len(others), "other topic"), human.List(others, maxNames), o.Topic, useDetail)
		}
	}
	a.writeOthers(p, human.List(newTopics, maxNames))
}

func (o Outcome) writeSurvival(p *printer) {
	s := o.Survives
	if s == nil {
		return
	}
	p.linef("Outage that its readers survive: %s now, and %s after the change.", s.BeforeMs.duration(), s.AfterMs.duration())
	if s.ByOffsetsExpiry {
		p.linef("Their committed offsets then expire, by %s.", capacity.ByOffsetsExpiry)
	}
}

// writeCures says what clears the losses of the groups that must read. Any other loss has its line in Unsure.
func (o Outcome) writeCures(p *printer) {
	var all objection.List
	for _, l := range o.Losing {
		switch {
		case l.isByHabit():
			all.Add(objection.LosesBySchedule, l.Group)
		case l.isOfReader() && o.Deletes:
			all.Add(objection.MustReadTopic, l.Group)
		case l.isOfReader():
			all.Add(objection.Loses, l.Group)
		}
	}
	slices.SortStableFunc(all, func(a, b objection.Objection) int { return cmp.Compare(a.Kind, b.Kind) })
	for _, text := range wording.Objections(all, maxNames) {
		p.linef("Not safe: %s.", text.Explained("whatif"))
	}
}

// splitNew returns the outcomes of the topics that are not new, and the names of the others.
func (a WhatIf) splitNew() (existing []Outcome, newTopics []string) {
	for _, o := range a.Topics {
		if o.isNew() {
			newTopics = append(newTopics, o.Topic)
		} else {
			existing = append(existing, o)
		}
	}
	return existing, newTopics
}

// writeOthers names the new topics and counts the unchanged ones. If all are unchanged, the last line says so.
func (a WhatIf) writeOthers(p *printer, newTopics string) {
	p.section()
	if newTopics != "" {
		p.linef("New topics, which the cluster does not have yet: %s", newTopics)
	}
	if a.Unchanged > 0 && len(a.Topics) > 0 {
		p.linef("Unchanged: %s.", human.Count(a.Unchanged, "topic"))
	}
}

// outcomeKind is what topics share if one stands for all.
type outcomeKind struct {
	losing, pending, caveats                 string
	deletes, isHarmless, empties, isTooShort bool
}

func (o Outcome) kind() outcomeKind {
	groups := func(losses []Loss) string { return fmt.Sprintf("%q", distinct(losses, Loss.who)) }
	caveats := strings.Join(distinct(o.Caveats, func(c Caveat) string { return c.Kind }), " ")
	return outcomeKind{groups(o.Losing), groups(o.Pending), caveats, o.Deletes, o.IsHarmless, o.Empties, o.isTooShort()}
}

// foldCaveats keeps a few doubts and notes of each kind, at most one for each subject, and counts the rest.
func (o Outcome) foldCaveats() (doubts, notes []string) {
	for _, alike := range groupBy(o.Caveats, func(c Caveat) string { return c.Kind }) {
		lines := examplesOf(alike, func(c Caveat) string { return cmp.Or(c.Subject, c.Text) }, func(c Caveat) string { return c.Text })
		if alike[0].IsNote {
			notes = append(notes, lines...)
		} else {
			doubts = append(doubts, lines...)
		}
	}
	return doubts, notes
}

// Table writes every partition and group, with exact offsets, times and sizes.
func (a WhatIf) Table(w io.Writer) error {
	p := newPrinter(w)
	existing, newTopics := a.splitNew()
	for _, o := range existing {
		o.writeHeading(p, o.Unsure)
		o.writePartitions(p)
		var rows [][]string
		for _, l := range o.Losing {
			if l.isByHabit() {
				rows = append(rows, []string{l.who(), "any", "unknown", "unknown", "unknown", "unknown", atUsualLag})
				continue
			}
			rows = append(rows, []string{
				l.who(), fmt.Sprint(l.Partition), l.offsets(), recordsText(l),
				total{l.Bytes, l.BytesUnknown}.exact(), l.UpTo.String(), l.when(l.At.String()),
			})
		}
		p.table([]string{"LOSES", "PARTITION", "OFFSETS", "RECORDS", "BYTES", "UP TO RECORD TIME", "WHEN (UTC)"}, rows)
		p.linef("Safe: %s", cmp.Or(strings.Join(o.Safe, ", "), "no group"))
		o.writeSurvival(p)
		for _, l := range o.Pending {
			p.linef("  %s must read partition %d up to offset %d by %s UTC", human.Name(l.Group), l.Partition, l.To-1, l.At)
		}
		p.lines("note: ", o.Notes)
		o.Smallest.write(p, fmt.Sprintf("%d ms", o.Smallest.LargestLagMs))
	}
	a.writeOthers(p, strings.Join(newTopics, ", "))
	return p.finish(a.Verdict())
}

func (o Outcome) firstLoss() model.Instant {
	first := model.Forever
	for _, l := range o.Losing {
		first = min(first, l.At.sortKey())
	}
	return first
}

func (o Outcome) writeHeading(p *printer, unsure []string) {
	p.section()
	var changes []string
	for _, change := range o.Changes {
		text := withUnit(change, "")
		if name, _, _ := strings.Cut(change, "="); slices.Contains(o.Inherited, name) {
			text += " by the brokers' default"
		}
		changes = append(changes, text)
	}
	if o.Deletes {
		p.linef("%s is deleted", o.Topic)
	} else {
		p.linef("%s with %s", o.Topic, strings.Join(changes, ", "))
	}
	p.lines("cannot tell: ", unsure)
	switch {
	case o.Empties && len(o.Inherited) > 0:
		p.linef("This empties the topic.")
	case o.Empties:
		p.linef("This empties the topic. Without a unit, retention.ms is in milliseconds and retention.bytes in bytes.")
	}
}

// withUnit adds a readable time or size to a config entry, as in "retention.ms=3600000 (1h)". qualifier comes before that
// time or size. An entry that has neither is returned as it is.
func withUnit(entry, qualifier string) string {
	key, value, _ := strings.Cut(entry, "=")
	n, err := strconv.ParseInt(value, 10, 64)
	switch {
	case err != nil || n <= 0:
		return entry
	case strings.HasSuffix(key, ".ms"):
		return entry + " (" + qualifier + topicconfig.RetentionText(model.Millis(n)) + ")"
	case strings.HasSuffix(key, ".bytes"):
		return entry + " (" + qualifier + human.Bytes(n) + ")"
	}
	return entry
}

// writeNextCheck sums the next retention check over the partitions.
func (o Outcome) writeNextCheck(p *printer, now model.Instant) {
	var deleted, anyway total
	segments, partitions, first := 0, 0, model.Forever
	for _, check := range o.Partitions {
		if check.Segments > 0 {
			segments, partitions, first = segments+check.Segments, partitions+1, min(first, check.At.sortKey())
			deleted.add(check.Bytes, !check.BytesUnknown)
			anyway.add(check.BytesAnyway, !check.BytesUnknown)
		}
	}
	switch {
	case segments > 0:
		p.linef("The next retention check, in about %s, deletes %s from %s of %s.",
			at(first).timeLeft(now), human.Count(segments, "segment"), human.Int(partitions), human.Count(len(o.Partitions), "partition"))
		p.linef("Size deleted: %s (%s without the change). Disk freed on all replicas: %s.", deleted.bytes(), anyway.bytes(), total{o.Disk.Bytes, o.Disk.Incomplete}.bytes())
	case len(o.Unsure) == 0 && !o.Deletes:
		p.linef("The next retention check is expected to delete nothing.")
	}
}

func (o Outcome) writePartitions(p *printer) {
	var rows [][]string
	for _, c := range o.Partitions {
		rows = append(rows, []string{
			fmt.Sprint(c.Partition), c.At.String(), cmp.Or(strings.Join(c.Rules, "+"), "-"), fmt.Sprint(c.Segments), fmt.Sprintf("%d -> %d", c.Start, c.After),
			total{c.Bytes, c.BytesUnknown}.exact(), total{c.BytesAnyway, c.BytesUnknown}.exact(), c.UpTo.String(),
		})
	}
	p.table([]string{"PARTITION", "NEXT CHECK (UTC)", "RULE", "SEGMENTS", "LOG START", "BYTES", "WITHOUT CHANGE", "UP TO RECORD TIME"}, rows)
	if o.Disk.Bytes > 0 {
		p.linef("%s bytes of disk are freed across all replicas by %s.", total{o.Disk.Bytes, o.Disk.Incomplete}.exact(), o.Disk.At)
	}
}

// lossesByGroup returns each group's losses, the soonest and then the largest first.
func lossesByGroup(losses []Loss) [][]Loss {
	return groupBy(sortedBy(losses, func(a, b Loss) int {
		return cmp.Or(cmp.Compare(a.deadline().sortKey(), b.deadline().sortKey()), cmp.Compare(b.Records, a.Records))
	}), func(l Loss) string { return l.Group })
}

func lossRow(losses []Loss, now model.Instant) []string {
	if losses[0].isByHabit() {
		return []string{losses[0].who(), atUsualLag, "unknown", "unknown", "any partition"}
	}
	var size total
	for _, l := range losses {
		size.add(l.Bytes, !l.BytesUnknown)
	}
	first, where := losses[0], human.Count(len(losses), "partition")
	if len(losses) == 1 {
		where = fmt.Sprintf("partition %d, offsets %s", first.Partition, first.offsets())
	}
	return []string{first.who(), first.when(first.deadline().timeLeft(now)), recordsText(losses...), size.bytes(), where}
}

// recordsText counts the records of some losses of one group. Only the unread ones are counted exactly.
func recordsText(losses ...Loss) string {
	unread := human.Int(human.Sum(losses, func(l Loss) int64 { return l.Unread }))
	switch losses[0].Cause {
	case whatif.CauseDeletion.String():
		return unread + " unread, and all to come"
	case whatif.CauseCompaction.String():
		return "up to " + unread + " unread"
	}
	return "about " + human.Int(lostRecords(losses)) + " of " + unread + " unread"
}

func lostRecords(losses []Loss) int64 {
	return human.Sum(losses, func(l Loss) int64 { return l.Records })
}

func (l Loss) offsets() string {
	if l.Cause == whatif.CauseDeletion.String() {
		return fmt.Sprintf("from %d on", l.From)
	}
	return fmt.Sprintf("%d to %d", l.From, l.To-1)
}

const atUsualLag = "at its usual lag"

func (l Loss) deadline() When { return cmp.Or(l.ByAge, l.At) }

func (l Loss) isByHabit() bool { return l.Cause == whatif.CauseHabit.String() }

func (l Loss) isByRetention() bool {
	return l.Cause != whatif.CauseCompaction.String() && l.Cause != whatif.CauseDeletion.String()
}

func (l Loss) who() string {
	if l.Status == "" {
		return human.Name(l.Group)
	}
	return human.Name(l.Group) + " (" + statusWords(l.Status) + ")"
}

// when returns the formatted time, or words for a loss that has no predictable time.
func (l Loss) when(formatted string) string {
	switch l.Cause {
	case whatif.CauseCompaction.String():
		return "compaction may remove unread records"
	case whatif.CauseDeletion.String():
		return "until the change"
	}
	return formatted
}

// write prints the limits as Kafka's tools take them. lag is the formatted LargestLagMs.
func (s Smallest) write(p *printer, lag string) {
	switch {
	case s.RetentionMs.IsKnown():
		lag += ", " + human.Name(s.Group)
	case s.RetentionBytes.IsKnown():
		lag = "unknown in time"
	default:
		return
	}
	multiple := fmt.Sprintf("%g x the largest lag (%s)", s.Factor, lag)
	limits := withUnit("retention.ms="+s.RetentionMs.String(), "about ") + ", " + withUnit("retention.bytes="+s.RetentionBytes.String(), "about ")
	if len(s.Reasons) == 0 {
		p.linef("Smallest safe retention for groups that keep consuming, at %s: %s", multiple, limits)
		p.linef("That leaves no time for an outage. Add as long as a stopped consumer may take to come back.")
		return
	}
	p.linef("Smallest safe retention: %s", limits)
	p.linef("That is more than %s:", multiple)
	p.lines("  ", s.Reasons)
	p.linef("Add more if a stopped consumer may take longer to come back.")
}
