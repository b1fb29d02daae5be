package protect

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/human"
)

// Outcome is the result of releasing one topic.
type Outcome struct {
	Topic    string
	Restored bool
	// Unsafe is set if the restore may lose records, whether it was forced or refused.
	Unsafe bool
	// Message is whole sentences.
	Message string
}

// Release restores a topic or, if topic is empty, all extended ones. Unless forced, it leaves those that may lose
// records. It returns an Outcome for each that was extended. The error is about the state topic.
func (c *Controller) Release(ctx context.Context, p rollback.Poll, topic string, force bool) ([]Outcome, error) {
	s := c.begin(ctx, p, &ReleaseRequest{topic, force}, false)
	if c.journal.readErr != nil {
		return nil, c.journal.readErr
	}
	before := s.decisions
	if !c.Policy.DryRun && slices.ContainsFunc(before, func(d Decision) bool { return d.Intent != nil }) {
		s.act(ctx)
		err := c.journal.writeErr
		c.Stop(ctx)
		if err != nil {
			return nil, err
		}
	}
	var out []Outcome
	for i := range before {
		if d := &before[i]; d.Status.Extended && cmp.Or(topic, d.Status.Topic) == d.Status.Topic {
			out = append(out, s.outcome(d))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.journal.state.Invalid)) {
		if cmp.Or(topic, name) == name {
			out = append(out, Outcome{Topic: name, Message: "Its record cannot be used: " + c.journal.state.Invalid[name].Error() + "."})
		}
	}
	return out, nil
}

// outcome takes a topic's decision from before the release.
func (s *step) outcome(d *Decision) Outcome {
	o := Outcome{Topic: d.Status.Topic, Unsafe: !d.Safety.Safe()}
	o.Restored = !slices.ContainsFunc(s.decisions, func(after Decision) bool { return after.Status.Topic == o.Topic && after.Status.Extended })
	switch failure := s.failures[o.Topic]; {
	case o.Restored && o.Unsafe:
		o.Message = "The original retention is restored, although " + d.Safety.Why() + "."
	case o.Restored:
		o.Message = "The original retention is restored."
	case failure != nil:
		o.Message = "The config change failed: " + human.Escape(failure.Error()) + "."
	case d.Intent == nil && o.Unsafe && !s.in.Release.Force:
		o.Message = "It is not restored, because " + d.Safety.Why() + ". Add --force to restore it anyway."
	case d.Intent == nil:
		o.Message = d.Status.NoteWith(d.Problems)
	case s.Policy.DryRun:
		o.Message = "Dry run: it would " + describeChange(d) + ". Set dry_run: false in the policy."
	default:
		o.Message = "The replicas do not show the original retention yet. Run the command again."
	}
	return o
}
