package page

import "testing"

// stoppedEarly has two groups that have stopped long before a loss, and one on a topic that keeps its records for ever.
// Another has no members and nothing to read, and a fifth need not read.
func stoppedEarly() *cluster {
	stalled := consumer{behind: 2000, speed: 1, state: "Stable", stopsAfter: 5 * minute, stoppedState: "Stable"}
	c := shopWith(stalled, "orders", "payments")
	c.topics["journal"] = topic{partitions: 1, perSecond: 5, recordSize: 900, settings: settings(-1, -1, hour)}
	c.groups["ledger"] = []consumer{stopped(0).on("journal")}
	c.groups["mailer"] = []consumer{stopped(0).on("refunds")}
	c.groups["done"] = []consumer{{topic: "orders", speed: 1, state: "Empty"}}
	c.groups["optional"] = []consumer{stopped(0).on("orders")}
	c.overrides = `overrides:
- {group: optional, required: false}
- {group: billing, owner: payments}
- {group: search-index, owner: search}
`
	return c
}

func TestTheHeadlineCountsStoppedGroups(t *testing.T) {
	t.Parallel()
	const (
		headline = "#next p"
		noAlert  = "No alert is open"
		three    = "3 groups are stopped or stalled with unread records: billing, ledger, mailer."
	)
	c := stoppedEarly()
	b, s := openTab(t), serve(t, c, 40)
	for path, want := range map[string][]string{
		"/":                {noAlert, three},
		"/?cause=stalled":  {noAlert, three, "This includes the groups that the filters below hide."},
		"/?q=search":       {"All is well", "No group in this search has an alert or is close to a loss."},
		"/?owner=payments": {noAlert + " for the owner payments", "1 group of the owner payments is stopped or stalled with unread records: billing."},
		"/?owner=search":   {"All is well", "No group of the owner search has an alert or is close to a loss."},
	} {
		b.open(s.url + path)
		b.wantTexts(headline, want...)
	}

	// A new group has no forecast yet.
	c.groups["newcomer"] = []consumer{{topic: "orders", behind: hour, speed: 1, state: "Stable"}}
	s.poll(1)
	b.open(s.url + "/")
	b.wantTexts(headline, noAlert, "1 group of 8 without a complete forecast. The others have no alert.", three)
	b.wantTexts("#next .level-safe")
	b.save("stopped", false)
	b.size(phoneWidth, phoneHeight)
	b.save("stopped-phone", false)
	b.checkClean(s.url)
}

func TestTheHeadlineAdmitsTheAlertOfAnAbandonedGroup(t *testing.T) {
	t.Parallel()
	c := shopWith(stopped(0), "orders")
	c.groups["retired"] = []consumer{{topic: "payments", behind: 5 * day, state: "Empty"}}
	b, s := openTab(t), serve(t, c, 40)
	b.open(s.url + "/")
	b.wantTexts("#next .left, #abandoned .severity", "No alert is open, except on abandoned groups", "warning")
}
