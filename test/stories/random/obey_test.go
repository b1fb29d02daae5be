package random

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

const obeyedStories = 300

// TestOperatorWhoObeys holds random stories to one promise: an operator who acts on the last notification, however late, and
// heeds its conditions, makes the group skip or lose no record that is still in the log. It reads none twice, except by a
// rewind. Only an offset that has become invalid in the last five minutes is excepted.
//
// The operator comes in time, minutes or hours after a loss, or after someone else has started the consumer. Some rewind
// late, partly or never, or restore a job from its checkpoint without the runbook. The promise does not cover the last three,
// but the truth check still requires a complete backfill and no false all-clear. Some stories go on long past an expiry, or have an
// exporter that is down at the loss. A third have a small cap on the loss records, and half defer lookups as on a large cluster.
func TestOperatorWhoObeys(t *testing.T) {
	judgeSeeds(t, quarterOf(obeyedStories, 2, 35, 67, 1003), func(seed uint64) judgement {
		run, err := newObeyedRun(seed)
		if err != nil {
			return judgement{err: err}
		}
		story, err := run.play()
		if err == nil && run.billing.Assigns {
			t.Logf("seed %d: billing does not join; it has skipped records: %t; a tool's commit was in doubt: %t",
				seed, len(run.billing.Skipped) > 0, run.operator.story.Out.Judge.HasDoubtedATool)
		}
		switch {
		case err != nil:
			return judgement{story: story, err: err}
		case run.operator.rewinds < 1 || !run.operator.readsRunbook:
			return judgement{promise: "not obeyed in full"}
		case run.kind == downBriefly:
			return judgement{promise: downBriefly}
		case run.operator.steps == 0:
			return judgement{}
		}
		return judgement{run.kind, story, run.checkNothingMoreLost()}
	})
}

// downBriefly is the kind of story in which a skip must be on the account, but gets no alert to obey.
const downBriefly = "after the exporter was down for under five minutes"

// obeyedRun is a random story with an operator, and what happened in it.
type obeyedRun struct {
	*script
	kind     string
	operator operator
	billing  *sim.Consumer

	// goneAtFirstStep counts the records that Kafka had deleted unread when the operator took the first step.
	goneAtFirstStep model.Offset
	// goneOnOthers has the same count for billing's further topics, at the first command of the plan if there was one.
	goneOnOthers map[*sim.Consumer]model.Offset
	hasUsedPlan  bool
	// repeatedBefore is the result of repeated at the first step.
	repeatedBefore model.Offset
	// invalid is the result of invalidOffsets at the last tick, and changedAt is when that last grew.
	invalid   int
	changedAt model.Millis
	// mayRepeat is set after a start that the promise excepts.
	mayRepeat bool
	err       error
}

// newObeyedRun draws a surge or a consumer that fails, and an operator.
func newObeyedRun(seed uint64) (r *obeyedRun, err error) {
	if seed%4 == 0 {
		surge := newSurgeScript(seed, nil)
		for next := seed; !surge.lasting; surge = newSurgeScript(next, nil) {
			next += obeyedStories
		}
		r = &obeyedRun{script: &surge.script, kind: "surge"}
		r.operator = operator{curedSpeed: 10 * surge.surge.rate, rewinds: 1, readsRunbook: true}
	} else if r, err = drawFailingConsumer(seed); err != nil {
		return nil, err
	}
	r.operator.delay = r.duration(sim.Minute, 15*sim.Minute)
	r.describe("disks")
	if seed%8 < 4 {
		r.describe("large")
	}
	if seed%3 == 0 {
		r.drawSmallCap()
	}
	r.operator.prefersPage = r.oneIn(2) || r.operator.rewinds < 1
	r.operator.onlyStarts = seed%5 < 2
	r.operator.stepTime = func() model.Millis { return r.moment(10*sim.Second, 5*sim.Minute) }
	return r, nil
}

func drawFailingConsumer(seed uint64) (*obeyedRun, error) {
	failing := &restartScript{script: newScript(seed)}
	failing.end = latestLoss
	failing.drawTopic()
	failing.drawFailure()
	if failing.oneIn(2) {
		for i := range failing.cluster {
			failing.cluster[i] = strings.Replace(failing.cluster[i], " latest", "", 1)
		}
	}
	hasCheckpoint := seed%4 == 2
	if hasCheckpoint {
		i := slices.IndexFunc(failing.cluster, func(line string) bool { return strings.HasPrefix(line, "group billing") })
		failing.options = "assign checkpoint noepoch " + failing.oneOf("latest", "latest", "earliest", "none")
		failing.cluster[i] = "group billing orders " + failing.options
		if !failing.oneIn(4) {
			failing.describe("offsets.retention 100d") // An expiry takes nothing from such a job.
		}
	}
	billing, err := untilFirstLoss(failing.text())
	if err != nil {
		return nil, err
	}
	unwatched := &restartRun{restartScript: failing, billing: billing}
	lostAt := billing.lostAt
	failing.drawExporter(lostAt, unwatched.threshold())

	r := &obeyedRun{script: &failing.script, kind: "in time"}
	r.operator = operator{curedSpeed: 200, rewinds: 1, readsRunbook: !hasCheckpoint || r.oneIn(2)}
	if !r.oneIn(4) {
		r.kind = "after a loss"
		longest := min(failing.retention, 20*sim.Hour)
		if r.oneIn(2) {
			longest = sim.Hour // The notification has not been repeated yet.
		}
		r.operator.awayUntil = lostAt + r.duration(5*sim.Minute, longest)
	}
	if r.operator.awayUntil > 0 && r.oneIn(3) {
		r.kind = "after a start without a reset"
		r.add(r.operator.awayUntil-3*sim.Minute, "read billing %g", r.operator.curedSpeed)
		r.drawRewind(min(failing.retention/2, 20*sim.Hour))
	}
	if seed%8 == 3 || seed%16 == 5 {
		r.drawUnattended(failing, lostAt)
		return r, nil
	}
	r.end = max(lostAt, r.operator.awayUntil) + 14*sim.Hour
	if isShort := r.end < 5*sim.Day; isShort && seed%2 == 1 && failing.failure != slowsDown {
		r.drawFurtherTopics(failing)
	}
	return r, nil
}

// drawFurtherTopics makes billing read a few more topics, whose retentions are up to twice as long. TestCureTwins has the groups
// on many topics, because its stories are shorter.
func (r *obeyedRun) drawFurtherTopics(failing *restartScript) {
	group := r.cluster[slices.IndexFunc(r.cluster, func(line string) bool { return strings.HasPrefix(line, "group billing") })]
	for i := range 1 + r.random.IntN(3) {
		name, retention := fmt.Sprint("orders", i+2), r.moment(failing.retention, 2*failing.retention)
		r.describe("topic %s retention.ms=%s segment.ms=%s", name, judges.Clock(retention), judges.Clock(r.duration(retention/30, retention/2)))
		r.describe("%s", strings.Replace(group, "orders", name, 1))
	}
}

// drawUnattended lets nobody answer the first pages. The consumer is started without a reset, either after its offsets and
// then its records have gone, or while the exporter is down. The operator then obeys what follows.
func (r *obeyedRun) drawUnattended(failing *restartScript, lostAt model.Millis) {
	r.commands = slices.DeleteFunc(r.commands, func(c timedCommand) bool { return c.at > lostAt && strings.HasPrefix(c.text, "read billing") })
	startsAt := lostAt + r.duration(sim.Minute, 6*sim.Hour)
	if failing.failure == stops && failing.retention <= 10*sim.Day && r.oneIn(2) {
		r.kind = "long after an expiry"
		startsAt = max(lostAt, failing.offsetsRetention+sim.Day, 2*failing.retention) + r.duration(sim.Hour, 2*sim.Day)
	} else {
		r.kind = "after the exporter was down"
		downAt, upAt := lostAt-sim.Minute/2, startsAt+r.duration(sim.Minute, sim.Hour)
		r.add(downAt, "exporter stop")
		r.add(upAt, "exporter start")
		if upAt-downAt < 5*sim.Minute+judges.Defaults.Poll {
			r.kind = downBriefly
		}
	}
	r.add(startsAt, "read billing %g", r.operator.curedSpeed)
	r.operator.awayUntil = startsAt + 70*sim.Minute
	r.end = r.operator.awayUntil + 14*sim.Hour
}

// drawSmallCap adds a group that need not read, and whose many losses exceed the cap towards the end of the story.
func (r *obeyedRun) drawSmallCap() {
	r.describe("cap 3")
	const exempt = "{group: sampler, required: false}"
	if i := slices.IndexFunc(r.cluster, func(line string) bool { return strings.HasPrefix(line, "overrides") }); i >= 0 {
		r.cluster[i] = strings.Replace(r.cluster[i], "[", "["+exempt+", ", 1)
	} else {
		r.describe("overrides [%s]", exempt)
	}
	from := max(0, r.end-14*sim.Hour)
	r.add(from, "topic clicks rate=10 retention.ms=30m segment.ms=10m")
	r.add(from, "group sampler clicks")
	r.add(from, "read sampler 2")
	r.add(from+3*sim.Hour, "read sampler 100")
}

// drawRewind makes the operator rewind at once, up to some time later, partly or never.
func (r *obeyedRun) drawRewind(latest model.Millis) {
	switch r.oneOf("at once", "late", "late", "partly", "never") {
	case "late":
		r.operator.awayUntil += r.moment(latest/2, latest)
	case "partly":
		r.operator.rewinds = r.between(0.2, 0.8)
	case "never":
		r.operator.rewinds = 0
	}
}

func (r *obeyedRun) play() (string, error) {
	s := player.New()
	r.operator.story = s
	s.After(-s.Elapsed(), func() { r.billing = s.Consumer("billing", "orders") })
	everyTick(s, func() {
		if r.billing == nil {
			return
		}
		invalid := r.invalidOffsets()
		if invalid > r.invalid {
			r.changedAt = s.Elapsed()
		}
		r.invalid = invalid
	})
	r.operator.onStep, r.operator.onPlan, r.operator.onStart = r.noteFirstStep, r.notePlan, r.checkStart
	s.Exporter.Polled = append(s.Exporter.Polled, func(result *engine.Result) {
		r.operator.phone.watch(s, result)
		r.operator.watch()
	})
	story, err := s.Play(r.text())
	r.operator.awayUntil = model.Millis(math.MaxInt64)
	s.FinishTasks()
	return story, err
}

func (r *obeyedRun) noteFirstStep() {
	if r.operator.steps == 0 {
		r.goneAtFirstStep, r.repeatedBefore = judges.RecordsGone(r.billing), r.repeated()
		r.noteGoneOnOthers()
	}
}

func (r *obeyedRun) notePlan() {
	if !r.hasUsedPlan {
		r.hasUsedPlan = true
		r.noteGoneOnOthers()
	}
}

func (r *obeyedRun) noteGoneOnOthers() {
	r.goneOnOthers = map[*sim.Consumer]model.Offset{}
	for _, c := range r.operator.billing()[1:] {
		r.goneOnOthers[c] = judges.RecordsGone(c)
	}
}

// checkStart requires that the consumer is not started without a valid offset.
func (r *obeyedRun) checkStart() {
	s := r.operator.story
	if r.invalidOffsets() == 0 || r.billing.Checkpoints || r.billing.Running && r.billing.Speed > 0 {
		return
	}
	if s.Elapsed()-r.changedAt <= 5*sim.Minute {
		r.mayRepeat = true
		return
	}
	r.err = cmp.Or(r.err, fmt.Errorf("at %s billing is started, although it has had an invalid offset since %s", judges.Clock(s.Elapsed()), judges.Clock(r.changedAt)))
}

// invalidOffsets counts the partitions with unread records on which a consumer that started now would apply auto.offset.reset.
// An offset that has expired counts twice, so that the count also grows when one below the log start expires.
func (r *obeyedRun) invalidOffsets() (count int) {
	for i, p := range r.billing.Topic.Partitions {
		switch {
		case r.billing.Offsets[i] >= p.Log.End():
			continue
		case !r.billing.HasOffset(i):
			count += 2
		case r.billing.Offsets[i] < p.Log.Start():
			count++
		}
	}
	return count
}

// repeated returns by how many records the consumer has read more than its offsets have passed, except by jumps.
func (r *obeyedRun) repeated() model.Offset {
	records := r.billing.Missed
	for i, offset := range r.billing.Offsets {
		records += r.billing.RecordsRead(i) - offset
	}
	return records
}

func (r *obeyedRun) checkNothingMoreLost() error {
	if r.err != nil {
		return r.err
	}
	_, deletedAhead := r.billing.Unread()
	if missed := r.billing.Missed + deletedAhead; missed > r.goneAtFirstStep {
		return fmt.Errorf("billing misses %d records, of which only %d were deleted before the first step", missed, r.goneAtFirstStep)
	}
	for c, gone := range r.goneOnOthers {
		if _, deletedAhead := c.Unread(); c.Missed+deletedAhead > gone {
			return fmt.Errorf("billing misses %d records of %s, of which only %d were deleted before the plan", c.Missed+deletedAhead, c.Topic.Name, gone)
		}
	}
	if repeated := r.repeated() - r.repeatedBefore; repeated > 0 && !r.mayRepeat && !r.operator.hasRewound {
		return fmt.Errorf("billing reads %d records twice", repeated)
	}
	if !r.billing.Running && r.kind != "surge" {
		return errors.New("no page has said to start billing")
	}
	return nil
}
