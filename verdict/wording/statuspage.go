package wording

// StepsAreOnPage stands in for steps that a message does not have.
const StepsAreOnPage = "The steps are on its status page."

// references has the words that send the reader to the group's status page.
type references struct {
	page                                  string
	backfill, mayStillLose, deleteOffsets string
}

var (
	inMessage = references{
		page:          "its status page",
		backfill:      "Backfill the deleted offsets, which its status page lists.",
		mayStillLose:  "The group may still lose records, so see its status page.",
		deleteOffsets: "If you are sure, delete them with the command on its status page.",
	}
	onStatusPage = references{
		page:          "the group's page",
		backfill:      "Backfill the deleted offsets in the list of recent losses.",
		mayStillLose:  "The group may still lose records.",
		deleteOffsets: `If you are sure, delete them with the group's command under "Unused offsets".`,
	}
)

// Link is a place that a sentence sends the reader to. The status page links to it after the sentence.
type Link int

// These are the values of a Link.
const (
	NoLink Link = iota
	ToGroupPage
	ToLosses
	ToUnusedOffsets
	ToLossRunbook
	ToForecastRunbook
)
