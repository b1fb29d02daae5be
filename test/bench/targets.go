package main

import "fmt"

const maxSummarySeries = 18_000

// target limits a figure, as a ratio to the release's in the same run.
type target struct {
	figure
	summary, defaults float64
}

func targets() []target {
	return []target{
		{incidentRules, 1.0 / 20, 1.0 / 3},
		{prometheusPeak, 0.25, 1},
		{calmCPU, 0.5, 1},
		{exporterPeak, 0.6, 1},
		{startupBroker, 0.5, 1},
		{calmBroker, 1.25, 1.25},
	}
}

func (r *comparison) targetRows() [][]string {
	series, missing := scrapedSeries.of(&r.Summary), float64(total(r.MissingSeries))
	rows := [][]string{{
		scrapedSeries.name,
		number(missing) + " released ones missing", "0: " + verdict(missing, 0),
		number(series), number(maxSummarySeries) + ": " + verdict(series, maxSummarySeries),
	}}
	for _, t := range targets() {
		row := []string{t.name}
		add := func(c *costs, limit float64) {
			ratio := t.of(c) / t.of(&r.Release)
			row = append(row, fmt.Sprintf("%.3f", ratio), fmt.Sprintf("%.3g: %s", limit, verdict(ratio, limit)))
		}
		add(&r.Default, t.defaults)
		add(&r.Summary, t.summary)
		rows = append(rows, row)
	}
	return rows
}

func targetRow(what string, limit, measured float64) []string {
	return []string{what, fmt.Sprint(limit), fmt.Sprintf("%.2f", measured), verdict(measured, limit)}
}

func verdict(measured, limit float64) string {
	if measured <= limit {
		return "met"
	}
	return "missed"
}
