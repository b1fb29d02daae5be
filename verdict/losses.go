package verdict

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
)

// currentLosses returns, by group, the report's losses that still matter to a verdict. Those can still grow, have
// grown within threshold.UnresolvedLoss, or have a skip that goes on warning.
func (e *evaluation) currentLosses() map[string]losses.OfGroup {
	return losses.ByGroup(e.report.Losses, func(loss *losses.Record) bool {
		isUnresolved := loss.AtGap || e.now.Sub(loss.Updated).Duration() < threshold.UnresolvedLoss
		return isUnresolved && !loss.OnlyListed() || e.readers.WarnsOfSkip(loss)
	})
}

// countedLosses returns, by group, the losses of any age that can count in a total.
func (e *evaluation) countedLosses() map[string]losses.OfGroup {
	if e.counted == nil {
		e.counted = losses.ByGroup(e.report.Losses, func(loss *losses.Record) bool { return !loss.OnlyListed() || loss.Skip().IsRisk() })
	}
	return e.counted
}

// lossesToCount returns the losses whose offsets a message counts: the current ones, and the older ones that were still open
// during the alert.
func (s *situation) lossesToCount() losses.OfGroup {
	all := slices.Clone(s.countedLosses()[s.Group].OnTopic(s.Topic))
	return slices.DeleteFunc(all, func(loss *losses.Record) bool {
		closedDuringIt := func(a Alert) bool { return a.Name == RecordsLost && loss.ClosedAt > a.state.Since }
		isCurrent := slices.Contains(s.losses.OnPartition(loss.Partition), loss) && s.isCurrent(loss)
		return !isCurrent && !slices.ContainsFunc(s.previous, closedDuringIt)
	})
}

// isRecent reports whether a loss has grown so recently that it still pages.
func (s *situation) isRecent(loss *losses.Record) bool {
	return s.now.Sub(loss.Updated).Duration() < threshold.RecentLoss
}

// isCurrent reports whether a loss is recent, or the group has not moved past it. Partitions lose records and commit at
// different times, so a loss that the open alert has counted stays current.
func (s *situation) isCurrent(loss *losses.Record) bool {
	hasCountedIt := func(a Alert) bool {
		return a.Name == RecordsLost && a.state.Since.Sub(loss.Updated).Duration() < threshold.RecentLoss
	}
	return s.isRecent(loss) || s.hasNotMovedPast(loss) || slices.ContainsFunc(s.previous, hasCountedIt)
}

// hasSkipThatWarns reports whether some skip warns even if it has not paged.
func (s *situation) hasSkipThatWarns() bool {
	return slices.ContainsFunc(s.losses, func(loss *losses.Record) bool { return loss.Skip().WarnsWithoutPage() })
}

func reportsSkip(a Alert) bool { return a.Name == RecordsLost && a.Reason == skippedReason }

// hasNotMovedPast reports whether the group's committed offset is still below the end of a loss's deleted records, or
// the group has a backlog on that partition and has never committed there.
func (s *situation) hasNotMovedPast(loss *losses.Record) bool {
	i, found := sort.Find(len(s.pairs), func(i int) int { return cmp.Compare(loss.Partition, s.pairs[i].Key.Partition) })
	if !found {
		return false
	}
	f := s.pairs[i]
	atGap := f.State == model.Known(forecast.Lost) && f.Position.Committed().Or(0) < loss.Deleted.To
	expiredAtGap := f.Position.HasExpired() && loss.AtGap
	return atGap || expiredAtGap || f.HasUncommittedBacklog() && !loss.TopicDeleted
}

// lostBeforeDue reports whether a current loss took records that were not due, and no lowered limit explains that.
func (s *situation) lostBeforeDue() bool {
	isEarly := func(loss *losses.Record) bool { return loss.Early && s.isCurrent(loss) }
	return len(s.in.Changes.Lowered[s.Topic]) == 0 && slices.ContainsFunc(s.losses, isEarly)
}

// hasSkipped reports whether the group has skipped records of the topic recently, or earlier during the RecordsLost
// alert that is still firing.
func (s *situation) hasSkipped() bool {
	isRecentSkip := func(loss *losses.Record) bool { return loss.Skip().WasSuspected && s.isRecent(loss) }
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
func LossOf(v *Verdict, pair func(int) forecast.Pair) Loss {
	if v.Risk == Losing {
		return CertainLoss
	}
	anyPair := func(test func(forecast.Pair) bool) bool {
		for i := v.From; i < v.To; i++ {
			if test(pair(i)) {
				return true
			}
		}
		return false
	}
	hasLostOffsets := func(f forecast.Pair) bool { return f.Losses.Lost > 0 }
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
	isLost := func(f forecast.Pair) bool { return f.State == model.Known(forecast.Lost) }
	if v.Risk == OffsetsExpire && anyPair(isLost) {
		return CertainLoss
	}
	return NoLoss
}
