package historytext

import (
	"net/url"
	"slices"
	"strings"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/wording"
)

// Report is the history of one group, with its totals.
type Report struct {
	history.History
	Totals history.Totals
	// HasRanges is set if the group has loss records, and TotalsIncomplete if the exporter has dropped some.
	HasRanges, TotalsIncomplete bool

	view *view.View
}

// ReportOf returns the report on a group, which may be given by its label value. The view must have a report.
func ReportOf(v *view.View, group string) Report {
	h := v.History.Of(group)
	hasLabel := func(h history.History) bool { return view.LabelValue(h.Group) == group }
	if len(h.Entries) == 0 {
		if i := slices.IndexFunc(v.History.Histories, hasLabel); i >= 0 {
			h = v.History.Histories[i]
		}
	}
	records := v.Losses(h.Group, "")
	return Report{History: h, Totals: history.TotalsOf(records), HasRanges: len(records) > 0, TotalsIncomplete: v.LossesIncomplete(nil), view: v}
}

// RangesPath returns the URL of a group's loss records, relative to the status page.
func RangesPath(group string) string { return "api/v1/losses?group=" + url.QueryEscape(group) }

// Summary returns the sentences that follow the entries: the last incident, the totals, and what they or the entries may lack.
func (r Report) Summary() (sentences []string) {
	sentences = append(r.incidentText(), totalsText(r.Totals)...)
	if r.TotalsIncomplete {
		sentences = append(sentences, "The totals may be too low, because the exporter had too many loss records to keep.")
	}
	if r.Incomplete {
		sentences = append(sentences, "Entries may be missing, because the exporter keeps the history of only "+human.Int(history.MaxGroups)+" groups.")
	}
	if r.view.Part.LeadersOf.IsKnown() {
		sentences = append(sentences, wording.PartNotice(r.view.Part))
	}
	if at, hasWatched := r.view.LastWatched.Get(); hasWatched && !r.view.Up() {
		sentences = append(sentences, "No poll has succeeded since "+Time(at)+", so later events are missing.")
	}
	return sentences
}

// incidentText gives the duration and the cause of the last incident.
func (r Report) incidentText() (sentences []string) {
	all := r.view.History.Incidents(r.History)
	if len(all) == 0 || all[len(all)-1].IsInexact {
		return nil
	}
	last := all[len(all)-1]
	text := "Its last incident lasted " + human.Duration(last.Ended.Sub(last.Began))
	if last.Ended == model.Forever {
		text = "Its present incident began at " + Time(last.Began)
	}
	if cause := wording.Cause(last.Cause); cause != "" {
		text += ", with the cause \"" + cause + "\""
	}
	return []string{text + "."}
}

// MissedText continues "It" with the records that a group has missed. The totals must have a topic.
func MissedText(t history.Totals) string {
	var clauses []string
	switch {
	case t.IsEstimate:
		clauses = append(clauses, "lost "+upToOr(t.IsBound, "about ")+human.Count(t.Deleted, "record")+" that Kafka deleted unread")
	case t.Deleted > 0:
		clauses = append(clauses, "lost "+human.Count(t.Deleted, "record")+" that Kafka deleted unread")
	}
	if t.Skipped > 0 {
		clauses = append(clauses, "skipped "+upToOr(t.IsBound, "about ")+human.Count(t.Skipped, "record"))
	}
	switch {
	case t.InDoubt > 0 && len(clauses) > 0:
		clauses = append(clauses, "may have missed up to "+human.Int(t.InDoubt)+" more")
	case t.InDoubt > 0:
		clauses = append(clauses, "may have missed up to "+human.Count(t.InDoubt, "record"))
	}
	return strings.Join(clauses, ", and ")
}

func totalsText(t history.Totals) (sentences []string) {
	if t.Topics == 0 {
		return []string{"The exporter knows of no record that it has missed."}
	}
	sentences = []string{"In total, on " + human.Count(t.Topics, "topic") + ", it " + MissedText(t) + "."}
	if t.Readable > 0 {
		sentences = append(sentences, "Up to "+human.Int(t.Readable)+" of them can still be read.")
	}
	if t.Growing {
		sentences = append(sentences, "The next deletion can add to that.")
	}
	return sentences
}
