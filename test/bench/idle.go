package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"kafka-retention-exporter/test/docs"
)

// idleScenario is one busy topic with groups that each committed one offset, within the last week, and never return.
type idleScenario struct {
	groups, polls int
	interval      time.Duration // of polls and scrapes
}

// fullIdleScenario has the five polls of the exporter's warm-up, and enough later ones for a median.
func fullIdleScenario() idleScenario { return idleScenario{65_000, 14, defaultInterval} }

func quickIdleScenario() idleScenario { return idleScenario{300, 5, 2 * time.Second} }

// idleComparison is the result of an idleScenario.
type idleComparison struct {
	Day, Machine     string
	Groups           int
	Release, Summary idleCost
}

// idleCost is an exporter's state after its last scrape.
type idleCost struct {
	Polls, Series int
	CPUMs, PeakMB float64 // since it started
	// These are the medians for one poll and its scrape, over the second half of the polls.
	SettledCPUMs, SettledBrokerMs float64
}

// idleContender is an exporter that the benchmark scrapes itself.
type idleContender struct {
	*server
	name, binary string
	flags        []string
	last         scrape
	cost         *idleCost
	// These have the CPU time that each poll and its scrape took of the exporter and of the broker.
	cpuMs, brokerMs []float64
}

func compareIdle(ctx context.Context, s idleScenario, w workspace, r *idleComparison) error {
	v, err := w.versions()
	if err != nil {
		return err
	}
	b, err := startBroker(w.temp)
	if err != nil {
		return err
	}
	defer b.stop()
	l, err := newLoad(b.Address(), size{Topics: 1, PartitionsPerTopic: 10})
	if err != nil {
		return err
	}
	defer l.close()
	if err := s.fill(ctx, l, w.out); err != nil {
		return err
	}
	release := &idleContender{name: "release", binary: v.release.binary, flags: stateFlags(w.temp, "idle"), cost: &r.Release}
	current := &idleContender{name: "summary", binary: v.current.binary, cost: &r.Summary}
	both := []*idleContender{release, current}
	for _, c := range both {
		if c.server, err = newServer(filepath.Join(w.kept, c.name+"-idle.log")); err != nil {
			return err
		}
		defer c.stop()
	}
	r.Day, r.Machine, r.Groups = today(), machine(), s.groups
	if err := s.alternate(ctx, b, l, both, pollFlags(b.Address(), s.interval), w.out); err != nil {
		return err
	}
	release.stop()
	problems := []error{checkReleasedIdleSeries(release.last, current.last), current.runCheck(ctx, s.groups, w.out)}
	for _, c := range both {
		if err := checkIdle(c.last, s); err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", c.name, err))
		}
		problems = append(problems, os.WriteFile(filepath.Join(w.kept, c.name+"-idle.txt"), []byte(c.last.text), 0o644))
	}
	return errors.Join(problems...)
}

func (s idleScenario) slot() time.Duration { return s.interval / 2 }

func (s idleScenario) fill(ctx context.Context, l *load, out io.Writer) error {
	start := time.Now()
	// With the default retention.ms, the oldest groups would page for a deletion.
	if err := l.createTopics(ctx, map[string]*string{"retention.ms": new(fmt.Sprint(30 * 24 * time.Hour.Milliseconds()))}); err != nil {
		return err
	}
	const week, spacing = 7 * 24 * time.Hour, 2 * time.Minute
	var timestamps []time.Time
	for at := start.Add(-week); at.Before(start); at = at.Add(spacing) {
		timestamps = append(timestamps, at)
	}
	if err := l.advance(ctx, timestamps); err != nil {
		return err
	}
	if err := l.commitIdle(ctx, s.groups); err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	fmt.Fprintf(out, "created %d groups in %.0f s\n", s.groups, time.Since(start).Seconds())
	return nil
}

// alternate gives each exporter half of every interval: it polls at the start, and is scraped after
// two thirds. Starting an exporter sets the times of all its polls.
func (s idleScenario) alternate(ctx context.Context, b *broker, l *load, both []*idleContender, flags []string, out io.Writer) error {
	start := time.Now()
	for i := range len(both) * s.polls {
		c, at := both[i%len(both)], start.Add(time.Duration(i)*s.slot())
		brokerBefore, err := threadCPU(b.PID(), servesRequests)
		if err != nil {
			return err
		}
		if err := sleep(ctx, time.Until(at)); err != nil {
			return err
		}
		if c.Process == nil {
			if err := c.start(c.binary, append(c.flags, flags...)...); err != nil {
				return err
			}
		}
		if err := sleep(ctx, time.Until(at.Add(s.slot()*2/3))); err != nil {
			return err
		}
		if err := c.measure(ctx, b, brokerBefore); err != nil {
			return fmt.Errorf("%s: %w", c.name, errors.Join(err, c.exited()))
		}
		fmt.Fprintf(out, "idle %-7s %+v\n", c.name, *c.cost)
		if err := l.write(ctx, time.Now()); err != nil {
			return err
		}
	}
	return nil
}

// measure scrapes the exporter after a poll. brokerBefore is the CPU time that the broker had spent on requests before it.
func (c *idleContender) measure(ctx context.Context, b *broker, brokerBefore time.Duration) error {
	brokerAfter, err := threadCPU(b.PID(), servesRequests)
	if err != nil {
		return err
	}
	if c.last, err = scrapeOf(ctx, c.server); err != nil {
		return err
	}
	cpu, err := cpuOf(c.PID())
	if err != nil {
		return err
	}
	peak, err := peakOf(c.PID())
	if err != nil {
		return err
	}
	c.cpuMs = append(c.cpuMs, milliseconds(cpu)-c.cost.CPUMs)
	c.brokerMs = append(c.brokerMs, milliseconds(brokerAfter-brokerBefore))
	settled := len(c.cpuMs) / 2
	*c.cost = idleCost{
		Polls: int(pollsOf(c.last)), Series: c.last.series(), CPUMs: milliseconds(cpu), PeakMB: peak,
		SettledCPUMs: median(c.cpuMs[settled:]), SettledBrokerMs: median(c.brokerMs[settled:]),
	}
	return nil
}

// runCheck requires that check --from answers for all groups. Any exit code will do, because the expiry of a group that was
// found stopped may be unknown.
func (c *idleContender) runCheck(ctx context.Context, groups int, out io.Writer) error {
	var answer, messages bytes.Buffer
	command := exec.CommandContext(ctx, c.binary, "check", "--from="+c.address, "--output=json")
	command.Stdout, command.Stderr = &answer, &messages
	start := time.Now()
	err := command.Run()
	var check struct {
		Groups   int      `json:"groups"`
		Problems []string `json:"problems"`
	}
	if json.Unmarshal(answer.Bytes(), &check) != nil || check.Groups != groups || len(check.Problems) > 0 {
		return errors.Join(fmt.Errorf("check --from answered with %+v: %.500s%.500s", check, &messages, &answer), err)
	}
	peak, err := peakOf(c.PID())
	fmt.Fprintf(out, "check --from: exit code %d, %.1f MB in %.1f s; the exporter's peak is now %.0f MB\n",
		command.ProcessState.ExitCode(), float64(answer.Len())/1e6, time.Since(start).Seconds(), peak)
	return err
}

func (r *idleComparison) text() string {
	c := r.Summary
	row := []string{number(float64(r.Groups)), number(c.PeakMB) + " MB", number(c.CPUMs/float64(c.Polls)) + " ms", number(float64(c.Series))}
	return fmt.Sprintf("Measured on %s with %s.\n\n", r.Day, r.Machine) +
		docs.Table([]string{"Idle groups", "Exporter peak memory", "Exporter CPU per poll and scrape", "Scraped series"}, [][]string{row})
}
