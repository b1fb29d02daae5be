package verdict

import "kafka-retention-exporter/predictor/forecast"

// doubts is a set of guesses that a risk needs no page. A new doubt needs its evidence, a row in doubtTable, and its
// sentence in the package wording.
type doubts uint16

const (
	visitor        doubts = 1 << iota // The group is new, has run only briefly, and has no members.
	seemsRetired                      // The group seems to be abandoned, or to have left the topic.
	neverCommitted                    // The group has no offset on the partition, and no position was assumed for it.
	onlyRemainder                     // The few unread offsets of an idle log seem to be markers or aborted records.
	mayBeMarker                       // The only unread offset may be a transaction marker.
	looksUnused                       // Nothing shows that the offset was in use lately.
	mayRenewOffset                    // A consumer with assign() has outlived its earliest expiry before.
	mayStillRun                       // The group is not known to have stopped.
)

// events is a set of the things for which a group can page.
type events uint8

const (
	deletion events = 1 << iota // Retention will delete unread records.
	expiry                      // Committed offsets will expire, or have expired.
	pastLoss                    // Records are lost.
)

// doubtTable says which pages each doubt holds back, and whether it does so even for a required group. The first row that
// applies gives the reason. docs/design/decisions.md shows the same table.
var doubtTable = []struct {
	doubt          doubts
	holds          events
	evenIfRequired bool
	why            Paging
}{
	{visitor, deletion | expiry | pastLoss, false, NoPageForVisitor},
	{seemsRetired, deletion | expiry | pastLoss, false, NoPageIfRetired},
	{neverCommitted, deletion, true, NoPageWithoutOffset},
	{onlyRemainder, deletion, true, NoPageForMarkers},
	{mayBeMarker, deletion | expiry, false, NoPageForMarkers},
	{looksUnused, expiry, false, NoPageIfUnused},
	{mayRenewOffset, expiry, false, NoPageIfRenewed},
	{mayStillRun, deletion | expiry, true, NoPageUntilStopped},
}

// holding returns why some doubts hold back the page for an event, if they do.
func (d doubts) holding(event events, required bool) (why Paging, held bool) {
	for _, row := range doubtTable {
		applies := d&row.doubt != 0 && row.holds&event != 0
		if applies && (row.evenIfRequired || !required) {
			return row.why, true
		}
	}
	return PagingUnstated, false
}

// when returns d if there is evidence for it, and otherwise no doubt.
func (d doubts) when(evidence bool) doubts {
	if !evidence {
		return 0
	}
	return d
}

// inferredDoubts returns the doubts that follow from the status which the predictor has inferred for a pair.
func inferredDoubts(f *forecast.Pair) doubts {
	return seemsRetired.when(f.Status.Retired() || f.Position.SeemsRetired) |
		neverCommitted.when(f.Status == forecast.StatusNeverCommitted) |
		onlyRemainder.when(f.Status == forecast.StatusRemainder) |
		looksUnused.when(f.Position.LooksUnused)
}

// event returns what a page for the risk would be about.
func (r Risk) event() events {
	switch r {
	case OffsetsExpire, OffsetsExpired:
		return expiry
	case Lost:
		return pastLoss
	default:
		return deletion
	}
}
