package statuspage

import (
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
)

// lossRow is one loss record.
type lossRow struct {
	At            displayTime
	Group, Topic  string
	GroupURL, URL string
	Partition     int32
	Evidence      string
	// The three ranges follow each other in this order, and do not overlap. Each is nil if it has no records.
	Deleted, PerhapsMissed, Readable *lossRange
	// Doubt says why the group may have read PerhapsMissed and Readable.
	Doubt term
	// TooSlow is set if the group's consumption rate suggests that it has skipped them.
	TooSlow bool
	Notes   []string
}

// lossRange is a cell of a lossRow. Only Records is always set.
type lossRange struct {
	Records, Offsets string
	From, To         displayTime // These enclose the timestamps of deleted records.
	DeletedAt        displayTime // This is when retention may delete the first readable record.
	Note             string
}

func (s scene) lossRow(r *losses.Record) lossRow {
	a := r.Account()
	row := lossRow{
		At: formatTime(r.At), Evidence: view.Evidence(r),
		Group: nameText(r.Group), Topic: nameText(r.Topic), Partition: r.Partition, GroupURL: s.groupURL(r.Group), URL: s.pairURL(r.Key()),
		Readable: readableRange(r, a, s.Report.At), Doubt: doubtOf(r, a.Doubt(), s.neverJoined(r.Group)), Notes: lossNotes(r, a),
		TooSlow: a.Doubt() == losses.DoubtReadOrSkipped && r.Skipped.Len() > 0 && !r.MaybeRead,
	}
	row.Deleted, row.PerhapsMissed = deletedRanges(a)
	return row
}

// deletedRanges splits the offsets that are gone into those that the group has missed and those that it may have read.
func deletedRanges(a losses.Account) (missed, inDoubt *lossRange) {
	rest, from := a.Gone, formatRecordTime(a.FromTime)
	if a.CertainRecords > 0 {
		missed = &lossRange{Records: human.Count(a.CertainRecords, "record"), Offsets: rangeText(a.Certain), From: from, To: formatRecordTime(a.CertainToTime)}
		rest.From, from = max(rest.From, a.Certain.To), displayTime{}
	}
	if records := a.GoneRecords - a.CertainRecords; records > 0 {
		inDoubt = &lossRange{Records: "up to " + human.Count(records, "record"), Offsets: rangeText(rest), From: from, To: formatRecordTime(a.ToTime)}
	}
	return missed, inDoubt
}

func readableRange(r *losses.Record, a losses.Account, now model.Instant) *lossRange {
	if a.Readable.Len() == 0 {
		return nil
	}
	readable := &lossRange{
		Records: "up to " + human.Count(a.Readable.Len(), "record"), Offsets: rangeText(a.Readable),
		DeletedAt: formatMaybeTime(forecast.LossOfSkipped(r, now).At),
	}
	switch {
	case a.Skip.OffersRewind() && r.External:
		readable.Note = "To read them, move the consumer back where it stores its offsets."
	case a.Skip.OffersRewind():
		readable.Note = "To read them, rewind the group."
	case r.Rewound, a.Skip.State == losses.SkipRewindPending:
		readable.Note = "No rewind is advised, because the group has been rewound already."
	case r.ReadByOverride:
		readable.Note = "No rewind is advised, because the overrides say that the group has read them."
	default:
		readable.Note = "No rewind is advised, because nothing shows that the group has skipped them."
	}
	return readable
}

// lossNotes returns what the ranges of a loss do not show.
func lossNotes(r *losses.Record, a losses.Account) (notes []string) {
	add := func(applies bool, note string) {
		if applies {
			notes = append(notes, note)
		}
	}
	add(r.TopicDeleted, "The topic was deleted.")
	add(r.Expired, "The group's offset had expired.")
	add(a.Unfollowed, "The group has not returned since its offset expired, and is no longer followed.")
	add(a.Growing && a.Readable.Len() == 0, "The next deletion can add to this loss.")
	add(a.ReadAgain.Len() > 0, "The group has been rewound to offsets "+rangeText(a.ReadAgain)+".")
	add(a.Merged, "Several losses are merged here, so the ranges include offsets that were read.")
	return notes
}

// rangeText names the first and the last offset; it is empty for an empty range.
func rangeText(r losses.OffsetRange) string {
	if r.Len() == 0 {
		return ""
	}
	return human.Int(r.From) + " to " + human.Int(r.To-1)
}

func formatRecordTime(t model.Instant) displayTime { return formatMaybeTime(view.RecordTime(t)) }
