package wording

import (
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
	isShort := least > cost
	var steps Steps
	if raise := m.raise; raise.Command != "" {
		if isShort && raise.Note != "" {
			raise.Note = "Raise retention if it is lower."
		}
		steps = Steps{raise}
	}
	reset, start := m.reset, m.start
	if least == essential && reset.OnlyRenews {
		reset.Shifted = nil
	}
	if m.coversAllSidecars {
		steps = append(steps, wholeShiftSteps(reset, m.ifStuck)...)
	} else if resets := resetSteps(reset, m.ifStuck, isShort); len(resets) > 0 {
		resets[0].Note = sentences(m.ifLate.from(least), resets[0].Note)
		steps = append(steps, resets...)
		start = sentences(partialResetText(reset), start)
	}
	steps = append(steps, m.further...).followedBy(sentences(start, m.cure.from(least)), m.backfill.from(least))
	for i := range steps {
		step := &steps[i]
		if isLast := i == len(steps)-1; isLast {
			step.Next = sentences(step.Next, m.instead.from(least))
		}
		if least == essential && strings.HasPrefix(step.Next, waitToStart) {
			step.Next = waitToStart + "it."
		}
		if isShort {
			step.Note, step.Next = inShort.Replace(step.Note), inShort.Replace(step.Next)
		}
		if least == essential {
			step.Note = inShortest.Replace(step.Note)
		}
	}
	return steps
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
