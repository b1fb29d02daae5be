package report

import (
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

// behind lists the families in which a baseline beats the exporter.
func (p *document) behind() {
	p.title("Families where a baseline is better")
	var rows [][]string
	all := 0
	unbeaten := 0      // This counts the families in which no baseline beats the exporter.
	unbeatenLarge := 0 // This counts likewise, but ignores figures from fewer than minEpisodes episodes.
	for _, h := range []struct {
		name string
		set  *score.Half
	}{{"held out", &p.Held}, {"development", &p.Tuned}, {"surges", &p.Surges}} {
		for i := range h.set.Families {
			f := &h.set.Families[i]
			some := f.All.Behind(p.Players)
			all++
			if len(some) == 0 {
				unbeaten++
			}
			if !slices.ContainsFunc(some, func(b score.Behind) bool { return b.Best.N >= minEpisodes }) {
				unbeatenLarge++
			}
			for _, b := range some {
				rows = append(rows, []string{f.Name, h.name, b.Measure, measured(b.Measure, b.Ours), measured(b.Measure, b.Best), p.Players[b.Rival].Name, strconv.Itoa(b.Best.N)})
			}
		}
	}
	p.paragraph("In %d of %d families no baseline beats the exporter on mean Brier score (within %v), median loss time error, recall or late floors. "+
		"Each measure uses the best baseline of the family; recall uses the one with the best F1 score. "+
		"Counting only figures from at least %d episodes, it is %d of %d.", unbeaten, all, score.Honest, minEpisodes, unbeatenLarge, all)
	if len(rows) > 0 {
		p.table([]string{"family", "set", "measure", "this exporter", "baseline", "which", "episodes"}, rows)
	}
}

// measured formats a figure in the unit of the measure with the given name.
func measured(measure string, f score.Figure) string {
	switch {
	case measure == "Brier score":
		return format(number).value(f)
	case strings.HasPrefix(measure, "loss"):
		return format(relative).value(f)
	}
	return format(percent).value(f)
}

// goals writes the table of targets for the families h. A target that h does not measure is measured on other.
func (p *document) goals(title string, h, other *score.Half) {
	p.title(title)
	p.paragraph("The last column lists families with at least %d episodes that miss the acceptable level; \"perhaps\" marks misses within the 95 %% limits. "+
		"Brier scores within %v are ties. A target that this set of families does not exercise is measured on the other set.", minEpisodes, score.Honest)
	var rows [][]string
	for _, t := range targets() {
		s := t.sheet(&h.All, &h.ByRule)
		if s.Episodes == 0 {
			continue
		}
		l, of := t.on(s, p.Players), h
		if elsewhere := t.sheet(&other.All, &other.ByRule); !l.own.Known() && elsewhere.Episodes > 0 {
			if there := t.on(elsewhere, p.Players); there.own.Known() {
				l, of = there, other
				l.name += " (of the other set)"
			}
		}
		rows = append(rows, []string{
			ruleName(t.rule), l.name, l.goal(t.acceptable), l.goal(t.stretch), t.unit.limits(l.own),
			t.unit.value(l.best), l.baseline, t.unit.value(l.oracle), l.verdict(), families(t.misses(of, p.Players)),
		})
	}
	p.table([]string{"rule", "quantity", "acceptable", "stretch", "this exporter", "best baseline", "which", "oracle", "reached", "families not acceptable"}, rows)
}

// goal formats a goal in the unit of the line.
func (l line) goal(g *goal) string {
	switch {
	case g == nil:
		return none
	case g.ranged:
		return l.unit(g.limit) + " to " + l.unit(g.upper)
	case g.limit == 0:
		return l.unit(0)
	case l.higherIsBetter:
		return ">= " + l.unit(g.limit)
	}
	return "<= " + l.unit(g.limit)
}

// families formats the families that miss a target. The misses that may be chance come last, without their figures.
func families(all []miss) string {
	var certain, perhaps []string
	for _, f := range all {
		if f.perhaps() {
			perhaps = append(perhaps, f.family)
			continue
		}
		figure := f.unit.value(f.own)
		if f.oracle.Known() {
			figure += ", oracle " + f.unit.value(f.oracle)
		}
		certain = append(certain, "**"+f.family+"** ("+figure+")")
	}
	if len(perhaps) > 0 {
		certain = append(certain, "perhaps "+strings.Join(perhaps, ", "))
	}
	return strings.Join(certain, "; ")
}

// errors writes the tables of the errors in the deletion time and in the loss time.
func (p *document) errors(h *score.Half) {
	near := distances()
	p.paragraph("Error of the deletion time (the loss time if the group stopped now): median / p90.")
	head := []string{"rule", "estimator", near[0] + " before", near[1] + " before", near[2] + " before", "warm, next 8 h: mean", "p99", "after two advances: mean", "p99", "cold, 6 h before", "present"}
	var rows [][]string
	for _, rule := range rules(h) {
		s := &h.ByRule[rule]
		for i, player := range p.Players {
			if !player.Frozen {
				continue
			}
			row := []string{ruleName(rule), player.Name}
			for when := range near {
				row = append(row, medianAndP90(s.Deadline[when][i]))
			}
			for _, bucket := range []int{score.Warm, score.Begun} {
				e := s.Deadline[bucket][i]
				row = append(row, format(checks).limits(e.Mean), format(checks).value(e.P99))
			}
			row = append(row, medianAndP90(s.Deadline[score.Cold][i]), format(percent).value(s.Deadline[score.Mid][i].Present))
			rows = append(rows, row)
		}
	}
	p.table(head, rows)
	if timed := &h.ByRule[track.ByTime]; timed.Episodes > 0 && timed.Deadline[score.Drawn][ours].Mean.Known() {
		drawn := timed.Deadline[score.Drawn][ours]
		p.paragraph("With segment.jitter.ms, segments roll at random times. The warm error is then %s on average and %s at p99. "+
			"The warm columns exclude these forecasts.",
			format(checks).limits(drawn.Mean), format(checks).value(drawn.P99))
	}
	p.paragraph("Error of the loss time: median / p90, and how often a loss within R was forecast for a group that lost nothing.")
	rows = nil
	for _, rule := range rules(h) {
		s := &h.ByRule[rule]
		for i, player := range p.Players {
			if !player.Estimates {
				continue
			}
			row := []string{ruleName(rule), player.Name}
			for when := range near {
				row = append(row, medianAndP90(s.Loss[when][i]))
			}
			rows = append(rows, append(row, format(percent).value(s.Never[i]), format(percent).value(s.Loss[score.Mid][i].Present)))
		}
	}
	p.table([]string{"rule", "estimator", near[0] + " before", near[1] + " before", near[2] + " before", "never lost, but forecast", "present"}, rows)
}

func medianAndP90(e score.Errors) string {
	if !e.Median.Known() {
		return none
	}
	return format(relative).limits(e.Median) + " / " + format(relative).value(e.P90)
}

func (p *document) floors(h *score.Half) {
	p.paragraph("Floors with a known outcome. The last columns count late floors that are excused because an assumption of the floor was violated. " +
		"Presence counts from the second poll. Tightness is the time to the floor divided by the time to the deletion.")
	head := []string{"rule", "estimator", "floors", "late, unexcused", "episodes with one", "95 % limit", "worst", "present", "tightness p10", "median", "median, warm", "median, after two advances", "traffic surge"}
	for _, c := range score.Causes() {
		head = append(head, causeName(c))
	}
	var rows [][]string
	for _, rule := range rules(h) {
		s := &h.ByRule[rule]
		for i, player := range p.Players {
			f := s.Floors[i]
			if !player.Promises || f.Labelled == 0 {
				continue
			}
			episodes, limit := none, none
			if i == ours {
				episodes, limit = strconv.Itoa(f.Broken)+" of "+strconv.Itoa(s.Episodes), percent(f.Limit)
			}
			row := []string{
				ruleName(rule), player.Name, strconv.FormatInt(f.Labelled, 10), strconv.FormatInt(f.Late, 10), episodes, limit, hours(f.Worst),
				format(percent).limits(f.Present), format(percent).value(f.Loose), format(percent).limits(f.Tight), format(percent).limits(f.Warm), format(percent).limits(f.Begun), strconv.FormatInt(f.Surged, 10),
			}
			for _, c := range score.Causes() {
				row = append(row, strconv.FormatInt(f.Excused[c], 10))
			}
			rows = append(rows, row)
		}
	}
	p.table(head, rows)
	p.breaks(h)
}

// breaks lists episodes with late floors, if any.
func (p *document) breaks(h *score.Half) {
	var rows [][]string
	for _, rule := range rules(h) {
		for _, b := range h.ByRule[rule].Floors[ours].Breaks {
			rows = append(rows, []string{b.Family + "/" + strconv.Itoa(b.Episode), strconv.FormatInt(b.Seed, 10), ruleName(b.Rule), hours(b.By), hours(b.After)})
		}
	}
	if len(rows) == 0 {
		return
	}
	p.paragraph("Episodes with late floors (at most five per family and rule):")
	p.table([]string{"episode", "seed", "rule", "late by", "time after start"}, rows)
}

func causeName(c track.Cause) string {
	return map[track.Cause]string{
		track.ConfigChanged: "settings changed", track.RecordsDeleted: "DeleteRecords", track.Recreated: "re-created", track.Failover: "failover",
		track.ProducerStopped: "producer stopped", track.Backfill: "backfill", track.FutureTimestamp: "future timestamp", track.Reset: "reset",
	}[c]
}
