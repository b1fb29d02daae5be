package habits

import (
	"testing"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/unread"
)

func TestTheStandingOfAGroupThatIsNoLongerReported(t *testing.T) {
	const poll, longAgo = 30_000, followedFor + 1
	for name, test := range map[string]struct {
		was          readers.Standing
		seenAgo      model.Millis
		requirement  unread.Requirement
		listingFails bool
		want         readers.Standing
	}{
		"it vanishes between two polls":  {readers.Reads, poll, unread.ByEvidence, false, readers.Deleted},
		"it vanishes during a downtime":  {readers.Reads, hour, unread.ByEvidence, false, readers.Gone},
		"the groups cannot be listed":    {readers.Reads, poll, unread.ByEvidence, true, readers.Reads},
		"it becomes exempt":              {readers.Reads, poll, unread.ExemptByOverrides, false, readers.Exempt},
		"its offsets have expired":       {readers.Expired, followedFor, unread.ByEvidence, false, readers.Expired},
		"they expired long ago":          {readers.Expired, longAgo, unread.ByEvidence, false, readers.Gone},
		"it is required, so it may come": {readers.Expired, longAgo, unread.RequiredByOverrides, false, readers.Expired},
		"a visitor stays one":            {readers.Visitor, longAgo, unread.ByEvidence, false, readers.Visitor},
	} {
		u := Update{snapshot: &model.Snapshot{}, now: model.Instant(2 * longAgo), poll: poll, mayMissGroups: test.listingFails}
		r := reader{Group: "billing", Standing: test.was, SeenAt: u.now.Add(-test.seenAgo)}
		if got := u.standingOfAbsent(&r, test.requirement); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
