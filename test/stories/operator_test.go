package stories

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// operator does what the last notification about the group billing says, and nothing else. It heeds only the conditions
// that the text states, and can tell from the consumer's logs whether they hold.
type operator struct {
	story *story
	phone phone
	// awayUntil is the time before which it takes no step.
	awayUntil model.Millis
	// delay is how long it takes to begin, and to go on after a raise.
	delay model.Millis
	// curedSpeed is how many records the consumer reads each second once its fault is mended.
	curedSpeed float64
	// rewinds is the share of the way to the offsets in the message by which it rewinds the group. With 0, it leaves that step out.
	rewinds float64
	// readsRunbook is set if it follows the runbook's steps for a job with a checkpoint when a message says so.
	readsRunbook bool

	// obeyed is the notification from which todo has the remaining steps. done has the commands that it has run.
	obeyed *notification
	todo   []wording.Step
	done   []string
	busy   bool
	// onStep is called before each step.
	onStep func(command string)
}

// mend is the step that starts, repairs or speeds up the consumer.
const mend = "mend the consumer"

var (
	asksToMend     = regexp.MustCompile(`(?i)start its consumer|find out why|speed up|check that its consumers|run it sooner|let each run`)
	noteAndCommand = regexp.MustCompile(`(?m)^(.*)\s((?:kafka-[\w-]+\.sh --|printf ).*)$`)
	addedConfig    = regexp.MustCompile(`(retention\.\w+)=(-?\d+)`)
	resetTarget    = regexp.MustCompile(`--topic orders(?::([\d,]+))? --reset-offsets --(to-earliest|shift-by 0|to-offset (\d+))`)
	resetRow       = regexp.MustCompile(`(?:orders,| )(\d+),(\d+)`)
	unlessRead     = regexp.MustCompile(`Unless it has read ((any of )?these partitions|there) since`)
	unlessEarliest = regexp.MustCompile(`(is|uses) earliest`)
	ifShiftFails   = regexp.MustCompile(`If (that|it) fails, (use the steps on|see) its status page|If that fails, reload`)
)

// watch takes in a poll, and begins to work if there is a new notification. Only a page makes it look at the phone.
func (o *operator) watch(result *engine.Result) {
	o.phone.watch(o.story, result)
	hasNews := o.phone.hasPaged && o.phone.last != o.obeyed
	if hasNews && !o.busy && o.story.Elapsed() >= o.awayUntil {
		o.busy = true
		o.story.After(o.delay, o.work)
	}
}

// work takes the next step of the last notification.
func (o *operator) work() {
	if o.phone.last != o.obeyed {
		o.obeyed = o.phone.last
		o.todo = o.stepsOf(o.obeyed.text)
	}
	if len(o.todo) == 0 {
		o.busy = false
		return
	}
	step := o.todo[0]
	o.todo = o.todo[1:]
	if o.applies(step) {
		o.onStep(step.Command)
		o.take(step)
	}
	pause := sim.Minute
	if addedConfig.MatchString(step.Command) {
		pause = o.delay
	}
	o.story.After(pause, o.work)
}

// stepsOf returns the steps of a message. Writing the offsets to a file and reading that are one step.
func (o *operator) stepsOf(message string) (steps []wording.Step) {
	if strings.Contains(message, "If it has read its backlog") && len(o.billing().Skipped) == 0 {
		return nil
	}
	for _, match := range noteAndCommand.FindAllStringSubmatch(message, -1) {
		note, command := match[1], match[2]
		switch {
		case strings.HasSuffix(command, ">>reset.csv"):
			if !o.isRuledOutByPolicy(note) {
				steps[len(steps)-1].Command += " && " + command
			}
		case strings.Contains(command, "--from-file"):
			steps[len(steps)-1].Note = note
		default:
			steps = append(steps, wording.Step{Command: command, Note: note})
		}
	}
	if asksToMend.MatchString(message) {
		steps = append(steps, wording.Step{Command: mend})
	}
	return steps
}

func (o *operator) billing() *sim.Consumer { return o.story.Consumer("billing", "orders") }

// applies reports whether a step is still to be taken.
func (o *operator) applies(step wording.Step) bool {
	if slices.Contains(o.done, step.Command) && !strings.Contains(step.Command, "--shift-by") {
		return false
	}
	if isRewind(step) && o.rewinds == 0 || o.isAlreadyHigher(step) || o.isRuledOutByPolicy(step.Note) {
		return false
	}
	if !unlessRead.MatchString(step.Note) {
		return true
	}
	for partition := range o.offsetsIn(step.Command) {
		if o.billing().RecordsRead(partition) > o.obeyed.recordsRead[partition] {
			return false
		}
	}
	return true
}

func isRewind(step wording.Step) bool { return strings.Contains(step.Note, "rewind it") }

// isRuledOutByPolicy reports whether a note says to skip its step with the auto.offset.reset that billing has.
func (o *operator) isRuledOutByPolicy(note string) bool {
	c := o.billing()
	return unlessEarliest.MatchString(note) && !c.Latest && !c.Fails && c.ByDuration == 0
}

// isAlreadyHigher reports whether a step would lower a limit, and its message warns of that.
func (o *operator) isAlreadyHigher(step wording.Step) bool {
	lowers := func(entry []string) bool {
		return float64(o.billing().Topic.Config().Overrides[topicconfig.Key(entry[1])]) > number(entry[2])
	}
	warns := strings.Contains(step.Note, "already higher") || strings.Contains(step.Note, "if it is lower")
	return warns && slices.ContainsFunc(addedConfig.FindAllStringSubmatch(step.Command, -1), lowers)
}

// take carries out one step, as Kafka's tools would.
func (o *operator) take(step wording.Step) {
	s, c := o.story, o.billing()
	s.out.addf("the operator: %s", shorten.Replace(step.Command))
	s.out.check.forgetForecasts()
	o.done = append(o.done, step.Command)
	switch offsets := o.offsetsIn(step.Command); {
	case step.Command == mend:
		s.batches[c]++
		s.Read(c, o.curedSpeed)
	case strings.Contains(step.Command, "--add-config"):
		for _, entry := range addedConfig.FindAllStringSubmatch(step.Command, -1) {
			value, _ := strconv.ParseInt(entry[2], 10, 64)
			s.Set(c.Topic, topicconfig.Key(entry[1]), sim.Override(value))
		}
	case len(offsets) > 0:
		o.reset(step, offsets)
	case !strings.Contains(step.Command, "-offsets"): // Saving the offsets changes nothing.
		s.out.fail(fmt.Errorf("the operator does not understand %q", step.Command))
	}
}

// reset moves the group to some offsets. The tool refuses to shift an offset that does not exist.
func (o *operator) reset(step wording.Step, offsets map[int]model.Offset) {
	s, c := o.story, o.billing()
	for partition := range offsets {
		if strings.Contains(step.Command, "--shift-by") && !c.HasOffset(partition) {
			s.out.addf("the step fails")
			if ifShiftFails.MatchString(step.Note) {
				o.phone.last = o.phone.present
			}
			return
		}
	}
	wasRunning := c.Running
	for partition, p := range c.Topic.Partitions {
		to, listed := offsets[partition]
		if !listed {
			continue
		}
		to = max(to, p.Log.Start())
		if isRewind(step) {
			to += model.Offset((1 - o.rewinds) * float64(max(0, c.CommittedOffset(partition)-to)))
		}
		s.Reset(c, partition, to)
	}
	if c.Checkpoints && o.readsRunbook && strings.Contains(o.obeyed.text, wording.CheckpointNote) {
		c.Latest, c.Fails = false, false
		if isRewind(step) {
			s.DropCheckpoint(c)
		}
	}
	if wasRunning {
		s.After(s.Poll, func() { s.Read(c, c.Speed) })
	}
}

// offsetsIn returns, by partition, the offsets to which a command resets the group. The log start is 0.
func (o *operator) offsetsIn(command string) map[int]model.Offset {
	offsets := map[int]model.Offset{}
	for _, row := range resetRow.FindAllStringSubmatch(command, -1) {
		offsets[int(number(row[1]))] = model.Offset(number(row[2]))
	}
	target := resetTarget.FindStringSubmatch(command)
	if target == nil {
		return offsets
	}
	for partition := range o.billing().Topic.Partitions {
		isNamed := target[1] == "" || slices.Contains(strings.Split(target[1], ","), strconv.Itoa(partition))
		switch {
		case isNamed && target[2] == "shift-by 0":
			offsets[partition] = o.billing().CommittedOffset(partition)
		case isNamed:
			offsets[partition] = model.Offset(number(target[3]))
		}
	}
	return offsets
}
