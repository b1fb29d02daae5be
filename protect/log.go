package protect

import (
	"log/slog"

	"kafka-retention-exporter/verdict/wording"
)

// eventLog logs three kinds of event, each at the step where it first appears: a problem, a group or topic that the
// policy names but does not protect, and a change that a dry run would make. It remembers only the events of the
// previous step, so an event that ends and returns is logged again.
type eventLog struct {
	logged map[Problem]bool // The previous step had these events. A Problem serves as the key for every kind of event.
	last   *Status          // The previous step returned this status.
}

// update logs the events of a step that the previous step did not have. toCommit has the groups whose expired offsets
// are due to be committed again.
func (l *eventLog) update(logger *slog.Logger, s *Status, decisions []Decision, toCommit []*reader) {
	current := map[Problem]bool{}
	// isNew notes an event of this step, and reports whether that event has yet to be logged.
	isNew := func(event Problem) bool {
		seen := l.logged[event] || current[event]
		current[event] = true
		return !seen
	}
	for _, p := range s.Problems {
		if isNew(Problem{Topic: p.Topic, Reason: p.Reason, Message: p.Message}) {
			logger.Warn("protect needs attention", "topic", p.Topic, "reason", p.Reason, "detail", p.Message)
		}
	}
	for _, c := range s.Coverage {
		if !c.Covered && isNew(Problem{Group: c.Subject(), Message: c.Detail.String()}) {
			logger.Warn("protect does not cover all that its policy names", "subject", c.Subject(), "detail", c.Detail.String())
		}
	}
	if s.DryRun && s.StateErr != "" && isNew(Problem{Message: s.StateErr}) {
		logger.Warn("protect cannot read its state topic", "err", s.StateErr)
	}
	for i := range decisions {
		d := &decisions[i]
		wouldChange := s.DryRun && d.Intent != nil
		if wouldChange && isNew(Problem{Topic: d.Status.Topic, Message: string(d.Intent.Reason)}) {
			logger.Info("Dry run: protect would change a topic", changeAttributes(d)...)
		}
	}
	for _, r := range toCommit {
		if s.DryRun && isNew(Problem{Topic: r.topic, Group: r.group, Reason: OffsetsExpired}) {
			logger.Info("Dry run: protect would commit the expired offsets again", "topic", r.topic, "group", r.group)
		}
	}
	l.logged = current
	l.last = s
}

// stop logs a warning for each topic that is still extended when this instance stops.
func (l *eventLog) stop(logger *slog.Logger) {
	if l.last == nil {
		return
	}
	for _, t := range l.last.Topics {
		if t.Extended {
			logger.Warn("The retention stays raised until an instance of protect or protect release restores it", "topic", t.Topic)
		}
	}
}

// logChange logs a raise or a restore that the brokers have accepted.
func logChange(logger *slog.Logger, d *Decision) {
	switch intent := d.Intent; {
	case intent.Reason == AtRisk:
		logger.Info("Raised the retention", append(changeAttributes(d), "until", wording.Timestamp(intent.End))...)
	case intent.Unsafe != "":
		logger.Warn("Restored the retention", append(changeAttributes(d), "although", intent.Unsafe)...)
	default:
		logger.Info("Restored the retention", changeAttributes(d)...)
	}
}

// changeAttributes returns the log attributes of a decision's change, with the old and new value of each changed limit.
func changeAttributes(d *Decision) []any {
	attributes := []any{"topic", d.Status.Topic, "reason", d.Intent.Reason, "detail", d.Why}
	for _, l := range d.Intent.Limits {
		if _, changes := d.Changes[l.Key]; changes {
			change := slog.Group(string(l.Key), "from", l.Previous.Value, "to", l.Next.Value, "inherited", l.Next.Inherited())
			attributes = append(attributes, change)
		}
	}
	return attributes
}
