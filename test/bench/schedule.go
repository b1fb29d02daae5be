package main

import (
	"context"
	"fmt"
	"io"
	"time"
)

// pollMargin is how long before a poll its measurement starts.
const pollMargin = 100 * time.Millisecond

// schedule gives the contenders one slot each per poll interval. A slot starts with a write of the
// load, and its contender polls a quarter of the way in. So the broker serves one client at a
// time, and all contenders see the same lag.
type schedule struct {
	broker        *broker
	load          *load
	contenders    []*contender
	slot          time.Duration
	scrapes       bool // Each poll is followed by a scrape, for contenders without Prometheus.
	start         time.Time
	slots         int // started
	incidentSlots int // those of them in the incident
	out           io.Writer
}

func (s *schedule) monitors() (all []*monitor) {
	for _, c := range s.contenders {
		if c.monitor != nil {
			all = append(all, c.monitor)
		}
	}
	return all
}

// measure runs a number of poll intervals. If not nil, last is called after each contender's last poll.
func (s *schedule) measure(ctx context.Context, p phase, polls int, last func(*contender) error) error {
	for i := range polls {
		for _, c := range s.contenders {
			cost, err := s.next(ctx, p)
			if err == nil && last != nil && i == polls-1 {
				err = last(c)
			}
			if err != nil {
				return fmt.Errorf("%s, %s: %w", c.name, p, err)
			}
			if cost.stray > 0 {
				c.check(p, fmt.Errorf("%d requests preceded the measurement of poll %d; the machine is too busy", cost.stray, i+1))
			}
			c.costs.of(p).add(cost)
			fmt.Fprintf(s.out, "%-8s %2d %-7s %v\n", p, i+1, c.name, cost)
		}
	}
	for _, c := range s.contenders {
		fmt.Fprintf(s.out, "%s %s, %d polls: %+v\n", p, c.name, polls, c.costs.of(p).Traffic)
	}
	return nil
}

// next runs one slot and returns the cost of its poll.
func (s *schedule) next(ctx context.Context, p phase) (cost pollCost, err error) {
	c, start := s.contenders[s.slots%len(s.contenders)], s.start.Add(time.Duration(s.slots)*s.slot)
	s.slots++
	if err := s.alone(ctx, start, func() error { return s.load.write(ctx, time.Now()) }); err != nil {
		return cost, err
	}
	err = s.alone(ctx, start.Add(s.slot/4), func() (err error) {
		cost, err = s.poll(ctx, c)
		return err
	})
	if err != nil {
		return cost, err
	}
	if p == incident {
		if err := c.watchVerdicts(ctx, s.incidentSlots/len(s.contenders)+1); err != nil {
			return cost, err
		}
		s.incidentSlots++
	}
	return cost, s.refresh(ctx, p)
}

// alone calls do at the given time, with all Prometheus servers paused.
func (s *schedule) alone(ctx context.Context, at time.Time, do func() error) error {
	if err := sleep(ctx, time.Until(at)); err != nil {
		return err
	}
	for _, m := range s.monitors() {
		m.pause()
		defer m.resume()
	}
	return do()
}

// poll measures the poll that is about to start. Starting the exporter sets the times of all its polls.
func (s *schedule) poll(ctx context.Context, c *contender) (cost pollCost, err error) {
	stray, start := s.broker.proxy.take(), time.Now()
	before, err := threadCPU(s.broker.PID(), servesRequests)
	if err != nil {
		return cost, err
	}
	if c.exporter.Process == nil {
		time.Sleep(pollMargin)
		if err := c.exporter.start(c.version.binary, c.flags...); err != nil {
			return cost, err
		}
	}
	if cost.cpu, err = c.awaitPoll(ctx, s.broker.proxy); err != nil {
		return cost, err
	}
	if s.scrapes {
		cpu, err := c.scrapeAndWait(ctx, s.broker.proxy)
		if err != nil {
			return cost, err
		}
		cost.cpu += cpu
	}
	after, err := threadCPU(s.broker.PID(), servesRequests)
	if err != nil {
		return cost, err
	}
	cost.broker, cost.window = after-before, time.Since(start)
	cost.traffic, cost.stray = s.broker.proxy.take(), stray.requests()
	cost.peakMB, err = peakOf(c.exporter.PID())
	return cost, err
}

func (s *schedule) refresh(ctx context.Context, p phase) error {
	for _, c := range s.contenders {
		if c.monitor == nil {
			continue
		}
		err := c.monitor.refresh(ctx)
		if err == nil && p == incident {
			err = c.monitor.watchAlerts(ctx, c.alerts)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
