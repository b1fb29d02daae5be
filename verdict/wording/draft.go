package wording

import (
	"slices"
	"strings"

	"kafka-retention-exporter/verdict"
)

// importance is the order in which the sentences of a message that is too long are left out, from the first to go.
type importance int

const (
	background importance = iota // The sentence adds to what the headline says will happen.
	figure                       // It gives a time, a rate or an observation behind the cause.
	cost                         // It says how much a raise keeps, and how much disk space that takes.
	answer                       // It says whether a page follows, or how to end an alert that is not needed.
	cause                        // It gives the cause, or how to remove it.
	loss                         // It says what is lost, or may be lost despite the commands.
	caution                      // It is the backfill, or a caution that the commands may be outdated or ignored.
	essential                    // It makes the commands safe, and stays for as long as they do.
)

// isShort reports whether a message that keeps only the sentences from this importance on also has shorter notes.
func (i importance) isShort() bool { return i > cost }

// sentence is a part of a message that makes sense without the less important ones. Its text may be empty.
type sentence struct {
	importance
	text string
}

// draft has the sentences and the commands for a decision, before any are left out.
type draft struct {
	why, what, advice []sentence
	// raise is the step that raises the retention, or is empty.
	raise Step
	// reset is the group's reset, which is empty if the message has none. ifStuck is the condition of its shift, or "".
	reset   verdict.Reset
	ifStuck string
	// ifLate stands before the reset.
	ifLate sentence
	// coversAllSidecars is set if the shift is to be that of all sidecars.
	coversAllSidecars bool
	further           Steps
	// start and cure are the step after a reset, and backfill is the last. instead stands after them all.
	start                   string
	cure, backfill, instead sentence
}

// draftOf returns the draft for a decision, without the sentence on whether a page follows.
func draftOf(d *verdict.Decision) draft {
	if saved := d.Saved; saved != nil {
		return draft{
			why: []sentence{{cause, saved.Why}}, what: []sentence{{background, saved.What}}, advice: []sentence{{essential, saved.Advice}},
			further: StepsOf(saved.Command, saved.Notes),
		}
	}
	m := draft{why: why(d), what: what(d)}
	if part := partText(d.Part); part != "" {
		m.what = append(m.what, sentence{essential, part})
	}
	m.advise(d)
	return m
}

// steps returns the commands, with the notes that have at least some importance.
func (m *draft) steps(least importance) Steps {
	resets, start := m.resets(least)
	steps := slices.Concat(m.raises(least), resets, m.further)
	steps = steps.followedBy(sentences(start, m.cure.from(least)), m.backfill.from(least))
	if len(steps) > 0 {
		last := &steps[len(steps)-1]
		last.Next = sentences(last.Next, m.instead.from(least))
	}
	for i := range steps {
		steps[i] = steps[i].shortened(least)
	}
	return steps
}

// raises returns the step that raises the retention, if there is one.
func (m *draft) raises(least importance) Steps {
	raise := m.raise
	if raise.Command == "" {
		return nil
	}
	if least.isShort() && raise.Note != "" {
		raise.Note = "Raise retention if it is lower."
	}
	return Steps{raise}
}

// resets returns the steps that reset the group, and the sentences on starting it afterwards.
func (m *draft) resets(least importance) (steps Steps, start string) {
	reset := m.reset
	if least == essential && reset.OnlyRenews {
		reset.Shifted = nil
	}
	if m.coversAllSidecars {
		return wholeShiftSteps(reset, m.ifStuck), m.start
	}
	steps = resetSteps(reset, m.ifStuck, least.isShort())
	if len(steps) == 0 {
		return nil, m.start
	}
	steps[0].Note = sentences(m.ifLate.from(least), steps[0].Note)
	return steps, sentences(partialResetText(reset), m.start)
}

// shortened returns the step in the words of a message whose sentences have at least some importance.
func (s Step) shortened(least importance) Step {
	if least == essential && strings.HasPrefix(s.Next, waitToStart) {
		s.Next = waitToStart + "it."
	}
	if least.isShort() {
		s.Note, s.Next = inShort.Replace(s.Note), inShort.Replace(s.Next)
	}
	if least == essential {
		s.Note = inShortest.Replace(s.Note)
	}
	return s
}

// from returns the text of a sentence that has at least some importance, and otherwise "".
func (s sentence) from(least importance) string {
	if s.importance < least {
		return ""
	}
	return s.text
}

// join returns the sentences that have at least some importance.
func join(all []sentence, least importance) string {
	texts := make([]string, 0, 16) // The constant capacity keeps the slice on the stack.
	for _, s := range all {
		texts = append(texts, s.from(least))
	}
	return sentences(texts...)
}
