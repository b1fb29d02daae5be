package statuspage

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// card explains the verdicts of one group that differ only in topic, deadline, command and the size of a raise.
type card struct {
	line                  // of the most urgent
	Left, Caption  string // the time until Deadline, and the words that continue it
	Finished       bool   // the card is about a loss, and no further one is forecast
	Group, URL     string
	Topics         []link
	More           int // topics that are left out
	Deadline       displayTime
	Text           explanation // with a line of Command for each topic that needs its own
	Alerts         []link      // to their runbooks
	OtherSentences []string    // what the other alerts add

	commands []string // the lines of Text.Command
	raises   []string // the words for each topic's raise, with its name

	// The steps of all topics are one for all raises, and then each distinct sequence of the other steps.
	raiseCommands []string
	raiseStep     wording.Steps
	otherSteps    []wording.Steps
}

const outputTopicsNote = "If the job writes records with the timestamps of its input, as Kafka Streams does, raise its output " +
	"topics too before it starts. Otherwise Kafka may delete its output at the next retention check."

type link struct{ Text, URL string }

// cards returns the cards for topic rows of one group, in the order of actionFirst and then of lossFirst. A card covers
// at most maxTopics.
func (s scene) cards(topics []*row, maxTopics int) (out []card) {
	type likeness struct {
		severity verdict.Severity
		risk     verdict.Risk
		loss     verdict.Loss
		owner    string
		text     wording.Text
	}
	index := map[likeness]int{}
	order := func(a, b *row) int { return cmp.Or(actionFirst(a, b), lossFirst(a, b)) }
	for _, r := range slices.SortedFunc(slices.Values(topics), order) {
		if r.Decision == nil {
			continue
		}
		text := s.textOf(r.Decision)
		key := likeness{r.Severity, r.Risk, r.loss, r.Owner, wording.Text{Why: text.Why, What: text.What, Advice: withRaise(text.Advice, text, "")}}
		if _, seen := index[key]; !seen {
			index[key] = len(out)
			out = append(out, s.newCard(r, text))
		}
		c := &out[index[key]]
		if len(c.Topics) < maxTopics {
			c.add(r.Verdict, text, s)
		} else {
			c.More++
		}
	}
	return out
}

// textOf returns the text of a decision for the page that is being served.
func (s scene) textOf(d *verdict.Decision) wording.Text {
	if s.isList {
		d = wording.Brief(d)
	}
	return wording.Of(d).OnStatusPage()
}

func (s scene) newCard(r *row, t wording.Text) card {
	text := wording.Text{Why: t.Why, What: t.What, Advice: t.Advice}
	c := card{line: s.line(r), Finished: r.lossIsFinished(), Group: nameText(r.Group), URL: groupURL(r.Group), Text: explanation{Text: text}}
	if at := r.Deadline.Or(model.Forever); at != model.Forever {
		c.Deadline, c.Caption = formatTime(at), wording.Caption(r.Verdict, s.now)
		c.Left = wording.TimeUntil(r.Risk, r.Deadline, s.now)
	}
	return c
}

func (c *card) add(v *verdict.Verdict, text wording.Text, s scene) {
	c.Topics = append(c.Topics, link{topicName(v.Topic), listURL(filter{Group: v.Group, Topic: v.Topic})})
	if text.RaiseWords != "" {
		c.raises = append(c.raises, text.RaiseWords+" on "+topicName(v.Topic))
	}
	if command := text.Command; command != "" && !slices.Contains(c.commands, command) {
		c.commands = append(c.commands, command)
		c.Text.Command = strings.Join(c.commands, "\n")
		c.Text.Change.join(s.verdictChange("card", v, text))
		c.addSteps(text)
	}
	if hasRaise := text.RaiseWords != "" || s.extensions[v.Topic] != nil; hasRaise && !s.isList {
		c.OtherSentences = appendNew(c.OtherSentences, outputTopicsNote)
	}
	if text.Advice != c.Text.Advice {
		c.Text.Advice = withRaise(text.Advice, text, human.List(c.raises, topTopics))
	}
	if note := s.estimateNote(v); note != "" {
		c.OtherSentences = appendNew(c.OtherSentences, note)
	}
	for _, a := range v.Alerts {
		c.Alerts = appendNew(c.Alerts, link{string(a.Name), "runbooks/KafkaRetention" + string(a.Name)})
		what := wording.Of(a.Decision).What
		if a.Name != verdict.HalfUsed && !strings.Contains(text.What, what) { // every table has the used ratio
			c.OtherSentences = appendNew(c.OtherSentences, what)
		}
		if why := wording.WhyNoPage(a.Decision.Paging); !strings.Contains(text.What, why) {
			c.OtherSentences = appendNew(c.OtherSentences, why)
		}
	}
}

// estimateNote gives the estimate beside a deadline by age. On a sidecar, it says if another one reads the segments on which
// a verdict's deadline depends.
func (s scene) estimateNote(v *verdict.Verdict) string {
	if v.Decision.Threat.ByAge && !s.isList {
		return s.unconfirmedEstimate(v)
	}
	local, isSidecar := s.Snapshot.Local.Get()
	if !isSidecar || v.Decision.Threat.Deletion == nil {
		return ""
	}
	for i := v.From; i < v.To; i++ {
		if f := s.Pair(i); f.Lag.Or(1) > 0 && f.Inputs.Leader.Or(local.ID) != local.ID {
			return "This time is an estimate, because this sidecar does not have every leader's disk. If an alert has an earlier deadline, go by that."
		}
	}
	return ""
}

// addSteps adds the steps of one more topic. A rewind covers all topics of the group, so it is listed once.
func (c *card) addSteps(t wording.Text) {
	steps := explainedSteps(t)
	if len(steps) == 0 {
		return
	}
	if t.RaiseWords != "" {
		c.raiseCommands = append(c.raiseCommands, steps[0].Command)
		c.raiseStep = wording.Steps{{Command: strings.Join(c.raiseCommands, "\n"), Note: steps[0].Note}}
		if len(c.raises) > 1 {
			c.raiseStep[0].Note = withRaise(steps[0].Note, t, human.List(c.raises, topTopics))
		}
		steps = steps[1:]
	}
	listed := slices.ContainsFunc(c.otherSteps, func(other wording.Steps) bool { return slices.Equal(other, steps) })
	if !listed {
		c.otherSteps = append(c.otherSteps, steps)
	}
	c.Text.Explained = slices.Concat(c.raiseStep, slices.Concat(c.otherSteps...))
}

// withRaise returns some sentences of a text with other words for its raise, if it has one.
func withRaise(sentences string, t wording.Text, raise string) string {
	if t.RaiseWords == "" {
		return sentences
	}
	return strings.Replace(sentences, t.RaiseWords, raise, 1)
}

func appendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// unconfirmedEstimate says when the forecast expects the deletion for which a verdict has a deadline by age.
func (s scene) unconfirmedEstimate(v *verdict.Verdict) string {
	first := model.Forever
	for i := v.From; i < v.To; i++ {
		f := s.Pair(i)
		first = min(first, cmp.Or(f.ExpiredDeadline, f.Loss, f.Stopped).Or(model.Forever))
	}
	if first == model.Forever || first <= s.now {
		return ""
	}
	return "The deletion on " + topicName(v.Topic) + " is estimated to come in " + ageText(first.Sub(s.now)) +
		". Do not count on that, because the exporter cannot see where the segment ends."
}
