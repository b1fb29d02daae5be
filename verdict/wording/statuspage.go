package wording

import "strings"

// These sentences send the reader of a message to the group's status page.
const (
	// startUnlessLate is followed by whom to start.
	startUnlessLate = "If the deadline has passed, use the steps on its status page. Otherwise, start "
	// startUnlessExpired takes its place if the offsets may expire at any time.
	startUnlessExpired = "If its status page says that its offsets have expired, use the steps there. Otherwise, start "
	backfill           = "Backfill the deleted offsets, which its status page lists."
	mayStillLose       = "It may still lose records, so see its status page."
	deleteOnPage       = "If you are sure, delete them with the command on its status page."
	saveOnPage         = "If it cannot run in time, save its offsets with the command on its status page."
	// StepsAreOnPage stands in for steps that a message does not have.
	StepsAreOnPage = "The steps are on its status page."
)

// onStatusPage has what the status page says in their place. Its steps are current, so it needs no caution about old ones.
var onStatusPage = strings.NewReplacer(
	startUnlessLate, "Start ",
	startUnlessExpired, "Start ",
	backfill, "Backfill the deleted offsets in the list of recent losses.",
	mayStillLose, "It may still lose records.",
	"its status page", "the group's page",
	deleteOnPage, `If you are sure, delete them with the group's command under "Unused offsets".`,
)

// OnStatusPage returns the text without its references to the status page.
func (t Text) OnStatusPage() Text {
	t.Advice, t.Notes = onStatusPage.Replace(t.Advice), onStatusPage.Replace(t.Notes)
	return t
}
