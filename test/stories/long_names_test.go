package stories

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/wording"
	"kafka-retention-exporter/model"
)

// longName is the length of the names with which a page must still have its commands, and usualName that with which
// a message must have all its advice.
const longName, usualName = 40, 30

// checkFitsWithLongNames requires that a page keeps its commands on a cluster with a login, whose group and topics have
// long names. That cannot hold for a reset that repeats the topic for many offsets, or has both a file and a shift.
func checkFitsWithLongNames(a *verdict.Alert) error {
	offsets := len(a.Decision.Plan.Reset.Offsets)
	cannotFit := offsets > 4 || offsets > 1 && len(a.Decision.Plan.Reset.Shifted) > 0
	if a.Severity != alertconfig.Critical || cannotFit {
		return nil
	}
	d := withNamesOf(longName, *a.Decision)
	message := wording.Message(d, wording.NeedsLogin)
	for _, step := range wording.Of(d).Steps() {
		if !strings.Contains(message, wording.NeedsLogin.AddTo(step.Command)) {
			return fmt.Errorf("with long names and a login, this page has no commands: %s", message)
		}
	}
	return nil
}

// checkKeepsItsAdvice requires that a message with one command for the offsets keeps all its advice on a cluster with a login
// and names of usual length. The answers go before the cause and the loss do, so it then has those too.
func checkKeepsItsAdvice(a *verdict.Alert) error {
	d := withNamesOf(usualName, *wording.Brief(a.Decision))
	if len(wording.ResetSteps(d.Plan.Reset)) > 1 {
		return nil
	}
	if message := wording.Message(d, wording.NeedsLogin); !strings.Contains(message, wording.Of(d).Advice) {
		return fmt.Errorf("with names of %d characters and a login, this message lacks some advice: %s", usualName, message)
	}
	return nil
}

// withNamesOf returns a decision whose commands have names of at least some length.
func withNamesOf(length int, d verdict.Decision) *verdict.Decision {
	long := func(name string) string { return name + strings.Repeat("-", max(0, length-len(name))) }
	plan, reset := &d.Plan, d.Plan.Reset
	plan.Group = long(plan.Group)
	plan.Reset = verdict.Reset{Group: long(reset.Group), IsRewind: reset.IsRewind, Offsets: map[model.PartitionKey]model.Offset{}}
	for partition, offset := range reset.Offsets {
		partition.Topic = long(partition.Topic)
		plan.Reset.Offsets[partition] = offset
	}
	for _, shifted := range reset.Shifted {
		shifted.Topic = long(shifted.Topic)
		plan.Reset.Shifted = append(plan.Reset.Shifted, shifted)
	}
	if plan.Raise != nil {
		plan.Raise = new(*plan.Raise)
		plan.Raise.Change.Topic = long(plan.Raise.Change.Topic)
	}
	return &d
}
