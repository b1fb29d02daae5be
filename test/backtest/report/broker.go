package report

import (
	"fmt"
	"strconv"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

// The names in this file are released API, for programs that score their own runs on a real broker.

// Distances returns the ranges of time left for runs on a real broker.
func Distances() score.Ranges {
	return score.Ranges{score.Near: {0.02, 0.1}, score.Mid: {0.1, 0.3}, score.Far: {0.3, 1}}
}

// Promise is an accuracy target for runs on a real broker with a shortened retention.
type Promise struct {
	Name           string
	Rule           track.Rule // The retention rule to which the target applies, or 0 for all rules.
	Soon           bool       // A run of a few minutes can measure the target.
	bound          goal
	higherIsBetter bool
	unit           format
	of             score.Of // This selects the figure that is compared with bound.
	best           score.Of // The baseline with the largest such figure is shown. If this is nil, of decides.
	noBaseline     bool     // No baseline is shown.
}

// Promises returns all targets for real brokers.
func Promises() []Promise {
	var all []Promise
	for _, r := range []struct {
		rule                                          track.Rule
		deadFar, deadMid, lossFar, lossMid, tightness float64
	}{{track.ByTime, 0.01, 0.02, 0.02, 0.03, 0.90}, {track.BySize, 0.03, 0.05, 0.03, 0.05, 0.55}} {
		dead := func(when int) score.Of { return deadline(when, median) }
		all = append(all,
			Promise{Name: "deletion time, 0.3 to 1 R before: median error", Rule: r.rule, Soon: true, bound: *limit(r.deadFar), unit: relative, of: dead(score.Far)},
			Promise{Name: "deletion time, 0.1 to 0.3 R before: median error", Rule: r.rule, Soon: true, bound: *limit(r.deadMid), unit: relative, of: dead(score.Mid)},
			Promise{Name: "loss time, 0.3 to 1 R before: median error", Rule: r.rule, bound: *limit(r.lossFar), unit: relative, of: score.LossError(score.Far)},
			Promise{Name: "loss time, 0.1 to 0.3 R before: median error", Rule: r.rule, bound: *limit(r.lossMid), unit: relative, of: score.LossError(score.Mid)},
			Promise{Name: "floor: median tightness, over polls", Rule: r.rule, bound: *limit(r.tightness), higherIsBetter: true, unit: percent, of: tightByPolls},
		)
	}
	page := func(name string, bound float64, higherIsBetter bool, unit format, of func(score.Pages) score.Figure) Promise {
		return Promise{Name: name, bound: *limit(bound), higherIsBetter: higherIsBetter, unit: unit, best: score.Paging, of: func(s *score.Sheet, player int) score.Figure { return of(s.Pages[player]) }}
	}
	return append(all,
		Promise{Name: "late floors, unexcused", Rule: track.ByTime, Soon: true, bound: *limit(0), unit: percent, of: score.BrokenShare},
		Promise{Name: "floor present, share of polls", Soon: true, bound: *limit(0.99), higherIsBetter: true, unit: percent, of: present, noBaseline: true},
		Promise{Name: "90 % interval: bounded coverage", bound: *limit(0.88), higherIsBetter: true, unit: percent, of: own(boundedCoverage), noBaseline: true},
		page("page: recall", 0.98, true, percent, func(p score.Pages) score.Figure { return p.Recall }),
		page("page: precision", 0.91, true, percent, func(p score.Pages) score.Figure { return p.Precision }),
		page("page: flaps per episode", 0.15, false, number, func(p score.Pages) score.Figure { return p.Flaps }),
	)
}

// tightByPolls selects the median tightness of the floor, weighted by polls. Weighting by episodes would favour groups
// that lose records every few seconds, because each loss starts an episode.
func tightByPolls(s *score.Sheet, player int) score.Figure { return s.Floors[player].Polls }

func present(s *score.Sheet, player int) score.Figure { return s.Floors[player].Present }

// boundedCoverage returns the fraction of intervals that cover the loss and have an upper bound,
// averaged over the buckets.
func boundedCoverage(s *score.Sheet) score.Figure {
	var sum score.Figure
	n := 0.0
	for when := range s.Bands {
		b := s.Bands[when][ours]
		if !b.Coverage.Known() {
			continue
		}
		n++
		sum.Value += b.Coverage.Value - b.Unlimited.Value
		sum.Low += b.Coverage.Low - b.Unlimited.High
		sum.High += b.Coverage.High - b.Unlimited.Low
		sum.N = max(sum.N, b.Coverage.N)
	}
	if n > 0 {
		sum.Value /= n
		sum.Low = max(0, sum.Low/n)
		sum.High = min(1, sum.High/n)
	}
	return sum
}

// line returns the target with its figures from the held-out families of a result.
func (p *Promise) line(r *score.Result) line {
	t := target{name: p.Name, rule: p.Rule, acceptable: &p.bound, higherIsBetter: p.higherIsBetter, unit: p.unit, of: p.of, best: p.best, noBaseline: p.noBaseline}
	s := t.sheet(&r.Held.All, &r.Held.ByRule)
	if s.Episodes == 0 {
		return line{target: t, baseline: none}
	}
	return t.on(s, r.Players)
}

// Kept reports whether the target is met, with a description. An unmeasured target is not met.
// slack multiplies the allowed error, so it does not relax a target of zero.
func (p *Promise) Kept(r *score.Result, slack float64) (kept bool, description string) {
	l := p.line(r)
	bound := goal{limit: slack * p.bound.limit}
	if p.higherIsBetter {
		bound.limit = 1 - slack*(1-p.bound.limit)
	}
	kept = l.own.Known() && l.meets(&bound)
	return kept, fmt.Sprintf("%s rule, %s: %s, target %s", ruleName(p.Rule), p.Name, p.unit.limits(l.own), l.goal(l.acceptable))
}

// Played is one run on a real broker.
type Played struct {
	Seed   int64
	Result score.Result
}

// OnBroker returns the tables of runs on a real broker. all is the result of all runs together, and made is a paragraph
// that describes the setup.
func OnBroker(made string, all score.Result, runs []Played) string {
	p := &document{Result: all}
	p.title("On a real broker, in compressed time")
	p.paragraph("%s", made)
	p.brokerTargets(runs)
	p.brokerBaselines()
	p.breaks(&p.Held)
	p.scenarios()
	return p.String()
}

func (p *document) brokerTargets(runs []Played) {
	head := []string{"rule", "quantity", "target", "this exporter"}
	for _, run := range runs {
		head = append(head, "seed "+strconv.FormatInt(run.Seed, 10))
	}
	var rows [][]string
	for _, promise := range Promises() {
		l := promise.line(&p.Result)
		row := []string{ruleName(promise.Rule), promise.Name, l.goal(l.acceptable), promise.unit.limits(l.own)}
		for _, run := range runs {
			row = append(row, promise.unit.value(promise.line(&run.Result).own))
		}
		verdict := "**missed**"
		if kept, _ := promise.Kept(&p.Result, 1); kept {
			verdict = "met"
		}
		rows = append(rows, append(row, promise.unit.value(l.best), l.baseline, verdict))
	}
	p.table(append(head, "best baseline", "which", ""), rows)
}

// brokerBaselines compares the exporter with the baselines. Runs on a real broker have no oracle.
func (p *document) brokerBaselines() {
	head := []string{"rule", "estimator", "deletion time, 0.3 to 1 R", "0.1 to 0.3 R", "loss, 0.3 to 1 R", "0.1 to 0.3 R", "never lost, but forecast", "late floors", "of", "tightness, by episodes", "recall", "precision", "flaps"}
	var rows [][]string
	for _, rule := range rules(&p.Held) {
		s := &p.Held.ByRule[rule]
		for i, player := range p.Players {
			if player.Kind == score.Oracle {
				continue
			}
			f, pages := s.Floors[i], s.Pages[i]
			broken, of := none, none
			if f.Labelled > 0 {
				broken, of = strconv.FormatInt(f.Late, 10), strconv.FormatInt(f.Labelled, 10)
			}
			row := []string{ruleName(rule), player.Name}
			for _, errors := range [][]score.Errors{s.Deadline[score.Far], s.Deadline[score.Mid], s.Loss[score.Far], s.Loss[score.Mid]} {
				row = append(row, format(relative).value(errors[i].Median))
			}
			rows = append(rows, append(row, format(percent).value(s.Never[i]), broken, of, format(percent).value(f.Tight),
				format(percent).value(pages.Recall), format(percent).value(pages.Precision), format(number).value(pages.Flaps)))
		}
	}
	p.table(head, rows)
}

func (p *document) scenarios() {
	var rows [][]string
	for i := range p.Held.Families {
		f := &p.Held.Families[i]
		s := &f.All
		floor, pages := s.Floors[ours], s.Pages[ours]
		row := []string{f.Name, strconv.Itoa(s.Episodes)}
		for _, errors := range [][]score.Errors{s.Deadline[score.Far], s.Deadline[score.Mid], s.Loss[score.Far], s.Loss[score.Mid]} {
			row = append(row, format(relative).value(errors[ours].Median))
		}
		rows = append(rows, append(row, strconv.FormatInt(floor.Late, 10), strconv.FormatInt(floor.Labelled, 10), format(percent).value(floor.Present), format(percent).value(floor.Tight),
			format(percent).value(boundedCoverage(s)), strconv.Itoa(pages.Losses), format(percent).value(pages.Recall), format(percent).value(pages.Precision), format(number).value(pages.Flaps)))
	}
	p.table([]string{"scenario", "episodes", "deletion time, 0.3 to 1 R", "0.1 to 0.3 R", "loss, 0.3 to 1 R", "0.1 to 0.3 R", "late floors", "of", "present", "tightness", "bounded coverage", "losses", "recall", "precision", "flaps"}, rows)
}
