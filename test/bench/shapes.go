package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kafka-retention-exporter/test/docs"
)

// shape is a cluster on which the working tree takes turns with the release, without Prometheus.
type shape struct {
	name string
	size size
}

var shapes = [...]shape{
	{"tuned", size{Topics: 1000, PartitionsPerTopic: 10, Groups: 200, TopicsPerGroup: 5}},
	{"fan-out", size{Topics: 20, PartitionsPerTopic: 10, Groups: 500, TopicsPerGroup: 4}},
	{"narrow", size{Topics: 3000, PartitionsPerTopic: 1, Groups: 300, TopicsPerGroup: 10}},
}

// shapeComparison is the cost of the polls on one shape. Each poll includes a scrape.
type shapeComparison struct {
	Day, Machine     string
	Release, Summary costs
}

func compareShape(ctx context.Context, s scenario, name string, w workspace, r *shapeComparison) error {
	v, err := w.versions()
	if err != nil {
		return err
	}
	*r = shapeComparison{Day: today(), Machine: machine()}
	release := &contender{name: "release", version: v.release, flags: stateFlags(w.temp, name+"-release"), costs: &r.Release}
	current := &contender{name: "summary", version: v.current, flags: stateFlags(w.temp, name), costs: &r.Summary}
	return onBroker(ctx, s, w, []*contender{release, current}, func(ctx context.Context, s scenario, slots *schedule) error {
		slots.slot, slots.scrapes = s.interval/2, true
		hasForecasts := func(c *contender) error { return checkForecasts(c.lastScrape, s.groupTopics()) }
		if err := slots.measure(ctx, startup, s.startupPolls, nil); err != nil {
			return err
		}
		if err := slots.measure(ctx, calm, s.calmPolls, hasForecasts); err != nil {
			return err
		}
		current.check(calm, checkReleasedSeries(release.lastScrape, current.lastScrape))
		slots.load.startIncident()
		// The groups have just moved back, so their rates are not known yet.
		hasUsedHalf := func(c *contender) error {
			if used := c.lastScrape.sum(usedRatio); used < float64(s.groupTopics())/2 {
				return fmt.Errorf("the used ratios of %d groups and topics add up to only %.0f", s.groupTopics(), used)
			}
			return nil
		}
		err := slots.measure(ctx, incident, s.incidentPolls, hasUsedHalf)
		return errors.Join(append(append(release.problems, current.problems...), err)...)
	})
}

// shapesText returns "" unless a shape was measured.
func (r *results) shapesText() string {
	var heading string
	var rows [][]string
	for i := range r.Shapes {
		measured := &r.Shapes[i]
		if measured.Summary.Incident.Polls == 0 {
			continue
		}
		heading = fmt.Sprintf("Measured on %s with %s.\n\n", measured.Day, measured.Machine)
		row := []string{"`" + shapes[i].name + "`"}
		for _, f := range []figure{calmCPU, incidentCPU, calmPeak, incidentPeak} {
			row = append(row, f.format(f.of(&measured.Summary)))
		}
		rows = append(rows, row)
	}
	if rows == nil {
		return ""
	}
	return heading + docs.Table([]string{"Shape", "CPU per poll and scrape, calm", "In an incident", "Peak memory, calm", "In an incident"}, rows)
}

// scrapeAndWait requests the metrics, and returns the CPU time that the exporter has used for that.
func (c *contender) scrapeAndWait(ctx context.Context, p *proxy) (_ time.Duration, err error) {
	if c.lastScrape, err = scrapeOf(ctx, c.exporter); err != nil {
		return 0, err
	}
	return c.awaitPoll(ctx, p)
}
