package report

import (
	"math"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

// These are the indexes of the exporter and the oracle in score.Players.
const (
	ours   = 0
	oracle = 1
)

// oracleSlack is the largest ratio to the oracle's error that counts as close to it.
const oracleSlack = 1.2

// line is a target with its measured figures.
type line struct {
	target
	own, oracle, best score.Figure // The figures of the exporter, the oracle and the best baseline.
	baseline          string       // The name of the best baseline.
}

// on returns the target with its figures from a sheet.
func (t target) on(s *score.Sheet, players []score.Player) line {
	l := line{target: t, own: t.of(s, ours), oracle: t.of(s, oracle), baseline: none}
	if t.noBaseline {
		return l
	}
	pick, largest := t.of, t.higherIsBetter
	if t.best != nil {
		pick, largest = t.best, true
	}
	if best, ok := s.Best(players, pick, largest); ok {
		l.best, l.baseline = t.of(s, best), players[best].Name
	}
	return l
}

// meets reports whether the exporter's figure meets a goal. A nil goal is always met.
func (l line) meets(g *goal) bool {
	const rounding = 1e-9
	switch {
	case g == nil:
		return true
	case g.ranged:
		return l.own.Value >= g.limit-rounding && l.own.Value <= g.upper+rounding
	case l.higherIsBetter:
		return l.own.Value >= g.limit-rounding
	}
	return l.own.Value <= g.limit+rounding
}

// nearOracle reports whether the exporter is at most oracleSlack times as far from the ideal as the oracle is. The
// ideal is the middle of the stretch goal's range if it has one, 1 if higher is better, and otherwise 0.
func (l line) nearOracle() bool {
	if !l.oracle.Known() {
		return false
	}
	if g := l.stretch; g != nil && g.ranged {
		middle := (g.limit + g.upper) / 2
		return math.Abs(l.own.Value-middle) <= oracleSlack*math.Abs(l.oracle.Value-middle)
	}
	if l.higherIsBetter {
		return 1-l.own.Value <= oracleSlack*(1-l.oracle.Value)
	}
	return l.own.Value <= oracleSlack*l.oracle.Value
}

// verdict names the best level that the exporter's figure reaches.
func (l line) verdict() string {
	switch {
	case !l.own.Known():
		return "not measured"
	case l.meets(l.stretch):
		return "stretch"
	case l.meets(l.acceptable) && l.nearOracle():
		return "close to the oracle"
	case l.meets(l.acceptable):
		return "acceptable"
	}
	return "**no**"
}

// sheet returns the sheet of the target's retention rule, or all if the target is for any rule.
func (t target) sheet(all *score.Sheet, byRule *[track.ByBoth + 1]score.Sheet) *score.Sheet {
	if t.rule == anyRule {
		return all
	}
	return &byRule[t.rule]
}

// minEpisodes is the number of episodes that a family's figure needs to be compared with a target.
const minEpisodes = 20

// miss is a family that fails a target's acceptable goal.
type miss struct {
	family string
	line
}

// misses returns the families whose figure fails the target's acceptable goal.
func (t target) misses(h *score.Half, players []score.Player) []miss {
	var all []miss
	for i := range h.Families {
		f := &h.Families[i]
		s := t.sheet(&f.All, &f.ByRule)
		if s.Episodes == 0 {
			continue
		}
		if t.tied != nil && t.tied(s) {
			continue
		}
		l := t.on(s, players)
		enoughEpisodes := l.own.N >= minEpisodes
		if t.always {
			enoughEpisodes = l.own.Known()
		}
		if enoughEpisodes && !l.meets(l.acceptable) {
			all = append(all, miss{f.Name, l})
		}
	}
	return all
}

// perhaps reports whether the acceptable goal is within the confidence limits of the exporter's figure, so that a miss
// may be chance.
func (l line) perhaps() bool {
	g := l.acceptable
	switch {
	case g.ranged:
		return l.own.High >= g.limit && l.own.Low <= g.upper
	case l.higherIsBetter:
		return l.own.High >= g.limit
	}
	return l.own.Low <= g.limit
}
