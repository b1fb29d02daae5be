package page

import (
	"fmt"
	"testing"
)

// threeStories has a slow group that will lose records first, a stalled one that is furthest behind, and billing, which
// stalls after ten minutes. All further groups keep up.
func threeStories(groups int) *cluster {
	c := threePairs()
	orders := c.topics["orders"]
	orders.partitions = 3
	c.topics["orders"] = orders
	c.groups["search-index"][0].behind = 21 * hour
	c.groups["search-index"][0].spread = 20 * minute
	c.groups["billing"] = []consumer{{topic: "payments", behind: 2000, speed: 1, state: "Stable", stopsAfter: 10 * minute, stoppedState: "Stable"}}
	for i := len(c.groups); i < groups; i++ {
		c.groups[fmt.Sprintf("app-%03d", i)] = []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
	}
	c.overrides = `overrides:
- {group: billing, required: true, owner: payments}
- {group: 'fraud-.*', owner: payments, severity: warning}
- {group: 'search-.*', owner: search}
`
	return c
}

func TestWhoIsBehind(t *testing.T) {
	t.Parallel()
	for _, groups := range []int{3, 1000} {
		b, s := openTab(t), serve(t, threeStories(groups), 1)
		b.script(false)
		b.checkLagPages(s, fmt.Sprintf("lag-%d-start", groups))
		s.poll(139)
		// At 70 minutes billing is an hour behind, and resumes at twice the produce rate.
		s.cluster.groups["billing"] = []consumer{{topic: "payments", behind: 130 * minute, speed: 2, state: "Stable"}}
		s.poll(60)
		b.checkLagPages(s, fmt.Sprintf("lag-%d", groups))

		b.open(s.url + "/")
		b.wantTexts(cellOf("billing", "behind"), "30m catching up")
		b.wantTexts(cellOf("fraud-report", "behind"), "1d 8h falling behind")
		b.wantTexts(cellOf("search-index", "behind")+" .trend", "falling behind")
		b.wantTexts("#rows tr:has(.trend svg) .c-group", "search-index", "fraud-report cannot page", "billing required")
		b.checkPhoneList()
		b.follow("#list-by-behind")
		b.wantTexts("#rows tbody:nth-of-type(-n+3) .c-group a", "fraud-report", "search-index", "billing")
		b.open(s.url + "/group?name=search-index")
		b.wantTexts(".worst tbody tr:first-child :is(th, td:last-child)", "2", "consumer-search-index-3 on 10.4.17.23")
		b.checkClean(s.url)
		if groups == 3 {
			takeScreenshots(t, "list-3", s.url+"/", false)
			takeScreenshots(t, "group", s.url+"/group?name=search-index", false)
		}
	}
}

// checkLagPages takes screenshots at both widths, and checks that the charts' labels can be read. It ends on the phone.
func (b *tab) checkLagPages(s *testServer, prefix string) {
	const unreadable = `[...document.querySelectorAll("figure text")].filter((label) => {
		const box = label.getBoundingClientRect(), figure = label.closest("figure").getBoundingClientRect();
		return box.height < 12 || box.left < figure.left || box.right > figure.right;
	}).map((label) => label.textContent)`
	for _, width := range []int64{1280, phoneWidth} {
		b.size(width, 1300)
		for name, path := range map[string]string{
			"list": "/", "group": "/group?name=search-index", "cured": "/group?name=billing", "topic": "/?topic=orders",
			"pair": "/pair?group=search-index&topic=orders&partition=0",
		} {
			b.open(s.url + path)
			b.save(fmt.Sprintf("%s-%s-%d", prefix, name, width), name == "pair")
			if got := eval[[]string](b, unreadable); len(got) > 0 {
				b.t.Errorf("at %d on %s, these labels are small or cut off: %q", width, path, got)
			}
		}
	}
}

func (b *tab) checkPhoneList() {
	const threeLines = 88 // pixels, with the row's padding
	rows := eval[[]struct{ Bottom, Height float64 }](b, `[...document.querySelectorAll("#rows tbody tr")].map((row) => row.getBoundingClientRect().toJSON())`)
	b.t.Logf("on a phone, the first group begins at %.0f px", rows[0].Bottom-rows[0].Height)
	if rows[0].Bottom > phoneHeight {
		b.t.Errorf("the first group ends at %.0f px, below the first screen", rows[0].Bottom)
	}
	for i, row := range rows {
		if row.Height > threeLines {
			b.t.Errorf("row %d is %.0f px high", i, row.Height)
		}
	}
}
