package page

import (
	"fmt"
	"math"
	"testing"
)

// checkCharts checks that the loss marker lies on the group's line, on a step of the log start and
// inside the prediction interval.
func checkCharts(t *testing.T, s *testServer) {
	b := openTab(t)
	for _, group := range []string{"search-index&topic=orders", "fraud-report&topic=payments"} {
		b.open(s.url + "/pair?partition=0&group=" + group)
		at := eval[struct{ X, Y float64 }](b, `(() => { const c = document.querySelector(".crossing"); return {X: 10 * parseFloat(c.getAttribute("cx")), Y: +c.getAttribute("cy")}; })()`)
		// The distance from a point to a path.
		const near = `((selector, x, y) => {
			const path = document.querySelector(selector), length = path.getTotalLength();
			let best = Infinity;
			for (let i = 0; i <= 4000; i++) { const p = path.getPointAtLength(length * i / 4000); best = Math.min(best, Math.hypot(p.x - x, p.y - y)); }
			return best;
		})`
		for _, path := range []string{".group", ".log-start"} {
			if off := eval[float64](b, callOf(near, path, at.X, at.Y)); off > 4 || math.IsNaN(off) {
				t.Errorf("%s: the crossing is %.1f away from %s", group, off, path)
			}
		}
		inside := `((x) => { const b = document.querySelector(".interval"); return x >= +b.getAttribute("x") && x <= +b.getAttribute("x") + +b.getAttribute("width"); })(%g)`
		if !eval[bool](b, fmt.Sprintf(inside, at.X)) {
			t.Errorf("%s: the crossing is outside the prediction interval", group)
		}
		segments := eval[struct{ Boxes, Lines int }](b, `({Boxes: document.querySelectorAll(".segments rect").length, Lines: document.querySelectorAll("#segments tbody tr").length})`)
		if segments.Boxes < 20 || segments.Boxes != segments.Lines {
			t.Errorf("%s: %d segments are drawn, %d are in the table", group, segments.Boxes, segments.Lines)
		}
	}
	b.open(s.url + "/pair?partition=0&group=billing&topic=payments")
	if eval[bool](b, `document.querySelector(".crossing") !== null`) {
		t.Error("a caught-up group has a loss marker")
	}
	b.checkClean(s.url)
}
