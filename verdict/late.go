package verdict

import (
	"cmp"
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// addLateness adds a condition if the oldest unread record on the partition of f has waited for nearly max_lag, or longer.
// The predictor has left out transaction markers.
func (rf *riskFinder) addLateness(f *forecast.Pair) {
	if rf.maxLag == 0 || unreadOffsets(f).Or(0) == 0 || f.Status.Retired() {
		return
	}
	waited := float64(f.Backlog.Waited.Or(0)) / float64(rf.maxLag)
	if waited > waitMargin {
		rf.add(condition{id: alertID{name: MaxLagExceeded}, risk: Late, deadline: never(), pair: f, waited: waited, secondary: true})
	}
}

// unreadOffsets counts the offsets in the log after the group's committed offset, or after its expired one.
func unreadOffsets(f *forecast.Pair) model.Maybe[model.Offset] {
	return cmp.Or(f.Lag(), f.ExpiredUnread())
}

// roundWait rounds a wait down to the limit times a power of two, because each new message starts a new Prometheus series.
// waited is a multiple of the limit. A wait within the limit becomes 0.
func roundWait(waited float64, limit model.Millis) model.Millis {
	if waited <= 1 {
		return 0
	}
	return limit << int(math.Log2(waited))
}
