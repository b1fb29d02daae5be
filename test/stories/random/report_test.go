package random

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/report"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/alertconfig"
)

// deadAfter is the time without members and progress after which the report must list a group.
const deadAfter = 3 * sim.Day

// TestReportsOfTheCompany gives each application of the ordinary company its own owner, and keeps the exporter's state.
// Each team's report on the fortnight is compared with what its groups did.
func TestReportsOfTheCompany(t *testing.T) {
	judgeSeeds(t, quarterOf(300, 2, 157, 188, 220, 226, 233), func(seed uint64) judgement {
		script := newCompanyScript(seed)
		script.describe(`overrides [{group: 'app1.*', owner: app1}, {group: 'app2.*', owner: app2}, {group: 'app3.*', owner: app3}, {group: '.*', owner: my-}]`)
		script.commands = slices.DeleteFunc(script.commands, func(c timedCommand) bool { return strings.HasPrefix(c.text, "exporter ") })
		script.add(script.moment(sim.Hour, fortnight-sim.Hour), "exporter restart")

		s := player.New()
		s.Exporter.FiguresUnchecked = true
		var teams []*teamFacts
		for _, g := range script.groups {
			teams = append(teams, followTeam(s, g))
		}
		_, err := s.Play(script.text())
		for _, facts := range teams {
			err = errors.Join(err, facts.checkReport(s))
		}
		return judgement{"fortnights", script.text(), err}
	})
}

// teamFacts is what truly happened to a group.
type teamFacts struct {
	*companyGroup
	*history
	lastReadAt model.Millis // This is when it last was a member or read.
	// waits is the age of its oldest unread record in the last poll, and longestWait the largest in any.
	waits, longestWait model.Millis
	caughtUpAt         model.Millis // This is the last poll in which it was less than a poll behind.
	// longestPause is the longest time in which the topic got no record, which it last did at writtenAt.
	longestPause, writtenAt model.Millis
	end                     model.Offset
	hadSeverity             bool
	criticalPolls           int
}

func followTeam(s *player.Story, g *companyGroup) *teamFacts {
	facts := &teamFacts{companyGroup: g, history: follow(s, g.name, 0)}
	everyTick(s, func() {
		if end := s.Topic("orders").Partitions[0].Log.End(); end > facts.end {
			facts.end, facts.writtenAt, facts.longestPause = end, s.Elapsed(), max(facts.longestPause, s.Elapsed()-facts.writtenAt)
		}
		if c := s.Consumer(g.name, "orders"); c != nil && c.Running && (c.Speed > 0 || !c.Assigns) {
			facts.lastReadAt = s.Elapsed()
		}
	})
	s.Exporter.Polled = append(s.Exporter.Polled, func(result *engine.Result) {
		c := s.Consumer(g.name, "orders")
		if c == nil {
			return
		}
		facts.waits = judges.LongestWait(s.Cluster, c)
		facts.longestWait = max(facts.longestWait, facts.waits)
		if facts.waits <= s.Tick+s.Poll {
			facts.caughtUpAt = s.Elapsed()
		}
		severity := player.VerdictOf(result, g.name).Severity
		facts.hadSeverity = facts.hadSeverity || severity != ""
		if severity == alertconfig.Critical {
			facts.criticalPolls++
		}
	})
	return facts
}

// checkReport judges the lines about the group in the report of its owner, whose name begins that of the group.
func (f *teamFacts) checkReport(s *player.Story) error {
	owner := strings.TrimSuffix(f.name[:4], "t")
	r, err := report.New(s.View(), selector.Selector{Owners: model.Select(owner)}, fortnight.Duration())
	if errors.Is(err, report.ErrNothingSelected) {
		r, err = &report.Report{}, nil
	}
	if err == nil {
		err = errors.Join(checkOnlyOwnGroups(r, owner), f.checkIncidents(r), f.checkDead(s, r), f.checkLag(r))
	}
	if err != nil {
		return fmt.Errorf("%s (%s): %w\n%s", f.name, f.role, err, r.Markdown())
	}
	return nil
}

func checkOnlyOwnGroups(r *report.Report, owner string) error {
	for _, section := range r.Sections() {
		for _, line := range section.Lines {
			if line.Group != "" && !strings.HasPrefix(line.Group, owner) {
				return fmt.Errorf("the report has %s, which is another team's", line.Group)
			}
		}
	}
	return nil
}

func (f *teamFacts) checkIncidents(r *report.Report) error {
	var isListed, paged bool
	var missed, inDoubt int64
	for _, in := range r.Incidents {
		if in.Group == f.name {
			isListed, paged = true, paged || in.Severity == alertconfig.Critical
			missed, inDoubt = missed+in.Deleted+in.Skipped, inDoubt+in.InDoubt
		}
	}
	hasLostToRetention := f.lostAt != 0 && !f.expired.IsKnown() && f.lostAt < fortnight-companyPoll
	switch {
	case f.criticalPolls > 2 && !paged, f.criticalPolls == 0 && paged:
		return fmt.Errorf("it was critical in %d polls", f.criticalPolls)
	case hasLostToRetention && f.role.isNeeded() && missed+inDoubt == 0:
		return fmt.Errorf("its loss at %s is missing", judges.Clock(f.lostAt))
	case f.lostAt == 0 && missed > 0:
		return errors.New("it has lost nothing")
	case f.lostAt == 0 && !f.hadSeverity && isListed:
		return errors.New("it had no incident")
	}
	return nil
}

func (f *teamFacts) checkDead(s *player.Story, r *report.Report) error {
	c := s.Consumer(f.name, "orders")
	if c == nil {
		return nil
	}
	isListed := slices.ContainsFunc(r.Groups, func(g report.Group) bool { return g.Group == f.name && g.IdleSince.IsKnown() })
	idle := s.Elapsed() - f.lastReadAt
	unread, _ := c.Unread()
	isInKafka := len(s.FetchOffsets(f.name, "orders")) > 0
	mayBeJobOnSchedule := f.hasHabit && idle < deadAfter+max(2*f.period, judges.LongWeekend)
	isLeftOut := mayBeJobOnSchedule || c.Assigns && unread == 0
	isLongRetired := !f.role.isNeeded() && idle > deadAfter+2*companyPoll
	switch {
	case isListed && idle < deadAfter:
		return fmt.Errorf("it ran %s ago", judges.Clock(idle))
	case !isListed && isLongRetired && isInKafka && !isLeftOut:
		return fmt.Errorf("it has been dead for %s", judges.Clock(idle))
	}
	return nil
}

func (f *teamFacts) checkLag(r *report.Report) error {
	i := slices.IndexFunc(r.Groups, func(g report.Group) bool { return g.Group == f.name })
	if i < 0 || f.lostAt != 0 { // The age of a deleted record is not in the simulated log.
		return nil
	}
	isNear := func(stated, margin int64, truth model.Millis) bool {
		tolerance := truth/20 + 2*companyPoll + model.Millis(margin)
		return truth-tolerance <= model.Millis(stated) && model.Millis(stated) <= truth+tolerance
	}
	g := r.Groups[i]
	if lag, isKnown := g.LagMs.Get(); isKnown && !isNear(lag, g.LagMarginMs, f.waits) && !(g.LagIsUpperBound && f.waits < model.Millis(lag)) {
		return fmt.Errorf("it is %s behind", judges.Clock(f.waits))
	}
	if since, isBehind := g.BehindSince.Get(); isBehind && f.caughtUpAt > 0 && since.Sub(sim.Epoch) < f.caughtUpAt-2*companyPoll {
		return fmt.Errorf("it kept up at %s", judges.Clock(f.caughtUpAt))
	}
	// The largest lag goes by timestamps, and may count from the record before the oldest unread one.
	mayCountFromEarlierRecord := f.longestWait < model.Millis(g.LargestLagMs) && model.Millis(g.LargestLagMs) <= f.longestWait+f.longestPause
	if !isNear(max(g.LargestLagMs, int64(2*companyPoll)), 0, f.longestWait) && !mayCountFromEarlierRecord {
		return fmt.Errorf("its largest lag was %s", judges.Clock(f.longestWait))
	}
	return nil
}
