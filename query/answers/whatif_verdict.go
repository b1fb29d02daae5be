package answers

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// Verdict returns the last line of the answer.
func (a WhatIf) Verdict() string {
	if len(a.Topics) == 0 && a.Exit == ExitSafe {
		return a.unchanged()
	}
	byChange := a.losers(func(o Outcome) bool { return !o.IsHarmless })
	anyway := a.losers(func(o Outcome) bool { return o.IsHarmless })
	givenUp := a.givenUp()
	var sentences []string
	if byChange != "" {
		sentences = append(sentences, byChange+".")
	} else if headline := a.headline(len(givenUp) > 0); anyway == "" || a.FromFile {
		sentences = append(sentences, headline)
	}
	if anyway != "" {
		sentences = append(sentences, anyway+" with or without the change.")
	}
	return strings.Join(slices.Concat(givenUp, sentences, []string{"Nothing was changed."}), " ")
}

func (a WhatIf) unchanged() string {
	const text = "The change leaves the retention of every topic as it is"
	if a.Unchanged == 0 {
		return text + "."
	}
	return text + " (" + human.Count(a.Unchanged, "topic") + " compared)."
}

// headline is for a change by which no group that must read loses records.
func (a WhatIf) headline(givesUp bool) string {
	tooShort := a.where(Outcome.isTooShort)
	deletesSooner := slices.ContainsFunc(a.Topics, func(o Outcome) bool { return !o.IsHarmless && !o.isNew() })
	switch {
	case len(tooShort) > 0:
		outage := human.Duration(model.Millis(tooShort[0].Survives.TooShortForMs))
		return "The readers of " + topicNames(tooShort) + " would not survive an outage of " + outage + "."
	case a.Exit == ExitUnsure:
		return "Cannot tell whether a group would lose records."
	case givesUp:
		return "No other group would lose records."
	case deletesSooner:
		return "No group would lose records."
	}
	return "No group would lose records by the change, which deletes nothing sooner."
}

// losers counts the groups that must read and lose records on some topics, as in "2 groups would lose records on 1 topic". It returns
// "" if there are none.
func (a WhatIf) losers(counts func(Outcome) bool) string {
	topics := a.where(func(o Outcome) bool { return counts(o) && slices.ContainsFunc(o.Losing, Loss.isOfReader) })
	groups := map[string]bool{}
	for _, o := range topics {
		for _, l := range o.Losing {
			if l.isOfReader() {
				groups[l.Group] = true
			}
		}
	}
	if len(groups) == 0 {
		return ""
	}
	return human.Count(len(groups), "group") + " would lose records on " + human.Count(len(topics), "topic")
}

// givenUp returns a sentence for each flag by which the operator gives up records.
func (a WhatIf) givenUp() (sentences []string) {
	var groups []string
	var records int64
	for _, o := range a.Topics {
		groups, records = append(groups, o.Accepted...), records+lostRecords(o.GivenUp)
	}
	slices.Sort(groups)
	groups = slices.Compact(groups)
	names := "group " + human.List(groups, maxNames)
	if len(groups) > 1 {
		names = "groups " + human.List(groups, maxNames)
	}
	switch {
	case records > 0:
		sentences = append(sentences, "--accept-loss gives up the unread records of "+names+", of which about "+human.Int(records)+" go first.")
	case len(groups) > 0:
		sentences = append(sentences, "--accept-loss gives up whatever "+names+" may not read in time.")
	}
	if unread := a.where(func(o Outcome) bool { return o.AcceptedNoReader }); len(unread) > 0 {
		sentences = append(sentences, "--accept-no-reader gives up the records of any unknown reader of "+topicNames(unread)+".")
	}
	return sentences
}

func (a WhatIf) where(matches func(Outcome) bool) []Outcome {
	return slices.DeleteFunc(slices.Clone(a.Topics), func(o Outcome) bool { return !matches(o) })
}

func topicNames(outcomes []Outcome) string {
	return human.Names(outcomes, "topic", func(o Outcome) string { return o.Topic })
}
