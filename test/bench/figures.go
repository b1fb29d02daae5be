package main

import (
	"fmt"
	"strings"
)

// figure is a published number of one contender.
type figure struct {
	name, unit string
	of         func(*costs) float64
}

// Figures that appear outside the table of all measurements.
var (
	incidentCompact = figure{"Evaluation of the compact rules, incident", "ms", func(c *costs) float64 { return c.Incident.Compact.RuleMs }}
	calmCPU         = figure{"Exporter CPU per poll and scrape, calm", "ms", func(c *costs) float64 { return c.Calm.cpuPerPoll() }}
	calmPeak        = figure{"Exporter peak memory, calm", "MB", func(c *costs) float64 { return c.Calm.PeakMB }}
	incidentPeak    = figure{"Exporter peak memory, incident", "MB", func(c *costs) float64 { return c.Incident.PeakMB }}
	incidentBroker  = figure{"Broker CPU per poll, incident", "ms", func(c *costs) float64 { return c.Incident.brokerPerPoll() }}
	calmBroker      = figure{"Broker CPU per poll, calm", "ms", func(c *costs) float64 { return c.Calm.brokerPerPoll() }}
)

// phaseFigures lists every measure in each phase that has it.
func phaseFigures() (figures []figure) {
	add := func(phases []phase, name, unit string, of func(*phaseCost) float64) {
		for _, p := range phases {
			figures = append(figures, figure{name + ", " + string(p), unit, func(c *costs) float64 { return of(c.of(p)) }})
		}
	}
	all, settled := []phase{startup, calm, incident}, []phase{calm, incident}
	add(all, "Broker CPU per poll", "ms", (*phaseCost).brokerPerPoll)
	add(all, "Requests per poll", "", (*phaseCost).requestsPerPoll)
	add(all, "Timestamp lookups per poll", "", (*phaseCost).lookupsPerPoll)
	add(all, "Exporter CPU per poll and scrape", "ms", (*phaseCost).cpuPerPoll)
	add(settled, "Exporter peak memory", "MB", func(p *phaseCost) float64 { return p.PeakMB })
	add(settled, "Scrape before compression", "MB", func(p *phaseCost) float64 { return p.Prometheus.ScrapeMB })
	add(settled, "Scraped series", "", func(p *phaseCost) float64 { return float64(p.Prometheus.ScrapedSeries) })
	add(settled, "Recorded and alert series", "", func(p *phaseCost) float64 { return float64(p.Prometheus.RuleSeries) })
	add(settled, "Alerts pending or firing", "", func(p *phaseCost) float64 { return float64(total(p.Prometheus.Alerts)) })
	add(settled, "Rule evaluation", "ms", func(p *phaseCost) float64 { return p.Prometheus.RuleMs })
	add(settled, "Prometheus peak memory", "MB", func(p *phaseCost) float64 { return p.Prometheus.PeakMB })
	return figures
}

func (f figure) format(value float64) string { return strings.TrimSpace(number(value) + " " + f.unit) }

// number formats a value with thousands separators, or with one decimal if it is below ten.
func number(value float64) string {
	if value < 10 {
		return strings.TrimSuffix(fmt.Sprintf("%.1f", value), ".0")
	}
	digits := fmt.Sprintf("%.0f", value)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}
