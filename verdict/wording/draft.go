package wording

import (
	"slices"

	"kafka-retention-exporter/verdict"
)

// importance is the order in which the sentences of a message that is too long are left out, from the first to go.
type importance int

const (
	background importance = iota // The sentence adds to what the headline says will happen.
	figure                       // It gives a time, a rate or an observation behind the cause.
	cost                         // It says how much a raise keeps, and how much disk space that takes.
	answer                       // It says whether a page follows.
	cause                        // It gives the cause.
	loss                         // It says what is lost, or what to do instead of the steps.
	caution                      // It says that a consumer may ignore the new offsets.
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
	// links are the places that the advice refers to.
	links []Link
	// prohibition follows the headline of a message about a whole group, which is too long to have it with the advice.
	prohibition sentence
	// raise is the step that raises the retention, or is empty.
	raise Step
	// commands are the further steps with a command, and afterwards those without one. instead stands after them all.
	commands   Steps
	afterwards []Note
	instead    sentence
	refer      *references
}

// draftOf returns the draft for a decision, without the sentence on whether a page follows.
func draftOf(d *verdict.Decision, refer *references) draft {
	if d.Several != nil {
		return draftOfSeveral(d, refer)
	}
	if saved := d.Saved; saved != nil {
		return draft{
			why: []sentence{{cause, saved.Why}}, what: []sentence{{background, saved.What}}, advice: []sentence{{essential, saved.Advice}},
			commands: restoredSteps(saved),
		}
	}
	m := draft{why: why(d), what: what(d), refer: refer}
	if d.AtMost {
		m.why = slices.Insert(m.why, 0, sentence{essential, atMostText(d)})
	}
	if part := partText(d.Part); part != "" {
		m.what = append(m.what, sentence{essential, part})
	}
	m.advise(d)
	return m
}

// addAdvice adds a note to the advice.
func (m *draft) addAdvice(i importance, note Note) {
	m.advice = append(m.advice, sentence{i, note.Text})
	m.addLink(note.Link)
}

func (m *draft) addLink(link Link) {
	if link != NoLink && !slices.Contains(m.links, link) {
		m.links = append(m.links, link)
	}
}

// steps returns all steps, with the notes that have at least some importance.
func (m *draft) steps(least importance) Steps {
	var steps Steps
	if raise := m.raise; !raise.Command.IsEmpty() {
		if least > cost && raise.Before.Text != "" {
			raise.Before.Text = "Raise retention if it is lower."
		}
		steps = Steps{raise}
	}
	steps = append(steps, m.commands...)
	if len(steps) == 0 {
		return nil
	}
	last := &steps[len(steps)-1]
	last.Afterwards = slices.Concat(last.Afterwards, m.afterwards)
	if instead := m.instead.from(least); instead != "" {
		if len(last.Afterwards) == 0 {
			last.Afterwards = []Note{{}}
		}
		final := &last.Afterwards[len(last.Afterwards)-1]
		final.Text = sentences(final.Text, instead)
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
