package statuspage

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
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
	// Terms explain the columns and the doubts that the rows use.
	Terms []term
	// More counts the records that are left out, and MoreGone their offsets to backfill. AllURL lists them all.
	More       int
	MoreGone   string
	AllURL     string
	Incomplete bool
	// Rewinds links to the plan of each group that can be rewound.
	Rewinds []link
}

// lossTable formats the first records. The caller sets AllURL.
func (s scene) lossTable(records []*losses.Record, limit int) lossTable {
	table := lossTable{More: max(0, len(records)-limit), Incomplete: s.LossesIncomplete(nil)}
	shown := records[:len(records)-table.More]
	for _, r := range shown {
		table.Rows = append(table.Rows, s.lossRow(r))
	}
	table.Terms = termsOf(table.Rows)
	var moreGone int64
	for _, r := range records[len(shown):] {
		moreGone += r.Account().GoneRecords
	}
	table.MoreGone = human.Count(moreGone, "offset")
	for _, r := range shown {
		if r.Skip().OffersRewind() && !r.External && !s.hasPlan {
			table.Rewinds = appendNew(table.Rewinds, link{nameText(r.Group), s.groupURL(r.Group)})
		}
	}
	return table
}

// neverJoined reports whether a group only stores commits, as with assign().
func (s scene) neverJoined(group string) bool {
	return slices.ContainsFunc(ofGroup(s.topics, group), func(t *row) bool { return t.From < t.To && s.Pair(t.From).Standing.NeverJoined })
}

// lossHelp explains what was lost and what a restart of the consumer would do.
type lossHelp struct {
	Summary string
	When    displayTime
	Choices []string
}

// newLossHelp returns nil unless the pair is in state lost. An external consumer stores its offsets
// outside Kafka, so auto.offset.reset does not apply to it.
func newLossHelp(f forecast.Pair, external bool) *lossHelp {
	if !view.IsLost(f) {
		return nil
	}
	s := &lossHelp{When: formatMaybeTime(f.AtItsRate.At)}
	committed, p := f.Position.Committed().Get()
	start, st := f.Log.Start.Get()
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
	if end, ok := f.Log.End.Get(); ok && end > start {
		s.Choices = append(s.Choices, fmt.Sprintf("Otherwise it also skips up to %s still in the log.", human.Count(end-start, "offset")))
	}
	return s
}
