package wording

import (
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

func TestMessageFollowsTheKindsOfStepInThePlan(t *testing.T) {
	const start, wait, command, rewind = "start its consumers.", "not start or restart it", "exporter recover '", "--rewind"
	rewinds := plan.StepKinds{Commits: true, Rewinds: true}
	for name, c := range map[string]struct {
		risk           verdict.Risk
		kinds          plan.StepKinds
		hasMembers     bool
		want, unwanted []string
	}{
		"only its own raise":        {risk: verdict.Retention, want: []string{start}, unwanted: []string{command, wait}},
		"a raise for another topic": {verdict.Retention, plan.StepKinds{OtherRaises: true}, false, []string{command, start}, []string{wait}},
		"an offset to move":         {verdict.Retention, movesAnOffset, false, []string{command, wait}, []string{start, stopIfStuck}},
		"a running group":           {verdict.Losing, movesAnOffset, true, []string{command, wait, stopIfStuck}, nil},
		"a skip on another topic":   {verdict.Retention, rewinds, false, []string{command, start}, []string{wait, rewind}},
		"a skip":                    {verdict.Skipped, rewinds, true, []string{"Otherwise, do " + wait, rewind}, []string{start}},
		"a skip that is too old":    {verdict.Skipped, plan.StepKinds{}, true, []string{"see the runbook"}, []string{wait, command}},
		"a skip and an offset to move": {
			verdict.Skipped, plan.StepKinds{Commits: true, Rewinds: true, Moves: true, Waits: true}, true, []string{doNotStart + " If it has read", rewind}, nil,
		},
	} {
		d := lossAfterLowering()
		d.Risk, d.Plan.InGroup, d.Evidence.HasMembers, d.Threat.Jump = c.risk, c.kinds, c.hasMembers, &verdict.Jump{}
		message := Message(d, shell.NoLogin)
		for _, phrase := range c.want {
			if !strings.Contains(message, phrase) {
				t.Errorf("%s: want %q in %s", name, phrase, message)
			}
		}
		for _, phrase := range c.unwanted {
			if strings.Contains(message, phrase) {
				t.Errorf("%s: want no %q in %s", name, phrase, message)
			}
		}
	}
}

// TestLongNamesCostNoStep tries each cause with all the steps and cautions that can stand beside it.
func TestLongNamesCostNoStep(t *testing.T) {
	for _, cause := range Causes() {
		for _, risk := range []verdict.Risk{verdict.Retention, verdict.OffsetsExpire, verdict.Losing, verdict.Skipped} {
			for _, moves := range []bool{false, true} {
				d := lossAfterLowering()
				d.Cause, d.Risk, d.Threat.Jump, d.Evidence.HasMembers = cause, risk, &verdict.Jump{}, true
				d.Plan.InGroup = plan.StepKinds{Commits: true, Rewinds: true, Moves: moves, Waits: moves, OnlyBelowLogStart: moves, OnSidecars: true}
				d.Plan.Retirement, d.Plan.HeldTopic = verdict.NotRetired, longTopic
				steps := Of(d).Steps.Listed()
				wantInMessage(t, d, steps[0].Command.For(shell.NeedsLogin)) // The note of the raise has a shorter form.
				for _, step := range steps[1:] {
					wantInMessage(t, d, step.Before.Text, step.Command.For(shell.NeedsLogin))
				}
			}
		}
	}
}

// These sentences of a message are essential.
const (
	doNotStart = "Do not start or restart it until recover or its status page says so."
	followPlan = "Follow the plan on its status page, or run this and do what it says."
	backfill   = "Backfill the deleted offsets, which its status page lists."
)
