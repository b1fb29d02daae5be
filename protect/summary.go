package protect

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// finish ends a step: it stores what the next step must remember, and returns the status.
func (s *step) finish() *Status {
	otherIsActive := s.otherIsActive()
	out := &Status{
		DryRun:     s.Policy.DryRun,
		StateTopic: s.Policy.StateTopic,
		StateKnown: s.journal.everRead,
		Changes:    s.changeCounts,
		extensions: map[string]plan.Extension{},
		restored:   map[string]bool{},
	}
	// A failed write does not matter while another instance does the writing.
	cannotWrite := s.journal.writeErr != nil && !otherIsActive
	if s.journal.readErr != nil || cannotWrite {
		out.StateErr = human.Escape(cmp.Or(s.journal.readErr, s.journal.writeErr).Error())
		s.in.Unattended = true
		s.decide() // Decide again with Unattended set, so that the status promises no raise that cannot be made.
	}
	s.remember()

	noActiveInstance := s.access == readOnly && !otherIsActive
	for i := range s.decisions {
		d := &s.decisions[i]
		out.addDecision(d)
		if noActiveInstance && d.Status.Extended {
			out.Problems = append(out.Problems, Problem{
				Topic: d.Status.Topic, Reason: NoController, Critical: true,
				Message: "Its retention is raised, and no instance of protect is active. Start one with dry_run: false, or run protect release.",
			})
		}
	}
	out.addUnraisableTopics(&s.in)
	slices.SortFunc(out.Topics, func(a, b TopicStatus) int { return strings.Compare(a.Topic, b.Topic) })
	for _, p := range slices.Concat(s.missingACLWarnings(), s.recommitFailures) {
		out.addProblem(p)
	}
	coverage := newCoverage(s)
	out.Coverage = coverage.lines()
	if out.DryRun {
		return out // The rest feeds the alerts, which a dry run must not affect.
	}

	state, rules := s.journal.state, s.Policy // The closure below uses copies, so that later steps cannot alter it.
	out.policy = rules
	out.protected = func(group, topic string) bool { return state.protects(rules, group, topic) }
	out.saved = s.predictorOffsets
	if out.StateErr == "" {
		out.covers = coverage.covers()
	}
	s.addStateTopicProblem(out)
	return out
}

// remember keeps two things for the next step: what each decision has observed of its topic, and the saved offsets that
// the predictor is given at the next poll.
func (s *step) remember() {
	s.observations = map[string]Observations{}
	for i := range s.decisions {
		d := &s.decisions[i]
		s.observations[d.Status.Topic] = d.Observations
	}
	s.predictorOffsets = s.in.saved
	if !s.journal.everRead {
		s.predictorOffsets = nil // The state topic is still unread. nil makes a later step pass its offsets on.
	}
}

// addStateTopicProblem adds a problem to the status if the state topic cannot be used, or has recent entries that were
// mirrored from another Kafka cluster. An unusable state topic is critical if it has never been read, or if a Record
// must be written or a topic's retention is raised (hasWork).
func (s *step) addStateTopicProblem(out *Status) {
	if out.StateErr != "" {
		out.Problems = append(out.Problems, Problem{
			Reason: StateTopic, Critical: !s.journal.everRead || s.hasWork(),
			Message: "protect changes nothing while it cannot use its state topic: " + out.StateErr,
		})
		return
	}
	if otherClusterWroteAt := s.journal.otherClusterWroteAt; otherClusterWroteAt != 0 && s.in.Now.Sub(otherClusterWroteAt) < recordKeptFor {
		out.Problems = append(out.Problems, Problem{
			Reason: StateTopic,
			Message: "The state topic has records of another cluster, which are not used. If MirrorMaker 2 copies it, add it to topics.exclude. " +
				"This ends a day after the last such record.",
		})
	}
}

// addProblem adds a problem. Of two with the same topic, group and reason it keeps the first, unless only the second is
// critical.
func (s *Status) addProblem(p Problem) {
	i := slices.IndexFunc(s.Problems, func(other Problem) bool {
		return other.Topic == p.Topic && other.Group == p.Group && other.Reason == p.Reason
	})
	switch {
	case i < 0:
		s.Problems = append(s.Problems, p)
	case p.Critical && !s.Problems[i].Critical:
		s.Problems[i] = p
	}
}

// addDecision adds a topic's problems to the status, and its forecasts under the original retention if there are any.
// It lists the topic in s.Topics if its retention is raised, or it has a note or a problem.
func (s *Status) addDecision(d *Decision) {
	status := d.Status
	if d.Extension.Original != nil {
		s.extensions[status.Topic] = d.Extension
	}
	if d.Record != nil && d.Record.Reason != AtRisk {
		s.restored[status.Topic] = true
	}
	if s.DryRun { // A dry run raises no alert for a decision's problems, so they go into the note.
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

// addUnraisableTopics adds to s.Topics the topics whose retention would not be raised when a group needs it. A topic
// with an invalid entry in the state topic gets a problem, and any other gets a note unless it is listed already. It
// also counts in s.Named all watched topics that the policy matches.
func (s *Status) addUnraisableTopics(in *Input) {
	notes := map[string]string{}
	for topic := range in.Snapshot.Topics {
		if !in.Policy.MatchesTopic(topic) {
			continue
		}
		s.Named++
		if settingsKnown(settingsOf(in.Snapshot, topic)) {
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

// describeChange words a decision's config changes so that they can follow "it would", as in "set retention.ms to 3d".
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
