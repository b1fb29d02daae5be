package wording

import "strings"

// These sentences send the reader of a message to the group's status page.
const (
	ifLate       = "If the deadline has passed, see its status page first."
	backfill     = "Its status page lists the offsets to backfill."
	mayStillLose = "It may still lose records, so see its status page."
	deleteOnPage = "If you are sure, delete them with the command on its status page."
)

// onStatusPage has what the status page says in their place. Its steps are current, so it needs no caution about old ones.
var onStatusPage = strings.NewReplacer(
	ifLate+" ", "",
	ifShiftFails, "If it fails, reload this page.",
	backfill, "Backfill the offsets in the list of recent losses.",
	mayStillLose, "It may still lose records.",
	deleteOnPage, `If you are sure, delete them with the group's command under "Unused offsets".`,
)

// OnStatusPage returns the text without its references to the status page.
func (t Text) OnStatusPage() Text {
	t.Advice, t.Notes = onStatusPage.Replace(t.Advice), onStatusPage.Replace(t.Notes)
	return t
}
