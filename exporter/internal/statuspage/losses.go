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
	At                                 displayTime
	Group, Topic                       string
	GroupURL, URL                      string
	Partition                          int32
	Evidence                           string
	Lost, Deleted                      string
	FromTime, ToTime                   displayTime
	Skipped, SkippedRange              string
	MaybeRead, Expired, Rewound        bool
	TopicDeleted, Unwatched, Uncertain bool
	Readable                           string
	ReadableUntil                      displayTime
}

// lossTable formats the first records. It leaves out a rewind command that one of the cards has.
func (s scene) lossTable(records []predictor.LossRecord, limit int, cards []card) lossTable {
	table := lossTable{More: max(0, len(records)-limit)}
	var groups []string
	for _, r := range records[:len(records)-table.More] {
		groups = appendNew(groups, r.Group)
		table.Rows = append(table.Rows, lossRow{
			At: formatTime(r.At), Group: nameText(r.Group), Topic: nameText(r.Topic), Partition: r.Partition,
			GroupURL: groupURL(r.Group), URL: pairURL(r.Key()),
			Evidence: view.Evidence(r), Lost: human.Count(r.Lost, "record"), Deleted: rangeText(r.Deleted),
			FromTime: formatMaybeTime(view.RecordTime(r.FromTime)), ToTime: formatMaybeTime(view.RecordTime(r.ToTime)),
			Skipped: human.Count(r.Skipped.Len(), "record"), SkippedRange: rangeText(r.Skipped), MaybeRead: r.MaybeRead, Expired: r.Expired, Rewound: r.Rewound,
			TopicDeleted: r.TopicDeleted, Unwatched: r.Unwatched, Uncertain: r.Uncertain(), Readable: rangeText(r.Readable), ReadableUntil: formatMaybeTime(r.ReadableUntil),
		})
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
