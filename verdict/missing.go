package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/alertconfig"
)

// addMissing adds a condition that raises ForecastMissing for the given reason. f is nil if the reason concerns no
// partition in the report.
func (rf *riskFinder) addMissing(f *forecast.Pair, reason string) {
	rf.add(condition{id: alertID{name: ForecastMissing, reason: reason}, risk: Unknown, pair: f, minSeverity: alertconfig.Warning})
}

// addMissingRates adds ForecastMissing for each partition whose forecast lacks only the consumption rate, if the
// partition would warn were the group to stop reading. It leaves out a committed offset that has never been seen to
// advance (Unmoved), because that case pages in time even without a rate.
func (rf *riskFinder) addMissingRates() {
	for _, f := range rf.pairs {
		// Reason is known only if there is no loss time.
		if !f.Quality.Reason.IsKnown() || f.Pace.Unmoved {
			continue
		}
		assessment := f.Assess(rf.now)
		reason, missing := f.WhyNoForecast(assessment)
		if !missing || !assessment.IfStopped {
			continue
		}
		ifStopped := condition{deadline: f.FirstLoss(rf.now).At, used: f.Backlog.Used.Or(0)}
		ifStopped.warnBy(usualRetention(f))
		if rf.thresholds.severity(&ifStopped, toRaise) != "" {
			rf.addMissing(f, reason.String())
		}
	}
}

// mayStillNeedSize reports whether a group warns of an unknown log size, and this poll cannot date its next record. It then
// only seems to be barely behind.
func (rf *riskFinder) mayStillNeedSize(f *forecast.Pair) bool {
	lagIsUndated := f.Log.Basis.Has(logs.TimeOnly) && f.Status.Expected() && !f.KeepsUp() && !f.Backlog.NextTimestamp.IsKnown()
	return lagIsUndated && rf.previous.hasID(alertID{name: ForecastMissing, reason: forecast.SizeUnreadable.String()})
}

// mayLoseSooner reports whether retention.bytes may delete unread or skipped records before any deadline, for lack of a size.
func (s *situation) mayLoseSooner() bool {
	return slices.ContainsFunc(s.pairs, func(f *forecast.Pair) bool {
		return f.MayLoseSooner() && (!f.KeepsUp() || len(s.losses.OnPartition(f.Key.Partition)) > 0)
	})
}

// lagsUnderSizeLimit reports whether a group that is expected to read is behind by a known share of retention.bytes. Its
// forecast misses a rise of the traffic for as long as no new size is read.
func lagsUnderSizeLimit(f *forecast.Pair) bool {
	_, isKnown := f.ShareOfSizeLimit(f.Backlog.Bytes)
	return isKnown && f.Status.Expected() && !f.KeepsUp()
}

// sizesFail reports whether the leader of a pair is too slow to give its sizes, or refuses to and no other source has them.
func (s *situation) sizesFail(f *forecast.Pair) bool {
	return slices.ContainsFunc(s.snapshot.Problems, func(p model.Problem) bool {
		if p.Stage != model.StageLogDirs || model.Known(p.Broker) != f.Log.Leader {
			return false
		}
		refuses := p.IsDenied() || p.Class == model.ProblemNothingToRead || p.Class == model.ProblemUnsupported
		_, hasNewSize := s.snapshot.Partitions.Get(f.Key.PartitionKey).Size.FreshSince(s.snapshot.Started)
		return p.IsTimeout() || refuses && !hasNewSize
	})
}
