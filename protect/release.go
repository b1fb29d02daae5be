package protect

import (
	"context"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/internal/human"
)

// Outcome is the result of the command "protect release", which restores the original retention, for one topic.
type Outcome struct {
	Topic    string
	Restored bool
	// Unsafe is set if going back to the original retention may lose records, whether or not that was done.
	Unsafe bool
	// Message tells the operator the result in whole sentences.
	Message string
}

// Release restores the original retention of a topic, or of all extended topics if topic is empty. Without force, it
// skips a topic that may lose records. It returns an Outcome for each requested topic that had a raised retention, or
// whose entry in the state topic is invalid. An error means that the state topic could not be read or written.
func (c *Controller) Release(ctx context.Context, p lowering.Poll, topic string, force bool) ([]Outcome, error) {
	request := &ReleaseRequest{Topic: topic, Force: force}
	s := c.begin(ctx, p, request, readWrite)
	if c.journal.readErr != nil {
		return nil, c.journal.readErr
	}
	before := s.decisions
	if !c.Policy.DryRun && slices.ContainsFunc(before, func(d Decision) bool { return d.Intent != nil }) {
		s.act(ctx)
		err := c.journal.writeErr // The error is read first, because Stop writes again and overwrites writeErr.
		c.Stop(ctx)
		if err != nil {
			return nil, err
		}
	}
	var out []Outcome
	for i := range before {
		if d := &before[i]; d.Status.Extended && request.includes(d.Status.Topic) {
			out = append(out, s.outcome(d))
		}
	}
	invalid := c.journal.state.Invalid
	for _, name := range slices.Sorted(maps.Keys(invalid)) {
		if request.includes(name) {
			out = append(out, Outcome{Topic: name, Message: "Its record cannot be used: " + invalid[name].Error() + "."})
		}
	}
	return out, nil
}

// includes reports whether the request asks to restore a topic, by its name or by asking for all topics.
func (r *ReleaseRequest) includes(topic string) bool { return r.Topic == "" || r.Topic == topic }

// outcome says what the command "protect release" has done to one topic. before is the decision on that topic as it was
// before the command wrote anything.
func (s *step) outcome(before *Decision) Outcome {
	risk := before.Record.Risk
	o := Outcome{Topic: before.Status.Topic, Unsafe: risk.Why != ""}
	after := s.decisionOn(o.Topic)
	o.Restored = after == nil || !after.Status.Extended
	switch failure := s.configFailures[o.Topic]; {
	case o.Restored && o.Unsafe:
		o.Message = "The original retention is restored, although " + risk.Why + "."
	case o.Restored:
		o.Message = "The original retention is restored."
	case failure != nil:
		o.Message = "The config change failed: " + human.Escape(failure.Error()) + "."
	case before.Intent == nil && o.Unsafe && !s.in.Release.Force:
		o.Message = strings.TrimSpace("It is not restored, because "+risk.Why+". "+risk.Cure) + " Add --force to restore it anyway."
	case before.Intent == nil:
		o.Message = before.Status.NoteWith(before.Problems)
	case s.Policy.DryRun:
		o.Message = "Dry run: it would " + describeChange(before) + ". Set dry_run: false in the policy."
	default:
		o.Message = "The replicas do not show the original retention yet. Run the command again."
	}
	return o
}
