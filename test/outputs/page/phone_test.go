package page

import (
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/verdict/topicconfig"
)

// afterALoss serves a group that has lost records and moved on, two groups that are about to lose some, and a topic whose
// retention was raised by hand.
func afterALoss(t *testing.T) *testServer {
	c := shopWith(consumer{behind: 24*hour + 30*minute, speed: 0.1, state: "Stable"}, "orders")
	c.groups["ledger"] = []consumer{stopped(22 * hour).on("payments")}
	c.groups["returns"] = []consumer{stopped(23*hour + 20*minute).on("refunds")}
	c.groups["tracking"] = []consumer{stopped(23 * hour).on("shipments")}
	s := serve(t, c, 14)
	c.Alter(t.Context(), map[string]map[topicconfig.Key]topicconfig.Setting{"payments": {topicconfig.RetentionMs: {Value: int64(3 * day)}}})
	// Seven minutes after the start, billing resumes near the log start, and catches up in five more.
	const speed = 300
	c.groups["billing"] = []consumer{{topic: "orders", behind: 24*hour + (speed-1)*7*minute, speed: speed, state: "Stable"}}
	s.poll(9)
	c.groups["billing"] = []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
	s.poll(5)
	return s
}

func TestWhatCanBeSavedComesFirstOnAPhone(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), afterALoss(t)
	b.size(phoneWidth, phoneHeight)
	b.open(s.url + "/")
	b.save("after-a-loss-phone", true)
	b.save("after-a-loss-phone-first-screen", false)
	b.wantTexts(cellOf("billing", "time"), "critical records lost")
	b.wantTexts("#next h2, #next .facts > :first-child dd", "Most urgent", "returns")
	if got, want := b.texts("#rows tbody th.c-group")[:3], []string{"returns", "tracking", "billing"}; !slices.Equal(got, want) {
		t.Errorf("the list begins with %q, want %q", got, want)
	}
	screen := eval[string](b, visibleTextJS)
	beforeLoss, _, _ := strings.Cut(screen, "billing")
	if !strings.Contains(beforeLoss, "returns") || !strings.Contains(beforeLoss, "tracking") {
		t.Errorf("the first screen has:\n%s", screen)
	}
	tops := eval[[]float64](b, `["#next", "#list", "#losses", "#protection"].map((id) => document.querySelector(id).getBoundingClientRect().top)`)
	if !slices.IsSorted(tops) {
		t.Errorf("the card, the groups, the losses and the raises begin at %v", tops)
	}
	b.checkClean(s.url)
}

// lostAndStopped serves a group that has lost records of orders and moved on. It has stopped reading payments, which may only warn.
func lostAndStopped(t *testing.T) *testServer {
	c := shopWith(consumer{behind: 24*hour + 30*minute, speed: 0.1, state: "Stable"}, "orders")
	payments := consumer{topic: "payments", behind: 23 * hour, speed: 1, state: "Stable", stopsAfter: minute, stoppedState: "Empty"}
	c.groups["billing"] = append(c.groups["billing"], payments)
	c.overrides = "overrides: [{group: billing, topic: payments, severity: warning}]"
	s := serve(t, c, 14)
	const speed = 300
	c.groups["billing"][0] = consumer{topic: "orders", behind: 24*hour + (speed-1)*7*minute, speed: speed, state: "Stable"}
	s.poll(9)
	c.groups["billing"][0] = consumer{topic: "orders", behind: 2000, speed: 1, state: "Stable"}
	s.poll(5)
	return s
}

func TestAGroupsPageBeginsWithItsEarliestDeadlineAndTheCause(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), lostAndStopped(t)
	b.size(phoneWidth, phoneHeight)
	b.open(s.url + "/group?name=billing")
	b.save("cause-first-phone", false)
	const heading = "critical records lost next loss in 46m"
	b.wantTexts("#topics tbody .c-time", "critical records lost next loss in 1d", "warning 46m left")
	b.wantTexts("#cause .headline", "critical records lost on orders, next loss in 46m on payments")
	beforePlan, _, hasPlan := strings.Cut(eval[string](b, visibleTextJS), "What to do")
	if !hasPlan || !strings.Contains(beforePlan, "payments: It has no members") {
		t.Errorf("want the cause and then the plan on the first screen; it begins with:\n%s", beforePlan)
	}
	b.open(s.url + "/")
	b.save("cause-first-list-phone", false)
	b.wantTexts(cellOf("billing", "time"), heading)
	b.checkClean(s.url)
}
