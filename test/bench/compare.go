package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"time"
)

// maxIncidentSlots bounds the wait for the alerts and their evaluation after the incident's measured polls.
const maxIncidentSlots = 36

// compare runs the scenario with the release, and with the working tree at two levels of detail.
func compare(ctx context.Context, s scenario, w workspace, r *comparison) error {
	banner, err := output(ctx, "prometheus", "--version")
	if err != nil {
		return err
	}
	v, err := w.versions()
	if err != nil {
		return err
	}
	*r = comparison{Day: today(), Machine: machine(), Size: s.size, Prometheus: regexp.MustCompile(`\d+\.\d+\.\d+`).FindString(banner)}
	summarized := func(name string, v version, c *costs) *contender {
		return &contender{name: name, version: v, forecasts: s.groupTopics(), alerts: s.size, verdicts: firstVerdicts{}, costs: c}
	}
	release, summary := summarized("release", v.release, &r.Release), summarized("summary", v.current, &r.Summary)
	release.flags, release.rules = stateFlags(w.temp, "kafka"), rulesFile
	summary.rules = rulesFile
	full := &contender{
		name: "full", version: v.current, flags: []string{"--metrics.detail=full"}, rules: rulesFile,
		forecasts: s.pairs(), alerts: s.size, costs: &r.Full,
	}
	contenders := []*contender{release, summary, full}

	problems := []error{onBroker(ctx, s, w, contenders, runPhases)}
	if summary.calmScrape.samples != nil {
		summary.check(calm, checkReleasedSeries(release.calmScrape, summary.calmScrape))
	}
	r.Verdicts = compareVerdicts(release.verdicts, summary.verdicts)
	for _, c := range contenders {
		problems = append(problems, c.problems...)
	}
	return errors.Join(problems...)
}

// onBroker fills a broker, and calls run with the contenders on it.
func onBroker(ctx context.Context, s scenario, w workspace, contenders []*contender, run func(context.Context, scenario, *schedule) error) error {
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
		c.files, c.flags = filepath.Join(w.kept, c.name), append(c.flags, pollFlags(b.proxy.address(), s.interval)...)
		if err := c.prepare(ctx, w.temp, s.interval); err != nil {
			return err
		}
		defer c.stop()
	}
	return run(ctx, s, &schedule{broker: b, load: l, contenders: contenders, slot: s.slot(), start: time.Now(), out: w.out})
}

func pollFlags(broker string, interval time.Duration) []string {
	return []string{"--kafka.brokers=" + broker, "--poll.interval=" + interval.String()}
}

// fill creates the topics, their history and the groups, and warms up the broker.
func fill(ctx context.Context, l *load, s scenario, out io.Writer) error {
	start := time.Now()
	if s.lag != nil {
		l.lag = s.lag
	}
	if err := l.createTopics(ctx, s.topicConfigs); err != nil {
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
	slots.load.startIncident()
	began := time.Now()
	if err := slots.measure(ctx, incident, s.incidentPolls, nil); err != nil {
		return err
	}
	unfinished := func(m *monitor) bool { return !m.evaluatedIncident() }
	for n := 0; n < maxIncidentSlots && slices.ContainsFunc(slots.monitors(), unfinished); n++ {
		if _, err := slots.next(ctx, incident); err != nil {
			return err
		}
	}
	for _, c := range slots.contenders {
		if err := c.endPhase(ctx, incident, began, slots.out); err != nil {
			return fmt.Errorf("%s, %s: %w", c.name, incident, err)
		}
	}
	return nil
}
