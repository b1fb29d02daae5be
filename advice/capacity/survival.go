package capacity

// This file says for how long a group may be down without a loss.

import (
	"cmp"
	"fmt"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// These are the values of Survival.LimitedBy, besides the two limits.
const (
	ByOffsetsExpiry = "offsets.retention.minutes"
	byTombstones    = "delete.retention.ms"
)

// QuietRemedy is the advice for a Survival with QuietOn.
const QuietRemedy = "the offset of a quiet partition expires by the time of its last commit. " +
	"Let the consumers commit regularly on all their partitions, or raise offsets.retention.minutes"

// Survival is the longest outage that loses neither a record nor an offset.
type Survival struct {
	// AtMost may be model.UnlimitedAge. The true time may be shorter only if there is a Doubt.
	AtMost model.Millis
	// LimitedBy is the config that ends that time. QuietOn names the quiet partition whose offset does, if there is one.
	LimitedBy, QuietOn string
	Doubt              string
}

// Unlimited returns the outage that nothing ends.
func Unlimited() Survival { return Survival{AtMost: model.UnlimitedAge} }

// Least returns the shorter outage, with the first doubt about either.
func (s Survival) Least(other Survival) Survival {
	doubt := cmp.Or(s.Doubt, other.Doubt)
	if other.AtMost < s.AtMost {
		s = other
	}
	s.Doubt = doubt
	return s
}

// Time is unknown if the outage may be shorter than AtMost.
func (s Survival) Time() model.Maybe[model.Millis] {
	return model.MaybeOf(s.AtMost, s.Doubt == "" || s.AtMost == 0)
}

// String returns the time, as in "3d", or "at most 3d" if there is a doubt.
func (s Survival) String() string {
	switch isKnown := s.Time().IsKnown(); {
	case s.AtMost < model.UnlimitedAge && isKnown:
		return human.Duration(s.AtMost)
	case s.AtMost < model.UnlimitedAge:
		return "at most " + human.Duration(s.AtMost)
	case isKnown:
		return "unlimited"
	}
	return "unknown"
}

func limitOf(rule model.Rule) string {
	if rule == model.RuleSize {
		return string(topicconfig.RetentionBytes)
	}
	return string(topicconfig.RetentionMs)
}

// Under returns the readers, each with the outage that it survives after some changes to the topic's config.
func (rs Readers) Under(changes []advice.Change) []Reader {
	present, _ := rs.limits(nil)
	limits, doubt := rs.limits(changes)
	config, _ := rs.topic.Config()
	tombstonesKept := advice.ApplyChanges(config, changes).TombstonesKept()
	byLag := map[topicconfig.Limits]Survival{} // Most readers have the same lag, and the search under retention.bytes is slow.
	all := slices.Clone(rs.all)
	for i := range all {
		r := &all[i]
		lag := r.Usual()
		if lag.Age+r.Backlog.Age > 0 { // The bytes between two commits are no backlog.
			lag = lag.Longest(r.Backlog)
		}
		if _, isKnown := byLag[lag]; !isKnown {
			left, rule := rs.habits.Survives(limits, lag)
			byLag[lag] = Unlimited().Least(Survival{AtMost: left, LimitedBy: limitOf(rule), Doubt: doubt})
		}
		r.records = byLag[lag]
		if kept, compacts := tombstonesKept.Get(); compacts {
			r.records = r.records.Least(Survival{AtMost: max(0, kept-lag.Age), LimitedBy: byTombstones})
		}
		if keepsNoMore := limits.Longest(present) == present; keepsNoMore {
			r.records = r.records.Least(r.predicted)
		}
		r.Survives = r.records.Least(r.offsets)
	}
	return all
}

// limits returns the lowest limits that any leader applies after some changes. If it has to leave one out, it says why.
func (rs Readers) limits(changes []advice.Change) (lowest topicconfig.Limits, doubt string) {
	lowest = topicconfig.Limits{Age: topicconfig.Unlimited, Size: topicconfig.Unlimited}
	if len(rs.topic.Watched) == 0 {
		return lowest, "none of its partitions is watched"
	}
	for _, p := range rs.topic.Watched {
		limits := advice.ActiveLimits(advice.ApplyChanges(p.Config, changes))
		if !p.ConfigKnown {
			doubt = "its config cannot be read"
			continue
		}
		if limits.Size >= 0 && !p.ByteRate.IsKnown() {
			doubt, limits.Size = "it has retention.bytes, and its write rate is unknown", topicconfig.Unlimited
		}
		lowest = lowest.Shortest(limits)
	}
	return lowest, doubt
}

// addForecasts adds what would happen on each partition if the group stopped now.
func (rs *Readers) addForecasts(r *Reader, p *lowering.Poll, pairs []forecast.Pair) {
	now, offsetsRetention := p.Report.At, p.Report.Groups[r.Group].OffsetsRetention
	if offsetsRetention > 0 {
		usualPause := r.Time.Usual - rs.habits.Delay
		r.offsets = Survival{AtMost: max(0, offsetsRetention-usualPause), LimitedBy: ByOffsetsExpiry}
	}
	commits := slices.ContainsFunc(pairs, func(f forecast.Pair) bool { return f.Position.IsCommitted() })
	maySkip := commits && !p.Readers.Settings.StartsAtEarliest(r.Group, r.Topic)
	for i := range pairs {
		f := &pairs[i]
		if f.Position.IsUnassigned {
			continue
		}
		r.offsets = r.offsets.Least(offsetLasts(f, p.Report, offsetsRetention))
		r.offsets.Doubt = cmp.Or(r.offsets.Doubt, doubtOn(f, maySkip))
		hasNotBegun := commits && !f.Position.IsCommitted() && !f.Position.HasExpired()
		if choosesPartitions := f.Standing.NeverJoined; hasNotBegun && !choosesPartitions {
			r.Backlog = r.Backlog.Longest(wholeLog(p.Snapshot.Partitions.Get(f.Key.PartitionKey), now))
		}
		isBehind := !f.KeepsUp() || f.Status == forecast.StatusRemainder
		if !isBehind || f.Backlog.Markers >= forecast.LikelyMarkers {
			continue
		}
		if due, isDated := f.IfStopped.ByAge.Get(); isDated {
			r.Backlog.Age = max(r.Backlog.Age, f.Log.RetentionMs.Or(0)-due.Sub(now))
		} else if f.Status == forecast.StatusRemainder {
			r.Backlog.Age = max(r.Backlog.Age, f.Backlog.AgeMargin) // The age of such offsets is all margin.
		}
		if loss := new(f.IfSurgeLasts()).LossIfStopped(now).At.Or(model.Forever); loss != model.Forever {
			r.predicted = r.predicted.Least(Survival{AtMost: max(0, loss.Sub(now)), LimitedBy: limitOf(model.Rule(f.IfStopped.Rule.Or(0)))})
		}
	}
}

// wholeLog returns the limits that keep all records which a partition has now.
func wholeLog(p model.Partition, now model.Instant) topicconfig.Limits {
	oldest, _ := p.Oldest.Get()
	if !oldest.Found {
		return topicconfig.Limits{}
	}
	size, _ := p.Size.Get()
	return topicconfig.Limits{Age: max(0, now.Sub(oldest.Timestamp)), Size: size.Bytes}
}

// offsetLasts returns the time until the offset of one partition would expire if its group stopped now.
func offsetLasts(f *forecast.Pair, report *forecast.Report, retention model.Millis) Survival {
	if f.Position.HasExpired() {
		return Survival{LimitedBy: ByOffsetsExpiry}
	}
	now := report.At
	expires, isDated := cmp.Or(f.Expiry.At, f.Expiry.Estimate).Get()
	isKeptByMembers := expires == model.Forever
	if retention == 0 || !f.Position.IsCommitted() || isKeptByMembers && f.Standing.GroupKind == model.KindClassic {
		return Unlimited() // The time of a classic group begins when its last member leaves.
	}
	if isKeptByMembers || !isDated {
		// If no poll saw the commit, it came after the last record that the group has read.
		outlook, _ := report.Outlook(f.Key.PartitionKey)
		committed, isKnown := cmp.Or(f.Expiry.CommittedAfter, f.Backlog.NextTimestamp, outlook.Rose, outlook.Newest).Get()
		expires = min(committed, now).Add(retention)
		if wasRenewed := !isKeptByMembers && expires < now; !isKnown || wasRenewed || f.Expiry.Undated {
			return Survival{AtMost: model.UnlimitedAge, Doubt: about(f, "nothing shows when its offset on %s/%d expires")}
		}
	}
	s := Survival{AtMost: max(0, expires.Sub(now)), LimitedBy: ByOffsetsExpiry}
	expiresByCommit := isKeptByMembers || f.Standing.NeverJoined
	if isQuiet := f.KeepsUp() && s.AtMost < retention-retention/20; isQuiet && expiresByCommit {
		s.QuietOn = fmt.Sprintf("%s/%d", f.Key.Topic, f.Key.Partition)
	}
	return s
}

// doubtOn says why a group may lose records of one partition sooner than its lag shows, or returns "". maySkip is set if it would
// start at the log end where it has no offset.
func doubtOn(f *forecast.Pair, maySkip bool) string {
	_, unknownOffset := advice.UnknownOffset(f)
	hasUnread := f.Lag().Or(0) > 0 || f.Unconsumed.AtRisk()
	isDated := f.IfStopped.ByAge.IsKnown() || f.Backlog.Age.IsKnown()
	switch {
	case f.Position.HasExpired():
		return ""
	case unknownOffset != "":
		return unknownOffset
	case !f.Position.IsCommitted() && hasUnread:
		return about(f, "it has unread records on %s/%d, and has never committed there")
	case !f.Position.IsCommitted() && maySkip:
		return about(f, "it has never committed on %s/%d, so it may skip the records that arrive there. If it starts at the earliest offset, set auto_offset_reset")
	case !f.Position.IsCommitted() && f.Log.Start.Or(0) < f.Log.End.Or(0):
		return about(f, "it has never committed on %s/%d, so nothing shows how far it has read")
	case hasUnread && !isDated && !f.KeepsUp():
		return about(f, "the age of its unread records on %s/%d is unknown")
	}
	return ""
}

// about returns a sentence about a group. The format takes the topic and the partition.
func about(f *forecast.Pair, format string) string {
	return "group " + human.Name(f.Key.Group) + ": " + fmt.Sprintf(format, f.Key.Topic, f.Key.Partition)
}
