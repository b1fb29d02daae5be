package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"time"
)

const (
	// protectLimit is the highest allowed ratio of broker CPU to that of the plain exporter.
	protectLimit  = 1.1
	stateTopic    = "_retention_protect"
	protectPolicy = "state_topic: " + stateTopic + `
dry_run: false
rules:
  - {topic: '.*', group: '.*', max_retention_ms: 21d, max_duration: 3d}
`
)

// protectScenario is the calm cluster with a short poll interval, which gives many polls to compare.
type protectScenario struct {
	size
	slot                    time.Duration // half the poll interval
	startupPolls, calmPolls int
}

func fullProtectScenario() protectScenario {
	return protectScenario{fullScenario().size, 2500 * time.Millisecond, 10, 40}
}

func quickProtectScenario() protectScenario {
	return protectScenario{quickScenario().size, 1500 * time.Millisecond, 4, 6}
}

// protectComparison is the result of a protectScenario.
type protectComparison struct {
	Day, Machine   string
	Size           size
	Interval       time.Duration
	Plain, Protect phaseCost
	// ExtraMs is the broker CPU of each poll of protect, less that of the plain exporter's poll before it.
	ExtraMs []float64
}

func compareProtect(ctx context.Context, s protectScenario, w workspace, r *protectComparison) error {
	dir, err := os.MkdirTemp(w.temp, "protect-")
	if err != nil {
		return err
	}
	policy := filepath.Join(dir, "protect.yml")
	v, err := build(ctx, ".", dir)
	if err := errors.Join(err, os.WriteFile(policy, []byte(protectPolicy), 0o644)); err != nil {
		return err
	}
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
	if _, err := l.admin.CreateTopic(ctx, 1, 1, map[string]*string{"cleanup.policy": new("compact")}, stateTopic); err != nil {
		return fmt.Errorf("create the state topic: %w", err)
	}
	if err := fill(ctx, l, scenario{size: s.size, interval: slotsPerInterval * s.slot}, w.out); err != nil {
		return err
	}
	both := []*contender{{name: "plain"}, {name: "protect", flags: []string{"protect", "--policy=" + policy}}}
	for _, c := range both {
		c.version, c.files = v, filepath.Join(w.kept, c.name)
		c.flags = append(c.flags, pollFlags(b.proxy.address(), 2*s.slot)...)
		if err := c.prepare(ctx, w.temp, 2*s.slot); err != nil {
			return err
		}
		defer c.stop()
	}
	*r = protectComparison{Day: today(), Machine: machine(), Size: s.size, Interval: 2 * s.slot}
	if err := s.alternate(ctx, &schedule{broker: b, load: l, contenders: both}, r, w.out); err != nil {
		return err
	}
	var scrapes [2]scrape
	for i, c := range both {
		if scrapes[i], err = scrapeOf(ctx, c.exporter); err != nil {
			return err
		}
		c.check(calm, checkForecasts(scrapes[i], s.groupTopics()))
	}
	ends, err := l.admin.ListEndOffsets(ctx, stateTopic)
	both[1].check(calm, err, checkProtecting(scrapes[1], s.Topics, ends[stateTopic][0].Offset))
	return errors.Join(append(both[0].problems, both[1].problems...)...)
}

// alternate starts each slot with a poll, and ends it with a write. It leaves out a round in which a poll began
// before its measurement.
func (s protectScenario) alternate(ctx context.Context, slots *schedule, r *protectComparison, out io.Writer) error {
	start := time.Now()
	for round := range s.startupPolls + s.calmPolls {
		var costs [2]pollCost
		for i, c := range slots.contenders {
			at := start.Add(time.Duration(2*round+i) * s.slot)
			err := sleep(ctx, time.Until(at))
			if round == 0 { // the first poll may outlast its slot, and starting an exporter sets the times of all its polls
				err = errors.Join(err, sleep(ctx, pollMargin), c.exporter.start(c.version.binary, c.flags...))
			} else if round < s.startupPolls-1 {
				err = errors.Join(err, sleep(ctx, time.Until(at.Add(s.slot/2))), slots.load.write(ctx, time.Now()))
			} else if err == nil {
				costs[i], err = slots.poll(ctx, c)
				err = errors.Join(err, slots.load.write(ctx, time.Now()))
				fmt.Fprintf(out, "%2d %-7s %v\n", round+1, c.name, costs[i])
			}
			if err != nil {
				return fmt.Errorf("%s: %w", c.name, err)
			}
		}
		if round >= s.startupPolls && costs[0].stray+costs[1].stray == 0 {
			r.add(costs[0], costs[1])
		}
	}
	fmt.Fprintf(out, "plain: %+v\nprotect: %+v\n", r.Plain.Traffic, r.Protect.Traffic)
	if r.Plain.Polls < s.calmPolls*4/5 {
		return fmt.Errorf("only %d of %d rounds were on time; the machine is too busy", r.Plain.Polls, s.calmPolls)
	}
	ratio, margin := r.ratio()
	fmt.Fprintf(out, "ratio of broker CPU: %.2f ± %.2f, limit %v: %s\n", ratio, margin, protectLimit, outcome(ratio <= protectLimit))
	return nil
}

// checkProtecting requires an instance that names all topics, has written to its state topic, and has nothing to do.
func checkProtecting(s scrape, topics int, stateEnd int64) error {
	const prefix = "kafka_retention_protect_"
	errs := []error{checkZero(s, prefix+"changes_total")}
	for name, want := range map[string]int{"dry_run": 0, "extensions": 0, "topics": topics} {
		if got := s.samples[prefix+name]; len(got) != 1 || int(s.sum(prefix+name)) != want {
			errs = append(errs, fmt.Errorf("%s%s is %v, want %d", prefix, name, got, want))
		}
	}
	if alerts := s.samples["kafka_retention_verdict_alert"]; len(alerts) > 0 {
		errs = append(errs, fmt.Errorf("%d alerts on a calm cluster", len(alerts)))
	}
	if stateEnd <= 0 {
		errs = append(errs, errors.New("the state topic is empty"))
	}
	return errors.Join(errs...)
}

func (r *protectComparison) add(plain, protect pollCost) {
	r.Plain.add(plain)
	r.Protect.add(protect)
	r.ExtraMs = append(r.ExtraMs, math.Round(10*milliseconds(protect.broker-plain.broker))/10)
}

// ratio returns that of the broker CPU, and twice its standard error.
func (r *protectComparison) ratio() (ratio, margin float64) {
	n, mean := float64(len(r.ExtraMs)), r.Protect.brokerPerPoll()-r.Plain.brokerPerPoll()
	var squares float64
	for _, extra := range r.ExtraMs {
		squares += (extra - mean) * (extra - mean)
	}
	return r.Protect.BrokerMs / r.Plain.BrokerMs, 2 * math.Sqrt(squares/(n-1)/n) / r.Plain.brokerPerPoll()
}

func (r *protectComparison) text() string {
	ratio, margin := r.ratio()
	return fmt.Sprintf("Measured on %s with %s: %s pairs, %d polls each, every %v.\n\n", r.Day, r.Machine, number(float64(r.Size.pairs())), r.Plain.Polls, r.Interval) +
		fmt.Sprintf("A poll has %s requests in place of %s, and takes %.2f times the exporter's CPU.\n",
			number(r.Protect.requestsPerPoll()), number(r.Plain.requestsPerPoll()), r.Protect.cpuPerPoll()/r.Plain.cpuPerPoll()) +
		fmt.Sprintf("The ratio of broker CPU is %.2f ± %.2f (two standard errors).\n", ratio, margin)
}
