package statuspage

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/wording"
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
	Rewinds    []rewind
}

// rewind is the command that moves a group back on all its topics.
type rewind struct {
	Group string
	Steps wording.Steps
}

// lossTable formats the first records. It leaves out a rewind command that one of the cards has.
func (s scene) lossTable(records []*losses.Record, limit int, cards []card) lossTable {
	table := lossTable{More: max(0, len(records)-limit), AllURL: "api/v1/losses", Incomplete: s.LossesIncomplete("")}
	shown := records[:len(records)-table.More]
	for _, r := range shown {
		table.Rows = append(table.Rows, newLossRow(r, s.Report.At, s.neverJoined(r.Group)))
	}
	table.Terms = termsOf(table.Rows)
	var moreGone int64
	for _, r := range records[len(shown):] {
		moreGone += r.Account().GoneRecords
	}
	table.MoreGone = human.Count(moreGone, "offset")
	for _, reset := range s.Rewinds(shown) {
		steps := wording.ResetSteps(reset)
		command := steps.Commands()
		if !slices.ContainsFunc(cards, func(c card) bool { return strings.Contains(c.Text.Command, command) }) {
			table.Rewinds = append(table.Rewinds, rewind{nameText(reset.Group), steps.Listed()})
		}
	}
	return table
}

// neverJoined reports whether a group only stores commits, as with assign().
func (s scene) neverJoined(group string) bool {
	return slices.ContainsFunc(ofGroup(s.topics, group), func(t *row) bool { return t.From < t.To && s.Pair(t.From).NeverJoined })
}

// lossHelp explains what was lost and what a restart of the consumer would do.
type lossHelp struct {
	Summary string
	When    displayTime
	Choices []string
}

// newLossHelp returns nil unless the pair is in state lost. An external consumer stores its offsets
// outside Kafka, so auto.offset.reset does not apply to it.
func newLossHelp(f forecast.Forecast, external bool) *lossHelp {
	if !view.IsLost(f) {
		return nil
	}
	s := &lossHelp{When: formatMaybeTime(f.Loss)}
	committed, p := f.Committed.Get()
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
