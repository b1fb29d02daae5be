package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"
)

// contender is one exporter configuration with its own Prometheus.
type contender struct {
	name      string
	version   version
	flags     []string
	forecasts int    // series per forecast metric, and alerts in the incident
	calmAlert string // the alert that it raises on a healthy cluster, if any
	files     string // path prefix of its logs and saved scrapes

	exporter   *server
	prometheus *prometheus
	cpu        time.Duration // of the exporter, at the end of its last poll
	alertingAt time.Time     // when all the incident's alerts were first seen
	calmScrape scrape
	costs      *costs
	problems   []error // failed checks
}

// prepare starts Prometheus. The exporter starts at the time of its first poll.
func (c *contender) prepare(ctx context.Context, dir string, interval time.Duration) (err error) {
	if c.exporter, err = newServer(c.files + "-exporter.log"); err != nil {
		return err
	}
	c.prometheus, err = startPrometheus(ctx, dir, c.files+"-prometheus.log", c.version.rules, c.exporter.address, interval)
	if err != nil {
		c.exporter.stop()
	}
	return err
}

func (c *contender) stop() {
	c.prometheus.stop()
	c.exporter.stop()
}

// check records a failed check. The run continues, because its figures help to find the cause.
func (c *contender) check(p phase, errs ...error) {
	if err := errors.Join(errs...); err != nil {
		c.problems = append(c.problems, fmt.Errorf("%s, %s: %w", c.name, p, err))
	}
}

// awaitPoll waits until the exporter has its responses and is idle, and returns its CPU time since
// the previous poll. Requesting its metrics instead would add to that time.
func (c *contender) awaitPoll(ctx context.Context, p *proxy) (time.Duration, error) {
	const period = 200 * time.Millisecond
	before, wasDrained := c.cpu, false
	err := await(ctx, "a poll", period, func() (bool, error) {
		cpu, err := cpuOf(c.exporter.PID())
		drained := p.drained()
		idle := wasDrained && drained && cpu-c.cpu < period/50
		c.cpu, wasDrained = cpu, drained
		return idle, errors.Join(c.exporter.exited(), err)
	})
	return c.cpu - before, err
}

// watchAlerts sets alertingAt once all the incident's alerts are active and the loss times are
// known again. After a rewind they need a new consumption rate.
func (c *contender) watchAlerts(ctx context.Context) error {
	if !c.alertingAt.IsZero() {
		return nil
	}
	n, err := c.prometheus.count(ctx, fmt.Sprintf("count(ALERTS{alertname=%q}) and sum(kafka_retention_forecasts_unknown) == 0", incidentAlert))
	if n >= c.forecasts {
		c.alertingAt = time.Now()
	}
	return err
}

// evaluatedIncident reports whether every rule group was evaluated with all alerts active.
func (c *contender) evaluatedIncident() bool {
	_, n := c.prometheus.ruleTime(c.alertingAt)
	return !c.alertingAt.IsZero() && n > 0
}

// endPhase records what Prometheus pays, from the evaluations after since, and checks the phase.
func (c *contender) endPhase(ctx context.Context, p phase, since time.Time, out io.Writer) (err error) {
	cost := &c.costs.of(p).Prometheus
	cost.RuleMs, cost.Evaluations = c.prometheus.ruleTime(since)
	cost.RuleSeries = int(c.prometheus.own.sum("prometheus_rule_group_last_evaluation_samples"))
	if cost.PeakMB, err = peakOf(c.prometheus.PID()); err != nil {
		return err
	}
	if cost.ScrapedSeries, err = c.prometheus.count(ctx, "scrape_samples_post_metric_relabeling"); err != nil {
		return err
	}
	if cost.ScrapedSeries == 0 || cost.Evaluations == 0 {
		c.check(p, errors.New("a scrape or a rule evaluation is missing"))
	}
	s, err := scrapeOf(ctx, c.exporter)
	if err != nil {
		return err
	}
	rules, err := c.prometheus.rules(ctx)
	if err != nil {
		return err
	}
	cost.ScrapeMB, cost.Alerts = float64(len(s.text))/1e6, countAlerts(rules)
	c.check(p, checkForecasts(s, c.forecasts), checkRules(rules, c.prometheus.own))
	if p == calm {
		c.calmScrape = s
		c.check(p, checkCalm(cost.Alerts, c.calmAlert))
	} else {
		c.check(p, checkIncident(cost.Alerts, c.forecasts))
	}
	fmt.Fprintf(out, "%s %s: %+v\n", p, c.name, *cost)
	printCostliest(out, rules)
	return os.WriteFile(fmt.Sprintf("%s-%s.txt", c.files, p), []byte(s.text), 0o644)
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
	for _, r := range rules[:min(8, len(rules))] {
		fmt.Fprintf(out, "%10.1f ms  %s\n", 1000*r.EvaluationTime, r.Name)
	}
}
