package random

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// way is how an operator begins.
type way string

const (
	byNotification way = "notification"
	byStatusPage   way = "page"
	byRecover      way = "recover"
)

// TestCureTwins compares a group whose operator follows our steps with a twin that is only started, at the moment at which the
// operator begins. That is up to hours after a notification, and each step takes up to five minutes.
//
// The group must read all that the twin reads. If the operator has used the plan, it must also read every other unread record,
// even one that it had skipped. The one exception is what retention deletes before the operator has run the plan's first
// command: no step can act before it is taken. The group reads none twice, except by a rewind. If the operator only starts it,
// it may also read twice what the twin does after its offsets have expired.
//
// The operator then ends the incident with rollback, which must cost no record. Each topic has its first config again, unless
// the command has said why not.
func TestCureTwins(t *testing.T) {
	for _, w := range []way{byNotification, byStatusPage, byRecover} {
		t.Run(string(w), func(t *testing.T) {
			judgeSeeds(t, quarterOf(200, 2, 25, 56, 146, 199, 60016), func(seed uint64) judgement { return judgeCure(seed, w) })
		})
	}
}

// judgeCure draws stories until one has a notification, and judges its cure.
func judgeCure(seed uint64, w way) judgement {
	// Each way has its own stories.
	script := newCureScript(seed<<8|uint64(w[0]), topicsFor(seed))
	for {
		r := newCureRun(script)
		if _, err := r.story.Play(script.text()); err != nil {
			return judgement{script.kind, script.text(), err}
		}
		if r.hasAlert {
			err := r.cure(w)
			return judgement{script.kind + ", " + r.ending, strings.Join(r.story.Out.Lines, "\n"), errors.Join(r.story.Out.Err, err)}
		}
		script = newCureScript(script.random.Uint64(), topicsFor(seed))
	}
}

// cureRun is one play of a cureScript.
type cureRun struct {
	*cureScript
	story    *player.Story
	operator *operator
	// hasAlert is set if the last poll had an alert about billing.
	hasAlert   bool
	partitions []*curedPartition
	// firstEnds has the log ends at the exporter's first poll.
	firstEnds map[*sim.Partition]model.Offset
	// hasUsedPlan is set from the first command of the status page or the first run of recover --execute on.
	hasUsedPlan bool
	// ending says what rollback has done.
	ending string
	err    error
}

// curedPartition is what held on a partition when the operator began.
type curedPartition struct {
	*sim.Partition
	consumer *sim.Consumer
	// twinFrom is the first offset that the twin reads, and unreadFrom the first that billing has yet to read.
	twinFrom, unreadFrom model.Offset
	// keptFrom is the log start, which is noted again at the plan's first command.
	keptFrom model.Offset
	reread   model.Offset
	// twinRereads counts the records before an expired offset, to which the twin goes back with earliest.
	twinRereads model.Offset
}

func newCureRun(script *cureScript) *cureRun {
	s := player.New()
	r := &cureRun{cureScript: script, story: s, firstEnds: map[*sim.Partition]model.Offset{}}
	r.operator = &operator{story: s, curedSpeed: 1e6, rewinds: 1, readsRunbook: true, onStep: func() {}, onPlan: r.notePlan, onStart: r.checkStart}
	r.operator.prefersPage, r.operator.onlyStarts = r.oneIn(2), len(script.cluster)%2 == 0
	r.operator.stepTime = func() model.Millis { return r.moment(10*sim.Second, 5*sim.Minute) }
	// The other tests judge the alerts. Their judge takes no change of auto.offset.reset into account.
	s.Exporter.AlertsUnchecked, s.Out.OmitsMessages = true, true
	s.Exporter.Polled = append(s.Exporter.Polled, func(result *engine.Result) {
		r.operator.phone.watch(s, result)
		r.hasAlert = len(notifiedAlerts(result)) > 0
		if len(r.firstEnds) == 0 {
			r.noteFirstEnds()
		}
	})
	return r
}

func (r *cureRun) noteFirstEnds() {
	for _, t := range r.story.Topics {
		for _, p := range t.Partitions {
			r.firstEnds[p] = p.Log.End()
		}
	}
}

// cure lets the operator work, and judges what billing has read afterwards.
func (r *cureRun) cure(w way) error {
	s, o := r.story, r.operator
	s.Until(s.Elapsed() + 2*sim.Second) // The operator's steps then coincide with no commit and no poll.
	r.noteBeginning()
	firstConfigs := map[*sim.Topic]sim.Overrides{}
	for _, t := range s.Topics {
		firstConfigs[t] = t.Config().Original
	}
	o.work(func() {
		o.obeyed = o.phone.last()
		switch w {
		case byNotification:
			o.follow(r.drawNotification())
		case byStatusPage:
			o.followPage()
		case byRecover:
			o.runRecover(recovery.Options{Group: "billing"})
		}
		if !o.hasStarted && !o.isHeld { // No text has said anything about a start, so it does what the twin does.
			o.start()
		}
		r.awaitLateSkips()
	})
	s.FinishTasks()
	if err := errors.Join(r.err, r.checkReads()); err != nil {
		return err
	}
	return errors.Join(r.rollBack(firstConfigs), r.checkReads())
}

// rollBack lets the operator run rollback once the exporter has had time to call that safe, and then waits for a retention check.
func (r *cureRun) rollBack(firstConfigs map[*sim.Topic]sim.Overrides) error {
	s, o := r.story, r.operator
	var result rollback.Result
	o.work(func() {
		o.wait(25 * sim.Minute)
		result = o.runRollback()
		o.wait(s.Check + s.Tick)
	})
	s.FinishTasks()
	r.ending = fmt.Sprint("rollback exits with ", result.Exit())
	for t, first := range firstConfigs {
		isRefused := func(o rollback.Outcome) bool { return o.Topic == t.Name && o.Status == execute.Remains }
		config := t.Config()
		if !maps.Equal(config.Original, first) && !config.Extended() && !slices.ContainsFunc(result.Topics, isRefused) {
			return fmt.Errorf("%s has the overrides %v after the rollback, and had %v", t.Name, config.Original, first)
		}
	}
	return errors.Join(result.Errors...)
}

// drawNotification returns the last notification. In a third of the stories, that is the last that reached the operator, who
// has missed those of up to six hours.
func (r *cureRun) drawNotification() *notification {
	followed := r.operator.phone.last()
	if !r.oneIn(3) {
		return followed
	}
	missedFrom := r.story.Elapsed() - r.duration(10*sim.Minute, 6*sim.Hour)
	for _, n := range r.operator.phone.notifications {
		if n.at <= missedFrom {
			followed = n
		}
	}
	return followed
}

// awaitLateSkips keeps the operator at the phone for a while if billing has skipped records by itself, as a slow group may do
// between the poll that a text is from and the step that stops it.
func (r *cureRun) awaitLateSkips() {
	o := r.operator
	o.wait(2 * r.story.Tick)
	for minutes := 0; minutes < 20 && o.hasSkipped(); minutes++ {
		o.wait(sim.Minute)
		if o.phone.last() != o.obeyed {
			o.obeyed = o.phone.last()
			o.follow(o.obeyed)
			o.wait(2 * r.story.Tick)
		}
	}
}

func (r *cureRun) noteBeginning() {
	for _, c := range r.story.ConsumersOf("billing") {
		c.Latest = r.policy == "latest"
		twin := r.story.StartedTwin(c)
		for i, p := range c.Topic.Partitions {
			twinFrom, twinRereads := twin.FirstRead(i), model.Offset(0)
			if c.HasExpired(i) { // With earliest, the twin goes back even to records from before the group began.
				twinRereads = max(0, c.CommittedOffset(i)-twinFrom)
				twinFrom += twinRereads
			}
			r.partitions = append(r.partitions, &curedPartition{p, c, twinFrom, r.firstUnread(c, i), p.Log.Start(), c.Reread(i), twinRereads})
		}
	}
}

// firstUnread returns the first offset that a consumer has yet to read, or has skipped. Where it has never committed, no
// poll can tell that of the records from before the exporter's start, or of a consumer that does not join its group.
func (r *cureRun) firstUnread(c *sim.Consumer, partition int) model.Offset {
	p, first := c.Topic.Partitions[partition], c.FirstUnread(partition)
	switch {
	case c.HasOffset(partition) || c.HasExpired(partition):
		return first
	case c.Assigns:
		return model.Offset(1 << 62)
	}
	return max(first, r.firstEnds[p])
}

func (r *cureRun) notePlan() {
	if r.hasUsedPlan {
		return
	}
	r.hasUsedPlan = true
	for _, p := range r.partitions {
		p.keptFrom = p.Log.Start()
	}
}

// owedFrom returns the offset from which billing must read every record.
func (r *cureRun) owedFrom(p *curedPartition) model.Offset {
	if r.hasUsedPlan {
		return max(p.keptFrom, min(p.twinFrom, p.unreadFrom))
	}
	return max(p.keptFrom, p.twinFrom)
}

// checkStart requires that the start which follows makes billing skip nothing, even if a later rewind would undo that.
func (r *cureRun) checkStart() {
	for _, p := range r.partitions {
		c, i := p.consumer, int(p.Key.Partition)
		if isReading := c.Running && c.Speed > 0; isReading || r.err != nil {
			continue
		}
		from := max(p.keptFrom, p.Log.Start(), c.Offsets[i], min(p.twinFrom, p.unreadFrom))
		if skipped := c.NeverRead(i, from, r.story.StartedTwin(c).FirstRead(i)); skipped > 0 {
			r.err = fmt.Errorf("the start at %s skips %d records of %v", judges.Clock(r.story.Elapsed()), skipped, p.Key)
		}
	}
}

func (r *cureRun) checkReads() error {
	for _, p := range r.partitions {
		c, i := p.consumer, int(p.Key.Partition)
		if missed := c.NeverRead(i, r.owedFrom(p), p.Log.End()); missed > 0 {
			return fmt.Errorf("billing misses %d records of %v from offset %d on; the twin reads from %d", missed, p.Key, r.owedFrom(p), p.twinFrom)
		}
		allowed := p.twinRereads
		if r.hasUsedPlan {
			allowed = 0
		}
		if reread := c.Reread(i) - p.reread; reread > allowed && !r.operator.hasRewound {
			return fmt.Errorf("billing reads %d records of %v twice", reread, p.Key)
		}
	}
	return nil
}
