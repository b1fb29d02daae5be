package main

import (
	"fmt"

	"kafka-retention-exporter/test/docs"
)

const (
	reportFile = "docs/design/performance.md"
	methodFile = "test/bench/README.md" // has the figures that only a developer needs
	readmeFile = "README.md"
)

// section is a generated part of a page, between the markers of package docs.
type section struct{ file, name, text string }

// sections renders the trials that were measured to their end.
func (r *results) sections() (all []section) {
	if c := &r.Cluster; c.Full.Incident.Prometheus.ScrapedSeries > 0 && c.Summary.Incident.Prometheus.PeakMB > 0 {
		all = append(all, section{readmeFile, "cost", c.headline()}, section{reportFile, "bench", c.measurements()})
	}
	if text := r.keepUpText(); text != "" {
		all = append(all, section{methodFile, "keep-up", text})
	}
	if text := r.shapesText(); text != "" {
		all = append(all, section{methodFile, "shapes", text})
	}
	if r.Idle.Summary.Polls > 0 {
		all = append(all, section{reportFile, "idle", r.Idle.text()})
	}
	if r.Protect.Plain.Polls > 1 {
		all = append(all, section{methodFile, "protect", r.Protect.text()})
	}
	if r.Predictor.Day != "" {
		all = append(all, section{methodFile, "predictor", r.Predictor.text()})
	}
	return all
}

// headline gives the cost of the default flags in the incident.
func (r *comparison) headline() string {
	p := &r.Summary.Incident
	return fmt.Sprintf("On a [cluster](docs/design/performance.md) with %s pairs of a group and a partition, all of them alerting, the setup above serves %s series.\n",
		number(float64(r.Size.pairs())), number(float64(p.Prometheus.ScrapedSeries)))
}

func (r *comparison) measurements() string {
	var rows [][]string
	for _, f := range phaseFigures() {
		rows = append(rows, []string{f.name, f.format(f.of(&r.Summary)), f.format(f.of(&r.Full))})
	}
	return fmt.Sprintf("Measured on %s with %s, Prometheus %s.\n\n", r.Day, r.Machine, r.Prometheus) +
		docs.Table([]string{"Figure", "`summary`, the default", "`full`"}, rows)
}
