package judges

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
)

// This file has the part of the truth check that requires a time left to count down with the clock. Under steady traffic and
// retention.ms, a deadline that has not passed moves between two polls by at most a tenth of the time left plus one retention check.

// pollsToSettle is for how many polls after an action of the story a deadline may move freely.
const pollsToSettle = 30

// burstFactor is the ratio of two rates of a topic above which a daily pattern cannot explain them.
const burstFactor = 15

// countdown is a verdict's deadline for a deletion in one poll, with the facts whose change may move it.
type countdown struct {
	polledAt, deadline model.Instant
	partitions         []deadlineFacts
	// hasLaterFloor is set if a lookup has just moved a floor. The lookup of the next poll then dates the records that follow.
	hasLaterFloor bool
	// isOfSkip is set if the deadline is that of skipped records. Their warning ends after a day.
	isOfSkip bool
}

// deadlineFacts are those of one partition.
type deadlineFacts struct {
	logStart, segment model.Maybe[model.Offset]
	stoppedAt         model.Maybe[model.Offset] // A group that counts as stopped has acted if this changes.
	floor             model.Instant
	segmentsKnown     bool
	// racesCheck is set if the group reads in a segment that is due, so that it leaves or loses it within a retention check.
	racesCheck bool
	// hasException is set for a replay, and for records that have just arrived with old timestamps.
	hasException bool
}

// checkCountdowns takes in a poll that could read the whole cluster.
func (t *TruthCheck) checkCountdowns(r *engine.Result) {
	last := t.countdowns
	t.countdowns = map[*sim.Consumer]countdown{}
	for _, topic := range t.cluster.Topics {
		t.highestRates[topic] = max(t.highestRates[topic], topic.Rate)
	}
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		c := t.cluster.Consumer(v.Group, v.Topic)
		if c == nil || t.isSettling(c) || !hasDeadlineForDeletion(v) || !t.hasSteadyTrafficUnderTimeLimit(c.Topic) {
			continue
		}
		next := countdown{polledAt: t.cluster.Now, deadline: v.Deadline.Or(0), isOfSkip: v.Risk == verdict.Skipped}
		for j := v.From; j < v.To; j++ {
			next.partitions = append(next.partitions, t.deadlineFactsOf(r.Report.Pair(j), c.Topic))
		}
		next.hasLaterFloor = len(last[c].partitions) > 0 && next.partitions[0].floor > last[c].partitions[0].floor.Add(Defaults.Check)
		t.countdowns[c] = next
		if before := last[c]; before.jumpsTo(next, t.cluster.Poll) {
			t.untrue(alertKey{consumer: c, name: "the verdict"}, next.polledAt, Clock(next.deadline.Sub(next.polledAt))+" left",
				fmt.Errorf("it said %s in the poll before", Clock(before.deadline.Sub(before.polledAt))))
		}
	}
}

// isSettling reports whether the story has lately run a command, or made a consumer crash.
func (t *TruthCheck) isSettling(c *sim.Consumer) bool {
	since := t.cluster.Now.Add(-pollsToSettle * t.cluster.Poll)
	departures, _ := t.Facts[c].departuresSince(since)
	return t.changedAt >= since || departures > 0
}

func hasDeadlineForDeletion(v *verdict.Verdict) bool {
	deletions := []verdict.Risk{verdict.Retention, verdict.RetentionUsed, verdict.Losing, verdict.Skipped, verdict.OffsetsExpired}
	return slices.Contains(deletions, v.Risk) && v.Deadline.Or(model.Forever) != model.Forever
}

// hasSteadyTrafficUnderTimeLimit reports whether each poll finds new records, the topic has had no burst, and only
// retention.ms deletes them.
func (t *TruthCheck) hasSteadyTrafficUnderTimeLimit(topic *sim.Topic) bool {
	_, sized := topic.Partitions[0].Log.Settings().SizeLimit()
	hasHadBurst := t.highestRates[topic] > burstFactor*topic.Rate
	return !sized && !hasHadBurst && topic.Rate*Seconds(t.cluster.Poll) >= 1
}

func (t *TruthCheck) deadlineFactsOf(f forecast.Pair, topic *sim.Topic) deadlineFacts {
	hasJustArrived := f.Backlog.Age.Or(0).Duration() < threshold.TimeToRestart
	return deadlineFacts{
		logStart: f.Log.Start, segment: f.IfStopped.SegmentBase, floor: f.IfStopped.Floor.Or(0), segmentsKnown: f.IfStopped.SegmentsKnown,
		stoppedAt:    model.MaybeOf(f.Position.Committed().Or(0), f.Status == forecast.StatusStopped),
		racesCheck:   f.State == model.Known(forecast.Progressing) && f.Stopped().Or(model.Forever).Sub(t.cluster.Now) <= Defaults.Check,
		hasException: f.Pace.Replaying || topic.Delay > 0 && hasJustArrived,
	}
}

// jumpsTo reports whether the deadline has moved too far by the next poll, and no new fact explains that.
func (c countdown) jumpsTo(next countdown, poll model.Millis) bool {
	isComparable := next.polledAt.Sub(c.polledAt) == poll && len(c.partitions) == len(next.partitions) && (next.isOfSkip || !c.isOfSkip)
	if !isComparable || c.hasLaterFloor || c.deadline <= next.polledAt {
		return false
	}
	moved := max(next.deadline.Sub(c.deadline), c.deadline.Sub(next.deadline))
	if moved <= c.deadline.Sub(c.polledAt)/10+Defaults.Check {
		return false
	}
	for i, before := range c.partitions {
		after := next.partitions[i]
		followsLaterFloor := max(before.floor, after.floor) >= max(c.deadline, next.deadline)
		before.floor = after.floor
		if followsLaterFloor || before.racesCheck || before != after {
			return false
		}
	}
	return true
}
