package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
)

// pairsToJudge returns the forecasts that a verdict is made from. They are valid until the next call. If no partition can have
// a risk, the worst partitions give the same verdict as all of them.
func (e *evaluation) pairsToJudge(v *Verdict, hasPastAlerts bool) []forecast.Pair {
	calm := e.report.Calm(v.From, v.To)
	if calm != nil && !hasPastAlerts && e.isFarFromThresholds(v, calm) && !e.hasRiskBesideForecasts(v) {
		e.otherPairs = e.report.AppendWorstPairs(e.otherPairs[:0], calm)
		return e.otherPairs
	}
	e.judged = e.report.AppendPairs(e.judged[:0], v.From, v.To)
	return e.judged
}

func (e *evaluation) isFarFromThresholds(v *Verdict, calm *forecast.Calm) bool {
	isStale := e.in.MaxAge != 0 && calm.InputsAge() > e.in.MaxAge
	isBehind := calm.Age > threshold.NoisePolls*e.in.Poll || calm.Used > usedMargin*e.settings.LowestUsed()
	// The expiry of a group that runs can only warn.
	expiresSoon := calm.Expiry() != model.Forever && calm.Expiry().Sub(e.now) <= model.MillisOf(e.settings.For(v.Group, v.Topic).Warn)
	return !isStale && !isBehind && !expiresSoon
}

// hasRiskBesideForecasts reports whether a verdict depends on more than the report's forecasts, and then on each partition.
func (e *evaluation) hasRiskBesideForecasts(v *Verdict) bool {
	isUnderProtect := e.in.Changes.Extensions[v.Topic].Original != nil || len(e.in.coverOf(v.Group, v.Topic).Restored) > 0
	return len(e.snapshot.Groups[v.Group].UnknownPartitions) > 0 || len(e.groupLosses[v.Group]) > 0 || isUnderProtect
}
