package statuspage

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/topicconfig"
)

// ruleText names the retention limit that will delete the next unread record.
func ruleText(f forecast.Pair) string {
	rule, ok := f.IfStopped.Rule.Get()
	switch {
	case !ok:
		return ""
	case rule == logs.BySize:
		if limit, ok := f.Log.RetentionBytes.Get(); ok {
			return "by size: retention.bytes is " + human.Bytes(limit)
		}
		return "by size"
	}
	if limit, ok := f.Log.RetentionMs.Get(); ok {
		return "by time: retention.ms is " + topicconfig.RetentionText(limit)
	}
	return "by time"
}

// explainsByState reports whether the result of explain names the group's state.
func explainsByState(f forecast.Pair) bool {
	hasOnlyNote := !f.Status.Expected() || advice.NoteOn(f).Text != ""
	return !hasOnlyNote && !view.IsLost(f) && f.AtItsRate.At.Or(model.Forever) != model.Forever && isPaused(f)
}

// explain explains a forecast in a sentence or two.
func explain(f forecast.Pair, now model.Instant) string {
	note := advice.NoteOn(f).Text
	if !f.Status.Expected() || note != "" && !view.IsLost(f) {
		return note
	}
	if reason, ok := f.Quality.Reason.Get(); ok {
		return engine.ReasonText(reason) + ifStoppedText(f, now)
	}
	if view.IsLost(f) {
		return strings.TrimSpace(explainLost(f) + " " + note)
	}
	if f.Losses.Lost > 0 {
		return explainForecast(f, now) + " It previously lost " + human.Count(f.Losses.Lost, "offset") + "."
	}
	return explainForecast(f, now)
}

// explainForecast explains the forecast of a pair whose committed offset is still in the log.
func explainForecast(f forecast.Pair, now model.Instant) string {
	loss, ok := f.AtItsRate.At.Get()
	switch {
	case !ok:
		return ""
	case loss == model.Forever:
		return explainSafe(f, now)
	}
	if isOverdue(f, now) {
		return "Its next record is past the limit, and the next retention check deletes it within " + orUnknown(f.Log.CheckInterval, human.Duration) + ". " + rateText(f)
	}
	if assumesSurge(f) {
		return usageText(f, now) + " " + rateText(f) + " The time left assumes that this traffic lasts."
	}
	return usageText(f, now) + " " + rateText(f)
}

// assumesSurge reports whether the loss time of f holds only if the present surge lasts.
func assumesSurge(f forecast.Pair) bool {
	return f.AtItsRate.IfSurgeLasts.IsKnown() && f.AtItsRate.At == f.AtItsRate.IfSurgeLasts
}

// isOverdue reports whether the next unread record only awaits the next retention check. The time of that check may
// be unknown, and then the time left does not decrease.
func isOverdue(f forecast.Pair, now model.Instant) bool {
	return f.Backlog.Used.Or(0) >= 1 && f.IfStopped.Floor.Or(model.Forever) <= now && f.AtItsRate.At.Or(model.Forever).Sub(now) <= f.Log.CheckInterval.Or(0)
}

func explainLost(f forecast.Pair) string {
	committed, p := f.Position.Committed().Get()
	start, s := f.Log.Start.Get()
	if !p || !s || committed >= start {
		return "It has not committed an offset above the log start since the loss."
	}
	return fmt.Sprintf("Its committed offset is %s, but the log starts at %s.", human.Int(committed), human.Int(start))
}

func explainSafe(f forecast.Pair, now model.Instant) string {
	stopped, known := f.Stopped().Get()
	lag, lagKnown := f.Lag().Get()
	switch {
	case known && stopped == model.Forever:
		return "Retention will not delete any unread records."
	case lagKnown && lag == 0:
		return "It has read everything." + ifStoppedText(f, now)
	}
	if f.Assess(now).SizeUnknown {
		return "It stays ahead of retention.ms. " + engine.ReasonText(forecast.SizeUnreadable)
	}
	return "It stays ahead of retention." + ifStoppedText(f, now)
}

// ifStoppedText describes the time left if the group stopped now. A non-empty result starts with a space.
func ifStoppedText(f forecast.Pair, now model.Instant) string {
	loss := f.LossIfStopped(now)
	stopped := loss.At.Or(model.Forever)
	left := human.Duration(stopped.Sub(now))
	if f.MayLoseSooner() {
		left = "at most " + left
	}
	switch {
	case stopped == model.Forever:
		return ""
	case stopped <= now && loss.ByAge:
		return " If it stops, retention may delete unread records at any time."
	case stopped <= now:
		return " If it stops, the next retention check deletes unread records."
	case loss.ByAge:
		return " If it stopped now, retention could delete unread records in " + left + "."
	}
	return " If it stopped now, retention would delete unread records in " + left + "."
}

// usageText describes how close the next unread record is to the retention limit.
func usageText(f forecast.Pair, now model.Instant) string {
	if rule, ok := f.IfStopped.Rule.Get(); ok && rule == logs.BySize {
		if limit, byOffsets := f.Log.RetentionOffsets.Get(); byOffsets {
			return "Its backlog is " + orUnknown(f.Backlog.Offsets, human.Int) + " offsets, and retention.bytes keeps about " + human.Int(limit) + "."
		}
		unread, known := f.Backlog.Bytes.Get()
		if !known {
			return "The size of its backlog is unknown."
		}
		return "Its backlog is " + human.Bytes(unread) + "."
	}
	timestamp, known := f.Backlog.NextTimestamp.Get()
	fault, faulty := model.TimestampFaultOf(timestamp, now)
	switch {
	case !known:
		return "The timestamp of its next record is unknown."
	case faulty:
		return "The producer's timestamps are " + string(fault) + "."
	case timestamp > now:
		return "Its next record has a timestamp in the future."
	}
	return "Its next record is at most " + human.Duration(now.Sub(timestamp)) + " old by its timestamp."
}

// isPaused reports whether the group's state, rather than a rate, explains its progress.
func isPaused(f forecast.Pair) bool {
	return readsNothing(f) || f.State == model.Known(forecast.Rebalancing)
}

// rateText compares the consumption rate with the produce rate of the same period.
func rateText(f forecast.Pair) string {
	if state, _ := f.State.Get(); isPaused(f) {
		return "The group " + stateText(state) + "."
	}
	read, readKnown := f.Pace.RecentRead.Get()
	written, writtenKnown := f.Pace.RecentWritten.Get()
	if readKnown && writtenKnown {
		return "The group reads " + formatRate(read) + "; producers write " + formatRate(written) + "."
	}
	if readRate, known := f.Pace.Rate.Get(); known {
		return "The group reads " + formatRate(readRate) + "."
	}
	return ""
}

func stateText(s forecast.State) string {
	switch s {
	case forecast.Lost:
		return "is behind the log start: its next record was deleted"
	case forecast.Rewound:
		return "was rewound, and its new consumption rate is not known yet"
	case forecast.Rebalancing:
		return "is rebalancing"
	case forecast.Batch:
		return "consumes in batches and is on schedule"
	case forecast.Empty:
		return "has no members"
	case forecast.CaughtUp:
		return "is caught up"
	case forecast.Stalled:
		return "is stalled: it has made no progress for longer than usual"
	case forecast.Progressing:
		return "is lagging but making progress"
	}
	return "is in an unknown state"
}
