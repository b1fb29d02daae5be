package habits

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// presence is what one poll shows of a group on a topic.
type presence struct {
	group                string
	standing             readers.Standing
	backlog              topicconfig.Limits
	oldestOn, largestOn  int32 // These are the partitions of the backlog's age and size.
	hasOffsets           bool  // It has or had a committed offset, or may have one that cannot be read.
	pauses, catchesUp    bool
	hasAlert, isRequired bool
	watchedFrom          model.Millis // This is as in reader.
}

// raise makes lag that of this group where its backlog is larger.
func (p presence) raise(lag *advice.Lag) {
	if p.backlog.Age > lag.Time {
		lag.Time, lag.Group, lag.Partition = p.backlog.Age, p.group, p.oldestOn
	}
	if p.backlog.Size > lag.Bytes {
		lag.Bytes, lag.BytesGroup, lag.BytesSeenOn = p.backlog.Size, p.group, p.largestOn
	}
}

// byWeight orders the standings of a group's partitions. The last one that it has is that of the group.
var byWeight = []readers.Standing{readers.Replaced, readers.Left, readers.Abandoned, readers.Reads, readers.FallsBehind, readers.Expired}

// standingByReason has the standings that follow from why a group may or need not read.
var standingByReason = map[unread.Reason]readers.Standing{
	unread.Exempt: readers.Exempt, unread.Visitor: readers.Visitor, unread.Abandoned: readers.Abandoned, unread.Left: readers.Left,
	unread.Replaced: readers.Replaced, unread.HandedOver: readers.Replaced, unread.Expired: readers.Expired,
}

// reasonOn returns why a verdict's group must, may or need not read one partition.
func reasonOn(f *forecast.Pair, v *verdict.Verdict) unread.Reason {
	return verdict.GroupOf(v).Records(f).Reason
}

// standingOn returns the standing of a verdict's group on one partition.
func standingOn(f *forecast.Pair, v *verdict.Verdict) readers.Standing {
	if reason := reasonOn(f, v); reason != unread.InUse {
		return standingByReason[reason]
	}
	isReading := f.State == model.Known(forecast.Progressing) || f.State == model.Known(forecast.CaughtUp)
	if isReading && verdict.LagOf(v).Trend == verdict.FallingBehind {
		return readers.FallsBehind
	}
	return readers.Reads
}

// pauses reports whether a group has lost its members, has stalled, or waits for its next run. A group that never joins
// also counts if it was not seen to commit and leaves old records unread, which a single poll can show.
func (u *Update) pauses(g *model.Group, pairs []forecast.Pair) bool {
	if hasLostMembers := !g.HasMembers() && g.ProtocolType != ""; hasLostMembers {
		return true
	}
	return anyPair(pairs, func(f *forecast.Pair) bool {
		standsStill := f.Pace.Unmoved && u.hasOldBacklog(f)
		hangs := standsStill && u.now.Sub(f.Pace.ProgressAt.Or(u.now)).Duration() >= threshold.FirstCommitWait
		isIdle := !g.HasMembers() && (standsStill || f.State == model.Known(forecast.Batch))
		hasStopped := f.Status == forecast.StatusStopped && !f.HasUncommittedBacklog() && !f.Position.SeemsRetired
		return f.Backlog.Markers < forecast.LikelyMarkers && (hasStopped || hangs || isIdle)
	})
}

// anyPair is slices.ContainsFunc without a copy of each forecast, which is large.
func anyPair(pairs []forecast.Pair, matches func(*forecast.Pair) bool) bool {
	for i := range pairs {
		if matches(&pairs[i]) {
			return true
		}
	}
	return false
}

// catchesUp reports whether a group reads an old backlog much faster than records arrive, as it does after a stop.
func (u *Update) catchesUp(f *forecast.Pair) bool {
	const clearlyFaster = 1.5
	return u.hasOldBacklog(f) && f.Pace.Rate.Or(0) > clearlyFaster*f.Log.ProduceRate.Or(0)
}

// hasOldBacklog reports whether the next unread record is older than a running consumer lets one get.
func (u *Update) hasOldBacklog(f *forecast.Pair) bool {
	hasUnread := f.Lag().Or(0) > 0 && f.Status != forecast.StatusRemainder
	age := max(f.Backlog.Age.Or(0), u.now.Sub(f.Backlog.NextTimestamp.Or(u.now)))
	return hasUnread && age.Duration() >= threshold.FirstCommitWait
}

// standingOfAbsent returns the standing of a remembered group that this poll does not report on the topic.
func (u *Update) standingOfAbsent(r *reader, requirement unread.Requirement) readers.Standing {
	_, isUnwatched := slices.BinarySearch(u.snapshot.GroupsUnwatched, r.Group)
	_, isHidden := slices.BinarySearch(u.snapshot.GroupsHidden, r.Group)
	_, isUnreadable := u.unknownGroups[r.Group]
	wasJustSeen := u.now.Sub(r.SeenAt) <= gapPolls*u.poll
	switch {
	case requirement.Exempt():
		return readers.Exempt
	case r.Standing.IsLeftOut(), u.mayMissGroups, isUnwatched, isHidden, isUnreadable:
		return r.Standing
	case r.Standing == readers.Expired && (requirement.Required() || u.now.Sub(r.SeenAt) <= followedFor):
		return readers.Expired
	case wasJustSeen: // An offset that expires is reported as such before it vanishes.
		return readers.Deleted
	}
	return readers.Gone
}
