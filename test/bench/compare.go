package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"time"
)

// maxIncidentSlots bounds the wait for one contender's alerts and their evaluation.
const maxIncidentSlots = 24

// workspace says where a run puts its files and its progress.
type workspace struct {
	temp string // binaries and data
	kept string // logs and scrapes
	out  io.Writer
}

// compare runs the scenario with all contenders. If only checks fail, it still fills in result.
func compare(ctx context.Context, s scenario, w workspace, result *comparison) error {
	banner, err := output(ctx, "prometheus", "--version")
	if err != nil {
		return err
	}
	r := comparison{Day: today(), Machine: machine(), Size: s.size, Prometheus: regexp.MustCompile(`\d+\.\d+\.\d+`).FindString(banner)}
	contenders, err := buildContenders(ctx, s, w.temp, &r)
	if err != nil {
		return err
	}
	if err := onBroker(ctx, s, w, contenders, runPhases); err != nil {
		return err
	}
	release, defaults := contenders[0], contenders[1]
	if r.MissingSeries = release.calmScrape.missingFrom(defaults.calmScrape); len(r.MissingSeries) > 0 {
		defaults.check(calm, fmt.Errorf("released series are missing: %v", r.MissingSeries))
	}
	*result = r
	return problemsOf(contenders)
}

// onBroker fills a broker, and runs phases with the contenders on it.
func onBroker(ctx context.Context, s scenario, w workspace, contenders []*contender, phases func(context.Context, scenario, *schedule) error) error {
	b, err := startBroker(w.temp)
	if err != nil {
		return err
	}
	defer b.stop()
	l, err := newLoad(b.Address(), s.size)
	if err != nil {
		return err
	}
	defer l.close()
	if err := fill(ctx, l, s, w.out); err != nil {
		return err
	}
	for _, c := range contenders {
		c.files, c.flags = filepath.Join(w.kept, c.name), append(c.flags, "--kafka.brokers="+b.proxy.address())
		if s.interval != defaultInterval {
			c.flags = append(c.flags, "--poll.interval="+s.interval.String())
		}
		if err := c.prepare(ctx, w.temp, s.interval); err != nil {
			return err
		}
		defer c.stop()
	}
	return phases(ctx, s, &schedule{broker: b, load: l, contenders: contenders, slot: s.slot(), start: time.Now(), out: w.out})
}

func problemsOf(contenders []*contender) error {
	var problems []error
	for _, c := range contenders {
		problems = append(problems, c.problems...)
	}
	return errors.Join(problems...)
}

// buildContenders returns the release, then this tree with default flags and with the summary.
func buildContenders(ctx context.Context, s scenario, dir string, r *comparison) ([]*contender, error) {
	release, err := buildRelease(ctx, dir)
	if err != nil {
		return nil, err
	}
	current, err := build(ctx, ".", dir)
	return []*contender{
		{name: "release", version: release, forecasts: s.pairs(), costs: &r.Release, calmAlert: "KafkaRetentionTopicFinding"},
		{name: "default", version: current, forecasts: s.pairs(), costs: &r.Default},
		{name: "summary", version: current, forecasts: s.groupTopics(), costs: &r.Summary, flags: []string{"--metrics.detail=summary"}},
	}, err
}

// fill creates the topics, their history and the groups, and warms up the broker.
func fill(ctx context.Context, l *load, s scenario, out io.Writer) error {
	start := time.Now()
	if err := l.createTopics(ctx); err != nil {
		return err
	}
	created := time.Now()
	timestamps := history(created, s.slot())
	if err := l.advance(ctx, timestamps); err != nil {
		return err
	}
	fmt.Fprintf(out, "filled %v in %.0f s\n", s.size, time.Since(start).Seconds())
	if err := warmUp(ctx, l, timestamps); err != nil {
		return err
	}
	// Make up for the writes missed meanwhile, so that the logs have no gap.
	for at := created.Add(s.slot()); at.Before(time.Now()); at = at.Add(s.slot()) {
		if err := l.write(ctx, at); err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "warmed up after %.0f s\n", time.Since(start).Seconds())
	return nil
}

func runPhases(ctx context.Context, s scenario, slots *schedule) error {
	if err := slots.measure(ctx, startup, s.startupPolls, nil); err != nil {
		return err
	}
	settled := time.Now()
	endCalm := func(c *contender) error { return c.endPhase(ctx, calm, settled, slots.out) }
	if err := slots.measure(ctx, calm, s.calmPolls, endCalm); err != nil {
		return err
	}

	// The release's rules take more than a core in the incident, so they run last and alone.
	release, current := slots.contenders[:1], slots.contenders[1:]
	release[0].prometheus.pause()
	slots.load.startIncident()
	if err := slots.measure(ctx, incident, s.incidentPolls, nil); err != nil {
		return err
	}
	if err := endIncident(ctx, slots, current); err != nil {
		return err
	}
	release[0].prometheus.resume()
	return endIncident(ctx, slots, release)
}

// endIncident keeps the load running until the contenders' rules have been evaluated with all
// alerts active, then stops the contenders.
func endIncident(ctx context.Context, slots *schedule, contenders []*contender) error {
	for _, c := range contenders {
		for n := 0; n < maxIncidentSlots && !c.evaluatedIncident(); n++ {
			if _, err := slots.next(ctx, incident); err != nil {
				return err
			}
		}
	}
	for _, c := range contenders {
		if !c.evaluatedIncident() {
			c.check(incident, errors.New("the rules were not evaluated with all alerts active"))
		}
		if err := c.endPhase(ctx, incident, c.alertingAt, slots.out); err != nil {
			return fmt.Errorf("%s, %s: %w", c.name, incident, err)
		}
		c.stop()
	}
	return nil
}
