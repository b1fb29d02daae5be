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
