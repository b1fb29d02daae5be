package report

import "kafka-retention-exporter/test/backtest/score"

func (p *document) introduction(run Run) {
	p.WriteString("# Backtest results\n\n")
	p.paragraph("Written by `%s` (seed %d).", run.Command, run.Seed)
	p.paragraph("%d simulated episodes of %d scenario families; %d episodes are from held-out families. "+
		"test/backtest/README.md defines the method and the measures.",
		p.Episodes, len(p.Held.Families)+len(p.Tuned.Families)+len(p.Surges.Families), p.Held.Episodes)
	p.paragraph("Times are scaled to a retention R of one day and a check interval of 300 s. Brackets hold 95 %% confidence limits. " +
		"An error of \"never\" means that no loss was forecast, or one wrong by at least ten times the time left. " +
		"The exporter is cold in its first two polls, and warm once a record written after its start has been deleted. " +
		"\"After two advances\" it has seen the log start advance twice or has run for R.")
	var rows [][]string
	for _, player := range p.Players {
		rows = append(rows, []string{player.Name, player.Means})
	}
	p.table([]string{"estimator", "description"}, rows)
	p.summary("Held-out families", &p.Held)
	p.summary("Development families", &p.Tuned)
	if p.Surges.Episodes > 0 {
		p.summary("Surges", &p.Surges)
	}
}

func (p *document) summary(name string, h *score.Half) {
	p.title(name + ": summary")
	if pages := h.All.Pages; len(pages) == 0 || !pages[ours].Recall.Known() {
		p.paragraph("No page was due.")
	} else {
		own := pages[ours]
		p.paragraph("Of %d losses, %s were paged in time. Of all pages, %s were right, %s early and %s false. The lead time was %s at the median and %s at p10.",
			own.Losses, format(percent).value(own.Recall), format(percent).value(own.Precision), format(percent).value(own.Early),
			format(percent).value(falsePages(own)), format(hours).value(own.Lead50), format(hours).value(own.Lead10))
		if best, ok := h.All.Best(p.Players, score.Paging, true); ok {
			p.paragraph("The best baseline, %s, has a recall of %s and a precision of %s.",
				p.Players[best].Name, format(percent).value(pages[best].Recall), format(percent).value(pages[best].Precision))
		}
	}
	for _, rule := range rules(h) {
		s := &h.ByRule[rule]
		if f := s.Floors[ours]; f.Labelled > 0 {
			p.paragraph("Rule %q: %d of %d floors were late without an excused cause, in %d of %d episodes (95 %% limit: %s of episodes). The median tightness was %s.",
				ruleName(rule), f.Late, f.Labelled, f.Broken, s.Episodes, percent(f.Limit), format(percent).value(f.Tight))
		}
	}
}
