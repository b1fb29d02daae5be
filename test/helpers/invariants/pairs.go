package invariants

import (
	"fmt"
	"math"
)

const (
	loss     = "loss_timestamp_seconds"
	earliest = "loss_earliest_timestamp_seconds"
	latest   = "loss_latest_timestamp_seconds"
	stopped  = "stopped_loss_timestamp_seconds"
	floor    = "stopped_loss_floor_timestamp_seconds"
	left     = "time_to_loss_seconds"
	used     = "retention_used_ratio"
	lag      = "lag_records"
)

// checkPairs checks that the series of each pair are consistent.
func checkPairs(p *scrape) (violations []error) {
	withoutLoss := 0.0
	for key, v := range p.pairs {
		for _, problem := range pairProblems(v, p.states[key], key.partition == "") {
			violations = append(violations, fmt.Errorf("%s: %s", key, problem))
		}
		if _, ok := v[loss]; !ok {
			withoutLoss++
		}
	}
	counted := 0.0
	for _, n := range p.reasons {
		counted += n
	}
	if counted < withoutLoss { // it may be higher: it also counts groups whose partitions are unknown
		violations = append(violations, fmt.Errorf("%g pairs without a loss time, forecasts_unknown counts only %g", withoutLoss, counted))
	}
	return violations
}

func pairProblems(v map[string]float64, states []string, byTopic bool) (violations []string) {
	require := func(ok bool, format string, args ...any) {
		if !ok {
			violations = append(violations, fmt.Sprintf(format, args...))
		}
	}
	for _, order := range [][2]string{{floor, stopped}, {floor, earliest}, {earliest, loss}, {floor, loss}, {loss, latest}} {
		a, okA := v[order[0]]
		b, okB := v[order[1]]
		require(!okA || !okB || notLater(a, b), "%s %f is later than %s %f", order[0], a, order[1], b)
	}
	_, hasLoss := v[loss]
	_, hasLeft := v[left]
	require(hasLeft == hasLoss, "%s and %s must be present together", left, loss)
	require(!hasLoss || math.IsInf(v[loss], 1) == math.IsInf(v[left], 1), "%s %f contradicts %s %f", loss, v[loss], left, v[left])
	_, counted := v["lost_records_total"]
	require(counted, "lost_records_total is missing")
	require(len(states) <= 1, "more than one state: %v", states)
	if len(states) == 1 && states[0] == "lost" {
		return append(violations, lostProblems(v, byTopic)...)
	}
	// The summary has no state. A group has nothing left to read after retention has deleted its whole backlog.
	if isLosing := len(states) == 0 && hasLeft && v[left] == 0 && v["lost_records_total"] > 0; isLosing {
		return violations
	}
	return append(violations, caughtUpProblems(v)...)
}

// lostProblems checks a pair in state lost: all five timestamps must be the time of the loss. By
// topic, another partition can lower or withdraw the lower bounds.
func lostProblems(v map[string]float64, byTopic bool) (violations []string) {
	names := []string{earliest, latest, stopped, floor}
	if byTopic {
		names = []string{latest, stopped}
	}
	for _, name := range names {
		if got, ok := v[name]; !ok || !same(got, v[loss]) {
			violations = append(violations, fmt.Sprintf("lost, but %s is %f (present: %t) and %s is %f", name, got, ok, loss, v[loss]))
		}
	}
	if math.IsInf(v[loss], 0) {
		violations = append(violations, "lost, but "+loss+" is infinite")
	}
	if v[left] != 0 {
		violations = append(violations, fmt.Sprintf("lost, but %s is %f", left, v[left]))
	}
	if ratio, ok := v[used]; ok && ratio < 1 {
		violations = append(violations, fmt.Sprintf("lost, but %s is %f", used, ratio))
	}
	return violations
}

// caughtUpProblems checks that a pair without lag has no predicted loss.
func caughtUpProblems(v map[string]float64) (violations []string) {
	if unread, ok := v[lag]; !ok || unread != 0 {
		return nil
	}
	for _, name := range []string{loss, earliest, latest} {
		if got, ok := v[name]; ok && !math.IsInf(got, 1) {
			violations = append(violations, fmt.Sprintf("nothing unread, but %s is %f", name, got))
		}
	}
	if ratio, ok := v[used]; ok && ratio != 0 {
		violations = append(violations, fmt.Sprintf("nothing unread, but %s is %f", used, ratio))
	}
	return violations
}
