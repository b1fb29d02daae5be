package whatif

// This file says whether a change lets Kafka delete some record earlier than today.

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// loweringOf returns the question that some changed logs pose, without any objection of its own. logs must not be empty.
func loweringOf(topic string, logs []changedLog, habits readers.Topic, forecasts *forecast.TopicReport) lowering.Question {
	q := lowering.Question{
		Asker: lowering.WhatIf, Topic: topic, Forecasts: forecasts, Habits: habits,
		Present: logs[0].keptToday(), Lower: advice.ActiveLimits(logs[0].proposed),
	}
	for _, l := range logs {
		q.Present, q.Lower = q.Present.Longest(l.keptToday()), q.Lower.Shortest(advice.ActiveLimits(l.proposed))
		q.OtherwiseSooner = q.OtherwiseSooner || l.compactsSooner() || l.changesTimestamps()
	}
	if !slices.ContainsFunc(logs, changedLog.expiresSooner) {
		q.Present = q.Lower // Brokers with different defaults do not make a change a lower one.
	}
	return q
}

// keptToday returns the limits with which the proposed ones must be compared. A record stays until its whole segment is due,
// so smaller segments take away up to one of today's.
func (l changedLog) keptToday() topicconfig.Limits {
	kept := advice.ActiveLimits(l.Settings)
	if !l.shrinksSegments() {
		return kept
	}
	if kept.Has(topicconfig.RetentionMs) {
		kept.Age = model.Sum(kept.Age, l.Settings.RollAfter())
	}
	if kept.Has(topicconfig.RetentionBytes) {
		kept.Size = model.Sum(kept.Size, l.Settings.SegmentBytes)
	}
	return kept
}

func (l changedLog) shrinksSegments() bool {
	today := l.Settings.Normalized()
	return l.proposed.RollAfter() < today.RollAfter() || l.proposed.SegmentBytes < today.SegmentBytes
}

// expiresSooner reports whether a proposed limit keeps less than the log keeps today.
func (l changedLog) expiresSooner() bool {
	return keepsLess(advice.ActiveLimits(l.proposed), l.keptToday())
}

// tightened reports whether a proposed limit is new or lower than the current one.
func (l changedLog) tightened() bool {
	return keepsLess(advice.ActiveLimits(l.proposed), advice.ActiveLimits(l.Settings))
}

func keepsLess(a, b topicconfig.Limits) bool { return a.Longest(b) != a }

// changesTimestamps reports whether new records get other timestamps, on a log on which those decide anything.
func (l changedLog) changesTimestamps() bool {
	_, isTimed := l.proposed.TimeLimit()
	return l.proposed.TimestampType != l.Settings.TimestampType && (isTimed || l.proposed.Policy.Compacts())
}

func (l changedLog) switchesCompactionOn() bool {
	return l.proposed.Policy.Compacts() && !l.Settings.Policy.Compacts()
}

func (l changedLog) compactsSooner() bool { return l.cleanerWaits().IsKnown() }

// cleanerWaits returns for how long the log cleaner would spare the records or tombstones that it spares for longer today.
// It is unknown if the change lets the cleaner remove nothing sooner.
func (l changedLog) cleanerWaits() model.Maybe[model.Millis] {
	today, proposed := l.Settings, l.proposed
	tombstones := proposed.TombstonesKept().Or(0)
	switch {
	case !proposed.Policy.Compacts():
		return model.Maybe[model.Millis]{}
	case l.switchesCompactionOn(), proposed.MinCompactionLagMs < today.MinCompactionLagMs:
		return model.Known(proposed.MinCompactionLagMs)
	case proposed.DeleteRetentionMs != today.DeleteRetentionMs && tombstones < today.DeleteRetentionMs.Or(model.UnlimitedAge),
		l.shrinksSegments():
		return model.Known(max(tombstones, proposed.MinCompactionLagMs))
	}
	return model.Maybe[model.Millis]{}
}
