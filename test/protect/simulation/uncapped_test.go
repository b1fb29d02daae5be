package simulation

import (
	"math/rand/v2"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/topicconfig"
)

// What TestRandomUncappedLimits counts.
const (
	savedByOneLimit = "groups that lose nothing only because of the raise"
	lostByUncapped  = "losses by the limit without a cap, after a page"
	pagesInASurge   = "exception: a surge pages long before any loss"
	pagesAfterADay  = "exception: the surge of the day before pages long before any loss"
)

const (
	// The limit with a cap keeps two days of the usual traffic, and may be raised to seven times that.
	cappedLifetime, capFactor = 2 * day, 7
	// The outage ends at outageEnd. A page is for nothing if no loss would follow within earliestPage.
	outageEnd, earliestPage = 4 * day, 12 * hour
	timeToAct               = 2 * hour
)

var twoDays = sim.Scale{Retention: cappedLifetime, Poll: 10 * minute, Tick: 5 * minute, Check: 5 * minute, Segment: hour, Configs: minute, Rate: 0.1}

// TestRandomUncappedLimits plays topics with both limits, under a rule that caps only one. Each run has a twin without
// protect, whose limit is at the cap from the start. The group must lose nothing before its twin does, must page in time
// before a loss, and must not page long before one.
func TestRandomUncappedLimits(t *testing.T) {
	playSeeds(t, playUncapped, []string{savedByOneLimit, lostByUncapped})
}

// uncappedOutage is the outage of a group on a topic that has a limit without a cap.
type uncappedOutage struct {
	capped   topicconfig.Key
	limits   sim.Overrides
	segment  model.Millis
	failsAt  model.Millis
	readRate float64 // This is a multiple of the usual traffic. With 0, the group stops.
	// The traffic is surge times the usual one from surgeFrom until surgeTo.
	surge              float64
	surgeFrom, surgeTo model.Millis
}

func (c *chance) drawUncappedOutage() uncappedOutage {
	o := uncappedOutage{capped: pick(c, ms, ms, size), segment: pick(c, hour, hour, 6*hour)}
	lifetimes := map[topicconfig.Key]float64{}
	for _, key := range topicconfig.Keys() {
		lifetimes[key] = float64(cappedLifetime)
		if key != o.capped {
			lifetimes[key] *= pick(c, 0.5+c.Float64(), 1+c.Float64(), 2+2*c.Float64(), 600)
		}
	}
	bytesPerMs := twoDays.Rate * sim.RecordBytes / float64(second)
	o.limits = sim.Overrides{ms: int64(lifetimes[ms]), size: int64(lifetimes[size] * bytesPerMs)}
	o.failsAt, o.readRate = c.between(hour, day), pick(c, 0, 0, 0.2)
	o.surge, o.surgeFrom = pick(c, 1.0, 1, 2, 5), c.between(0, 2*day)
	o.surgeTo = o.surgeFrom + c.between(10*minute, 4*hour)
	return o
}

// stage adds the topic and the group to a cluster. lostAt becomes the time at which Kafka first deletes an unread record.
func (o uncappedOutage) stage(c *sim.Cluster, limits sim.Overrides) (billing *sim.Consumer, lostAt *model.Millis) {
	c.Segment = o.segment
	orders := c.AddTopic("orders", 1, limits)
	billing, lostAt = c.AddConsumer("billing", orders), new(never)
	c.Every(c.Tick, func() {
		if _, deleted := billing.Unread(); deleted+billing.Missed > 0 {
			*lostAt = min(*lostAt, c.Elapsed())
		}
	})
	c.Until(0)
	c.After(o.surgeFrom, func() { orders.Rate = o.surge * c.Rate })
	c.After(o.surgeTo, func() { orders.Rate = c.Rate })
	c.After(o.failsAt, func() {
		if o.readRate == 0 {
			c.Stop(billing)
		} else {
			c.Read(billing, o.readRate)
		}
	})
	return billing, lostAt
}

// lossWithoutProtect returns when the group first loses a record under some limits, or never.
func (o uncappedOutage) lossWithoutProtect(limits sim.Overrides) model.Millis {
	twin := sim.New(twoDays)
	_, lostAt := o.stage(twin, limits)
	twin.Until(outageEnd + earliestPage)
	return *lostAt
}

// pageTimes has when each kind of page first came, and how often that for the problem began.
type pageTimes struct {
	group, problem model.Millis
	problemStarts  int
}

func (w *world) followPages(p *process, g *sim.Consumer) *pageTimes {
	first := &pageTimes{group: never, problem: never}
	hadProblem := false
	w.Every(w.Poll, func() {
		if p.status == nil {
			return
		}
		if p.exporter.verdictOf(g).Severity == alertconfig.Critical {
			first.group = min(first.group, w.Elapsed())
		}
		hasProblem := len(p.status.Problems) > 0
		if hasProblem && !hadProblem {
			first.problemStarts++
		}
		hadProblem = hasProblem
		for _, problem := range p.status.Problems {
			if problem.Critical {
				first.problem = min(first.problem, w.Elapsed())
			}
			if problem.Reason != protect.Cap {
				w.checker.fail(0, "protect reports %+v", problem)
			}
		}
	})
	return first
}

func playUncapped(t *testing.T, seed uint64) *world {
	c := &chance{Rand: rand.New(rand.NewPCG(seed, 2)), world: newWorld(t, twoDays)}
	o := c.drawUncappedOutage()
	highest := capFactor * o.limits[o.capped]
	rule := c.rule("orders", "billing")
	rule.Caps, rule.MaxDuration, rule.Page = topicconfig.Limits{}.With(o.capped, highest), 7*day, c.happens(0.3)
	c.setRules(rule)
	c.Logf("the outage is %+v, and page is %t", o, rule.Page)

	billing, lostAt := o.stage(c.Cluster, o.limits)
	pages := c.followPages(c.start(), billing)
	c.Until(outageEnd)

	unavoidable := o.lossWithoutProtect(o.limits.With(o.capped, sim.Override(highest)))
	switch {
	case *lostAt < unavoidable:
		c.checker.fail(10, "billing loses records at %v, and with %s at its cap only at %v", lostAt.Duration(), o.capped, unavoidable.Duration())
	case *lostAt != never:
		c.checker.counts[lostByUncapped]++
		c.checkPagedInTime(o, *pages, *lostAt)
	case o.lossWithoutProtect(o.limits) < outageEnd:
		c.checker.counts[savedByOneLimit]++
	}
	if pages.problemStarts > 1 && o.surge == 1 {
		c.checker.fail(0, "under steady traffic, protect pages %d times", pages.problemStarts)
	}
	firstPage := pages.problem
	if !rule.Page { // Otherwise the group pages as it would under the original limits.
		firstPage = min(firstPage, pages.group)
	}
	c.checkPageWasNeeded(o, firstPage, unavoidable)
	return c.world
}

// checkPagedInTime expects both the group's page and the problem that names the missing cap. No page can foresee a surge.
func (w *world) checkPagedInTime(o uncappedOutage, pages pageTimes, lostAt model.Millis) {
	due := lostAt - timeToAct
	if o.surgesAt(due) || o.surgesAt(lostAt) {
		due = lostAt
	}
	if max(pages.group, pages.problem) > due {
		w.checker.fail(10, "the loss is at %v, the group pages at %v, and protect at %v", lostAt.Duration(), pages.group.Duration(), pages.problem.Duration())
	}
}

func (w *world) checkPageWasNeeded(o uncappedOutage, pagedAt, unavoidable model.Millis) {
	switch {
	case pagedAt == never || unavoidable-pagedAt <= earliestPage:
	case o.surgesAt(pagedAt):
		w.checker.counts[pagesInASurge]++
	case o.surgesAt(pagedAt-day) || o.surgeIsNear(pagedAt-day): // The forecast expects the traffic of a day to repeat.
		w.checker.counts[pagesAfterADay]++
	default:
		w.checker.fail(0, "a page comes at %v, and the loss only at %v", pagedAt.Duration(), unavoidable.Duration())
	}
}

// surgeIsNear reports whether the surge begins within protect's lead time.
func (o uncappedOutage) surgeIsNear(at model.Millis) bool {
	return o.surge > 1 && at <= o.surgeFrom && o.surgeFrom <= at+6*hour
}

// surgesAt reports whether the traffic is high at a time, or was at the poll before.
func (o uncappedOutage) surgesAt(at model.Millis) bool {
	return o.surge > 1 && at >= o.surgeFrom && at <= o.surgeTo+2*twoDays.Poll
}
