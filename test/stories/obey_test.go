package stories

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/internal/sim"
)

// The number of random stories with an operator in test/run and in test/full.
const quickObeyed, fullObeyed = 12, 300

// TestOperatorWhoObeys holds random stories to one promise: from the first step that an operator takes for a page, the
// group loses no record that is still in the log, and reads none twice.
//
// The operator comes in time or only after a loss, and either runs a page's steps as they came or reads the page again
// after each. Records may be read twice only after a skip that no page could prevent: someone has started the consumer
// without reading the page, or its offset became invalid after the operator had read it.
func TestOperatorWhoObeys(t *testing.T) {
	judgeSeeds(t, quickObeyed, fullObeyed, func(seed uint64) judgement {
		run, err := newObeyedRun(seed)
		if err != nil {
			return judgement{err: err}
		}
		story, err := run.play()
		switch {
		case err != nil:
			return judgement{story: story, err: err}
		case len(run.operator.done) == 0:
			return judgement{}
		}
		return judgement{run.kind, story, run.checkNothingMoreLost()}
	})
}

// obeyedRun is a random story with an operator, and what happened in it.
type obeyedRun struct {
	*script
	kind     string
	operator operator
	billing  *sim.Consumer

	// goneAtFirstStep counts the records that Kafka had deleted unread when the operator took the first step.
	goneAtFirstStep model.Offset
	// invalidAtReading counts the invalid offsets at the time that the operator last read a page.
	invalidAtReading int
	mayRepeat        bool
	// repeatedBefore is the result of repeated at time 0.
	repeatedBefore model.Offset
}

// newObeyedRun draws a surge or a consumer that fails, and an operator.
func newObeyedRun(seed uint64) (r *obeyedRun, err error) {
	if seed%4 == 0 {
		surge := newSurgeScript(seed, nil)
		for next := seed; !surge.lasting; surge = newSurgeScript(next, nil) {
			next += fullObeyed
		}
		r = &obeyedRun{script: &surge.script, kind: "surge"}
		r.operator.curedSpeed = 10 * surge.surge.rate
	} else if r, err = drawFailingConsumer(seed); err != nil {
		return nil, err
	}
	r.operator.delay = r.duration(sim.Minute, 15*sim.Minute)
	r.operator.rereads = r.oneIn(2)
	return r, nil
}

func drawFailingConsumer(seed uint64) (*obeyedRun, error) {
	failing := &restartScript{script: newScript(seed)}
	failing.end = latestLoss
	failing.drawTopic()
	failing.drawFailure()
	if failing.oneIn(4) {
		for i := range failing.cluster {
			failing.cluster[i] = strings.Replace(failing.cluster[i], " latest", "", 1)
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
	r.operator.curedSpeed = 200
	if !r.oneIn(3) {
		r.kind = "after a loss"
		r.operator.awayUntil = lostAt + r.duration(10*sim.Minute, min(failing.retention, 20*sim.Hour))
	}
	if r.operator.awayUntil > 0 && r.oneIn(4) {
		r.kind, r.mayRepeat = "after a start without a reset", true
		r.add(r.operator.awayUntil-5*sim.Minute, "read billing %g", r.operator.curedSpeed)
	}
	r.end = max(lostAt, r.operator.awayUntil) + 14*sim.Hour
	return r, nil
}

func (r *obeyedRun) play() (string, error) {
	s := newStory()
	r.operator.story = s
	s.After(-s.Elapsed(), func() {
		r.billing = s.Consumer("billing", "orders")
		r.repeatedBefore = r.repeated()
	})
	r.operator.onRead = func() { r.invalidAtReading = r.invalidOffsets() }
	r.operator.onStep = func() {
		if len(r.operator.done) == 0 {
			r.goneAtFirstStep = recordsGone(r.billing)
		}
		// A consumer that runs applies auto.offset.reset by itself.
		hasSkipped := len(r.operator.done) == 0 && len(r.billing.Skipped) > 0
		r.mayRepeat = r.mayRepeat || hasSkipped || r.invalidOffsets() > r.invalidAtReading
	}
	s.exporter.polled = append(s.exporter.polled, r.operator.watch)
	return s.play(r.text())
}

// invalidOffsets counts the partitions on which a consumer that started now would apply auto.offset.reset.
func (r *obeyedRun) invalidOffsets() (count int) {
	for i, p := range r.billing.Topic.Partitions {
		if !r.billing.HasOffset(i) || r.billing.Offsets[i] < p.Log.Start() {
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
	_, deletedAhead := r.billing.Unread()
	if missed := r.billing.Missed + deletedAhead; missed > r.goneAtFirstStep {
		return fmt.Errorf("billing misses %d records, of which only %d were deleted before the first step", missed, r.goneAtFirstStep)
	}
	if repeated := r.repeated() - r.repeatedBefore; repeated > 0 && !r.mayRepeat {
		return fmt.Errorf("billing reads %d records twice", repeated)
	}
	if !r.billing.Running && !slices.Contains(r.operator.todo, mend) && r.kind != "surge" {
		return errors.New("no page has said to start billing")
	}
	return nil
}
