package protect

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
)

// finish keeps the decisions' memory and returns their status.
func (s *step) finish(readOnly bool) *Status {
	j := &s.journal
	taken := j.taken(s.Instance, s.now())
	out := &Status{DryRun: s.Policy.DryRun, StateKnown: j.known, Changes: s.changes, extensions: map[string]verdict.Extension{}}
	if err := j.readErr; err != nil || j.writeErr != nil && !taken {
		out.StateErr = human.Escape(cmp.Or(err, j.writeErr).Error())
		s.in.Unattended = true
		s.decide()
	}
	s.memory, s.saved = map[string]Memory{}, s.in.saved
	if !j.known { // the predictor has yet to learn what the state topic has
		s.saved = nil
	}
	for i := range s.decisions {
		d := &s.decisions[i]
		s.memory[d.Status.Topic] = d.Memory
		out.addDecision(d)
		if readOnly && !taken && d.Status.Extended {
			out.Problems = append(out.Problems, Problem{
				Topic: d.Status.Topic, Reason: NoController, Critical: true,
				Message: "Its retention is raised, and no instance of protect is active. Start one with dry_run: false, or run protect release.",
			})
		}
	}
	out.addUnraised(&s.in)
	out.Problems = append(out.Problems, s.refusals...)
	coverage := newCoverage(s)
	out.Coverage = coverage.lines()
	if state, rules := j.state, s.Policy; !out.DryRun {
		out.protected, out.saved = func(group, topic string) bool { return state.protects(rules, group, topic) }, s.saved
	}
	if !out.DryRun && out.StateErr == "" {
		out.covers = coverage.covers()
	}
	if j.foreignAt != 0 && s.in.Now.Sub(j.foreignAt) < keptFor && out.StateErr == "" && !out.DryRun {
		out.Problems = append(out.Problems, Problem{
			Reason: StateTopic,
			Message: "The state topic has records of another cluster, which are not used. If MirrorMaker 2 copies it, add it to topics.exclude. " +
				"This ends a day after the last such record.",
		})
	}
	if out.StateErr != "" && !out.DryRun {
		out.Problems = append(out.Problems, Problem{
			Reason: StateTopic, Critical: !j.known || s.hasWork(),
			Message: "protect changes nothing while it cannot use its state topic: " + out.StateErr,
		})
	}
	slices.SortFunc(out.Topics, func(a, b TopicStatus) int { return strings.Compare(a.Topic, b.Topic) })
	return out
}

func (s *Status) addDecision(d *Decision) {
	status := d.Status
	if d.Extension.Original != nil {
		s.extensions[status.Topic] = d.Extension
	}
	if s.DryRun { // it raises no alert
		status.Note = status.NoteWith(d.Problems)
	} else {
		s.Problems = append(s.Problems, d.Problems...)
	}
	if s.DryRun && d.Intent != nil {
		status.Note = strings.TrimSpace("Dry run: it would " + describeChange(d) + ", because " + d.Why + ". " + status.Note)
	}
	if status.Extended || status.Note != "" || len(d.Problems) > 0 {
		s.Topics = append(s.Topics, status)
	}
}

// addUnraised counts the named topics, and adds those that will not be raised when a group needs it.
func (s *Status) addUnraised(in *Input) {
	notes := map[string]string{}
	for topic := range in.Snapshot.Topics {
		if !in.Policy.Names(topic) {
			continue
		}
		s.Named++
		if settingsOf(in.Snapshot, topic).Policy != 0 {
			notes[topic] = Obstacle(in.Snapshot, in.Policy, topic)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(in.State.Invalid)) {
		message := "It is left alone, because its record in the state topic cannot be used: " + in.State.Invalid[topic].Error() + "."
		s.Problems = append(s.Problems, Problem{Topic: topic, Reason: StateTopic, Critical: true, Message: message})
		s.Topics = append(s.Topics, TopicStatus{Topic: topic})
	}
	for _, t := range s.Topics {
		delete(notes, t.Topic)
	}
	for topic, note := range notes {
		if note != "" {
			s.Topics = append(s.Topics, TopicStatus{Topic: topic, Note: note})
		}
	}
}

// describeChange continues "it would".
func describeChange(d *Decision) string {
	var parts []string
	for _, key := range topicconfig.Keys() {
		switch next, changes := d.Changes[key]; {
		case changes && next.Inherited():
			parts = append(parts, "delete the override of "+string(key))
		case changes:
			parts = append(parts, "set "+string(key)+" to "+key.Format(next.Value))
		}
	}
	return strings.Join(parts, " and ")
}
