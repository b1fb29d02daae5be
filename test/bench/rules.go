package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"kafka-retention-exporter/test/docs"
)

const (
	maxCompactRatio = 0.1
	ruleEvaluations = 3 // with all alerts active, of which the median counts
)

// rulesCost compares the two rule sets in the incident, both on the summary.
type rulesCost struct {
	Day, Machine   string
	Size           size
	Plain, Compact prometheusCost
}

// rulesTrial runs the phases of s with one exporter and Prometheus for each rule set.
func rulesTrial(s scenario) trial {
	s.contenders = 2
	return trial{"rules " + s.String(), func(ctx context.Context, w workspace, r *results) error {
		plain, err := build(ctx, ".", w.temp)
		if err != nil {
			return err
		}
		compact := version{plain.binary, filepath.Join(filepath.Dir(plain.rules), "compact.rules.yml")}
		summary := func(name string, v version) *contender {
			return &contender{name: name, version: v, forecasts: s.groupTopics(), costs: &costs{}, flags: []string{"--metrics.detail=summary"}}
		}
		both := []*contender{summary("plain", plain), summary("compact", compact)}
		if err := onBroker(ctx, s, w, both, runIncident); err != nil {
			return err
		}
		r.Rules = rulesCost{today(), machine(), s.size, both[0].costs.Incident.Prometheus, both[1].costs.Incident.Prometheus}
		return problemsOf(both)
	}}
}

func runIncident(ctx context.Context, s scenario, slots *schedule) error {
	// The earlier phases fill the ranges that the rules read.
	if err := slots.measure(ctx, startup, s.startupPolls+s.calmPolls, nil); err != nil {
		return err
	}
	slots.load.startIncident()
	unfinished := func(c *contender) bool {
		_, n := c.prometheus.ruleTime(c.alertingAt)
		return c.alertingAt.IsZero() || n < ruleEvaluations
	}
	for n := 0; slices.ContainsFunc(slots.contenders, unfinished); n++ {
		if n == len(slots.contenders)*maxIncidentSlots {
			return errors.New("the rules were not evaluated with all alerts active")
		}
		if _, err := slots.next(ctx, incident); err != nil {
			return err
		}
	}
	return endIncident(ctx, slots, slots.contenders)
}

func (r rulesCost) text() string {
	ratio := r.Compact.RuleMs / r.Plain.RuleMs
	row := []string{number(r.Plain.RuleMs) + " ms", number(r.Compact.RuleMs) + " ms", fmt.Sprintf("%.3f", ratio), fmt.Sprint(maxCompactRatio, ": ", verdict(ratio, maxCompactRatio))}
	return fmt.Sprintf("One evaluation with `summary` and %s alerts, measured on %s with %s.\n\n", number(float64(total(r.Compact.Alerts))), r.Day, r.Machine) +
		docs.Table([]string{"`rules`", "`rules --compact`", "Ratio", "Limit"}, [][]string{row})
}
