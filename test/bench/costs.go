package main

import (
	"fmt"
	"time"
)

type phase string

const (
	startup  phase = "start-up"
	calm     phase = "calm"
	incident phase = "incident"
)

// comparison is the result of a run on a real broker.
type comparison struct {
	Day, Machine, Prometheus string
	Size                     size
	Release                  costs        `json:",omitzero"`
	Summary, Full            costs        // the working tree, with its default flags and at full detail
	Verdicts                 verdictDelay `json:",omitzero"`
}

// costs are one contender's figures.
type costs struct{ Startup, Calm, Incident phaseCost }

func (c *costs) of(p phase) *phaseCost {
	return map[phase]*phaseCost{startup: &c.Startup, calm: &c.Calm, incident: &c.Incident}[p]
}

// phaseCost holds totals over the polls of a phase.
type phaseCost struct {
	Polls           int
	CPUMs, BrokerMs float64
	PeakMB          float64 // resident, since the exporter started
	Traffic         traffic
	Prometheus      prometheusCost `json:",omitzero"`
}

func (p *phaseCost) add(poll pollCost) {
	p.Polls++
	p.CPUMs += milliseconds(poll.cpu)
	p.BrokerMs += milliseconds(poll.broker)
	p.PeakMB = max(p.PeakMB, poll.peakMB)
	p.Traffic.add(poll.traffic)
}

func (p *phaseCost) cpuPerPoll() float64    { return p.CPUMs / float64(p.Polls) }
func (p *phaseCost) brokerPerPoll() float64 { return p.BrokerMs / float64(p.Polls) }
func (p *phaseCost) requestsPerPoll() float64 {
	return float64(p.Traffic.requests()) / float64(p.Polls)
}
func (p *phaseCost) lookupsPerPoll() float64 { return float64(p.Traffic.Lookups) / float64(p.Polls) }

// prometheusCost is the state of a server at the end of a phase.
type prometheusCost struct {
	ScrapedSeries int
	RuleSeries    int // recorded series, ALERTS and ALERTS_FOR_STATE
	ScrapeMB      float64
	RuleMs        float64 // one evaluation of all rule groups
	Evaluations   int     // on which RuleMs is based
	PeakMB        float64
	Alerts        map[string]int // pending or firing, by name
}

type pollCost struct {
	cpu, broker time.Duration
	window      time.Duration // wall time of the measurement
	peakMB      float64
	traffic     traffic
	stray       int // requests between the previous measurement and this one
}

func (p pollCost) String() string {
	return fmt.Sprintf("CPU %4d ms, peak %3.0f MB, broker %4d ms in %.1f s, %2d requests, %5d lookups, %5d offsets, %4d configs",
		p.cpu.Milliseconds(), p.peakMB, p.broker.Milliseconds(), p.window.Seconds(),
		p.traffic.requests(), p.traffic.Lookups, p.traffic.Offsets, p.traffic.Configs)
}

func total(counts map[string]int) (sum int) {
	for _, n := range counts {
		sum += n
	}
	return sum
}
