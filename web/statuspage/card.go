package statuspage

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// card explains the verdicts of one group that differ only in topic, deadline and steps.
type card struct {
	line                  // of the most urgent
	Left, Caption  string // the time until Deadline, and the words that continue it
	Finished       bool   // the card is about a loss, and no further one is forecast
	Group, URL     string
	Topics         []link
	More           int // topics that are left out
	Deadline       displayTime
	AtMost         bool        // records may be lost before Deadline
	Text           explanation // of the most urgent
	Alerts         []link      // to their runbooks
	OtherSentences []string    // what the other alerts add
}

// maxEstimates is for how many of its topics a card gives an estimate beside the deadline.
const maxEstimates = 3

type link struct{ Text, URL string }

// cards returns the cards for topic rows of one group, in the order of actionFirst and then of lossFirst. A card covers
// at most maxTopics.
func (s scene) cards(topics []*row, maxTopics int) (out []card) {
	type likeness struct {
		severity  verdict.Severity
		risk      verdict.Risk
		loss      verdict.Loss
		owner     string
		why, what string
	}
	index := map[likeness]int{}
	order := func(a, b *row) int { return cmp.Or(actionFirst(a, b), lossFirst(a, b)) }
	for _, r := range slices.SortedFunc(slices.Values(topics), order) {
		if r.Decision == nil {
			continue
		}
		text := wording.Of(r.Decision)
		key := likeness{r.Severity, r.Risk, r.loss, r.Owner, text.Why, text.What}
		if _, seen := index[key]; !seen {
			index[key] = len(out)
			out = append(out, s.newCard(r))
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

func (s scene) newCard(r *row) card {
	c := card{line: s.line(r), Finished: r.lossIsFinished(), Group: nameText(r.Group), URL: s.groupURL(r.Group), Text: s.explain("card", r.Verdict)}
	if s.hasPlan {
		advice := wording.BesidesPlan(r.Decision)
		c.Text = explanation{Why: c.Text.Why, What: c.Text.What, Advice: advice.Text, Links: []wording.Link{advice.Link}}
	}
	if at := r.Deadline.Or(model.Forever); at != model.Forever {
		c.Deadline, c.Caption = formatTime(at), wording.Caption(r.Verdict, s.now)
		c.AtMost = r.AtMost
		c.Left = wording.TimeUntil(r.Risk, r.Deadline, r.AtMost, s.now)
	}
	return c
}

func (c *card) add(v *verdict.Verdict, text wording.Text, s scene) {
	c.Topics = append(c.Topics, link{topicName(v.Topic), s.readerURL(v.Group, v.Topic)})
	if hasRaise := text.RaiseWords != "" || s.extensions[v.Topic] != nil; hasRaise && !s.isList && !s.hasPlan {
		c.OtherSentences = appendNew(c.OtherSentences, outputTopicsNote)
	}
	if note := s.estimateNote(v); note != "" && len(c.Topics) <= maxEstimates {
		c.OtherSentences = appendNew(c.OtherSentences, note)
	}
	for _, a := range v.Alerts {
		c.Alerts = appendNew(c.Alerts, link{string(a.Name), "runbooks/KafkaRetention" + string(a.Name)})
		saysMore := a.Decision != v.Decision && wording.ToSave(a.Decision).What != wording.ToSave(v.Decision).What
		if saysMore && a.Name != verdict.HalfUsed { // every table has the used ratio
			c.OtherSentences = appendNew(c.OtherSentences, wording.Of(a.Decision).What)
		}
		isInText := a.Decision.Paging == verdict.NoPageForVisitor && v.Decision.Paging == verdict.NoPageForVisitor
		if why := wording.WhyNoPage(a.Decision.Paging); why != "" && !isInText {
			c.OtherSentences = appendNew(c.OtherSentences, why)
		}
	}
}

// estimateNote gives the estimate beside a deadline by age. On a sidecar, it says if another one reads the segments on which
// a verdict's deadline depends. During an extension, the estimate is by other limits than the deadline, and is left out.
func (s scene) estimateNote(v *verdict.Verdict) string {
	threat := &v.Decision.Threat
	if threat.ProtectedUntil.IsKnown() && threat.Deletion != nil && !threat.BelowLogStart {
		return "The end of its protection assumes that protect keeps running, and makes the raises that are still possible."
	}
	if threat.ByAge && !threat.Extended && !s.isList {
		return s.unconfirmedEstimate(v)
	}
	local, isSidecar := s.Snapshot.Local.Get()
	if !isSidecar || threat.Deletion == nil {
		return ""
	}
	for i := v.From; i < v.To; i++ {
		if f := s.Pair(i); f.Lag().Or(1) > 0 && f.Log.Leader.Or(local.ID) != local.ID {
			return "This time is an estimate, because this sidecar does not have every leader's disk. If an alert has an earlier deadline, go by that."
		}
	}
	return ""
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
		first = min(first, cmp.Or(f.AtItsRate.At, f.IfStopped.At).Or(model.Forever))
	}
	if first == model.Forever || first <= s.now {
		return ""
	}
	return "The deletion on " + topicName(v.Topic) + " is estimated to come in " + ageText(first.Sub(s.now)) +
		". Do not count on that, because the exporter cannot see where the segment ends."
}
