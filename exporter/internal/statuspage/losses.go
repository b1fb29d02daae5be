package statuspage

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/wording"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Limits on the losses that a page shows. The API returns all.
const (
	listLosses  = 5
	pairLosses  = 20
	groupLosses = 50
)

// lossTable is the data of losses.html.
type lossTable struct {
	Rows []lossRow
	// More counts the records that are left out, and MoreGone their offsets to backfill. AllURL lists them all.
	More       int
	MoreGone   string
	AllURL     string
	Incomplete bool
	Rewinds    []rewind
}

// rewind is the command that moves a group back on all its topics.
type rewind struct {
	Group string
	Steps wording.Steps
}

type lossRow struct {
	predictor.LossAccount
	At                                 displayTime
	Group, Topic                       string
	GroupURL, URL                      string
	Partition                          int32
	Evidence                           string
	Backfill, MaybeGone, Skipped       string // These are numbers of records.
	SkippedRange, GoneInDoubt          predictor.OffsetRange
	From, CertainTo, To, ReadableUntil displayTime
	MaybeRead, Expired, TopicDeleted   bool
	HowToTell                          string
}

// howToTell has, for each doubt, the sentences that follow the range of offsets that are in doubt.
var howToTell = map[predictor.LossDoubt]string{
	predictor.DoubtTopicDeleted: "The group kept up until the topic was deleted, and has probably read them.",
	predictor.DoubtUnwatched:    "The group may have read them while the exporter could not watch it. If it did not, its consumers have logged an offset reset.",
	predictor.DoubtReadOrSkipped: "The group has skipped some or all of them, unless its auto.offset.reset is earliest. " +
		"If it is, say so with auto_offset_reset: earliest in the overrides.",
	predictor.DoubtResetUnproven: "A tool may have reset the group. A job with its own checkpoint ignores that, and has skipped them " +
		"unless its auto.offset.reset is earliest. Any other consumer has read them.",
	predictor.DoubtRewindPending: "The offsets in Kafka were moved back, but the consumer has not committed since. " + wording.CheckpointNote,
	predictor.DoubtRewindUnproven: "The offsets in Kafka were moved back, but no commit shows that the group read these. " +
		"A job with its own checkpoint ignores a rewind. The consumer's log has the offset at which it started.",
	predictor.DoubtRewindUnknown: "An older exporter saw a rewind, but did not record how far it went. The consumer's log shows where it started.",
}

func newLossRow(r *predictor.LossRecord, now model.Instant) lossRow {
	a := r.Account()
	evidence := howToTell[a.Doubt]
	switch {
	case r.External && a.Doubt == predictor.DoubtReadOrSkipped:
		evidence = "The consumer's log shows at which offset it resumed."
	case r.ReadByOverride && !r.Rewound:
		evidence = "The override auto_offset_reset: earliest says that the group has read them. If that is wrong, it may have skipped them."
	}
	return lossRow{
		LossAccount: a, At: formatTime(r.At), Evidence: view.Evidence(r),
		Group: nameText(r.Group), Topic: nameText(r.Topic), Partition: r.Partition, GroupURL: groupURL(r.Group), URL: pairURL(r.Key()),
		Backfill: human.Count(a.CertainRecords, "record"), MaybeGone: human.Count(a.GoneRecords-a.CertainRecords, "record"),
		Skipped: human.Count(r.Skipped.Len(), "record"), SkippedRange: r.Skipped,
		From: formatMaybeTime(view.RecordTime(a.FromTime)), CertainTo: formatRangeEnd(a.CertainToTime), To: formatRangeEnd(a.ToTime),
		ReadableUntil: formatMaybeTime(verdict.LossOfSkipped(r, now).At),
		MaybeRead:     r.MaybeRead, Expired: r.Expired, TopicDeleted: r.TopicDeleted,
		GoneInDoubt: predictor.OffsetRange{From: a.InDoubt.From, To: min(a.InDoubt.To, a.Gone.To)}, HowToTell: evidence,
	}
}

// formatRangeEnd rounds the last timestamp of a range up to a second, so that the range leaves no record out.
func formatRangeEnd(t model.Instant) displayTime {
	const second = 1000
	return formatMaybeTime(view.RecordTime(t.Add((second - model.Millis(t)%second) % second)))
}

// lossTable formats the first records. It leaves out a rewind command that one of the cards has.
func (s scene) lossTable(records []*predictor.LossRecord, limit int, cards []card) lossTable {
	table := lossTable{More: max(0, len(records)-limit), AllURL: "api/v1/losses", Incomplete: s.LossesIncomplete("")}
	shown := records[:len(records)-table.More]
	for _, r := range shown {
		table.Rows = append(table.Rows, newLossRow(r, s.Report.At))
	}
	var moreGone int64
	for _, r := range records[len(shown):] {
		moreGone += r.Account().GoneRecords
	}
	table.MoreGone = human.Count(moreGone, "offset")
	for _, reset := range s.Rewinds(shown) {
		steps := wording.ResetSteps(reset)
		command := steps.Commands()
		if !slices.ContainsFunc(cards, func(c card) bool { return strings.Contains(c.Text.Command, command) }) {
			table.Rewinds = append(table.Rewinds, rewind{nameText(reset.Group), steps})
		}
	}
	return table
}

// rangeText names the first and the last offset; it is empty for an empty range.
func rangeText(r predictor.OffsetRange) string {
	if r.Len() == 0 {
		return ""
	}
	return human.Int(r.From) + " to " + human.Int(r.To-1)
}

// lossHelp explains what was lost and what a restart of the consumer would do.
type lossHelp struct {
	Summary string
	When    displayTime
	Choices []string
}

// newLossHelp returns nil unless the pair is in state lost. An external consumer stores its offsets
// outside Kafka, so auto.offset.reset does not apply to it.
func newLossHelp(f predictor.Forecast, external bool) *lossHelp {
	if !view.IsLost(f) {
		return nil
	}
	s := &lossHelp{When: formatMaybeTime(f.Loss)}
	committed, p := f.Position.Get()
	start, st := f.Inputs.LogStart.Get()
	if !p || !st || committed >= start {
		s.Summary = "Records were deleted before the group read them."
		return s
	}
	s.Summary = fmt.Sprintf("Offsets %s to %s, %s, were deleted before the group read them (the number of records may be lower).",
		human.Int(committed), human.Int(start-1), human.Count(start-committed, "offset"))
	if external {
		s.Choices = []string{fmt.Sprintf("This consumer stores its offsets outside Kafka. To resume from the log start, stop it and set its stored offset to %s.", human.Int(start))}
		return s
	}
	s.Choices = []string{fmt.Sprintf("If restarted with auto.offset.reset=earliest, it resumes at offset %s and skips nothing else.", human.Int(start))}
	if end, ok := f.Inputs.End.Get(); ok && end > start {
		s.Choices = append(s.Choices, fmt.Sprintf("Otherwise it also skips up to %s still in the log.", human.Count(end-start, "offset")))
	}
	return s
}
