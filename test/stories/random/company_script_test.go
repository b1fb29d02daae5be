package random

import (
	"fmt"
	"math"

	"kafka-retention-exporter/model"
	backtest "kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

const (
	week      = 7 * sim.Day
	fortnight = 2 * week
)

// companyPoll is the poll interval in these stories. At the default interval, each takes ten times as long to play.
const companyPoll = 5 * sim.Minute

// role says what a group is to its company. It also names the kind of a needless page.
type role string

const (
	service      role = "service" // This is any group that the company needs and that has no other role.
	weeklyJob    role = "weekly job"
	replayed     role = "replay"
	visitor      role = "visitor"
	retired      role = "retired group"
	renamed      role = "renamed group"
	oldGenerated role = "old generated ID"
)

// isNeeded reports whether the company misses the records that such a group loses.
func (r role) isNeeded() bool { return r == service || r == weeklyJob || r == replayed }

// companyGroup is one group in the story of a company.
type companyGroup struct {
	name string
	role role
	// replaces is set if it has taken over from a group whose name differs only by a generated ID.
	replaces bool
	// period is the time between the runs of a scheduled job, or 0.
	period   model.Millis
	hasHabit bool // hasHabit is set if it does not read steadily.
	// unusedFrom is when its company stopped needing it, if its role says so.
	unusedFrom model.Millis
}

// companyScript is a fortnight on one topic of an ordinary company. Its weights are assumed, and not measured.
type companyScript struct {
	script
	// kept is for how long the topic keeps a record at its mean rate, and rate is in records a second.
	kept model.Millis
	rate float64
	// weekAtStart is how much of the week has passed at time 0, from Monday's midnight on.
	weekAtStart model.Millis
	groups      []*companyGroup
	// lateness draws the late runs of jobs, independently of the rest of the story.
	lateness script
}

func newCompanyScript(seed uint64) *companyScript {
	s := &companyScript{script: newScript(seed), lateness: newScript(^seed)}
	s.end = fortnight
	s.weekAtStart = model.Millis(s.random.IntN(7)) * sim.Day
	s.describe("poll %s", judges.Clock(companyPoll))
	s.drawTopic()
	for i := range 1 + s.random.IntN(3) {
		s.drawGroup(fmt.Sprint("app", i+1))
	}
	if s.oneIn(4) {
		s.drawVisitor()
	}
	for _, g := range s.groups {
		if !g.role.isNeeded() {
			s.add(g.unusedFrom, "retire %s", g.name)
		}
	}
	if s.oneIn(2) {
		s.add(s.moment(sim.Hour, week), "exporter restart without state")
		s.add(s.moment(week, fortnight), "exporter restart without state")
	}
	return s
}

func (s *companyScript) drawTopic() {
	s.kept = []model.Millis{week, week, week, sim.Day, 3 * sim.Day, 30 * sim.Day}[s.random.IntN(6)]
	s.describe("topic orders retention.ms=%s segment.ms=%s", judges.Clock(s.kept), s.oneOf("7d", "7d", "1d", "6h"))
	if s.oneIn(4) {
		s.drawQuietTraffic()
		return
	}
	s.rate = s.logBetween(0.2, 3)
	s.describe("topic orders rate=%.2f", s.rate)
	daily := backtest.Daily(s.between(0, 0.8), s.duration(sim.Hour, sim.Day))
	for at := model.Millis(0); at < s.end; at += 2 * sim.Hour {
		s.add(at, "topic orders rate=%.2f", s.rate*daily(model.Instant(at))*s.between(0.8, 1.2))
	}
	// Only busy topics have retention.bytes, so this gives it to a fifth of all.
	if s.between(0, 0.75) < 0.2 {
		s.kept = s.duration(min(s.kept, week)/2, min(s.kept, week))
		limit := s.rate * judges.Seconds(s.kept) * sim.RecordBytes
		s.describe("topic orders retention.bytes=%.0f segment.bytes=%.0f", limit, limit/8)
	}
}

// drawQuietTraffic writes about one record an hour or a day.
func (s *companyScript) drawQuietTraffic() {
	pause := []model.Millis{sim.Hour, sim.Day}[s.random.IntN(2)]
	s.describe("topic orders rate=%g", 1/judges.Seconds(pause))
	s.add(0, "topic orders rate=0")
	for at := s.moment(0, pause); at < s.end; at += s.moment(pause/2, 3*pause/2) {
		s.add(at, "produce orders 0 1")
	}
}

// fullSpeed is how many records a healthy consumer reads each second.
const fullSpeed = 10

// drawGroup adds a group that existed before the story, with its habits and with what happens to it.
func (s *companyScript) drawGroup(name string) {
	g := &companyGroup{name: name, role: service}
	s.groups = append(s.groups, g)
	readsSteadily := s.oneIn(2)
	g.hasHabit = !readsSteadily
	if readsSteadily && s.oneIn(5) {
		s.drawGeneratedIDs(g)
		return
	}
	options := s.oneOf("latest", "earliest") + " " + s.oneOf("", "", "", "kip848", "assign")
	s.describe("group %s orders %s", name, options)

	at, fate := s.moment(sim.Hour, fortnight), s.between(0, 1)
	until := s.end // Its habits last until this time.
	switch {
	case fate < 0.1:
		until = at
		s.add(at, s.oneOf("stop %s", "stop %s", "read %s 0"), name)
	case fate < 0.2:
		s.drawOutage(g, at, readsSteadily)
		return
	case fate < 0.23:
		until, g.role, g.unusedFrom = at, retired, at
		s.add(at, "stop %s", name)
	case fate < 0.26:
		until, g.role, g.unusedFrom = at, renamed, at
		s.add(at, "stop %s", name)
		s.add(at, "group %s-v2 orders latest", name)
		s.groups = append(s.groups, &companyGroup{name: name + "-v2", role: service})
	case fate < 0.29:
		until, g.role, g.unusedFrom = at, replayed, s.end
		s.add(at, "replay %s", name)
		s.add(at+5*sim.Minute, "read %s %.0f", name, fullSpeed*s.logBetween(1, 10))
	}
	if !readsSteadily {
		s.drawHabit(g)(0, until)
	}
}

// drawOutage stops a group for hours or days. It then goes back to its habits.
func (s *companyScript) drawOutage(g *companyGroup, at model.Millis, readsSteadily bool) {
	back := at + s.duration(sim.Hour, 4*sim.Day)
	s.add(at, "stop %s", g.name)
	s.add(back, "read %s %d", g.name, fullSpeed)
	if !readsSteadily {
		habit := s.drawHabit(g)
		habit(0, at)
		habit(back+sim.Day, s.end)
	}
}

// habit adds the commands of a group that does not read steadily, for the time between two moments.
type habit func(from, until model.Millis)

// drawHabit chooses a habit whose pauses the topic's retention allows.
func (s *companyScript) drawHabit(g *companyGroup) habit {
	habits := []func(*companyGroup) habit{s.runsEvery(sim.Hour), s.scalesToZero}
	if s.rate > 0 {
		habits = append(habits, s.barelyKeepsUp)
	}
	if s.kept > sim.Day {
		habits = append(habits, s.runsEvery(sim.Day))
	}
	if s.kept >= 3*sim.Day {
		habits = append(habits, s.runsOnWorkdays)
	}
	if s.kept >= week {
		habits = append(habits, s.runsEvery(week))
	}
	return habits[s.random.IntN(len(habits))](g)
}

func (s *companyScript) runsEvery(period model.Millis) func(*companyGroup) habit {
	return func(g *companyGroup) habit {
		g.period = period
		if period == week && g.role == service {
			g.role = weeklyJob
		}
		return func(from, until model.Millis) {
			s.add(from, "stop %s", g.name)
			if firstRun := from + s.moment(0, period); firstRun < until {
				s.add(firstRun, "batch %s %s", g.name, judges.Clock(period))
				s.drawLateRun(g, firstRun, until)
			}
		}
	}
}

// drawLateRun makes one job in four start one of its runs late. It then returns to its schedule.
func (s *companyScript) drawLateRun(g *companyGroup, firstRun, until model.Millis) {
	due := firstRun + g.period*max(1, s.lateness.moment(0, until-firstRun)/g.period)
	starts := due + s.lateness.duration(10*sim.Minute, min(3*sim.Hour, g.period/2))
	if !s.lateness.oneIn(4) || starts >= until {
		return
	}
	s.add(due-sim.Minute, "stop %s", g.name)
	s.add(starts, "batch %s %s", g.name, judges.Clock(g.period))
	if next := due + g.period; next < until {
		s.add(next, "batch %s %s", g.name, judges.Clock(g.period))
	}
}

func (s *companyScript) runsOnWorkdays(g *companyGroup) habit {
	return func(from, until model.Millis) {
		for at := from; at < until; at += sim.Hour {
			switch works := s.isWorkingTime(at); {
			case works && !s.isWorkingTime(at-sim.Hour):
				s.add(at, "read %s %d", g.name, 5*fullSpeed)
			case !works && s.isWorkingTime(at-sim.Hour):
				s.add(at, "stop %s", g.name)
			}
		}
	}
}

func (s *companyScript) scalesToZero(g *companyGroup) habit {
	return func(from, until model.Millis) {
		for at := from; at < until; at += s.duration(10*sim.Minute, 2*sim.Hour) {
			s.add(at, "stop %s", g.name)
			if at += s.duration(10*sim.Minute, 4*sim.Hour); at < until {
				s.add(at, "read %s %d", g.name, 5*fullSpeed)
			}
		}
	}
}

func (s *companyScript) barelyKeepsUp(g *companyGroup) habit {
	speed := math.Ceil(100*s.rate*s.between(1.05, 1.3)) / 100
	return func(from, _ model.Millis) { s.add(from, "read %s %g", g.name, speed) }
}

// drawGeneratedIDs makes g a service that takes a new group ID at each deployment. One in ten such services fails for good,
// within an hour of a deployment.
func (s *companyScript) drawGeneratedIDs(g *companyGroup) {
	name := g.name
	newID := func() string { return fmt.Sprintf("%s-%08x-cd98-43aa-8f00-1234567890ab", name, s.random.Uint32()) }
	g.name = newID()
	s.describe("group %s orders latest", g.name)
	fails, until := s.oneIn(10), s.end
	if fails {
		until = s.moment(4*sim.Day, fortnight)
	}
	var deployedAt model.Millis
	for at := s.moment(sim.Hour, 4*sim.Day); at < until; at += s.moment(sim.Day, week) {
		g.role, g.unusedFrom = oldGenerated, at
		s.add(at, "stop %s", g.name)
		g = &companyGroup{name: newID(), role: service, replaces: true}
		s.groups = append(s.groups, g)
		s.add(at, "group %s orders latest", g.name)
		deployedAt = at
	}
	if fails {
		s.add(deployedAt+s.duration(10*sim.Minute, sim.Hour), "stop %s", g.name)
	}
}

// drawVisitor adds a person who reads a few of the oldest records, or follows the topic for a while.
func (s *companyScript) drawVisitor() {
	const name = "my-test"
	at := s.moment(sim.Hour, fortnight)
	s.groups = append(s.groups, &companyGroup{name: name, role: visitor, unusedFrom: at})
	if s.oneIn(2) {
		s.add(at, "group %s orders", name)
		s.add(at, "read %s 1", name)
		s.add(at+s.duration(2*judges.Defaults.Tick, sim.Minute), "stop %s", name)
		return
	}
	s.add(at, "group %s orders latest", name)
	s.add(at+s.duration(2*sim.Minute, judges.PageThreshold(s.kept)/2), "stop %s", name)
}

// isWorkingTime reports whether a time is between 9 and 17 o'clock, from Monday to Friday.
func (s *companyScript) isWorkingTime(at model.Millis) bool {
	inWeek := (s.weekAtStart + at + week) % week
	hour := inWeek % sim.Day / sim.Hour
	return inWeek < 5*sim.Day && 9 <= hour && hour < 17
}
