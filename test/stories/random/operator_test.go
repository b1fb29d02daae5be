package random

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/plan"
)

// operator does what a notification, the status page or recover says about the group billing, and nothing else. It heeds only
// the conditions that the text states, and can tell from the consumers' logs whether they hold.
type operator struct {
	story *player.Story
	phone phone
	// awayUntil is the time before which it does not look at the phone, and delay is how long it then takes to begin.
	awayUntil, delay model.Millis
	// stepTime draws the time that it needs before a step takes effect.
	stepTime func() model.Millis
	// curedSpeed is how many records the consumer reads each second once its fault is mended.
	curedSpeed float64
	// rewinds is the share of the way to the offsets of a rewind by which it moves the group. With 0, it leaves that step out.
	rewinds float64
	// readsRunbook is set if it follows the runbook's steps for a job with a checkpoint when a text says so.
	readsRunbook bool
	// prefersPage is set if it opens the notification's link in place of running recover.
	prefersPage bool
	// onlyStarts is set if it buys no time while a notification says that a start is still safe.
	onlyStarts bool
	// These are called before each step, before each command of a plan, and before it starts or mends the consumers.
	onStep, onPlan, onStart func()

	// obeyed is the last notification that it has read.
	obeyed *notification
	steps  int
	busy   bool
	// isHeld is set while the last word was not to start the consumers.
	isHeld                 bool
	hasStarted, hasRewound bool
	// wait lets time pass, and folder has the files of its commands. Both are valid while it is busy.
	wait   func(model.Millis)
	folder string
}

// patience is how often the operator loads the page or runs recover before giving up.
const patience = 8

var (
	asksToMend    = regexp.MustCompile(`(?i)start (its|the) (consumer|Spark)|start consumers|find out why|speed up|check that its consumers|run it sooner|let each run`)
	asksToStop    = regexp.MustCompile(`(?i)\bstop (its|the) (consumers|group)`)
	warnsOfHigher = regexp.MustCompile(`already higher`)
	prohibits     = regexp.MustCompile(`Do not (start or )?restart it until`)
	sendsOn       = regexp.MustCompile(`has the cause and the steps|so see its status page|follow its status page before you start`)
	// occasionOfRecover captures the clause that says when or why to run the command.
	occasionOfRecover = regexp.MustCompile(`\. ((?:[^.]|\.\S)*), run this and do what it says`)
)

// watch takes in a poll, and begins to work if there is a new notification. Only a page makes it look at the phone.
func (o *operator) watch() {
	hasNews := o.phone.hasPaged && o.phone.last() != o.obeyed
	if !hasNews || o.busy || o.story.Elapsed() < o.awayUntil {
		return
	}
	o.work(func() {
		o.wait(o.delay + sim.Second) // Its steps then coincide with no poll.
		o.obeyed = o.phone.last()
		o.follow(o.obeyed)
	})
}

// work begins a task of the operator.
func (o *operator) work(task func()) {
	o.busy = true
	o.story.Begin(func(wait func(model.Millis)) {
		folder, err := os.MkdirTemp("", "operator")
		o.story.Out.Fail(err)
		defer os.RemoveAll(folder)
		o.wait, o.folder = wait, folder
		task()
		o.busy = false
	})
}

func (o *operator) billing() []*sim.Consumer { return o.story.ConsumersOf("billing") }

func (o *operator) hasSkipped() bool {
	return slices.ContainsFunc(o.billing(), func(c *sim.Consumer) bool { return len(c.Skipped) > 0 })
}

// isStuck reports whether a consumer has yet to move past records that Kafka has deleted.
func (o *operator) isStuck() bool {
	return slices.ContainsFunc(o.billing(), (*sim.Consumer).IsOutOfRange)
}

// autoOffsetReset returns what the consumers' config says.
func (o *operator) autoOffsetReset() string {
	if c := o.billing()[0]; c.Latest || c.Fails || c.ByDuration > 0 {
		return plan.Latest
	}
	return plan.Earliest
}

// logStep notes a step that takes effect now.
func (o *operator) logStep(text string) {
	o.onStep()
	o.steps++
	o.story.Out.Addf("the operator: %.300s", judges.Shorten.Replace(text))
	o.story.Out.Judge.ForgetForecasts()
}

// follow does what a notification says. Where that offers a raise beside a start in time, the operator may take either.
func (o *operator) follow(n *notification) {
	o.story.Out.Addf("the operator reads the notification of %s about %s: %s", judges.Clock(n.at), n.topic, judges.Shorten.Replace(n.text))
	prose, arguments, hasCommand := strings.Cut(n.text, judges.RecoverCommand)
	command, occasion := judges.RecoverCommand+arguments, ""
	if hasCommand {
		occasion = occasionOfRecover.FindStringSubmatch(prose)[1]
	}
	if strings.Contains(prose, "Leave out --rewind if") && (!o.hasSkipped() || o.rewinds == 0) {
		command = strings.Replace(command, " --rewind", "", 1)
	} else if strings.Contains(command, " --rewind") && !o.rewindApplies(occasion) {
		return
	}
	o.hasStarted, o.isHeld = false, prohibits.MatchString(prose)
	mayOnlyStart := strings.HasPrefix(occasion, "After the deadline, or") && o.onlyStarts
	switch {
	case hasCommand && !mayOnlyStart:
		o.followPlan(command)
	case sendsOn.MatchString(prose):
		o.followPage()
	case asksToMend.MatchString(prose):
		o.wait(o.stepTime())
		switch isLate := strings.Contains(prose, "After the deadline") && o.story.Now >= n.deadline; {
		case isLate && hasCommand:
			o.followPlan(command)
		case isLate:
			o.followPage()
		case !o.isHeld:
			o.start()
		}
	}
}

// rewindApplies reports whether the operator takes a rewind with that condition.
func (o *operator) rewindApplies(condition string) bool {
	switch {
	case o.rewinds == 0:
		return false
	case strings.Contains(condition, "auto.offset.reset is earliest"):
		return o.autoOffsetReset() != plan.Earliest
	}
	return o.hasSkipped() // The consumers' logs show that.
}

// start starts, repairs or speeds up the consumers.
func (o *operator) start() {
	o.logStep("starts or mends the consumers")
	o.onStart()
	o.hasStarted, o.isHeld = true, false
	for _, c := range o.billing() {
		clear(c.Paused)
		o.story.Batches[c]++
		o.story.Read(c, o.curedSpeed)
	}
}

func (o *operator) stop() {
	for _, c := range o.billing() {
		o.story.Batches[c]++
		o.story.Stop(c)
	}
}

// followPlan runs the command of a message, or opens the status page in its place.
func (o *operator) followPlan(command string) {
	if o.prefersPage {
		o.followPage()
		return
	}
	calls, err := player.Paste(command, o.folder)
	if err != nil {
		o.story.Out.Fail(err)
		return
	}
	options, err := player.RecoverOptions(calls[0][2:])
	o.story.Out.Fail(err)
	o.wait(o.stepTime()) // It reads the dry run first.
	o.runRecover(options)
}

// runRecover runs recover --execute until that has nothing more to ask, and then starts the consumers if it says so.
func (o *operator) runRecover(options recovery.Options) {
	o.isHeld = true
	stops := false
	for range patience {
		o.wait(o.stepTime())
		if stops {
			o.stop()
		}
		o.logStep(fmt.Sprintf("recover %+v", options))
		o.onPlan()
		result := o.story.Recover(options, o.wait)
		o.hasRewound = o.hasRewound || options.Rewind
		if result.Answer.Plan.NeverJoined && len(result.Offsets) > 0 {
			o.followRunbook(options.Rewind)
		}

		asked, before := "", options
		for _, step := range result.Remaining {
			asked += step.Text + " "
		}
		stops = asksToStop.MatchString(asked)
		options.Rewind = options.Rewind || strings.Contains(asked, "--rewind") && o.hasSkipped() && o.rewinds > 0
		options.IgnoreDisk = options.IgnoreDisk || strings.Contains(asked, "--ignore-disk")
		if strings.Contains(asked, "--auto-offset-reset") {
			options.AutoOffsetReset = o.autoOffsetReset()
		}
		if options != before || stops || strings.Contains(asked, "Run this command again") || result.Start.Answer != plan.StartSafe {
			continue
		}
		if now := o.story.Now; o.startBy(max(now, result.Start.Until.Or(now))) {
			return
		}
	}
	o.story.Out.Fail(fmt.Errorf("after %d runs, recover has not said to start billing", patience))
}

// runRollback runs rollback --execute for billing, as the last lines of recover say.
func (o *operator) runRollback() rollback.Result {
	o.logStep("rollback billing")
	return o.story.Rollback(rollback.Scope{Group: "billing"}, o.wait)
}

// startBy starts the consumers, unless a deadline passes during that step. An operator who has little time left hurries.
func (o *operator) startBy(deadline model.Instant) bool {
	o.wait(min(o.stepTime(), max(0, deadline.Sub(o.story.Now)/2/sim.Second*sim.Second)))
	if o.story.Now > deadline {
		return false
	}
	o.start()
	return true
}

// followRunbook prepares the start of a job with a checkpoint.
func (o *operator) followRunbook(isRewind bool) {
	for _, c := range o.billing() {
		if !c.Checkpoints || !o.readsRunbook {
			continue
		}
		c.Latest, c.Fails = false, false
		if isRewind {
			o.story.DropCheckpoint(c)
		}
	}
}

// run pastes the commands of a step, with --execute if its note says so. It returns the refusal of a tool.
func (o *operator) run(note, commands string) (refusal error) {
	s := o.story
	if strings.Contains(note, "Use --execute in place of --dry-run") {
		commands = strings.ReplaceAll(commands, "--dry-run", "--execute")
	}
	o.logStep(commands)
	calls, err := player.Paste(commands, o.folder)
	s.Out.Fail(err)
	for _, c := range calls {
		switch {
		case c.Has("--add-config"):
			if !s.LowersLimit(c) || !warnsOfHigher.MatchString(note) {
				s.AlterConfigs(c)
			}
		case c.Has("--to-current"): // This only lists the offsets.
		case c.Has("--reset-offsets"):
			if err := s.ResetOffsets(c); err != nil {
				s.Out.Addf("the tool refuses: %v", err)
				refusal = err
			}
		default:
			s.Out.Fail(fmt.Errorf("the operator does not understand %q", c))
		}
	}
	return refusal
}
