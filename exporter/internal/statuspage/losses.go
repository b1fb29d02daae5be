package statuspage

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/wording"
	"kafka-retention-exporter/internal/human"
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
	Rows    []lossRow
	More    int
	Rewinds []rewind
}

// rewind is the command that moves a group back on all its topics.
type rewind struct {
	Group string
	Steps wording.Steps
}

type lossRow struct {
	predictor.LossAccount
	At                               displayTime
	Group, Topic                     string
	GroupURL, URL                    string
	Partition                        int32
	Evidence                         string
	Backfill, Skipped                string // These are numbers of records.
	SkippedRange                     predictor.OffsetRange
	From, To, ReadableUntil          displayTime
	MaybeRead, Expired, TopicDeleted bool
	Uncertain                        bool // All offsets to backfill are in doubt.
	HowToTell                        string
}

// howToTell has, for each doubt, the sentences that follow the range of offsets that are in doubt.
var howToTell = map[predictor.LossDoubt]string{
	predictor.DoubtTopicDeleted:  "The group kept up until the topic was deleted, and has probably read them.",
	predictor.DoubtUnwatched:     "The group may have caught up while the exporter could not watch it. If it did not, its consumers have logged an offset reset.",
	predictor.DoubtReadOrSkipped: "The group skipped them if its auto.offset.reset is latest, and read them otherwise.",
	predictor.DoubtResetUnproven: "A job with its own checkpoint has ignored the reset, and skipped them if its auto.offset.reset is latest. Any other consumer has read them.",
	predictor.DoubtRewindPending: "The offsets in Kafka were moved back, but the consumer has not committed since. " + wording.CheckpointNote,
	predictor.DoubtRewindUnproven: "The offsets in Kafka were moved back, but the next commit lay beyond this range. " +
		"A job with its own checkpoint ignores a rewind, so look in its log for the offset at which it started.",
	predictor.DoubtRewindUnknown: "An older exporter saw a rewind, but did not record how far it went. The consumer's log shows where it started.",
}

func newLossRow(r predictor.LossRecord) lossRow {
	a := r.Account()
	return lossRow{
		LossAccount: a, At: formatTime(r.At), Evidence: view.Evidence(r),
		Group: nameText(r.Group), Topic: nameText(r.Topic), Partition: r.Partition, GroupURL: groupURL(r.Group), URL: pairURL(r.Key()),
		Backfill: human.Count(a.Gone.Len(), "record"), Skipped: human.Count(r.Skipped.Len(), "record"), SkippedRange: r.Skipped,
		From: formatMaybeTime(view.RecordTime(a.FromTime)), To: formatMaybeTime(view.RecordTime(a.ToTime)),
		ReadableUntil: formatMaybeTime(r.ReadableUntil),
		MaybeRead:     r.MaybeRead, Expired: r.Expired, TopicDeleted: r.TopicDeleted,
		Uncertain: a.InDoubt.Len() > 0 && a.InDoubt.From <= a.Gone.From, HowToTell: howToTell[a.Doubt],
	}
}

// lossTable formats the first records. It leaves out a rewind command that one of the cards has.
func (s scene) lossTable(records []predictor.LossRecord, limit int, cards []card) lossTable {
	table := lossTable{More: max(0, len(records)-limit)}
	var groups []string
	for _, r := range records[:len(records)-table.More] {
		groups = appendNew(groups, r.Group)
		table.Rows = append(table.Rows, newLossRow(r))
	}
	for _, group := range groups {
		steps := wording.ResetSteps(verdict.RewindOf(group, s.Report.Losses))
		command := steps.Commands()
		if command != "" && !slices.ContainsFunc(cards, func(c card) bool { return strings.Contains(c.Text.Command, command) }) {
			table.Rewinds = append(table.Rewinds, rewind{nameText(group), steps})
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
		s.Choices = append(s.Choices, fmt.Sprintf("With latest, it also skips %s still in the log.", human.Count(end-start, "offset")))
	}
	return s
}
