package page

import (
	"strings"
	"testing"
)

func TestAStoppedGroupHasOneAnswer(t *testing.T) {
	t.Parallel()
	b := openTab(t)
	for name, c := range map[string]struct {
		billing   consumer
		firstPoll int // It is the first that can date the stop.
	}{
		"classic":     {consumer{behind: 2 * hour, state: "Empty", isClassic: true}, 2},
		"KIP-848":     {consumer{behind: 2 * hour, state: "Empty"}, 2},
		"never joins": {consumer{behind: 2 * hour, state: "Empty", neverJoins: true}, 31},
	} {
		shop := shopWith(c.billing, "orders")
		shop.topics["orders"] = topic{partitions: 1, perSecond: 1, recordSize: 500, settings: settings(7*day, -1, hour)}
		s := serve(t, shop, c.firstPoll-1)
		if c.billing.neverJoins {
			b.open(s.url + "/group?name=billing")
			b.wantTexts("#plan, .card .left", "unknown")
		}
		for _, polls := range []int{1, 20, 30} {
			s.poll(polls)
			b.open(s.url + "/group?name=billing")
			left, plan := b.text(".card .left"), b.texts("#plan li")
			if !strings.HasPrefix(left, "6d 21h") || len(plan) != 1 || !strings.HasPrefix(plan[0], "Start the consumers before 2025-10-16 0") {
				t.Errorf("%s has %s left, and the plan %q", name, left, plan)
			}
		}
	}
}

func TestACutNeverAddsTimeLeft(t *testing.T) {
	t.Parallel()
	c := shopWith(consumer{behind: 6 * hour, state: "Empty"}, "orders")
	c.topics["orders"] = topic{partitions: 1, perSecond: 1, recordSize: 100, settings: settings(day, -1, 7*day)}
	b, s := openTab(t), serve(t, c, 4)
	expectText(b, s.url+"/group?name=billing", ".card .left", "17h 5")
	expectText(b, s.url+"/whatif?topic=orders&retention.ms=12h", "#answer", "billing within 5h 5")
	b.open(s.url + "/whatif?topic=orders&retention.ms=1h")
	if left := b.text(`#answer td[data-label="TIME LEFT"]`); strings.ContainsAny(left, "dh") {
		t.Errorf("with records that are too old already, %s are left", left)
	}
}
