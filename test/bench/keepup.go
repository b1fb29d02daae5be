package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"kafka-retention-exporter/test/docs"
)

// cheapestRun is the number of polls in a row whose least mean stands for the cost of a poll without lookups.
const cheapestRun = 6

// keepUpComparison is the cost of the first polls on topics with a day's retention, while all groups keep up.
type keepUpComparison struct {
	Day, Machine     string
	Size             size
	Release, Summary firstPolls
}

type firstPolls struct {
	Total    phaseCost
	BrokerMs []float64 // of each poll
}

func (p *firstPolls) cheapestMs() float64 {
	least, sum := math.Inf(1), 0.0
	for i, ms := range p.BrokerMs {
		sum += ms
		if first := i + 1 - cheapestRun; first >= 0 {
			least = min(least, sum/cheapestRun)
			sum -= p.BrokerMs[first]
		}
	}
	return least
}

func compareKeepUp(ctx context.Context, s scenario, w workspace, r *keepUpComparison) error {
	v, err := w.versions()
	if err != nil {
		return err
	}
	both := []*contender{{name: "release", version: v.release}, {name: "summary", version: v.current}}
	for _, c := range both {
		c.flags = []string{summaryFlag}
	}
	*r = keepUpComparison{Day: today(), Machine: machine(), Size: s.size}
	s.topicConfigs = map[string]*string{"retention.ms": new("86400000")}
	s.lag = func(int) int64 { return recordsPerWrite }
	err = onBroker(ctx, s, w, both, func(ctx context.Context, s scenario, slots *schedule) error {
		for round := range s.keepUpPolls {
			if err := r.measureRound(ctx, slots, slots.start.Add(time.Duration(round)*s.interval)); err != nil {
				return fmt.Errorf("poll %d: %w", round+1, err)
			}
		}
		release, releaseErr := scrapeOf(ctx, both[0].exporter)
		current, err := scrapeOf(ctx, both[1].exporter)
		return errors.Join(releaseErr, err, checkForecasts(current, s.groupTopics()), checkReleasedSeries(release, current))
	})
	fmt.Fprintf(w.out, "release: %s\nworking tree: %s\n", r.Release.figures(), r.Summary.figures())
	return err
}

// measureRound runs one poll interval. Each slot has a write, and the first two have a poll.
func (r *keepUpComparison) measureRound(ctx context.Context, s *schedule, start time.Time) error {
	for i, polls := range [slotsPerInterval]*firstPolls{&r.Release, &r.Summary} {
		at := start.Add(time.Duration(i) * s.slot)
		if err := s.alone(ctx, at, func() error { return s.load.write(ctx, time.Now()) }); err != nil || polls == nil {
			return err
		}
		if err := sleep(ctx, time.Until(at.Add(s.slot/2))); err != nil {
			return err
		}
		cost, err := s.poll(ctx, s.contenders[i])
		if err != nil {
			return err
		}
		if cost.stray > 0 {
			return errors.New("requests preceded its measurement; the machine is too busy")
		}
		polls.Total.add(cost)
		polls.BrokerMs = append(polls.BrokerMs, math.Round(milliseconds(cost.broker)))
		fmt.Fprintf(s.out, "%2d %-7s %v\n", polls.Total.Polls, s.contenders[i].name, cost)
	}
	return nil
}

func (p *firstPolls) figures() []string {
	return []string{number(p.Total.brokerPerPoll()) + " ms", number(p.cheapestMs()) + " ms", number(p.Total.lookupsPerPoll())}
}

func (r *keepUpComparison) text() string {
	return fmt.Sprintf("Measured on %s with %s: the first %d polls of %s pairs.\n\n", r.Day, r.Machine, r.Summary.Total.Polls, number(float64(r.Size.pairs()))) +
		docs.Table([]string{"Broker CPU per poll", "In the cheapest six polls in a row", "Timestamp lookups per poll"}, [][]string{r.Summary.figures()})
}
