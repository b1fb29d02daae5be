package raised

import (
	"slices"

	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/unread"
)

// Safety describes what lower retention limits would do to the groups of a topic. All its lists are sorted.
type Safety struct {
	// Losing lists the groups that could lose records at once, or within the safety margin that [Poll.Lead]
	// returns.
	Losing []string
	// Unknown lists the reasons why a loss cannot be ruled out, such as "the lag of group billing is unknown".
	Unknown []string
	// Joining lists the groups that have members and may read the topic, but have not committed an offset there. They
	// do not block a lower retention, because some groups never commit and would block it forever.
	Joining []string
}

// Safe reports whether it is known that no group would lose records.
func (s Safety) Safe() bool { return len(s.Losing) == 0 && len(s.Unknown) == 0 }

// namesShown is the most groups or reasons that one message lists.
const namesShown = 3

// WhyUnsafe returns the reason why the lower limits are not safe, as a clause that can follow "The old retention is not
// safe: ". It returns "" if they are safe.
func (s Safety) WhyUnsafe() string {
	switch {
	case len(s.Losing) == 1:
		return "group " + human.Escape(s.Losing[0]) + " would lose records"
	case len(s.Losing) > 1:
		return "groups " + human.Escape(human.List(s.Losing, namesShown)) + " would lose records"
	}
	return human.Escape(human.List(s.Unknown, namesShown))
}

// Judge decides whether a topic's retention can be lowered without a loss. lower holds the topic's forecasts
// under the lower limits. Judge ignores the groups that need not read the topic, as the alerts do. It goes by
// the earliest possible deletion, so neither a group's consumption rate nor the alert thresholds can make a rollback
// safe.
func (p *Poll) Judge(topic string, lower *forecast.TopicReport) Safety {
	// A loss cannot be ruled out if groups may be missing from the snapshot, because another exporter watches them or
	// because the brokers did not list them.
	s := Safety{Unknown: slices.Concat(visibility.LeftToOthers(p.Snapshot, topic), visibility.Unlisted(p.Snapshot))}
	if len(lower.Partitions) == 0 {
		s.Unknown = append(s.Unknown, "the topic is not watched")
	}
	mayHideSkip := func(d losses.Dropped) bool { return d.Topic == topic && d.UnreadTo > 0 }
	if slices.ContainsFunc(p.Report.DroppedLosses, mayHideSkip) {
		s.Unknown = append(s.Unknown, "the list of skipped records is incomplete")
	}
	// UnknownGroups are the groups for which it is unknown which partitions they read, so each might read this topic.
	for group, reason := range p.Report.UnknownGroups {
		if p.Readers.Of(p.Snapshot, group, topic).Exempt() {
			continue
		}
		if reason == forecast.NoCommit {
			s.Joining = append(s.Joining, group)
		} else {
			s.Unknown = append(s.Unknown, "the offsets of group "+group+" cannot be read")
		}
	}
	for i := range lower.Pairs {
		f := &lower.Pairs[i]
		p.judgePair(&s, lower, f)
	}
	for _, list := range []*[]string{&s.Losing, &s.Unknown, &s.Joining} {
		slices.Sort(*list)
		*list = slices.Compact(*list)
	}
	return s
}

// lowersUnmeasuredLimit reports whether f is a forecast under a lower retention.bytes, for a log whose size is unknown. An
// estimate from offsets does not show what that limit keeps.
func (p *Poll) lowersUnmeasuredLimit(f *forecast.Pair) bool {
	lower, sized := f.Log.RetentionBytes.Get()
	settings, known := p.Snapshot.Topics[f.Key.Topic].Settings[f.Log.Leader.Or(-1)].Get()
	present, isLimited := settings.SizeLimit()
	isLower := sized && (!known || !isLimited || lower < present)
	return isLower && f.Log.Basis.Has(logs.TimeOnly|logs.Offsets)
}

// judgePair adds the group of forecast f to s.Joining or s.Losing, or a reason to s.Unknown. It adds nothing if the
// group is safe on f's partition. f belongs to lower, the report under the lower retention limits.
func (p *Poll) judgePair(s *Safety, lower *forecast.TopicReport, f *forecast.Pair) {
	group := f.Key.Group
	earliestLoss, earliestLossKnown := EarliestLoss(lower, f).Get()
	if !earliestLossKnown {
		earliestLoss, earliestLossKnown = f.LossIfStopped(lower.At).At.Get()
	}
	switch {
	case f.Status == forecast.StatusNeverCommitted && p.Snapshot.Groups[group].HasMembers():
		s.Joining = append(s.Joining, group)
	// A group that is not expected to read this partition has nothing to lose.
	case !unread.Reads(f):
	case f.ExpiredUnread().Or(0) > 0:
		s.Unknown = append(s.Unknown, "the offsets of group "+group+" have expired")
	case !p.Fresh(f):
		s.Unknown = append(s.Unknown, "the lag of group "+group+" is unknown")
	case !f.KeepsUp() && f.Status != forecast.StatusRemainder && p.lowersUnmeasuredLimit(f):
		s.Unknown = append(s.Unknown, "group "+group+" is behind, and the size of the log is unknown")
	// A group is safe if its lag is known to be less than half of the lower retention.
	case !UsedHalfOfRetention(f).Or(true):
	case !earliestLossKnown:
		s.Unknown = append(s.Unknown, "group "+group+" has no forecast")
	case earliestLoss <= lower.At.Add(p.Lead(f, 0)):
		s.Losing = append(s.Losing, group)
	}
}
