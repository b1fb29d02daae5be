package page

import (
	"fmt"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

// severalLosses has four groups that fall below the log start. billing stays there, and the others jump to the log end:
// ledger while it runs, and the connector and mailer when they restart. An override says that mailer has read what it passed.
func severalLosses() *cluster {
	c := shop()
	c.topics["orders"] = topic{partitions: 1, perSecond: 4, recordSize: 900, settings: settings(day, -1, 10*minute)}
	running := consumer{topic: "orders", behind: day - 2*minute, state: "Stable", jumpsToEndAfter: 20 * minute}
	restarting := func(after model.Millis) []consumer {
		return []consumer{{topic: "orders", behind: running.behind, state: "Empty", joinsAfter: after - minute, jumpsToEndAfter: after}}
	}
	c.groups["billing"] = []consumer{{topic: "orders", behind: running.behind, state: "Empty"}}
	c.groups["ledger"], c.groups[connector], c.groups["mailer"] = []consumer{running}, restarting(20*minute), restarting(33*minute)
	c.overrides = "overrides: [{group: mailer, auto_offset_reset: earliest}]"
	return c
}

// lossOfJS describes the row of a group: the columns that have records, which of them is red, and the last sentence on what is readable.
const lossOfJS = `(() => {
	const row = [...document.querySelectorAll(".losses tbody tr")].find((r) => r.querySelector("a").textContent === %q);
	const red = getComputedStyle(document.querySelector("#losses .bad")).color;
	const ranges = [...row.querySelectorAll("strong")].map((e) => e.parentNode.dataset.label + (getComputedStyle(e).color === red ? " in red" : ""));
	return [...ranges, ...[...row.querySelectorAll(".c-readable p:last-child")].map((e) => e.textContent)];
})()`

func TestListOfLosses(t *testing.T) {
	t.Parallel()
	const deleted, perhaps, readable = "Deleted unread in red", "Deleted, perhaps missed", "Still readable"
	b, s := openTab(t), serve(t, severalLosses(), 70)
	for _, width := range []int64{1280, phoneWidth} {
		b.size(width, phoneHeight)
		b.open(s.url + "/")
		b.size(width, eval[int64](b, `document.querySelector("#losses").offsetHeight`))
		eval[bool](b, `document.querySelector("#losses").scrollIntoView(), true`)
		b.save(fmt.Sprint("losses-", width), false)
		for group, want := range map[string][]string{
			"billing": {deleted},
			"ledger":  {deleted, perhaps, readable, "To read them, rewind the group."},
			"mailer":  {deleted, readable, "No rewind is advised, because the overrides say that the group has read them."},
		} {
			if got := eval[[]string](b, fmt.Sprintf(lossOfJS, group)); !slices.Equal(got, want) {
				t.Errorf("%s at %d px: %q, want %q", group, width, got, want)
			}
		}
		if !eval[bool](b, `[...document.querySelectorAll("html, #losses .wide, .losses td")].every((e) => e.scrollWidth <= e.clientWidth)`) {
			t.Errorf("at %d px the losses do not fit", width)
		}
	}
	b.checkClean(s.url)
	checkContrast(t, s, []string{"/"})
}
