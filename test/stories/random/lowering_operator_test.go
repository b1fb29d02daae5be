package random

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

const (
	// remedyWait lets a group catch up, and a notice settle.
	remedyWait = 30 * sim.Minute
	// maxRefusals is how many refusals the operator follows in one story.
	maxRefusals = 6
)

var errNoRaise = errors.New("the exporter knows of no raise")

// loweringRun is a story whose operator asks until an all-clear comes, does what each refusal names, and obeys the all-clear.
type loweringRun struct {
	*loweringScript
	story *player.Story
	// twin has the same cluster without an exporter, and its limit is never lowered.
	twin script
	// noteLowering tells the judge that records may go sooner from now on.
	noteLowering func()
	extension    extension

	// flags has the acceptances that the operator has added to the command.
	flags      []string
	namesTopic bool
	// followed has the remedies that the operator has applied. refusals also counts those that only asked for time.
	followed []offer
	refusals int
}

func newLoweringRun(seed uint64, askers ...asker) *loweringRun {
	r := &loweringRun{loweringScript: newLoweringScript(seed, askers), story: player.New()}
	r.story.Exporter.AlertsUnchecked, r.story.Out.OmitsMessages = r.asker != beforeStart, true
	isAboutExporter := func(c timedCommand) bool { return strings.HasPrefix(c.text, "exporter") }
	r.twin = script{cluster: r.cluster, commands: slices.DeleteFunc(slices.Clone(r.commands), isAboutExporter)}
	if r.asker == byProtect {
		r.story.Configured = r.noteChangeByProtect
	}
	return r
}

// playPast plays the script, and leaves its end out of the story's text, because the story goes on.
func (r *loweringRun) playPast() error {
	_, err := r.story.Play(r.text())
	lines := &r.story.Out.Lines
	*lines = slices.DeleteFunc(*lines, func(line string) bool { return line == judges.Clock(r.end)+" end" })
	return err
}

// run runs a command now.
func (r *loweringRun) run(command string) {
	r.story.Out.Fail(r.story.RunLine(judges.Clock(r.story.Elapsed())+" "+command, nil))
}

// inCluster runs a command now, and at the same time in the twin.
func (r *loweringRun) inCluster(format string, args ...any) {
	r.twin.add(r.story.Elapsed(), format, args...)
	r.run(fmt.Sprintf(format, args...))
}

func (r *loweringRun) wait(d model.Millis) { r.story.Until(r.story.Elapsed() + d) }

// askUntilClear ends when the limit is lowered. It fails if a refusal names nothing that clears it.
func (r *loweringRun) askUntilClear() error {
	for {
		refusal, err := r.ask()
		if err != nil || refusal == "" {
			return err
		}
		if r.refusals++; r.refusals > maxRefusals {
			return fmt.Errorf("after %v and %d refusals, %s still refuses: %s", r.followed, maxRefusals, r.asker, refusal)
		}
		if err := r.follow(refusal); err != nil {
			return fmt.Errorf("%w: %s", err, refusal)
		}
	}
}

// follow does one of the things that a refusal names, and waits for its effect.
func (r *loweringRun) follow(refusal string) error {
	offers := r.sensibleOffersIn(refusal)
	for _, o := range offers {
		if slices.Contains(r.followed, o) {
			return fmt.Errorf("%s names %q again after the operator has done that", r.asker, o)
		}
	}
	switch {
	case len(offers) > 0:
		chosen := offers[r.random.IntN(len(offers))]
		r.followed = append(r.followed, chosen)
		chosen.remedy.do(r, chosen.group)
		r.wait(remedyWait)
	case asksForTime.MatchString(refusal):
		r.wait(remedyWait * model.Millis(r.refusals))
	default:
		return fmt.Errorf("the refusal of %s names nothing that clears it", r.asker)
	}
	return nil
}

// sensibleOffersIn leaves out the offers for another team's group, the start of a group that the operator has retired, and the
// first of two steps once that is done.
func (r *loweringRun) sensibleOffersIn(refusal string) []offer {
	offers := offersIn(refusal, append([]string{stuckGroup}, r.groups...))
	if r.asker == byProtect {
		offers = r.offersInNote(refusal)
	}
	return slices.DeleteFunc(offers, func(o offer) bool {
		startsRetiredGroup := o.remedy.name == "start" && r.unneeded[o.group]
		isStillRequired := slices.Contains(r.overrides[o.group], isRequiredSetting) && strings.Contains(refusal, "also needs required: false")
		hasDoneFirstHalf := o.remedy.name == "delete" && isStillRequired && slices.Contains(r.followed, o)
		return o.group == stuckGroup || startsRetiredGroup || hasDoneFirstHalf
	})
}

// ask lowers the limit after an all-clear. Otherwise it returns the text of the refusal.
func (r *loweringRun) ask() (refusal string, err error) {
	switch r.asker {
	case byRollback:
		return r.executeRollback()
	case byProtect:
		return r.awaitRestore()
	case byFile:
		return r.askAboutPullRequest()
	case byNotice:
		refusal, err = r.readNotice()
	case byWhatIf:
		refusal, err = r.askWhatIf()
	}
	if err == nil && refusal == "" {
		r.noteLowering()
		r.run("topic orders " + r.lower())
	}
	return refusal, err
}

func (r *loweringRun) askWhatIf() (refusal string, _ error) {
	arguments := append([]string{r.lower()}, r.flags...)
	return r.refusalIn(r.story.WhatIf("orders", arguments...), "whatif orders "+strings.Join(arguments, " "))
}

// refusalIn adds a command of whatif and its answer to the story. It returns the lines that refuse, or "" for an all-clear.
func (r *loweringRun) refusalIn(answer answers.WhatIf, command string) (refusal string, _ error) {
	r.story.Out.Lines = append(r.story.Out.Lines, judges.Clock(r.story.Elapsed())+" "+command)
	r.story.Out.Addf("whatif exits with %d", answer.Exit)
	if answer.Exit == answers.ExitSafe {
		return "", nil
	}
	var text strings.Builder
	err := answer.Summary(&text, r.story.Now)
	for line := range strings.Lines(text.String()) {
		if isAside := strings.HasPrefix(line, "Safe: ") || strings.HasPrefix(line, "note: "); !isAside {
			refusal += line
		}
	}
	refusal = strings.Join(strings.Fields(refusal), " ")
	r.story.Out.Addf("whatif: %s", refusal)
	return refusal, err
}

func (r *loweringRun) readNotice() (refusal string, _ error) {
	raises := r.story.Exporter.Engine.Last().Raises
	i := slices.IndexFunc(raises, func(raise raised.Raise) bool { return raise.Topic == "orders" })
	if i < 0 {
		return "", errNoRaise
	}
	r.story.Out.Addf("the notice: %s", raises[i].Message)
	if raises[i].Safe {
		return "", nil
	}
	return raises[i].Message, nil
}

func (r *loweringRun) executeRollback() (refusal string, _ error) {
	scope := r.oneOf("billing", "--all")
	if r.namesTopic {
		scope = "--topic=orders"
	}
	r.run(strings.Join(append([]string{"rollback", scope}, r.flags...), " "))
	r.story.FinishTasks()
	result := r.story.Rollbacks[len(r.story.Rollbacks)-1]
	switch {
	case len(result.Errors) > 0:
		return "", errors.Join(result.Errors...)
	case len(result.Topics) == 0:
		return "", errNoRaise
	case result.Topics[0].Status == execute.Done:
		r.noteLowering()
		return "", nil
	}
	return fmt.Sprintf("%s. %s", result.Topics[0].Status, result.Topics[0].Detail()), nil
}
