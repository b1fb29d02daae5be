package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

// monitor is a Prometheus server that evaluates the rules on one contender.
type monitor struct {
	*prometheus
	alertingAt time.Time // when all the incident's alerts were first seen
}

// watchAlerts sets alertingAt once every group has the incident alert, for all its topics, and the loss times are known
// again. After a rewind they need a new consumption rate.
func (m *monitor) watchAlerts(ctx context.Context, want size) error {
	if !m.alertingAt.IsZero() {
		return nil
	}
	const alertingGroups = "count(count by (consumergroup) (ALERTS{alertname=%q})) and count(kafka_retention_verdict_severity) >= %d" +
		" and sum(kafka_retention_forecasts_unknown) == 0"
	n, err := m.count(ctx, fmt.Sprintf(alertingGroups, incidentAlert, want.groupTopics()))
	if n >= want.Groups {
		m.alertingAt = time.Now()
	}
	return err
}

// incidentEvaluations is enough for a median. A single evaluation can take twice as long beside another server's.
const incidentEvaluations = 5

// evaluatedIncident reports whether every rule group was evaluated often enough with all alerts active.
func (m *monitor) evaluatedIncident() bool {
	_, n := m.ruleTime(m.alertingAt)
	return !m.alertingAt.IsZero() && n >= incidentEvaluations
}

// measure records what the server pays, from the evaluations after since, and returns its rules.
func (m *monitor) measure(ctx context.Context, since time.Time, cost *prometheusCost) (rules []rule, err error) {
	cost.RuleMs, cost.Evaluations = m.ruleTime(since)
	if cost.PeakMB, err = peakOf(m.PID()); err != nil {
		return nil, err
	}
	if cost.ScrapedSeries, err = m.count(ctx, "scrape_samples_post_metric_relabeling"); err != nil {
		return nil, err
	}
	recorded, err := m.count(ctx, `count({__name__=~".+:.+"})`)
	if err != nil {
		return nil, err
	}
	rules, err = m.rules(ctx)
	cost.Alerts = countAlerts(rules)
	const seriesPerAlert = 2 // These are ALERTS and ALERTS_FOR_STATE.
	cost.RuleSeries = recorded + seriesPerAlert*total(cost.Alerts)
	return rules, err
}

// check requires that the rules ran without errors, and raised no alert when calm and one for each of want groups in the incident.
func (m *monitor) check(p phase, rules []rule, cost *prometheusCost, want int) error {
	errs := []error{checkRules(rules, m.own)}
	if cost.ScrapedSeries == 0 || cost.Evaluations == 0 {
		errs = append(errs, errors.New("a scrape or a rule evaluation is missing"))
	}
	if p == incident {
		errs = append(errs, checkIncident(cost.Alerts, want))
		if !m.evaluatedIncident() {
			errs = append(errs, errors.New("the rules were not evaluated often enough with all alerts active"))
		}
	} else {
		errs = append(errs, checkCalm(cost.Alerts))
	}
	return errors.Join(errs...)
}

func countAlerts(rules []rule) map[string]int {
	alerts := map[string]int{}
	for _, r := range rules {
		if len(r.Alerts) > 0 {
			alerts[r.Name] += len(r.Alerts)
		}
	}
	return alerts
}

func printCostliest(out io.Writer, rules []rule) {
	slices.SortFunc(rules, func(a, b rule) int { return cmp.Compare(b.EvaluationTime, a.EvaluationTime) })
	for _, r := range rules[:min(4, len(rules))] {
		fmt.Fprintf(out, "%10.1f ms  %s\n", 1000*r.EvaluationTime, r.Name)
	}
}
