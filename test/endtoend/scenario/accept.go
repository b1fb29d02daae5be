package scenario

import "fmt"

// Acceptance thresholds, as fractions.
const (
	floorPresence    = 0.99 // minimum of the polls, after the second, that have a floor
	floorTightness   = 0.8  // minimum median of floor / time left, under retention.ms
	stoppedErrorTime = 0.05 // allowed error relative to the time left, plus one retention check and one poll
	stoppedErrorSize = 0.20 // the same if retention.bytes is set
	imminentLoss     = 0.3  // of the retention: the nearest loss that may be forecast for a healthy group
)

// Broken lists the acceptance criteria that failed. It also lists scripts that did not cause the
// intended loss, so that a vacuous run fails.
func Broken(scores []Score) []string {
	var all []string
	var tight []float64
	for _, s := range scores {
		all = append(all, s.Broken()...)
		if s.Record.Scenario.Rule == ByTime {
			tight = append(tight, s.Tight...)
		}
	}
	if m := median(tight); !(m >= floorTightness) {
		all = append(all, fmt.Sprintf("median floor under the time rule is at %.2f of the time left, over %d", m, len(tight)))
	}
	return all
}

// Broken lists the acceptance criteria that failed for this pair. Floor tightness is checked only
// over all pairs: for a pair that stays close to the log start, the time left is no longer than the
// clock tolerance.
func (s Score) Broken() []string {
	var all []string
	broken := func(is bool, format string, args ...any) {
		if is {
			all = append(all, s.Record.Pair.Group+": "+fmt.Sprintf(format, args...))
		}
	}
	g := s.Record.Group
	broken(s.Forecasts == 0, "no forecast at all")
	broken(s.WrongPosition > 0, "%d of %d forecasts use an offset that was not committed then", s.WrongPosition, s.Forecasts)
	broken(s.FloorLate > 0, "floor later than the deletion in %d of %d, by %v at most", s.FloorLate, s.FloorLabelled, s.FloorWorst)
	broken(float64(s.FloorPresent) < floorPresence*float64(s.FloorAsked), "floor present in %d of %d polls", s.FloorPresent, s.FloorAsked)
	broken(s.StoppedWrong > 0, "stopped loss off in %d of %d%s", s.StoppedWrong, s.StoppedAsked, s.StoppedWorst)
	broken(s.NeverBroken > 0, "a forecast other than +Inf on a topic without deletion in %d of %d", s.NeverBroken, s.NeverAsked)
	broken(s.LostSaid < s.LostAsked, "state lost in %d of %d", s.LostSaid, s.LostAsked)
	broken(s.FalselyLost > 0, "state lost in %d though nothing was lost", s.FalselyLost)
	broken(s.LostJudged && (s.LostCount < s.LostLeast || s.LostCount > s.LostMost), "%d lost, want %d to %d", s.LostCount, s.LostLeast, s.LostMost)
	broken(s.NearLoss > 0, "a near loss for a healthy group in %d of %d", s.NearLoss, s.Forecasts)
	broken(g.Silent && s.ReasonSaid < s.ReasonAsked, "reason no_commit in %d of %d", s.ReasonSaid, s.ReasonAsked)
	broken(g.Loses && s.LostMost == 0, "the script should have made it lose records and did not")
	broken(!g.Loses && s.LostAsked+int(s.LostLeast) > 0, "the script should not have made it lose records and did")
	return all
}
