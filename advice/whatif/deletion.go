package whatif

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/unread"
)

// addDeletion judges the deletion of the whole topic. Each group that must or may read it objects, even if it has nothing to read now.
func (out *Outcome) addDeletion(q Question, now model.Instant) {
	forecasts := q.Poll.AsItIs(q.Topic)
	question := lowering.Question{Asker: lowering.WhatIf, Topic: q.Topic, Forecasts: forecasts, Habits: q.Usage, OtherwiseSooner: true}
	for _, pairs := range forecasts.Groups() {
		group := q.Poll.Group(pairs[0].Key.Group, q.Topic)
		for i := range pairs {
			switch loss := lossByDeletion(group, &pairs[i], now); loss.Reason.Need() {
			case unread.MustRead:
				out.Losing = append(out.Losing, loss)
				question.Found.Add(objection.MustReadTopic, loss.Group)
			case unread.MayRead:
				out.Losing = append(out.Losing, loss)
				question.Found.Add(objection.MayReadTopic, loss.Group)
			}
		}
	}
	for _, r := range q.Usage.Readers {
		if !r.Standing.IsLeftOut() {
			question.Found.Add(objection.MayReadTopic, r.Group)
		}
	}
	objections := lowering.Judge(q.Poll, question)
	for i, o := range objections {
		if o.CanBeAccepted() && o.Effect == objection.Doubts { // The usual cures, such as a start of the consumers, clear no deletion.
			objections[i].Kind, objections[i].Detail = objection.MayReadTopic, ""
		}
	}
	slices.SortStableFunc(objections, func(a, b objection.Objection) int { return cmp.Compare(a.Kind, b.Kind) })
	if len(objections.Groups()) == 0 {
		out.addNoReader(q, "deletes the topic")
	}
	out.decide(objections, q.AcceptLoss)
}

// lossByDeletion returns what a group has not read of a partition. A group that is at transaction markers is in use.
func lossByDeletion(group unread.Group, f *forecast.Pair, now model.Instant) Loss {
	records := group.Records(f)
	end := max(records.From, f.Log.End.Or(records.From))
	loss := Loss{
		Group: f.Key.Group, Key: f.Key.PartitionKey, From: records.From, To: end, Unread: end - records.From, Reason: records.Reason,
		Bytes: f.Backlog.Bytes.Or(0), BytesUnknown: !f.Backlog.Bytes.IsKnown(), Cause: CauseDeletion, At: model.Known(now),
	}
	isAtMarkers := records.Reason == unread.Markers || records.Reason == unread.MayBeMarkers
	if isAtMarkers || group.Requirement.Required() && records.Reason.Need() == unread.MayRead {
		loss.Reason = unread.InUse
	}
	return loss
}
