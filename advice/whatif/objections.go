package whatif

// This file passes the losses that WhatIf has worked out to package lowering, which decides.

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

// namesInObjection is the most groups that one line of an Outcome names.
const namesInObjection = 20

// needs has what each group may still need of each partition. A pair that it lacks must read.
type needs map[model.PairKey]unread.Records

func needsOf(p *lowering.Poll, topic string, forecasts *forecast.TopicReport) needs {
	all := make(needs, len(forecasts.Pairs))
	for _, pairs := range forecasts.Groups() {
		group := p.Group(pairs[0].Key.Group, topic)
		for i := range pairs {
			all[pairs[i].Key] = group.Records(&pairs[i])
		}
	}
	return all
}

// divide returns the readers of a log that must read it, and those that only may or whose loss is accepted. A consumer that has
// read up to markers is among the first, at the log end.
func (n needs) divide(l forecast.Log, accepted []string) (counted, others []forecast.GroupOnLog) {
	for _, r := range l.Readers {
		reason := n[model.PairKey{Group: r.Group, PartitionKey: l.Key}].Reason
		if reason == unread.Markers {
			reason = unread.InUse
			r.Position, r.Lag, r.Progress = l.Marks.End, model.Maybe[model.Millis]{}, forecast.Progress{KeepsUp: true}
		}
		switch need := reason.Need(); {
		case need == unread.MustRead && !slices.Contains(accepted, r.Group):
			counted = append(counted, r)
		case need != unread.NeedNotRead:
			others = append(others, r)
		}
	}
	return counted, others
}

// reasonOf returns why the group of a loss must or may read its records.
func (n needs) reasonOf(l Loss) unread.Reason {
	records := n[model.PairKey{Group: l.Group, PartitionKey: l.Key}]
	if hasOnlyOlder := records.From < records.MustFrom && l.To <= records.MustFrom; hasOnlyOlder && records.Reason == unread.InUse {
		return unread.Uncommitted
	}
	return records.Reason
}

// decide leaves in Losing only the groups that object, and words the objections.
func (out *Outcome) decide(all objection.List, accepted []string) {
	remaining, givenUp := all.Accepting(accepted)
	if out.IsHarmless {
		givenUp = nil // The change itself takes nothing from these groups.
	}
	slices.SortFunc(out.Losing, func(a, b Loss) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Key.Partition, b.Key.Partition))
	})
	objecting := remaining.Blocking().Groups()
	out.Accepted = givenUp.Groups()
	out.GivenUp, out.Losing = lossesOf(out.Accepted, out.Losing), lossesOf(objecting, out.Losing)
	out.Safe = slices.DeleteFunc(out.Safe, func(group string) bool { return hasGroup(objecting, group) })
	// The doubts about a group that would lose records add nothing.
	losing := remaining.With(objection.Blocks).Groups()
	doubts := slices.DeleteFunc(remaining.With(objection.Doubts), func(o objection.Objection) bool {
		return hasGroup(losing, o.Group) && o.CanBeAccepted()
	})
	var caveats []Caveat
	for _, text := range wording.Objections(doubts, namesInObjection) {
		caveats = append(caveats, caveatOf(text, text.Explained("whatif")))
	}
	out.Unsure = append(caveats, out.Unsure...)
	for _, text := range wording.Objections(givenUp, len(accepted)) {
		note := caveatOf(text, "--accept-loss gives up unread records, because "+text.Clause)
		note.Kind = "accepted"
		out.Notes = append(out.Notes, note)
	}
}

// caveatOf returns the caveat for an objection. Its subject is the first group that it names.
func caveatOf(o wording.Objection, text string) Caveat {
	return Caveat{Kind: o.First.Kind.String(), Subject: o.First.Group, Text: text, canBeAccepted: o.First.CanBeAccepted()}
}

func hasGroup(sorted []string, group string) bool {
	_, found := slices.BinarySearch(sorted, group)
	return found
}

// lossesOf returns the losses of some groups, which must be sorted.
func lossesOf(groups []string, all []Loss) []Loss {
	return slices.DeleteFunc(slices.Clone(all), func(l Loss) bool { return !hasGroup(groups, l.Group) })
}

// groupAgainst returns a group whose unread records or skips speak against some limits. It leaves out the habits.
func groupAgainst(p *lowering.Poll, q lowering.Question, lower topicconfig.Limits, accepted []string) (group string, found bool) {
	q.Lower, q.OtherwiseSooner, q.Remarks, q.Found = lower, false, nil, nil
	remaining, _ := lowering.Judge(p, q).Accepting(accepted)
	if i := slices.IndexFunc(remaining, objection.Objection.CanBeAccepted); i >= 0 {
		return remaining[i].Group, true
	}
	return "", false
}
