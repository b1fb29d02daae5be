package statuspage

import (
	"fmt"
	"math"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
	"kafka-retention-exporter/web/lag"
)

// lagGraph is the line of a lag over time.
type lagGraph struct {
	Path  string // SVG path; empty with fewer than two polls
	Label string // says what the line shows
}

// lagAxes returns axes that fit a series, which must not be empty. They cover enough lag for noise to look flat.
func lagAxes(series lag.Series, now model.Instant, poll model.Millis) axes {
	const leastPolls = 8
	p := axes{start: series[0].At, span: float64(max(1, now.Sub(series[0].At))), low: math.Inf(1)}
	for _, point := range series {
		p.include(float64(point.Age))
	}
	p.low = max(0, min(p.low, (p.low+p.high-float64(leastPolls*poll))/2))
	p.include(p.low + float64(leastPolls*poll))
	return p
}

func (p *axes) include(value float64) { p.low, p.high = min(p.low, value), max(p.high, value) }

func newLagGraph(series lag.Series, now model.Instant, poll model.Millis) lagGraph {
	if len(series) < 2 {
		return lagGraph{}
	}
	return lagGraph{lagAxes(series, now, poll).lagPath(series), lagLabel(series, now)}
}

func (p axes) lagPath(series lag.Series) string {
	var path strings.Builder
	for i, point := range series {
		format := "L%g %g"
		if i == 0 || point.AfterGap {
			format = "M%g %gh0" // A poll between two gaps is a dot.
		}
		fmt.Fprintf(&path, format, p.xAt(point.At), p.y(float64(point.Age)))
	}
	return path.String()
}

// lagLabel names the first and the last point, and a peak between them.
func lagLabel(series lag.Series, now model.Instant) string {
	age := func(p lag.Point) string { return preciseAgeText(model.Millis(p.Age)) }
	describe := func(p lag.Point) string { return age(p) + " (" + agoText(now.Sub(p.At)) + ")" }
	first, peak, last := series[0], series[0], series[len(series)-1]
	gaps := ""
	for _, p := range series[1:] {
		if p.Age > peak.Age {
			peak = p
		}
		if p.AfterGap {
			gaps = " The line has a gap where the lag was unknown."
		}
	}
	text := "The lag went from " + describe(first)
	if age(peak) != age(first) && age(peak) != age(last) {
		text += " up to " + describe(peak) + ", and then"
	}
	return text + " to " + describe(last) + "." + gaps
}

func agoText(ago model.Millis) string {
	if ago <= 0 {
		return "now"
	}
	return ageText(ago) + " ago"
}

// lagChart is a lagGraph with axes, the limits on the lag and the deadline. A limit or a deadline that is so far away
// that the line would look flat is only named, with an arrow.
type lagChart struct {
	lagGraph
	Times        []xLabel
	Ticks        []yLabel
	Limits       []yLabel
	Deadline     string
	DeadlineLine bool     // the chart ends at the deadline
	Beyond       []string // the limits outside the chart
}

type lagLimit struct {
	name string
	age  model.Millis
}

// maxStretch is how many times its own length an axis may be extended to reach a limit or the deadline.
const maxStretch = 3

func newLagChart(series lag.Series, limits []lagLimit, deadline model.Instant, atMost bool, now model.Instant, poll model.Millis) (c lagChart) {
	if len(series) < 2 {
		return c
	}
	fitted := lagAxes(series, now, poll)
	p := fitted
	reach := maxStretch * (fitted.high - fitted.low)
	for _, limit := range limits {
		if age := float64(limit.age); fitted.low-reach <= age && age <= fitted.high+reach {
			p.include(age)
		}
	}
	if deadline != model.Forever && deadline > now.Add(second) {
		left := deadline.Sub(now)
		c.Deadline = "deadline in " + wording.TimeUntil(verdict.Retention, model.Known(deadline), atMost, now)
		c.DeadlineLine = float64(left) <= maxStretch*fitted.span
		if c.DeadlineLine {
			p.span += float64(left)
		}
	}
	c.lagGraph = lagGraph{p.lagPath(series), lagLabel(series, now)}
	c.Times = []xLabel{labelAt(0, agoText(now.Sub(p.start))), labelAt(p.xAt(now), "now")}
	c.Ticks = p.ageTicks()
	for _, limit := range limits {
		c.addLimit(p, limit)
	}
	return c
}

func (c *lagChart) addLimit(p axes, limit lagLimit) {
	text := limit.name + " " + topicconfig.RetentionText(limit.age)
	switch age := float64(limit.age); {
	case age > p.high:
		c.Beyond = append(c.Beyond, "↑ "+text)
	case age < p.low:
		c.Beyond = append(c.Beyond, "↓ "+text)
	default:
		c.Limits = append(c.Limits, yLabel{p.y(age), text})
	}
}

func (p axes) ageTicks() (ticks []yLabel) {
	step := roundStep((p.high - p.low) / 5)
	for age := math.Ceil(p.low/step) * step; age <= p.high; age += step {
		ticks = append(ticks, yLabel{p.y(age), preciseAgeText(model.Millis(age))})
	}
	return ticks
}
