package random

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/plan"
)

// TestRandomStarts holds each run of recover --execute to its answer, whatever has happened to the group before:
//
//   - After "start", a start before the deadline skips no record that is in Kafka. Until then, no unread record is deleted,
//     and no offset expires.
//   - After "wait", some offset must move, or the operator has asked for a rewind to records that the group has skipped.
//   - "unknown" needs a failed request or unreadable input.
//   - Each figure in a message is true.
//   - The last run says "start", unless a request or a reading still fails.
func TestRandomStarts(t *testing.T) {
	var mu sync.Mutex
	runs, stories, starts := map[string]int{}, 0, 0
	judgeSeeds(t, quarterOf(300, 2, 29, 53, 20242, 30074, 30238, 41091, 50166, 700049, 700061, 700128), func(seed uint64) judgement {
		trial := &startTrial{script: newStartScript(seed), story: player.New()}
		err := errors.Join(trial.play(), trial.story.Out.Err)
		mu.Lock()
		defer mu.Unlock()
		for _, outcome := range trial.outcomes {
			runs[outcome]++
		}
		stories++
		if trial.answer == plan.StartSafe {
			starts++
		}
		return judgement{string(trial.answer), strings.Join(trial.story.Out.Lines, "\n"), err}
	})
	for _, outcome := range slices.Sorted(maps.Keys(runs)) {
		t.Logf("%d runs of recover say %s", runs[outcome], outcome)
	}
	if playsLongForm() && 2*starts < stories {
		t.Errorf("only %d of %d stories end with a start", starts, stories)
	}
}

const (
	// maxRecoverRuns is how often the operator of a startTrial runs recover.
	maxRecoverRuns = 4
	// longestDelay is how long that operator may put off a start. It is longer than any offset is kept.
	longestDelay = 8 * sim.Day
)

// startTrial is an operator who runs recover after a random past. Each of its steps is a line of the story.
type startTrial struct {
	script *startScript
	story  *player.Story
	// unreadFrom has where the consumers stood before the first run. They had read or skipped all that is before it, or it
	// is older than the group.
	unreadFrom map[model.PartitionKey]model.Offset

	answer   plan.StartAnswer // that of the last run
	outcomes []string         // the answer of each run, and the reason for an unknown
}

func (t *startTrial) play() error {
	s := t.story
	s.Out.OmitsMessages = true
	if _, err := s.Play(t.script.text()); err != nil {
		return err
	}
	s.Out.Lines = s.Out.Lines[:len(s.Out.Lines)-1] // The story goes on after the end of its past.
	defer t.do("end")

	t.unreadFrom = map[model.PartitionKey]model.Offset{}
	for _, p := range t.partitions() {
		t.unreadFrom[p.Key] = p.consumer.Offsets[p.index]
	}
	result, err := t.recoverAsAsked()
	if err != nil {
		return err
	}
	if t.answer != plan.StartSafe {
		return t.judgeLastRun()
	}
	return t.startBefore(result.Start.Until.Or(s.Now))
}

// judgeLastRun returns an error unless something excuses that recover has not led to a start.
func (t *startTrial) judgeLastRun() error {
	if _, isExcused := t.reasonForUnknown(); isExcused {
		return nil
	}
	return fmt.Errorf("recover still says %q, although no request fails", t.answer)
}

// do runs a command of the story now.
func (t *startTrial) do(format string, args ...any) {
	t.story.Out.Fail(t.story.RunLine(judges.Clock(t.story.Elapsed())+" "+fmt.Sprintf(format, args...), nil))
}

func (t *startTrial) pass(d model.Millis) { t.story.Until(t.story.Elapsed() + d) }

// recoverAsAsked runs recover again while it asks for that, or while a failed request keeps it from saying to start.
// Some operators take the first answer that lets them start.
func (t *startTrial) recoverAsAsked() (result recovery.Result, _ error) {
	// recover cannot ask to stop a consumer that is no member and commits nothing.
	stops := !t.story.HasMembers("billing") || !t.script.oneIn(3)
	rewinds, takesFirstStart := t.script.oneIn(3), t.script.oneIn(3)
	args := []string{"billing"}
	for range maxRecoverRuns {
		if stops && slices.ContainsFunc(t.story.Consumers, func(c *sim.Consumer) bool { return c.Running }) {
			t.do("stop billing")
		}
		t.pass(t.script.duration(10*sim.Second, 2*t.script.poll))
		var err error
		if result, err = t.recoverAndJudge(args); err != nil {
			return result, err
		}
		flags := flagsAskedFor(result, rewinds)
		args = append(args, flags...)
		stops = result.Needs(recovery.NeedsStop)
		asksForMore := len(flags) > 0 || stops || result.Needs(recovery.NeedsAnotherRun)
		retries := t.answer != plan.StartSafe && len(t.story.Faults.Failed) > 0
		isContent := t.answer == plan.StartSafe && takesFirstStart
		if runsAgain := asksForMore || retries; isContent || !runsAgain {
			break
		}
	}
	return result, nil
}

func flagsAskedFor(result recovery.Result, rewinds bool) (flags []string) {
	if result.Needs(recovery.NeedsAutoOffsetReset) {
		flags = append(flags, "--auto-offset-reset=latest")
	}
	if result.Needs(recovery.NeedsIgnoreDisk) {
		flags = append(flags, "--ignore-disk")
	}
	if result.Needs(recovery.NeedsRewind) && rewinds {
		flags = append(flags, "--rewind")
	}
	return flags
}

// recoverAndJudge runs recover once, and compares its answer with the cluster at the instant of its end.
func (t *startTrial) recoverAndJudge(args []string) (result recovery.Result, _ error) {
	s := t.story
	options, err := player.RecoverOptions(args)
	if err != nil {
		return result, err
	}
	s.Out.Lines = append(s.Out.Lines, judges.Clock(s.Elapsed())+" recover "+strings.Join(args, " "))
	s.Faults.Failed = nil
	s.Begin(func(wait func(model.Millis)) {
		result = s.Recover(options, wait)
		t.answer = result.Start.Answer
		err = t.judgeAnswer(result, options.Rewind)
	})
	for s.Tasks > 0 {
		t.pass(s.UntilNextEvent())
	}
	return result, err
}

func (t *startTrial) judgeAnswer(result recovery.Result, rewinds bool) error {
	outcome, err := string(t.answer), error(nil)
	switch t.answer {
	case plan.StartSafe:
		err = t.checkNoSkip("at once")
	case plan.StartWait:
		awaitsRewind := rewinds && slices.ContainsFunc(t.partitions(), readPartition.hasSkipped)
		if !awaitsRewind && !slices.ContainsFunc(t.partitions(), readPartition.mustMove) {
			err = errors.New("recover says to wait, but no offset must move")
		}
	case plan.StartUnknown:
		reason, isJustified := t.reasonForUnknown()
		if !isJustified && result.Needs(recovery.NeedsAutoOffsetReset) && result.Answer.Plan.NeverJoined {
			// Kafka does not show which partitions such a consumer has. The next run has the flag, and must say "start".
			reason, isJustified = "until the operator says that a consumer with assign() reads a partition", true
		}
		outcome += ", " + reason
		if !isJustified {
			err = errors.New("recover cannot tell whether to start, although it could read everything")
		}
	}
	t.outcomes = append(t.outcomes, outcome)
	return err
}

// reasonForUnknown returns why the last run may be unable to tell. A raise that has failed is no reason.
func (t *startTrial) reasonForUnknown() (reason string, exists bool) {
	s := t.story
	switch {
	case slices.ContainsFunc(s.Faults.Failed, func(call player.KafkaCall) bool { return call != "Alter" }):
		return "after a failed request", true
	case s.Exporter.Gaps != sim.Gaps{}:
		return "with unreadable input", true
	}
	return "without a reason", false
}

// startBefore starts the group at once or just before a deadline. Meanwhile, the quiet partitions may get records again.
func (t *startTrial) startBefore(deadline model.Instant) (err error) {
	s := t.story
	if startsAt := min(deadline, s.Now.Add(longestDelay)).Add(-sim.Second); startsAt > s.Now && !t.script.oneIn(4) {
		t.do("exporter stop") // Its polls would only cost time.
		for _, topic := range t.script.topics {
			if !topic.isSized && !t.script.oneIn(4) {
				t.do("topic %s quiet=none", topic.name)
			}
		}
		err = cmp.Or(t.waitWithoutHarm(startsAt), t.checkNoSkip("before the deadline"))
	}
	t.do("stop billing")
	t.do("read billing 1000")
	t.pass(t.script.poll + judges.Defaults.Tick) // The printed story then shows what it has missed.
	return err
}

// waitWithoutHarm lets time pass until an instant. It returns early with an error if Kafka deletes an unread record or an
// offset expires.
func (t *startTrial) waitWithoutHarm(until model.Instant) error {
	s, partitions := t.story, t.partitions()
	oldestUnread, commits := map[model.PartitionKey]model.Offset{}, s.CommitsOf("billing")
	for _, p := range partitions {
		oldestUnread[p.Key] = max(t.unreadFrom[p.Key], p.Log.Start())
	}
	for s.Now < until {
		t.pass(min(judges.Defaults.Tick, until.Sub(s.Now)))
		for _, p := range partitions {
			if deleted := p.consumer.NeverRead(p.index, oldestUnread[p.Key], p.Log.Start()); deleted > 0 {
				return fmt.Errorf("%d unread records of %v are deleted %s before the start", deleted, p.Key, judges.Clock(until.Sub(s.Now)))
			}
			if _, hadOffset := commits[p.Key]; hadOffset && !p.consumer.HasOffset(p.index) {
				return fmt.Errorf("the offset on %v expires %s before the start", p.Key, judges.Clock(until.Sub(s.Now)))
			}
		}
	}
	return nil
}

// checkNoSkip returns an error if a start or a restart at this instant would skip an unread record that is in Kafka.
func (t *startTrial) checkNoSkip(when string) error {
	for _, p := range t.partitions() {
		from, resumesAt := max(t.unreadFrom[p.Key], p.Log.Start()), t.story.StartedTwin(p.consumer).FirstRead(p.index)
		if skipped := p.consumer.NeverRead(p.index, from, resumesAt); skipped > 0 {
			return fmt.Errorf("a start %s skips %d records of %v, where the offset %s", when, skipped, p.Key, p.describeOffset())
		}
	}
	return nil
}

// readPartition is a partition with the consumer that reads it.
type readPartition struct {
	*sim.Partition
	consumer *sim.Consumer
	index    int
}

func (t *startTrial) partitions() (all []readPartition) {
	for _, c := range t.story.ConsumersOf("billing") {
		for i, p := range c.Topic.Partitions {
			all = append(all, readPartition{p, c, i})
		}
	}
	return all
}

// mustMove reports whether the offset is below the log start, has expired, or is missing where records are unread.
func (p readPartition) mustMove() bool {
	if p.consumer.HasOffset(p.index) {
		return p.consumer.CommittedOffset(p.index) < p.Log.Start()
	}
	return p.consumer.HasExpired(p.index) || p.consumer.FirstUnread(p.index) < p.Log.End()
}

// hasSkipped reports whether Kafka has records before the consumer's offset that it has skipped.
func (p readPartition) hasSkipped() bool {
	return p.consumer.FirstUnread(p.index) < p.consumer.Offsets[p.index]
}

func (p readPartition) describeOffset() string {
	switch c := p.consumer; {
	case c.HasExpired(p.index):
		return "has expired"
	case c.HasOffset(p.index) && p.mustMove():
		return "is below the log start"
	case c.HasOffset(p.index):
		return "was set past them"
	case !c.Committed():
		return "is missing, as on all of the topic"
	case c.Assigns:
		return "is missing, and the group never joins"
	}
	return "is missing"
}
