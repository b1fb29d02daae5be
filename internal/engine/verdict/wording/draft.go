package wording

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict"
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
	// raise is the step that raises the retention, or is empty. If it has a Note, shortRaiseNote is that without the cost.
	raise          Step
	shortRaiseNote string
	further        Steps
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
	raise, further := m.raise, m.further
	if last := len(further) - 1; least > cause && last >= 0 && strings.HasPrefix(further[last].Next, startGroup) {
		further = slices.Clone(further)
		further[last].Next = startGroup // The rest says how to remove the cause.
	}
	if raise.Command == "" {
		return further
	}
	if least > cost {
		raise.Note = m.shortRaiseNote
	}
	return slices.Concat(Steps{raise}, further)
}

// join returns the sentences that have at least some importance.
func join(all []sentence, least importance) string {
	texts := make([]string, 0, 16) // The constant capacity keeps the slice on the stack.
	for _, s := range all {
		if s.importance >= least {
			texts = append(texts, s.text)
		}
	}
	return sentences(texts...)
}
