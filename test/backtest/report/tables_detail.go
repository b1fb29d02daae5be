package report

import (
	"strconv"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

func (p *document) intervals(h *score.Half) {
	p.paragraph("Coverage of the 90 %% prediction interval, its median width relative to the time left, and the share without an upper bound.")
	var rows [][]string
	for _, rule := range rules(h) {
		rows = append(rows, intervalRow("all of "+ruleName(rule), &h.ByRule[rule]))
	}
	for i := range h.Families {
		f := &h.Families[i]
		for rule := track.ByTime; rule <= track.ByBoth; rule++ {
			if row := intervalRow(f.Name+", "+ruleName(rule), &f.ByRule[rule]); f.ByRule[rule].Episodes > 0 && row != nil {
				rows = append(rows, row)
			}
		}
	}
	head := []string{"families, rule"}
	for _, name := range distances() {
		head = append(head, name+" before: inside", "width", "no upper bound")
	}
	p.table(head, rows)
}

// intervalRow returns the table row on a sheet's prediction intervals, or nil if no loss was observed.
func intervalRow(name string, s *score.Sheet) []string {
	if s.Episodes == 0 {
		return nil
	}
	row, measured := []string{name}, false
	for when := range s.Intervals {
		b := s.Intervals[when][ours]
		measured = measured || b.Coverage.Known()
		row = append(row, format(percent).limits(b.Coverage), format(percent).value(b.Width), format(percent).value(b.Unlimited))
	}
	if !measured {
		return nil
	}
	return row
}

func (p *document) briers(h *score.Half) {
	p.paragraph("Brier score of P(loss within h), where 0 is perfect. Skill is the exporter's relative improvement.")
	var rows [][]string
	for _, rule := range rules(h) {
		s := &h.ByRule[rule]
		for i, player := range p.Players {
			if !player.Estimates {
				continue
			}
			row := []string{ruleName(rule), player.Name}
			for horizon := range s.Brier {
				skill := none
				if i != ours {
					skill = format(percent).limits(s.Skill[horizon][i])
				}
				row = append(row, format(number).value(s.Brier[horizon][i]), skill)
			}
			rows = append(rows, row)
		}
	}
	p.table([]string{"rule", "estimator", "h = R/24", "skill", "h = R/4", "skill", "h = R", "skill"}, rows)
}

func (p *document) pages(h *score.Half) {
	sheets := []track.Rule{anyRule}
	sheets = append(sheets, rules(h)...)
	var rows [][]string
	for _, rule := range sheets {
		s := &h.All
		if rule != anyRule {
			s = &h.ByRule[rule]
		}
		if s.Episodes == 0 {
			continue
		}
		for i, player := range p.Players {
			g := s.Pages[i]
			rows = append(rows, []string{
				ruleName(rule), player.Name, strconv.Itoa(g.Losses), format(percent).limits(g.Recall), format(percent).limits(g.Precision),
				format(percent).value(g.Early), format(percent).value(falsePages(g)),
				format(hours).value(g.Lead10), format(hours).value(g.Lead50), format(hours).value(g.Lead90), format(percent).value(g.Premature),
				format(number).limits(g.Flaps), format(number).limits(g.FalseAlarms), format(number).limits(g.NearMisses), format(number).value(g.OnTime), format(percent).value(g.SlackLeft),
			})
		}
	}
	p.table([]string{
		"rule", "estimator", "losses", "recall", "precision", "early pages", "false pages", "lead p10", "p50", "p90", "premature", "flaps per episode",
		"false alarms per 1000 healthy partition-days", "with near misses", "pages of a batch on time", "slack left of a skipped run, p10",
	}, rows)
}

// falsePages returns the fraction of pages that no loss followed.
func falsePages(p score.Pages) score.Figure {
	return score.Figure{Value: max(0, 1-p.Precision.Value-p.Early.Value), N: p.Precision.N}
}

// exporterOnly writes the figures that baselines do not have.
func (p *document) exporterOnly(h *score.Half) {
	var rows [][]string
	for _, rule := range rules(h) {
		s := &h.ByRule[rule]
		rows = append(rows, []string{
			ruleName(rule), strconv.Itoa(s.Episodes), format(number).limits(s.Cold.Sound), format(number).limits(s.Cold.Estimate), format(number).limits(s.Cold.WithoutTiming), format(percent).value(s.Cold.Failed),
			format(percent).limits(s.States), format(percent).limits(s.Lost.Exact), format(percent).limits(s.Lost.Off), format(micros).value(s.Cost),
		})
	}
	p.table([]string{
		"rule", "episodes", "polls to the first correct floor, p90", "polls to a deletion time within twice the warm error, median", "within half a check interval, median", "neither within 40 polls",
		"state correct", "lost count exact, of episodes", "lost count error", "one forecast",
	}, rows)
}

// families writes one row per family, starting with those where a baseline wins.
func (p *document) families(h *score.Half) {
	var first, rest [][]string
	for i := range h.Families {
		f := &h.Families[i]
		if f.All.Episodes == 0 {
			continue
		}
		row := p.family(f)
		if len(f.All.Behind(p.Players)) > 0 {
			first = append(first, row)
		} else {
			rest = append(rest, row)
		}
	}
	p.paragraph("Each cell shows exporter / best baseline / oracle. Families where a baseline wins on some measure come first.")
	p.table([]string{"family", "episodes", "losses", "deletion time, 6 h before", "loss, 6 h before", "Brier score", "recall", "precision", "flaps", "false alarms", "late floors", "state correct"}, append(first, rest...))
}

func (p *document) family(f *score.Family) []string {
	s := &f.All
	// three formats a figure for the exporter, the best baseline and the oracle. best and largest choose that baseline.
	three := func(unit format, of score.Of, best score.Of, largest bool) string {
		baseline := none
		if i, ok := s.Best(p.Players, best, largest); ok {
			baseline = unit.value(of(s, i))
		}
		return unit.value(of(s, ours)) + " / " + baseline + " / " + unit.value(of(s, oracle))
	}
	page := func(of func(score.Pages) score.Figure) score.Of {
		return func(s *score.Sheet, i int) score.Figure { return of(s.Pages[i]) }
	}
	return []string{
		f.Name, strconv.Itoa(s.Episodes), strconv.Itoa(s.Losses),
		three(relative, score.DeadlineError(score.Mid), score.DeadlineError(score.Mid), false),
		three(relative, score.LossError(score.Mid), score.LossError(score.Mid), false),
		three(number, score.MeanBrier, score.MeanBrier, false),
		three(percent, page(func(g score.Pages) score.Figure { return g.Recall }), score.Paging, true),
		three(percent, page(func(g score.Pages) score.Figure { return g.Precision }), score.Paging, true),
		three(number, page(func(g score.Pages) score.Figure { return g.Flaps }), score.Paging, true),
		three(number, page(func(g score.Pages) score.Figure { return g.FalseAlarms }), score.Paging, true),
		three(percent, score.BrokenShare, score.BrokenShare, false), format(percent).value(s.States),
	}
}

func (p *document) events() {
	p.title("Unpredictable events")
	p.paragraph("All families. An event can excuse only floors from before it. " +
		"The forecast has recovered when three deletion times in a row are within 10 %% of the time left, plus one check and one poll.")
	var rows [][]string
	for _, e := range p.Events {
		rows = append(rows, []string{
			causeName(e.Cause), strconv.Itoa(e.Episodes), strconv.FormatInt(e.Excused, 10), strconv.FormatInt(e.Late, 10) + " of " + strconv.FormatInt(e.Labelled, 10),
			format(percent).limits(e.States), format(percent).limits(e.Recovered), format(hours).value(e.After50), format(hours).value(e.After90),
		})
	}
	p.table([]string{"event", "episodes", "floors excused", "floors late in the R after it", "state correct in the R after it", "recovered within R", "after, p50", "p90"}, rows)
}
