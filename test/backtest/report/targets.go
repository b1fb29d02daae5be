package report

import (
	"slices"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

// anyRule selects the pooled sheet of all retention rules.
const anyRule track.Rule = 0

// goal is a threshold or a range.
type goal struct {
	limit  float64 // The threshold, or the lower end of the range.
	upper  float64 // The upper end of the range; valid only if ranged is set.
	ranged bool
}

func limit(v float64) *goal           { return &goal{limit: v} }
func between(low, high float64) *goal { return &goal{low, high, true} }

// target is a row of the table of targets.
type target struct {
	name                string
	rule                track.Rule
	acceptable, stretch *goal // The least that is acceptable, and a more ambitious goal. Either may be nil.
	higherIsBetter      bool
	unit                format
	of                  score.Of // This selects the figure that is compared with the goals.
	// best selects the figure by which the best baseline is chosen; the largest wins. If best is nil, the baseline that
	// does best on the target itself is chosen.
	best       score.Of
	always     bool // The target also applies to a family with fewer than minEpisodes episodes.
	noBaseline bool // No baseline is shown.
	// tied, if set, reports whether a family is exempt from the target because it ties with the baseline.
	tied func(*score.Sheet) bool
}

func targets() []target {
	lines := []target{
		{name: "deletion time, warm, the next 8 h: mean error", rule: track.ByTime, acceptable: limit(120.0 / 300), stretch: limit(80.0 / 300), unit: checks, of: deadline(score.Warm, mean)},
		{name: "the same: p99", rule: track.ByTime, acceptable: limit(2), stretch: limit(1), unit: checks, of: deadline(score.Warm, p99)},
		{name: "deletion time, cold, 6 h before: median", rule: track.ByTime, acceptable: limit(0.03), stretch: limit(0.02), unit: relative, of: deadline(score.Cold, median)},
		{name: "deletion time, 6 h before: median", rule: track.BySize, acceptable: limit(0.20), stretch: limit(0.12), unit: relative, of: deadline(score.Mid, median)},
		{name: "deletion time, 24 h before: median", rule: track.BySize, acceptable: limit(0.25), stretch: limit(0.12), unit: relative, of: deadline(score.Far, median)},
	}
	lines = append(lines, losses(track.ByTime, [...]float64{0.10, 0.08, 0.10}, [...]float64{0.05, 0.03, 0.05}, limit(0.5), [...]float64{0.15, 0.10, 0.25})...)
	lines = append(lines, losses(track.BySize, [...]float64{0.25, 0.20, 0.20}, [...]float64{0.15, 0.12, 0.12}, nil, [...]float64{0.6, 0.6, 0.6})...)
	lines = append(lines,
		target{name: "late floors, unexcused", rule: track.ByTime, acceptable: limit(0), stretch: limit(0), unit: percent, of: score.BrokenShare, always: true},
		target{name: "floor, warm: median tightness", rule: track.ByTime, stretch: limit(0.95), higherIsBetter: true, unit: percent, of: tightOnceWarm},
		target{name: "late floors, unexcused", rule: track.BySize, acceptable: limit(0.005), stretch: limit(0.001), unit: percent, of: score.BrokenShare, always: true},
	)
	for _, rule := range []track.Rule{track.ByTime, track.BySize} {
		for when, name := range distances() {
			lines = append(lines, target{
				name: "90 % interval, " + name + " before: coverage", rule: rule, noBaseline: true,
				acceptable: between(0.85, 0.96), stretch: between(0.88, 0.93), unit: percent, of: coverage(when),
			})
		}
	}
	return append(append(lines, intervalsAndBrier()...), pagesAndCost()...)
}

// losses returns the targets for the error of the loss time, at Near, Mid and Far. acceptable and stretch are the goals
// for the median error, and p90Acceptable and p90Best those for its 90th percentile.
func losses(rule track.Rule, acceptable, stretch [score.Far + 1]float64, p90Acceptable *goal, p90Best [score.Far + 1]float64) []target {
	var lines []target
	for when, name := range distances() {
		lines = append(lines,
			target{name: "loss, " + name + " before: median", rule: rule, acceptable: limit(acceptable[when]), stretch: limit(stretch[when]), unit: relative, of: score.LossError(when)},
			target{name: "loss, " + name + " before: p90", rule: rule, acceptable: p90Acceptable, stretch: limit(p90Best[when]), unit: relative, of: lossP90(when)},
		)
	}
	return lines
}

func intervalsAndBrier() []target {
	return []target{
		{name: "90 % interval, 6 h before: relative width", rule: track.ByTime, acceptable: limit(0.5), stretch: limit(0.2), unit: percent, of: width, noBaseline: true},
		{name: "90 % interval, 6 h before: relative width", rule: track.BySize, acceptable: limit(1.5), stretch: limit(0.8), unit: percent, of: width, noBaseline: true},
		skill("(R - age) / slope", track.ByTime, 0.3, 0.6),
		skill("predict_linear[R/4]", anyRule, 0.6, 0.8),
	}
}

func pagesAndCost() []target {
	page := func(t target, of func(score.Pages) score.Figure) target {
		t.of = func(s *score.Sheet, player int) score.Figure { return of(s.Pages[player]) }
		t.best = score.Paging
		return t
	}
	return []target{
		page(target{name: "page: recall", acceptable: limit(0.97), stretch: limit(0.995), higherIsBetter: true, unit: percent}, func(p score.Pages) score.Figure { return p.Recall }),
		page(target{name: "page: lead, p10", acceptable: limit(3.0 / 24), stretch: limit(3.6 / 24), higherIsBetter: true, unit: hours}, func(p score.Pages) score.Figure { return p.Lead10 }),
		page(target{name: "page: flaps per episode", acceptable: limit(0.2), stretch: limit(0.05), unit: number}, func(p score.Pages) score.Figure { return p.Flaps }),
		page(target{name: "page: false alarms per 1000 healthy partition-days", acceptable: limit(1), stretch: limit(0.1), unit: number}, func(p score.Pages) score.Figure { return p.FalseAlarms }),
		page(target{name: "nightly batch on time: pages per episode", acceptable: limit(0), stretch: limit(0), unit: number}, func(p score.Pages) score.Figure { return p.OnTime }),
		page(target{name: "skipped run: slack left when announced, p10", acceptable: limit(0.25), stretch: limit(0.5), higherIsBetter: true, unit: percent}, func(p score.Pages) score.Figure { return p.SlackLeft }),
		{name: "cold start: polls to the first correct floor, p90", rule: track.ByTime, acceptable: limit(2), stretch: limit(1), unit: number, noBaseline: true, of: own(func(s *score.Sheet) score.Figure { return s.Cold.Sound })},
		{name: "cold start: polls to a deletion time within twice the warm error", rule: track.ByTime, acceptable: limit(30), stretch: limit(2), unit: number, noBaseline: true, of: own(func(s *score.Sheet) score.Figure { return s.Cold.Estimate })},
		{name: "one forecast takes", acceptable: limit(0.05), stretch: limit(0.005), unit: micros, noBaseline: true, of: own(func(s *score.Sheet) score.Figure { return s.Cost })},
	}
}

// distances returns the names of the buckets Near, Mid and Far: their typical time left if the retention is one day.
func distances() [score.Far + 1]string {
	return [...]string{score.Near: "1 h", score.Mid: "6 h", score.Far: "24 h"}
}

func median(e score.Errors) score.Figure { return e.Median }
func mean(e score.Errors) score.Figure   { return e.Mean }
func p99(e score.Errors) score.Figure    { return e.P99 }

func deadline(when int, of func(score.Errors) score.Figure) score.Of {
	return func(s *score.Sheet, player int) score.Figure { return of(s.Deadline[when][player]) }
}

func lossP90(when int) score.Of {
	return func(s *score.Sheet, player int) score.Figure {
		if !score.LossError(when)(s, player).Known() {
			return score.Figure{}
		}
		return s.Loss[when][player].P90
	}
}

func coverage(when int) score.Of {
	return func(s *score.Sheet, player int) score.Figure { return s.Intervals[when][player].Coverage }
}

func width(s *score.Sheet, player int) score.Figure         { return s.Intervals[score.Mid][player].Width }
func tightOnceWarm(s *score.Sheet, player int) score.Figure { return s.Floors[player].Warm }

// skill returns a target for the exporter's Brier skill over the baseline named over. A family in which the two tie is
// exempt, because the ratio of two scores near zero is noise.
func skill(over string, rule track.Rule, acceptable, stretch float64) target {
	baseline := slices.IndexFunc(score.Players(), func(p score.Player) bool { return p.Name == over })
	return target{
		name: "Brier skill at R/4 over " + over, rule: rule, acceptable: limit(acceptable), stretch: limit(stretch),
		higherIsBetter: true, unit: percent, noBaseline: true,
		of:   own(func(s *score.Sheet) score.Figure { return s.Skill[1][baseline] }),
		tied: func(s *score.Sheet) bool { return s.Even(1, baseline) },
	}
}

// own selects a figure that only the exporter has.
func own(of func(*score.Sheet) score.Figure) score.Of {
	return func(s *score.Sheet, player int) score.Figure {
		if player != ours {
			return score.Figure{}
		}
		return of(s)
	}
}
