// Package lowering decides whether a topic's retention may be lowered. whatif, plan --outage, the notice of a raise, rollback and
// protect all ask [Judge]. It learns from package unread who may need a record, so no guess about a group approves a deletion.
// It has no clock and does no I/O.
package lowering

import (
	"cmp"
	"fmt"
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Question asks whether a topic may get other limits.
type Question struct {
	Asker          Asker
	Topic          string
	Present, Lower topicconfig.Limits
	// OtherwiseSooner is set if the change may delete a record sooner in some other way than by Lower, as by compaction.
	OtherwiseSooner bool
	// Forecasts are under Lower. For WhatIf, which works out the losses of a change from the segments, they are under Present.
	Forecasts *forecast.TopicReport
	// Habits has the past of the topic's readers, and Remarks what it says against Lower.
	Habits  readers.Topic
	Remarks readers.Judgement
	// Found has the objections that follow from the asker's own state or calculation.
	Found objection.List
}

// judge collects the objections to one question.
type judge struct {
	*Poll
	Question
	// deletesSooner is set if the lower limits may delete a record sooner than the present ones.
	deletesSooner bool
}

// Judge returns the objections that matter to the asker, each with its effect, sorted by kind and group.
func Judge(p *Poll, q Question) objection.List {
	q.Found = slices.Clone(q.Found)
	j := &judge{Poll: p, Question: q}
	j.deletesSooner = MayDeleteSooner(p, q)
	j.addBlindSpots()
	j.addHabits()
	for _, pairs := range q.Forecasts.Groups() {
		j.addGroup(pairs)
	}
	if j.deletesSooner {
		j.addGroupsWithoutOffsets()
		j.addSkips()
	}

	for i := range j.Found {
		j.Found[i].Effect = EffectOf(j.Found[i].Kind, q.Asker)
	}
	all := slices.DeleteFunc(j.Found, func(o objection.Objection) bool { return o.Effect == ignored })
	slices.SortStableFunc(all, func(a, b objection.Objection) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Group, b.Group))
	})
	return slices.Compact(all)
}

// MayDeleteSooner reports whether some record could go earlier than today. It is false for a lower retention.bytes only if no log
// can reach that limit, even at its busiest, before retention.ms deletes the records that it has now.
func MayDeleteSooner(p *Poll, q Question) bool {
	isLower := func(k topicconfig.Key) bool { return k.KeepsLess(q.Lower.Get(k), q.Present.Get(k)) }
	if q.OtherwiseSooner || isLower(topicconfig.RetentionMs) {
		return true
	}
	if !isLower(topicconfig.RetentionBytes) {
		return false
	}
	lacksPartitions := len(q.Forecasts.Partitions) < int(p.Snapshot.Topics[q.Topic].Partitions)
	if lacksPartitions || !q.Present.Has(topicconfig.RetentionMs) {
		return true
	}
	for key, outlook := range q.Forecasts.Partitions {
		size, isSized := p.Snapshot.Partitions.Get(key).Size.Get()
		rate, hasRate := outlook.ByteRate.Get()
		if !isSized || !hasRate {
			return true
		}
		written := max(q.Habits.MostWritten(q.Present.Age), readers.Traffic{Rate: rate}.MostWritten(q.Present.Age))
		if model.Sum(size.Bytes, written) > q.Lower.Size {
			return true
		}
	}
	return false
}

// addBlindSpots adds the reasons why the poll may lack a group, or why the brokers may not do what the forecasts assume.
func (j *judge) addBlindSpots() {
	s := j.Snapshot
	j.Found.AddDetails(objection.OnlyPart, visibility.LeftToOthers(s, j.Topic)...)
	j.Found.AddDetails(objection.Unseen, visibility.Unlisted(s)...)
	j.Found.AddDetails(objection.Unseen, visibility.IgnoredExternalOffsets(s)...)
	if len(j.Forecasts.Partitions) == 0 {
		j.Found.AddDetails(objection.Unseen, "the topic is not watched")
	}
	mayHideSkip := func(d losses.Dropped) bool { return d.Topic == j.Topic && d.UnreadTo > 0 }
	if j.deletesSooner && slices.ContainsFunc(j.Report.DroppedLosses, mayHideSkip) {
		j.Found.AddDetails(objection.Unseen, "the list of skipped records is incomplete")
	}
	for group, reason := range j.Report.UnknownGroups { // Each of these might read the topic.
		switch {
		case j.isExempt(group):
			continue
		case reason == forecast.NoCommit:
			j.Found.Add(objection.Joining, group)
		default:
			j.Found = append(j.Found, objection.Objection{Kind: objection.Unreadable, Group: group, Detail: reason.String()})
		}
	}
	j.Found.AddDetails(objection.Unverified, unverifiedLeaders(s, j.Topic)...)
}

func (j *judge) isExempt(group string) bool { return j.Readers.Of(j.Snapshot, group, j.Topic).Exempt() }

// unverifiedLeaders returns a clause for each leader of a topic that may not follow Apache Kafka's retention rules.
func unverifiedLeaders(s *model.Snapshot, topic string) (out []string) {
	const nominalNote = "; records count as deleted as soon as they exceed a limit"
	for n := range s.Topics[topic].Partitions {
		leader := s.Partitions.Get(model.PartitionKey{Topic: topic, Partition: n}).Leader
		if evidence := s.Brokers[leader].Unverified; evidence != "" {
			out = append(out, fmt.Sprintf("broker %d: its retention is not known to follow the rules of Apache Kafka (%s)"+nominalNote, leader, evidence))
		} else if set, _ := s.Topics[topic].Settings[leader].Get(); set.Nominal {
			out = append(out, "topic "+topic+": its retention is not known to follow the rules of Apache Kafka"+nominalNote)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
