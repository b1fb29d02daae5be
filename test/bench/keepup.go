package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kafka-retention-exporter/test/docs"
)

// keepUpScene is a busy cluster on which no group is near a threshold.
type keepUpScene struct {
	name         string
	topicConfigs map[string]*string
	hasSlow      bool // One group in ten reads half of what is written.
}

var keepUpScenes = [...]keepUpScene{
	{name: "day", topicConfigs: map[string]*string{"retention.ms": new("86400000")}},
	{name: "week", hasSlow: true},
}

// keepUpComparison is the cost of the polls in one scene.
type keepUpComparison struct {
	Day, Machine     string
	Release, Summary keepUpCost
}

type keepUpCost struct{ Startup, Calm phaseCost }

func compareKeepUp(ctx context.Context, s scenario, scene keepUpScene, w workspace, r *keepUpComparison) error {
	v, err := w.versions()
	if err != nil {
		return err
	}
	both := []*contender{{name: "release", version: v.release, flags: stateFlags(w.temp, scene.name)}, {name: "summary", version: v.current}}
	*r = keepUpComparison{Day: today(), Machine: machine()}
	s.topicConfigs = scene.topicConfigs
	s.lag = func(int) int64 { return recordsPerWrite }
	err = onBroker(ctx, s, w, both, func(ctx context.Context, s scenario, slots *schedule) error {
		if scene.hasSlow {
			slots.load.slowDown()
		}
		costs := [slotsPerInterval]*phaseCost{&r.Release.Startup, &r.Summary.Startup}
		for round := range firstLookupPolls + s.keepUpPolls {
			if round == firstLookupPolls {
				costs = [slotsPerInterval]*phaseCost{&r.Release.Calm, &r.Summary.Calm}
			}
			if err := measureRound(ctx, slots, slots.start.Add(time.Duration(round)*s.interval), costs); err != nil {
				return fmt.Errorf("poll %d: %w", round+1, err)
			}
		}
		release, releaseErr := scrapeOf(ctx, both[0].exporter)
		current, err := scrapeOf(ctx, both[1].exporter)
		return errors.Join(releaseErr, err, checkForecasts(current, s.groupTopics()), checkReleasedSeries(release, current))
	})
	fmt.Fprint(w.out, keepUpTable(append(r.Release.rows("release"), r.Summary.rows("working tree")...)))
	return err
}

// firstLookupPolls is the number of polls in which a new exporter dates the start and the end of every log.
const firstLookupPolls = 2

// measureRound runs one poll interval. Each slot has a write, and those with a cost to add to have a poll.
func measureRound(ctx context.Context, s *schedule, start time.Time, costs [slotsPerInterval]*phaseCost) error {
	for i, total := range costs {
		at := start.Add(time.Duration(i) * s.slot)
		if err := s.alone(ctx, at, func() error { return s.load.write(ctx, time.Now()) }); err != nil || total == nil {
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
		total.add(cost)
		fmt.Fprintf(s.out, "%2d %-7s %v\n", total.Polls, s.contenders[i].name, cost)
	}
	return nil
}

func (c *keepUpCost) rows(name string) [][]string {
	row := func(which string, p *phaseCost) []string {
		t := p.Traffic
		return []string{
			name, fmt.Sprint(which, " ", p.Polls), number(p.brokerPerPoll()) + " ms",
			number(float64(t.OfOldest)), number(float64(t.OfRecent)), number(float64(t.Lookups - t.OfOldest - t.OfRecent)),
		}
	}
	return [][]string{row("the first", &c.Startup), row("the next", &c.Calm)}
}

func keepUpTable(rows [][]string) string {
	return docs.Table([]string{"Scene", "Polls", "Broker CPU per poll", "Lookups of the oldest record", "Of recent records", "Of past traffic"}, rows)
}

// keepUpText returns "" unless a scene was measured.
func (r *results) keepUpText() string {
	var heading string
	var rows [][]string
	for i := range r.KeepUp {
		if scene := &r.KeepUp[i]; scene.Summary.Calm.Polls > 0 {
			heading = fmt.Sprintf("Measured on %s with %s.\n\n", scene.Day, scene.Machine)
			rows = append(rows, scene.Summary.rows(keepUpScenes[i].name)...)
		}
	}
	if rows == nil {
		return ""
	}
	return heading + keepUpTable(rows)
}
