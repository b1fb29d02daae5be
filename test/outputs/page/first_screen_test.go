package page

import (
	"fmt"
	"strings"
	"testing"
)

// crowded has 300 groups on retentions of a week and of half an hour. Four have old backlogs, and one has just stopped.
func crowded() *cluster {
	c := &cluster{groups: map[string][]consumer{}, topics: map[string]topic{
		"orders": {partitions: 1, perSecond: 5, recordSize: 900, settings: settings(7*day, -1, hour)},
		"logs":   {partitions: 1, perSecond: 5, recordSize: 900, settings: settings(30*minute, -1, minute)},
	}}
	for i := range 295 {
		c.groups[fmt.Sprint("service-", i)] = []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
	}
	for i := range 4 {
		c.groups[fmt.Sprint("backlog-", i)] = []consumer{{topic: "orders", behind: 5 * day, speed: 1, state: "Stable"}}
	}
	c.groups["shipper"] = []consumer{stopped(0).on("logs")}
	return c
}

func TestTheFirstScreenHasGroupsWhileNothingPages(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, crowded(), 14)
	for width, atLeast := range map[int64]int{1280: 5, phoneWidth: 2} {
		b.size(width, 800)
		b.open(s.url + "/")
		b.save(fmt.Sprint("crowded-", width), false)
		b.wantTexts("#next .brief a", "shipper")
		rows := eval[[]string](b, `[...document.querySelectorAll("#rows tbody tr")].
			filter((row) => row.getBoundingClientRect().bottom <= innerHeight).map((row) => row.querySelector(".c-group a").textContent)`)
		t.Logf("%d groups at %d px", len(rows), width)
		if len(rows) < atLeast || rows[0] != "shipper" {
			t.Errorf("at %d px the first screen has %q", width, rows)
		}
	}
}

func TestTopicsHaveNoBrokenFigureAndNoRepeatedReason(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, manyPairs(), 14)
	b.size(1280, 800)
	b.open(s.url + "/topics?outage=1h")
	b.save("topics", true)
	broken := eval[[]string](b, `[...document.querySelectorAll(".fits .figure")].filter((cell) => {
		const range = document.createRange();
		range.selectNode(cell.firstChild);
		return range.getClientRects().length > 1;
	}).map((cell) => cell.textContent)`)
	if text := b.text("#fits"); len(broken) > 0 || strings.Count(text, "must be watched") != 1 {
		t.Errorf("%q are broken in:\n%s", broken, text)
	}
}
