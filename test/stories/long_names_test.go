package stories

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// longName is the length of the names with which a page must still have its commands, and usualName that with which
// a message must have all its advice.
const longName, usualName = 40, 30

// checkFitsWithLongNames requires that a page keeps its commands on a cluster with a login, whose group and topics have
// long names. That cannot hold for a reset that repeats the topic for many offsets, or has both a file and a shift.
func checkFitsWithLongNames(a *verdict.Alert) error {
	d := withNamesOf(longName, *a.Decision)
	message, reset := wording.Message(d, wording.NeedsLogin), &d.Plan.Reset
	if reset.OnlyRenews {
		reset.Shifted = nil // This step may be left out.
	}
	offsets := len(reset.Offsets)
	cannotFit := offsets > 4 || offsets > 1 && len(reset.Shifted) > 0
	if a.Severity != alertconfig.Critical || cannotFit {
		return nil
	}
	for _, step := range wording.Of(d).Steps() {
		// A long message writes the file of offsets with a shorter command.
		command, _, _ := strings.Cut(wording.NeedsLogin.AddTo(step.Command), `'%s\n'`)
		if !strings.Contains(message, command) {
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
	plan.Reset = verdict.Reset{
		Group: long(reset.Group), IsRewind: reset.IsRewind, OnlyRenews: reset.OnlyRenews,
		Offsets: map[model.PartitionKey]model.Offset{}, PassesOlder: map[model.PartitionKey]bool{},
	}
	for partition, offset := range reset.Offsets {
		renamed := model.PartitionKey{Topic: long(partition.Topic), Partition: partition.Partition}
		plan.Reset.Offsets[renamed], plan.Reset.PassesOlder[renamed] = offset, reset.PassesOlder[partition]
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
