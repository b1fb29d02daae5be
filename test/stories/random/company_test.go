package random

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

type companyOutcome struct{ losses, pagedInTime, needlessPages, warnings int }

// These are the outcomes for the team that never reads its warnings, and for the one that answers them. The README and
// docs/design/accuracy.md give those of the long form.
var (
	quickOutcomes = [2]companyOutcome{
		{losses: 2, pagedInTime: 2, needlessPages: 3, warnings: 28},
		{losses: 1, pagedInTime: 1, needlessPages: 0, warnings: 25},
	}
	fullOutcomes = [2]companyOutcome{
		{losses: 37, pagedInTime: 37, needlessPages: 45, warnings: 383},
		{losses: 10, pagedInTime: 10, needlessPages: 11, warnings: 301},
	}
)

// TestOrdinaryCompany plays a fortnight on each topic of a company that has set no overrides. It does so for a team that
// never reads its warnings, and for one that answers them. Both are held to these promises:
//
//   - No page starts for a visitor without members, unless the exporter has lost its state since the visitor appeared.
//   - No other group is kept from paging as a visitor.
//
// Their counts must not change unnoticed. With -v it also gives the needless pages by kind.
func TestOrdinaryCompany(t *testing.T) {
	var mu sync.Mutex
	var ignoring, answering companyCount
	judgeSeeds(t, seeds{quick: 24, long: 300, all: 300}, func(seed uint64) judgement {
		script := newCompanyScript(seed)
		ignored := &companyRun{companyScript: script}
		story, err := ignored.play()
		answered := ignored
		if err == nil && ignored.hasWarned { // Without a warning, both teams have the same story.
			answered = &companyRun{companyScript: script, answersWarnings: true}
			story, err = answered.play()
		}
		mu.Lock()
		defer mu.Unlock()
		ignoring.add(ignored)
		answering.add(answered)
		for _, g := range ignored.watched {
			if g.hasPaged || g.lostAt != 0 {
				logFirstPage(t, seed, fmt.Sprintf("%s (%s)", g.name, g.role), g.history)
			}
		}
		for _, g := range answered.watched {
			if g.hasPaged || g.lostAt != 0 {
				logFirstPage(t, seed, fmt.Sprintf("%s (%s, warnings answered)", g.name, g.role), g.history)
			}
		}
		return judgement{"fortnights", story, err}
	})
	t.Logf("the team that never reads warnings: %v", ignoring)
	t.Logf("the team that answers warnings: %v", answering)
	want := quickOutcomes
	if playsLongForm() {
		want = fullOutcomes
	}
	if got := [2]companyOutcome{ignoring.outcome(), answering.outcome()}; got != want && playsFixedSeeds() {
		t.Errorf("the two teams have %+v, want %+v", got, want)
	}
}

// companyRun is what happened on one topic of a company.
type companyRun struct {
	*companyScript
	// answersWarnings is set if the team does what each warning says, in its next working hours. No team answers a page, so
	// that a page can be judged by the loss that follows it.
	answersWarnings bool

	story     *player.Story
	watched   []*watchedGroup
	hasWarned bool
	// exempted are the groups for which the team has set required: false.
	exempted []string
	fault    error
}

// watchedGroup is what the exporter said about a group, and what the group did.
type watchedGroup struct {
	*companyGroup
	*history
	consumer *sim.Consumer // This is nil until the group appears.

	// appearedAt is 0 unless the present exporter, or one whose state it has, saw the group appear.
	appearedAt, lastRanAt model.Millis
	hasPaged              bool

	pages []span
	// gone counts the records that it can no longer read from its offsets, and losses are the times at which that grew.
	gone   model.Offset
	losses []model.Millis

	// warnsOf is the risk of its present warning, which began at warnsSince. answered is set once the team has acted on it.
	warnsOf    verdict.Risk
	warnsSince model.Millis
	answered   bool
	// sent has the labels of the warning that chat got last, and warnings counts how often those have changed.
	sent     alertLabels
	warnings int
}

type span struct{ from, to model.Millis }

// play runs the story, and returns its text with what the exporter said.
func (r *companyRun) play() (string, error) {
	r.story = player.New()
	r.story.Exporter.FiguresUnchecked = true
	for _, g := range r.groups {
		r.watched = append(r.watched, &watchedGroup{companyGroup: g, history: follow(r.story, g.name, 0)})
	}
	everyTick(r.story, r.noteUse)
	r.story.Exporter.Polled = append(r.story.Exporter.Polled, r.judgePoll)
	text, err := r.story.Play(r.text())
	return cmp.Or(text, r.text()), errors.Join(r.fault, err)
}

// noteUse notes which groups run in the present tick.
func (r *companyRun) noteUse() {
	now := r.story.Elapsed()
	for _, g := range r.watched {
		if g.consumer == nil {
			g.consumer = r.story.Consumer(g.name, "orders")
			if existedBefore := now < sim.Minute; !existedBefore {
				g.appearedAt = now
			}
		}
		if g.consumer != nil && g.consumer.Running {
			g.lastRanAt = now
		}
	}
}

func (r *companyRun) failf(format string, args ...any) {
	r.fault = cmp.Or(r.fault, fmt.Errorf("at %s, %s", judges.Clock(r.story.Elapsed()), fmt.Sprintf(format, args...)))
}

func (r *companyRun) judgePoll(result *engine.Result) {
	now := r.story.Elapsed()
	for _, g := range r.watched {
		if g.consumer == nil {
			continue
		}
		if r.story.Exporter.IsNew(result) {
			g.appearedAt = 0
		}
		v := player.VerdictOf(result, g.name)
		r.checkVisitorRule(g, v)
		g.noteLosses(now)
		g.notePage(v, now)
		g.noteWarning(v, now)
		if g.warningIsOpen(now) {
			r.hasWarned = true
			if r.answersWarnings && r.isWorkingTime(now) {
				g.answered = true
				r.answer(g, v.Alerts[0].Decision)
			}
		}
	}
}

// checkVisitorRule compares a verdict with what its group has truly done. The exporter has to estimate the page threshold
// under retention.bytes, so a group that has run for between half and twice as long may count either way.
func (r *companyRun) checkVisitorRule(g *watchedGroup, v verdict.Verdict) {
	mayBeVisitor := g.appearedAt > 0 && !g.replaces && !g.hasPaged && !r.story.HasMembers(g.name)
	usedFor, limit := g.lastRanAt-g.appearedAt, judges.PageThreshold(r.kept)
	if mayBeVisitor && usedFor <= limit/2 && v.Severity == alertconfig.Critical {
		r.failf("the visitor %s pages", g.name)
	}
	saysVisitor := slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return strings.Contains(wording.Of(a.Decision).What, "does not page") })
	if saysVisitor && (!mayBeVisitor || usedFor >= 2*limit) {
		r.failf("%s is kept from paging, although it is no visitor", g.name)
	}
}

func (g *watchedGroup) noteLosses(now model.Millis) {
	gone := judges.RecordsGone(g.consumer)
	if g.consumer.HasExpired(0) {
		gone, _ = g.consumer.Unread()
	}
	if gone > g.gone {
		g.losses = append(g.losses, now)
	}
	g.gone = gone
}

// noteWarning follows the group's most urgent warning. One about another risk is a new warning.
func (g *watchedGroup) noteWarning(v verdict.Verdict, now model.Millis) {
	risk := verdict.NoRisk
	if v.Severity == alertconfig.Warning {
		risk = v.Risk
	}
	if v.Severity == alertconfig.Warning && v.Alerts[0].Name == verdict.HalfUsed {
		risk = verdict.RetentionUsed // The verdict shows the loss that is still too far off to warn.
	}
	if risk != g.warnsOf {
		g.warnsOf, g.warnsSince, g.answered = risk, now, false
	}
	if risk == verdict.NoRisk {
		g.sent = alertLabels{}
		return
	}
	labels := alertLabels{v.Alerts[0].Name, v.Severity, v.Topic, v.Alerts[0].Reason}
	if labels != g.sent && (now-g.warnsSince).Duration() >= threshold.WarningWait {
		g.sent = labels
		g.warnings++
	}
}

// notePage follows the group's pages. A page that returns within the hold of its rule is the same page.
func (g *watchedGroup) notePage(v verdict.Verdict, now model.Millis) {
	if v.Severity != alertconfig.Critical {
		return
	}
	if !g.hasPaged || (now-g.pages[len(g.pages)-1].to).Duration() > threshold.Hold {
		g.pages = append(g.pages, span{from: now})
	}
	g.hasPaged, g.pages[len(g.pages)-1].to = true, now
}

// warningIsOpen reports whether a warning has outlasted the wait of its rule, and nobody has answered it.
func (g *watchedGroup) warningIsOpen(now model.Millis) bool {
	return g.warnsOf != verdict.NoRisk && !g.answered && (now-g.warnsSince).Duration() >= threshold.WarningWait
}

var raisedAge = regexp.MustCompile(`retention\.ms=\d+`)

var asksToDelete = regexp.MustCompile(`delete (it|them)`)

// answer does what a warning says. The team knows which groups it needs and when its jobs run. Where a start is of no use, it opens
// the warning's link. It takes no step that neither names.
func (r *companyRun) answer(g *watchedGroup, d *verdict.Decision) {
	message, onPage := wording.Message(d, shell.NeedsLogin), wording.OnStatusPage(d)
	advice := strings.Join([]string{onPage.Advice, onPage.Notes, onPage.Command}, " ")
	s, raise := r.story, raisedAge.FindString(advice)
	isUnused := !g.role.isNeeded() && s.Elapsed() >= g.unusedFrom
	waitsForItsRun := g.period > 0 && s.Elapsed()-g.lastRanAt <= g.period
	var command string
	switch {
	case isUnused && asksToDelete.MatchString(advice):
		command = "delete " + g.name
	case isUnused && strings.Contains(advice, "required: false"):
		r.exempted = append(r.exempted, g.name)
		command = "overrides [{required: false, group: [" + strings.Join(r.exempted, ", ") + "]}]"
	case isUnused:
		return
	case waitsForItsRun && strings.Contains(advice, "raise offsets.retention.minutes"):
		command = "offsets.retention " + judges.Clock(2*s.OffsetsRetention)
	case waitsForItsRun && raise != "":
		command = "topic orders " + raise
	case waitsForItsRun || !asksToMend.MatchString(message) && !strings.Contains(message, judges.RecoverCommand):
		return
	case g.period > 0:
		command = "batch " + g.name + " " + judges.Clock(g.period)
	default:
		command = fmt.Sprint("read ", g.name, " ", 5*fullSpeed)
	}
	s.Out.Addf("the team: %s", command)
	words := strings.Fields(command)
	s.Out.Fail(player.Commands[words[0]].Run(s, words[1:]))
}

// companyCount sums up the stories of one team. Of a group's losses, only the first is counted.
type companyCount struct {
	groups, warnings    int
	losses, pagedInTime int
	neededPages         int
	needlessPages       map[role]int
}

func (c *companyCount) add(r *companyRun) {
	if c.needlessPages == nil {
		c.needlessPages = map[role]int{}
	}
	for _, g := range r.watched {
		c.groups++
		c.warnings += g.warnings
		if g.role.isNeeded() && g.lostAt != 0 {
			c.losses++
			if r.pagedInTime(g) {
				c.pagedInTime++
			}
		}
		for _, page := range g.pages {
			if g.role.isNeeded() && r.hasLossNear(g, page) {
				c.neededPages++
			} else {
				c.needlessPages[g.role]++
			}
		}
	}
}

// pagedInTime reports whether a group was critical for half of the page threshold before its first loss.
func (r *companyRun) pagedInTime(g *watchedGroup) bool {
	lead := judges.PageThreshold(r.kept)
	critical, _ := g.pagesSince(g.lostAt - lead)
	return critical >= lead/2
}

// hasLossNear reports whether a group lost records during a page, or within the page threshold of it. So it is also true
// for the page of a failed group whose loss comes after the end of the story.
func (r *companyRun) hasLossNear(g *watchedGroup, page span) bool {
	margin := judges.PageThreshold(r.kept)
	hasFailed := r.end-g.lastRanAt > g.period && !g.consumer.Running || g.consumer.Speed == 0
	if hasFailed && page.to+companyPoll >= r.end {
		return true
	}
	return slices.ContainsFunc(g.losses, func(at model.Millis) bool { return page.from-margin <= at && at <= page.to+margin })
}

// outcome returns the counts that the manual publishes.
func (c companyCount) outcome() companyOutcome {
	o := companyOutcome{losses: c.losses, pagedInTime: c.pagedInTime, warnings: c.warnings}
	for _, pages := range c.needlessPages {
		o.needlessPages += pages
	}
	return o
}

func (c companyCount) String() string {
	return fmt.Sprintf("%d groups, %+v, %d needed pages, needless by kind: %v", c.groups, c.outcome(), c.neededPages, c.needlessPages)
}
