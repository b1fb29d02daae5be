package main

import (
	"fmt"
	"math"
	"strings"
)

// figure is a published number of one contender. It is NaN if it was not measured.
type figure struct {
	name, unit string
	of         func(*costs) float64
}

// Figures that appear outside the table of all measurements.
var (
	incidentRules  = figure{"Rule evaluation, incident", "ms", func(c *costs) float64 { return c.Incident.Prometheus.RuleMs }}
	calmCPU        = figure{"Exporter CPU per poll and scrape, calm", "ms", func(c *costs) float64 { return c.Calm.cpuPerPoll() }}
	incidentCPU    = figure{"Exporter CPU per poll and scrape, incident", "ms", func(c *costs) float64 { return c.Incident.cpuPerPoll() }}
	calmPeak       = figure{"Exporter peak memory, calm", "MB", func(c *costs) float64 { return c.Calm.PeakMB }}
	incidentPeak   = figure{"Exporter peak memory, incident", "MB", func(c *costs) float64 { return c.Incident.PeakMB }}
	incidentBroker = figure{"Broker CPU per poll, incident", "ms", func(c *costs) float64 { return c.Incident.brokerPerPoll() }}
	requests       = figure{"Requests", "", func(c *costs) float64 { return float64(c.Calm.Traffic.requests() + c.Incident.Traffic.requests()) }}
	calmBroker     = figure{"Broker CPU per poll, calm", "ms", func(c *costs) float64 { return c.Calm.brokerPerPoll() }}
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
	addOfRules := func(name, unit string, of func(prometheusCost) float64) {
		add(settled, name, unit, func(p *phaseCost) float64 {
			if p.Prometheus.Evaluations == 0 {
				return math.NaN()
			}
			return of(p.Prometheus)
		})
	}
	addOfRules("Recorded and alert series", "", func(p prometheusCost) float64 { return float64(p.RuleSeries) })
	addOfRules("Alerts pending or firing", "", func(p prometheusCost) float64 { return float64(total(p.Alerts)) })
	addOfRules("Rule evaluation", "ms", func(p prometheusCost) float64 { return p.RuleMs })
	addOfRules("Prometheus peak memory", "MB", func(p prometheusCost) float64 { return p.PeakMB })
	return figures
}

func (f figure) format(value float64) string {
	if math.IsNaN(value) {
		return "not measured"
	}
	return strings.TrimSpace(number(value) + " " + f.unit)
}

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
