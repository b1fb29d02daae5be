package answers

// This file has the totals and the tables of recover.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// varies is the cell of a shared row for an offset, which means nothing without its partition.
const varies = "varies"

// recoverTables has the items of each row.
type recoverTables struct {
	raises   [][]recovery.Raise
	offsets  [][]recovery.Offset
	backfill [][]plan.Backfill
	names    nameSet
}

func (r RecoverReport) tables() recoverTables {
	t := recoverTables{names: r.names()}
	t.raises = human.FoldUnless(r.Detail, r.Raises, t.kindOfRaise)
	t.offsets = human.FoldUnless(r.Detail, slices.DeleteFunc(slices.Clone(r.Offsets), needsNoRow), t.kindOfOffset)
	t.backfill = human.FoldUnless(r.Detail, r.Answer.Plan.Backfill, kindOfBackfill)
	return t
}

func (t recoverTables) areFolded() bool {
	return isFolded(t.raises) || isFolded(t.offsets) || isFolded(t.backfill)
}

// totals returns a line for each table.
func (t recoverTables) totals() (lines []string) {
	if raises := slices.Concat(t.raises...); len(raises) > 0 {
		statuses := statusCounts(raises, func(r recovery.Raise) execute.Status { return r.Status })
		lines = append(lines, fmt.Sprintf("Retention to raise: %s (%s).", human.Count(len(raises), "topic"), statuses))
	}
	if offsets := slices.Concat(t.offsets...); len(offsets) > 0 {
		topics := human.Count(len(distinct(offsets, topicOfOffset)), "topic")
		statuses := statusCounts(offsets, func(o recovery.Offset) execute.Status { return o.Status })
		lines = append(lines, fmt.Sprintf("Offsets to set: %s of %s (%s).", human.Count(len(offsets), "partition"), topics, statuses))
	}
	if ranges := slices.Concat(t.backfill...); len(ranges) > 0 {
		topics := human.Count(len(distinct(ranges, topicOfBackfill)), "topic")
		lines = append(lines, fmt.Sprintf("Records to backfill: %s, on %s.", backfillRecords(ranges), topics))
	}
	return lines
}

// statusCounts returns, for example, "148 done, 2 failed", or the status that all items have.
func statusCounts[T any](items []T, statusOf func(T) execute.Status) string {
	groups := groupBy(items, statusOf)
	if len(groups) == 1 {
		return string(statusOf(items[0]))
	}
	return strings.Join(convert(groups, func(same []T) string { return human.Int(len(same)) + " " + string(statusOf(same[0])) }), ", ")
}

func statusText(o recovery.Outcome) string {
	if detail := o.Detail(); detail != "" {
		return string(o.Status) + ": " + detail
	}
	return string(o.Status)
}

// statusCell returns the status of a row with that many items, from the outcome of the first.
func (t recoverTables) statusCell(first recovery.Outcome, items int) string {
	if items == 1 {
		return statusText(first)
	}
	return t.names.maskedIn(statusText(first))
}

type raiseKind struct {
	status                        string
	setsAge, setsSize, knowsDisks bool
}

func (t recoverTables) kindOfRaise(r recovery.Raise) raiseKind {
	return raiseKind{t.names.maskedIn(statusText(r.Outcome)), r.To.Age != 0, r.To.Size != 0, r.ExtraDisk > 0}
}

// raiseRows returns a row for each limit to raise, or one for a raise that cannot be made.
func (t recoverTables) raiseRows() (rows [][]string) {
	for _, raises := range t.raises {
		first := raises[0]
		topics := human.Names(raises, "topic", func(r recovery.Raise) string { return r.Topic })
		status, disk := t.statusCell(first.Outcome, len(raises)), "unknown"
		if first.ExtraDisk > 0 {
			disk = human.RoughBytes(human.Sum(raises, func(r recovery.Raise) model.Bytes { return r.ExtraDisk }))
		}
		if first.To == (topicconfig.Limits{}) && first.Status != execute.Unchanged {
			rows = append(rows, []string{topics, "-", "-", "-", "-", status})
		}
		for _, key := range topicconfig.Keys() {
			if first.To.Get(key) == 0 {
				continue
			}
			from := human.Span(raises, func(r recovery.Raise) int64 { return r.From.Get(key) }, key.Format)
			to := human.Span(raises, func(r recovery.Raise) int64 { return r.To.Get(key) }, key.Format)
			rows = append(rows, []string{topics, string(key), from, to, disk, status})
			disk = "" // The first row has that of both limits.
		}
	}
	return rows
}

// needsNoRow reports whether an offset keeps its value, and nothing has gone wrong with it alone.
func needsNoRow(o recovery.Offset) bool {
	return o.Stays() && o.Reason == plan.OffsetKept && o.Detail() == ""
}

type offsetKind struct {
	status               string
	reason               plan.OffsetReason
	hadOffset, hasTarget bool
}

func (t recoverTables) kindOfOffset(o recovery.Offset) offsetKind {
	return offsetKind{t.names.maskedIn(statusText(o.Outcome)), o.Reason, o.From.IsKnown(), o.To.IsKnown()}
}

func topicOfOffset(o recovery.Offset) string { return o.Topic }

func rereadsOf(o recovery.Offset) int64 { return o.Rereads }

func (t recoverTables) offsetRows() (rows [][]string) {
	for _, offsets := range t.offsets {
		first := offsets[0]
		text := func(offset model.Maybe[model.Offset], ifUnknown string) string {
			value, isKnown := offset.Get()
			switch {
			case !isKnown:
				return ifUnknown
			case len(offsets) > 1:
				return varies
			}
			return strconv.FormatInt(int64(value), 10)
		}
		partitions := partitionCell(offsets, func(o recovery.Offset) model.PartitionKey { return o.PartitionKey })
		rows = append(rows, []string{
			human.Names(offsets, "topic", topicOfOffset), partitions, text(first.From, "none"), text(first.To, "unknown"),
			spaced(string(first.Reason)), human.Int(human.Sum(offsets, rereadsOf)), t.statusCell(first.Outcome, len(offsets)),
		})
	}
	return rows
}

// partitionCell returns the number of a row's partition, or counts its partitions.
func partitionCell[T any](row []T, keyOf func(T) model.PartitionKey) string {
	if count := len(groupBy(row, keyOf)); count > 1 {
		return human.Count(count, "partition")
	}
	return fmt.Sprint(keyOf(row[0]).Partition)
}

type backfillKind struct{ inDoubt, growing, hasFromTime, hasToTime bool }

func kindOfBackfill(b plan.Backfill) backfillKind {
	return backfillKind{b.InDoubt, b.Growing, b.FromTime != 0, b.ToTime != 0}
}

func topicOfBackfill(b plan.Backfill) string { return b.Topic }

func (t recoverTables) backfillRows() (rows [][]string) {
	for _, ranges := range t.backfill {
		first, last := varies, varies
		if len(ranges) == 1 {
			first, last = fmt.Sprint(ranges[0].From), fmt.Sprint(ranges[0].To-1)
		}
		partitions := partitionCell(ranges, func(b plan.Backfill) model.PartitionKey { return b.PartitionKey })
		rows = append(rows, []string{human.Names(ranges, "topic", topicOfBackfill), partitions, first, last, backfillRecords(ranges), writtenText(ranges)})
	}
	return rows
}

func backfillRecords(ranges []plan.Backfill) string {
	records := human.Int(human.Sum(ranges, func(b plan.Backfill) int64 { return b.Records }))
	if slices.ContainsFunc(ranges, func(b plan.Backfill) bool { return b.InDoubt }) {
		records = "up to " + records
	}
	if slices.ContainsFunc(ranges, func(b plan.Backfill) bool { return b.Growing }) {
		records += " so far"
	}
	return records
}

// writtenText returns the times that enclose some ranges of one kind.
func writtenText(ranges []plan.Backfill) string {
	from, to := ranges[0].FromTime, ranges[0].ToTime
	for _, b := range ranges {
		from, to = min(from, b.FromTime), max(to, b.ToTime)
	}
	var written []string
	if from != 0 {
		written = append(written, "from "+wording.Timestamp(from))
	}
	if to != 0 {
		written = append(written, "to "+wording.Timestamp(to))
	}
	return cmp.Or(strings.Join(written, " "), "unknown")
}

// nameSet has the topics and partitions that an error of recover may name.
type nameSet map[string]bool

func (r RecoverReport) names() nameSet {
	names := nameSet{}
	for _, raise := range r.Raises {
		names[raise.Topic] = true
	}
	for _, o := range r.Offsets {
		names[o.Topic], names[o.Name()] = true, true
	}
	for _, planned := range r.Answer.Plan.Topics {
		names[planned.Topic] = true
	}
	return names
}

// maskedIn returns a text with "..." in place of each name. Errors that differ only in their topic are then equal.
func (names nameSet) maskedIn(text string) string {
	words := strings.Split(text, " ")
	for i, word := range words {
		if name := strings.Trim(word, `,:;'"()`); names[name] {
			words[i] = strings.Replace(word, name, "...", 1)
		}
	}
	return strings.Join(words, " ")
}

// ErrorsToPrint returns the errors of the report. Without Detail, one stands for many that differ only in their topic.
func (r RecoverReport) ErrorsToPrint() []error { return foldErrors(r.Detail, r.Errors, r.names()) }

func foldErrors(detail bool, all []error, names nameSet) (errs []error) {
	for _, alike := range human.FoldUnless(detail, all, func(err error) string { return names.maskedIn(err.Error()) }) {
		err := alike[0]
		if len(alike) > 1 {
			err = fmt.Errorf("%w%s", err, moreLikeIt(len(alike)-1))
		}
		errs = append(errs, err)
	}
	return errs
}
