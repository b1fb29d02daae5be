package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

// contender is one exporter configuration with its own Prometheus.
type contender struct {
	name      string
	version   version
	flags     []string
	forecasts int    // series per forecast metric
	alerts    size   // Each of its groups alerts on each of its topics in the incident.
	rules     string // the name of its rule file, or empty if it has no Prometheus
	files     string // path prefix of its logs and saved scrapes

	exporter   *server
	monitor    *monitor      // nil without rules
	cpu        time.Duration // of the exporter, at the end of its last poll
	verdicts   firstVerdicts // nil if they are not compared
	calmScrape scrape
	lastScrape scrape // if the schedule scrapes
	costs      *costs
	problems   []error // failed checks
}

// prepare starts Prometheus. The exporter starts at the time of its first poll.
func (c *contender) prepare(ctx context.Context, dir string, interval time.Duration) (err error) {
	if c.exporter, err = newServer(c.files + "-exporter.log"); err != nil {
		return err
	}
	if c.rules == "" {
		return nil
	}
	p, err := startPrometheus(ctx, dir, filepath.Join(c.version.alerts, c.rules), c.exporter.address, interval)
	if err != nil {
		c.stop()
		return err
	}
	c.monitor = &monitor{prometheus: p}
	return nil
}

func (c *contender) stop() {
	if c.monitor != nil {
		c.monitor.stop()
	}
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

// watchVerdicts records the first verdicts that the given poll of the incident brought.
func (c *contender) watchVerdicts(ctx context.Context, poll int) error {
	if c.verdicts == nil || len(c.verdicts) == c.forecasts {
		return nil
	}
	s, err := scrapeOf(ctx, c.exporter)
	c.verdicts.observe(s, poll)
	return err
}

// endPhase records what Prometheus pays, and checks the phase. It counts the rule
// evaluations after start, and in the incident only those with all alerts active.
func (c *contender) endPhase(ctx context.Context, p phase, start time.Time, out io.Writer) error {
	s, err := scrapeOf(ctx, c.exporter)
	if err != nil {
		return err
	}
	c.check(p, checkForecasts(s, c.forecasts))
	if p == calm {
		c.calmScrape = s
	}
	m, cost, since := c.monitor, &c.costs.of(p).Prometheus, start
	if m.alertingAt.After(since) {
		since = m.alertingAt
	}
	cost.ScrapeMB = float64(len(s.text)) / 1e6
	rules, err := m.measure(ctx, since, cost)
	if err != nil {
		return err
	}
	c.check(p, m.check(p, rules, cost, c.alerts.Groups))
	fmt.Fprintf(out, "%s %s: %+v\n", p, c.name, *cost)
	printCostliest(out, rules)
	return os.WriteFile(fmt.Sprintf("%s-%s.txt", c.files, p), []byte(s.text), 0o644)
}
