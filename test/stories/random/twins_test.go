package random

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Twins are two plays of one random story with a single difference. Their alerts are compared with each other, so no judge has
// to know the right alert. Each exception is a limit that docs/guide/limits.md names.

// TestRequiredTwins requires that "required: true" never lowers the highest severity of a group.
func TestRequiredTwins(t *testing.T) {
	judgeSeeds(t, quarterOf(200, 2, 81, 128), func(seed uint64) judgement {
		family, text, err := drawStoryForTwins(seed)
		if err != nil {
			return judgement{family, text, err}
		}
		text = overridesLine.ReplaceAllString(text, "")
		plain, required := playTwin(text), playTwin("overrides [{group: '.*', required: true}]\n"+text)
		err = errors.Join(plain.err, required.err)
		for _, group := range slices.Sorted(maps.Keys(plain.groups)) {
			err = errors.Join(err, checkNeverLower(group, plain, required))
		}
		return judgement{family, plain.story + "\n# With the override:\n" + required.story, err}
	})
}

func checkNeverLower(group string, plain, required *twin) (err error) {
	without, with := plain.groups[group], required.groups[group]
	for _, severity := range []verdict.Severity{alertconfig.Warning, alertconfig.Critical} {
		periods := with.periodsWhere(func(i int) bool {
			// After a page, a large lag is only info while the group works it off.
			followsPage := severity == alertconfig.Warning && with.polls[i].hasPaged && with.polls[i].hasLargeLag
			// A required group pages when records are deleted after an expiry, and another one only when it returns.
			hasPagedEarlier := without.polls[i].pagesForLossAfterExpiry && with.polls[i].lost >= without.polls[i].lost
			return with.reaches(i, severity) || followsPage || hasPagedEarlier
		})
		for _, wanted := range without.periodsOf(severity) {
			err = errors.Join(err, required.checkHas(group, severity, periods, wanted, without.deletedAt))
		}
	}
	return err
}

var overridesLine = regexp.MustCompile(`(?m)^overrides .*\n`)

// drawStoryForTwins takes half of the stories from the sparse script, and the others from the scripts of other tests.
func drawStoryForTwins(seed uint64) (family, text string, err error) {
	const slowPoll = "poll 2m\n" // Stories of weeks would take minutes at the default.
	switch seed % 10 {
	case 0:
		return "quiet partitions", newUncommittedScript(seed, "").text(), nil
	case 2:
		return "invalid offsets", slowPoll + newInvalidScript(seed).text(), nil
	case 4:
		return "short retentions", newShortScript(seed).text(), nil
	case 6:
		script, _ := newReplayScript(seed)
		return "replays", script.text(), nil
	case 8:
		script := newQuietScript(seed)
		failed, err := untilFirstLoss(script.text())
		if err != nil {
			return "quiet topics", script.text(), err
		}
		script.drawReturn(failed.lostAt)
		return "quiet topics", slowPoll + script.text(), nil
	}
	return "sparse topics", newSparseScript(seed).text(), nil
}

// TestCommitTwins requires that records which a poll saw arrive page no later on a partition without a commit than on one with
// a commit. In one of the twins, the group commits on all partitions just before it fails.
func TestCommitTwins(t *testing.T) {
	judgeSeeds(t, quarterOf(200, 2), func(seed uint64) judgement {
		family, group, text := drawStoryWithoutCommits(seed)
		failure := regexp.MustCompile(`(?m)^(\S+) (stop ` + group + `|read ` + group + ` 0)$`).FindStringSubmatchIndex(text)
		failsAt := text[failure[2]:failure[3]]
		withCommits := text[:failure[0]] + failsAt + " commit-all " + group + "\n" + text[failure[0]:]

		committed, uncommitted := playTwin(withCommits), playTwin(text)
		err := errors.Join(committed.err, uncommitted.err)
		story := committed.story + "\n# Without the commits:\n" + uncommitted.story
		with, without := committed.groups[group], uncommitted.groups[group]
		var late error
		for _, page := range with.periodsOf(alertconfig.Critical) {
			start := period{page.from, page.from}
			late = errors.Join(late, uncommitted.checkHas(group, alertconfig.Critical, without.periodsOf(alertconfig.Critical), start, with.deletedAt))
		}
		switch {
		case late != nil && (without.wasVisitor || without.hungOnFewOffsets && !without.isRequired):
			return judgement{story: story, err: err}
		case len(with.periodsOf(alertconfig.Critical)) == 0:
			family = "no page"
		}
		return judgement{family, story, errors.Join(err, late)}
	})
}

// drawStoryWithoutCommits returns a story in which a group fails before it has committed on all partitions.
func drawStoryWithoutCommits(seed uint64) (family, group, text string) {
	if seed%10 == 0 {
		return "quiet partitions", "stopped", newUncommittedScript(seed, "").text()
	}
	script := newSparseScript(seed)
	// A commit at the start of a backfill would also cover older records, which no poll saw arrive.
	for script.isBackfill && script.hasOlderRecords {
		script = newSparseScript(script.random.Uint64())
	}
	if script.oneIn(4) {
		script.describe("overrides [{group: billing, required: true}]")
	}
	return "sparse topics", "billing", script.text()
}

// twin is what the exporter said in one play.
type twin struct {
	story  string
	err    error
	groups map[string]*severities
	// tolerance is by how much an alert may be later than in the other twin.
	tolerance model.Millis
}

func playTwin(text string) *twin {
	s, played := player.New(), &twin{groups: map[string]*severities{}}
	s.Exporter.FiguresUnchecked = true // The other tests of these scripts check them.
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		for _, c := range s.Consumers {
			if played.groups[c.Group] == nil {
				played.groups[c.Group] = &severities{deletedAt: model.UnlimitedAge}
			}
			played.groups[c.Group].note(s, c, r)
		}
	})
	played.story, played.err = s.Play(text)
	played.story = cmp.Or(played.story, text)
	played.tolerance = min(sim.Hour/2, s.Topics[0].Partitions[0].Log.Settings().RetentionMs/20)
	return played
}

// checkHas requires that one of a group's periods covers an alert of the other twin, in which retention first deleted unread
// records at otherDeletedAt. It may begin later by the tolerance, but a page that came before the deletion must do so here too.
func (t *twin) checkHas(group string, severity verdict.Severity, periods []period, wanted period, otherDeletedAt model.Millis) error {
	latestStart, isPage := wanted.from+t.tolerance, severity == alertconfig.Critical
	if !isPage && wanted.to < latestStart {
		return nil
	}
	if deletedAt := t.groups[group].deletedAt; isPage && wanted.from < min(deletedAt, otherDeletedAt) {
		latestStart = min(latestStart, deletedAt-1)
	}
	if slices.ContainsFunc(periods, func(p period) bool { return p.from <= latestStart && wanted.to <= p.to }) {
		return nil
	}
	return fmt.Errorf("%s is %s from %s to %s in the first twin, but not in the second", group, severity, judges.Clock(wanted.from), judges.Clock(wanted.to))
}

// severities has the highest severity of a group at each poll.
type severities struct {
	polls []polledSeverity
	// deletedAt is when retention first deleted one of its unread records, or model.UnlimitedAge.
	deletedAt model.Millis
	// A visitor is not expected to read what arrives where it has no commit. Nor is a member, if so few offsets arrive that they
	// may be an aborted transaction.
	wasVisitor, hungOnFewOffsets bool
	isRequired                   bool
}

type polledSeverity struct {
	at       model.Millis
	severity verdict.Severity
	lost     int64 // lost is the sum of the group's loss counters.
	// hasPaged is set from the first page on.
	hasPaged, hasLargeLag, pagesForLossAfterExpiry bool
}

// period is the time from one poll to another, including both.
type period struct{ from, to model.Millis }

func (s *severities) note(played *player.Story, c *sim.Consumer, r *engine.Result) {
	v, now := player.VerdictOf(r, c.Group), played.Elapsed()
	hasAlert := func(name verdict.AlertName) bool {
		return slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return a.Name == name && a.Reason == "" })
	}
	isAfterExpiry := func(loss losses.Record) bool { return loss.Group == c.Group && loss.Expired && loss.Lost > 0 }
	poll := polledSeverity{
		at: now, severity: v.Severity, hasLargeLag: hasAlert(verdict.HalfUsed),
		hasPaged:                v.Severity == alertconfig.Critical || len(s.polls) > 0 && s.polls[len(s.polls)-1].hasPaged,
		pagesForLossAfterExpiry: hasAlert(verdict.RecordsLost) && slices.ContainsFunc(r.Report.Losses, isAfterExpiry),
	}
	for i := v.From; i < v.To; i++ {
		poll.lost += r.Report.Pair(i).Losses.Lost
	}
	s.polls = append(s.polls, poll)

	if c.IsOutOfRange() {
		s.deletedAt = min(s.deletedAt, now)
	}
	s.isRequired = s.isRequired || played.IsDeclaredRequired(c)
	s.wasVisitor = s.wasVisitor || !s.isRequired && played.Out.Judge.HasOnlyVisited(c)
	for i, offset := range c.Offsets {
		unread := c.Topic.Partitions[i].Log.End() - offset
		isHung := c.Running && c.Speed == 0 && !c.HasOffset(i)
		s.hungOnFewOffsets = s.hungOnFewOffsets || isHung && 0 < unread && unread <= judges.FewOffsets
	}
}

func (s *severities) reaches(poll int, least verdict.Severity) bool {
	return s.polls[poll].severity.Rank() >= least.Rank()
}

// periodsOf returns the periods in which the group had at least a severity.
func (s *severities) periodsOf(least verdict.Severity) []period {
	return s.periodsWhere(func(i int) bool { return s.reaches(i, least) })
}

// periodsWhere returns the periods of the polls, by index, for which a condition holds.
func (s *severities) periodsWhere(holds func(poll int) bool) (periods []period) {
	for i, p := range s.polls {
		switch {
		case holds(i) && i > 0 && holds(i-1):
			periods[len(periods)-1].to = p.at
		case holds(i):
			periods = append(periods, period{p.at, p.at})
		}
	}
	return periods
}
