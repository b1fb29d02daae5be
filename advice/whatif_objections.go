package advice

// This file passes the losses that WhatIf has worked out to package lowering, which decides.

import (
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/readers"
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

// loweringOf returns the question that some changed logs pose, without any objection of its own. logs must not be empty.
func loweringOf(topic string, logs []changedLog, habits readers.Topic, forecasts *forecast.TopicReport) lowering.Question {
	q := lowering.Question{
		Asker: lowering.WhatIf, Topic: topic, Forecasts: forecasts, Habits: habits,
		Present: activeLimits(logs[0].Settings), Lower: activeLimits(logs[0].proposed),
	}
	for _, l := range logs {
		q.Present, q.Lower = q.Present.Longest(activeLimits(l.Settings)), q.Lower.Shortest(activeLimits(l.proposed))
		q.OtherwiseSooner = q.OtherwiseSooner || l.switchesCompactionOn()
	}
	if !slices.ContainsFunc(logs, changedLog.keepsLess) {
		q.Present = q.Lower // Brokers with different defaults do not make a change a lower one.
	}
	return q
}

// decide leaves in Losing only the groups that object, and words the objections.
func (out *Outcome) decide(all objection.List, accepted []string) {
	remaining, givenUp := all.Accepting(accepted)
	objecting := remaining.Blocking().Groups()
	objects := func(group string) bool {
		_, found := slices.BinarySearch(objecting, group)
		return found
	}
	out.Losing = slices.DeleteFunc(out.Losing, func(l Loss) bool { return !objects(l.Group) })
	out.Safe = slices.DeleteFunc(out.Safe, objects)
	// The doubts about a group that would lose records add nothing.
	losing := remaining.With(objection.Blocks).Groups()
	doubts := slices.DeleteFunc(remaining.With(objection.Doubts), func(o objection.Objection) bool {
		_, loses := slices.BinarySearch(losing, o.Group)
		return loses && o.CanBeAccepted()
	})
	for _, text := range wording.Objections(doubts, namesInObjection) {
		out.Unsure = append(out.Unsure, text.Explained("whatif"))
	}
	for _, clause := range wording.Clauses(givenUp, len(accepted)) {
		out.Notes = append(out.Notes, "--accept-loss gives up unread records, because "+clause)
	}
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
