package protect

import (
	"log/slog"

	"kafka-retention-exporter/internal/engine/verdict"
)

// eventLog logs each problem, and each change of a dry run, when it begins.
type eventLog struct {
	logged map[Problem]bool
	last   *Status
}

func (l *eventLog) update(logger *slog.Logger, s *Status, decisions []Decision) {
	current := map[Problem]bool{}
	isNew := func(p Problem) bool {
		fresh := !l.logged[p] && !current[p]
		current[p] = true
		return fresh
	}
	for _, p := range s.Problems {
		if isNew(Problem{Topic: p.Topic, Reason: p.Reason, Message: p.Message}) {
			logger.Warn("protect needs attention", "topic", p.Topic, "reason", p.Reason, "detail", p.Message)
		}
	}
	for _, c := range s.Coverage {
		if !c.Covered && isNew(Problem{Group: c.Subject(), Message: c.Detail}) {
			logger.Warn("protect does not cover all that its policy names", "subject", c.Subject(), "detail", c.Detail)
		}
	}
	if s.DryRun && s.StateErr != "" && isNew(Problem{Message: s.StateErr}) {
		logger.Warn("protect cannot read its state topic", "err", s.StateErr)
	}
	for i := range decisions {
		if d := &decisions[i]; s.DryRun && d.Intent != nil && isNew(Problem{Topic: d.Status.Topic, Message: string(d.Intent.Reason)}) {
			logger.Info("Dry run: protect would change a topic", changeAttributes(d)...)
		}
	}
	l.logged, l.last = current, s
}

// stop warns of the extensions that outlast this instance.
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

func logChange(logger *slog.Logger, d *Decision) {
	switch intent := d.Intent; {
	case intent.Reason == AtRisk:
		logger.Info("Raised the retention", append(changeAttributes(d), "until", verdict.Timestamp(intent.End))...)
	case intent.Unsafe != "":
		logger.Warn("Restored the retention", append(changeAttributes(d), "although", intent.Unsafe)...)
	default:
		logger.Info("Restored the retention", changeAttributes(d)...)
	}
}

func changeAttributes(d *Decision) []any {
	attributes := []any{"topic", d.Status.Topic, "reason", d.Intent.Reason, "detail", d.Why}
	for _, l := range d.Intent.Limits {
		if _, changes := d.Changes[l.Key]; changes {
			attributes = append(attributes, slog.Group(string(l.Key), "from", l.Previous.Value, "to", l.Next.Value, "inherited", l.Next.Inherited()))
		}
	}
	return attributes
}
