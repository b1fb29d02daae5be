package verdict

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// CanRewind reports whether a group has skipped records that are still in the log, and has not moved back to them yet.
func CanRewind(r predictor.LossRecord) bool { return r.Readable.Len() > 0 && !r.Rewound }

// isOpenSkip reports whether a group may still have to go back to skipped records, even if a tool has rewound it.
func isOpenSkip(r predictor.LossRecord) bool { return CanRewind(r) || r.RecentDoubt }

// IsSuspectedSkip reports whether a skip is open, and more than a commit at the log end points to it.
func IsSuspectedSkip(r predictor.LossRecord) bool {
	return CanRewind(r) && !r.Unsuspected || r.RecentDoubt
}

// isRecent reports whether a loss has grown so recently that it still pages.
func (s *situation) isRecent(loss predictor.LossRecord) bool {
	return s.now.Sub(loss.Updated).Duration() < threshold.RecentLoss
}

// isCurrent reports whether a loss is on this topic, and either is recent or the group has not moved past it.
func (s *situation) isCurrent(loss predictor.LossRecord) bool {
	return loss.Topic == s.topic && (s.isRecent(loss) || s.hasNotMovedPast(loss))
}

// hasNotMovedPast reports whether the group's committed offset is still below the end of a loss's deleted records, or
// the group has a backlog on that partition and has never committed there.
func (s *situation) hasNotMovedPast(loss predictor.LossRecord) bool {
	return slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
		atGap := f.State == model.Known(predictor.Lost) && f.Position.Or(0) < loss.Deleted.To
		return f.Key == loss.Key() && (atGap || hasUncommittedBacklog(f))
	})
}

// lostBeforeDue reports whether a current loss took records that were not due, and no lowered limit explains that.
func (s *situation) lostBeforeDue() bool {
	isEarly := func(loss predictor.LossRecord) bool { return loss.Early && s.isCurrent(loss) }
	return len(s.lowered[s.topic]) == 0 && slices.ContainsFunc(s.losses, isEarly)
}

// hasSkipped reports whether the group has skipped records of the topic recently, or earlier during the RecordsLost
// alert that is still firing.
func (s *situation) hasSkipped() bool {
	isRecentSkip := func(loss predictor.LossRecord) bool {
		return loss.Topic == s.topic && loss.Skipped.Len() > 0 && !loss.Unsuspected && s.isRecent(loss)
	}
	reportsSkip := func(a Alert) bool { return a.Name == RecordsLost && a.Reason == skippedReason }
	return slices.ContainsFunc(s.losses, isRecentSkip) || slices.ContainsFunc(s.previous, reportsSkip)
}

// Loss says whether a verdict reports records that are already lost. Its values appear in the JSON field "records_lost".
type Loss string

// These are the values of a Loss.
const (
	NoLoss       Loss = ""
	PossibleLoss Loss = "possibly" // The group has jumped over records, but none was deleted unread.
	CertainLoss  Loss = "yes"
)

// Rank is higher for the more certain loss.
func (l Loss) Rank() int { return slices.Index([]Loss{NoLoss, PossibleLoss, CertainLoss}, l) }

// LossOf returns whether a verdict reports a loss. pair returns a forecast of the verdict's report, by index.
func LossOf(v *Verdict, pair func(int) predictor.Forecast) Loss {
	if v.Risk == Losing {
		return CertainLoss
	}
	anyPair := func(test func(predictor.Forecast) bool) bool {
		for i := v.From; i < v.To; i++ {
			if test(pair(i)) {
				return true
			}
		}
		return false
	}
	hasLostOffsets := func(f predictor.Forecast) bool { return f.LostOffsets > 0 }
	for _, a := range v.Alerts {
		if a.Name != RecordsLost {
			continue
		}
		if a.Reason == skippedReason && !anyPair(hasLostOffsets) {
			return PossibleLoss
		}
		return CertainLoss
	}
	// An expiry of offsets that comes before the next deletion takes the place of the risk Losing.
	isLost := func(f predictor.Forecast) bool { return f.State == model.Known(predictor.Lost) }
	if v.Risk == OffsetsExpire && anyPair(isLost) {
		return CertainLoss
	}
	return NoLoss
}
