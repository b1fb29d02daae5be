package judges

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// longName is the length of the names with which a message must still have all its advice.
const longName = 40

// CheckFitsWithLongNames requires that a message keeps its advice and each step and command on a cluster with a login, whose
// group, topic and exporter have long names.
func CheckFitsWithLongNames(a *verdict.Alert) error {
	d := withLongNames(*a.Decision)
	message, whole := wording.Message(d, shell.NeedsLogin), wording.Of(d)
	wanted := strings.Split(whole.Advice, ". ") // "Do not start" may stand apart, after the headline.
	for _, step := range whole.Steps.Listed() {
		if isRaise := strings.Contains(step.Command.For(shell.NeedsLogin), "--add-config"); !isRaise { // A raise has a shorter note too.
			wanted = append(wanted, step.Before.Text)
		}
		wanted = append(wanted, step.Command.For(shell.NeedsLogin))
	}
	for _, part := range wanted {
		if !strings.Contains(message, part) {
			return fmt.Errorf("with long names and a login, %q is missing from: %s", part, message)
		}
	}
	return nil
}

func withLongNames(d verdict.Decision) *verdict.Decision {
	long := func(name string) string { return name + strings.Repeat("-", max(0, longName-len(name))) }
	d.Address = long("https://retention.example.com/")
	plan := &d.Plan
	plan.Group = long(plan.Group)
	if plan.HeldTopic != "" {
		plan.HeldTopic = long(plan.HeldTopic)
	}
	if plan.Standing != nil {
		plan.Standing = new(*plan.Standing)
		plan.Standing.Group, plan.Standing.Topic = long(plan.Standing.Group), long(plan.Standing.Topic)
	}
	if plan.Raise != nil {
		plan.Raise = new(*plan.Raise)
		plan.Raise.Change.Topic = long(plan.Raise.Change.Topic)
	}
	return &d
}
