package budget

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/tier"
)

// A group costs lookups only as it moves, however many share its partition. At the producers' rate it moves by the
// precision of a timestamp, a thousandth of the retention, in 20 polls.
func TestLookupsPerGroupDoNotGrowWithTheirNumber(t *testing.T) {
	tier.Run(t)
	const polls = 400
	for _, groups := range []int{3, 5, 25, 60} {
		for _, moving := range []int{0, min(groups, 25)} {
			c := newScripted(t, 1, 0)
			c.groups = groups
			c.lag = func(group, _ int) model.Millis {
				lag := 59 * day / 10 * model.Millis(group+1) / model.Millis(groups)
				if group >= moving {
					lag += c.elapsed()
				}
				return lag
			}
			c.run(polls)
			got, allowed := c.count(polls), (3+moving*5/4)*polls/20
			t.Logf("%d groups, %d moving: %d lookups", groups, moving, got)
			if got > allowed {
				t.Errorf("want at most %d", allowed)
			}
		}
	}
}
