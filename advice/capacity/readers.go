package capacity

// This file says who reads a topic, and how far each of them is behind.

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
)

// Reader is a group on a topic.
type Reader struct {
	readers.Behavior
	Topic string
	// Reason is unread.InUse if the group must read the topic.
	Reason unread.Reason
	// Lag is that of the group's page. RecordAge is 0 unless old timestamps make the records clearly older than that.
	Lag       verdict.Lag
	RecordAge model.Millis
	Unread    model.Offset
	// LargestLag leaves out the age of the records on arrival.
	LargestLag   model.Millis
	LargestLagAt model.Instant
	// Survives is set by [Readers.Under]. It is the lesser of records and offsets.
	Survives, records, offsets Survival
	// predicted is when the predictor expects a loss under the present limits, if the group is behind and reads no more.
	predicted Survival
}

// MustRead reports whether the group must read the topic.
func (r *Reader) MustRead() bool { return r.Reason == unread.InUse }

var mayReadBecause = map[unread.Reason]string{
	unread.Visitor:     "it has read only briefly",
	unread.Abandoned:   "it seems abandoned",
	unread.Left:        "its members read only other topics",
	unread.Replaced:    "another group has replaced it",
	unread.Expired:     "its offsets have expired",
	unread.Uncommitted: "it has committed no offset",
}

// WhyItMayRead is empty unless the group only may read the topic.
func (r *Reader) WhyItMayRead() string { return mayReadBecause[r.Reason] }

// Readers has the groups on a topic, including those that need not read it.
type Readers struct {
	topic  *advice.Topic
	habits readers.Topic
	all    []Reader // These are sorted by group.
}

// ReadersOf returns the groups that have a forecast on a topic, and those that are remembered there.
func ReadersOf(p *lowering.Poll, t *advice.Topic, habits readers.Topic) Readers {
	rs := Readers{topic: t, habits: habits}
	for pairs := range p.GroupsOn(t.Name) {
		r := rs.reader(p, pairs[0].Key.Group, reasonOn(p.Group(pairs[0].Key.Group, t.Name), pairs))
		if r.Reason == unread.Left && !p.Readers.Of(p.Snapshot, r.Group, t.Name).MayNeedAny(pairs) {
			continue
		}
		r.addLag(p, pairs, habits.Delay)
		rs.addForecasts(&r, p, pairs)
		rs.all = append(rs.all, r)
	}
	for _, group := range p.Remembered(t.Name) {
		r := rs.reader(p, group, unread.Expired)
		r.offsets, r.Lag.Partial = Survival{LimitedBy: ByOffsetsExpiry}, true
		rs.all = append(rs.all, r)
	}
	slices.SortStableFunc(rs.all, func(a, b Reader) int { return cmp.Compare(a.Group, b.Group) })
	rs.all = slices.CompactFunc(rs.all, func(a, b Reader) bool { return a.Group == b.Group })
	return rs
}

// reader returns what is remembered of a group.
func (rs *Readers) reader(p *lowering.Poll, group string, reason unread.Reason) Reader {
	r := Reader{Behavior: rs.habits.Reader(group), Topic: rs.topic.Name, Reason: reason, offsets: Unlimited(), predicted: Unlimited()}
	if requirement := p.Readers.Of(p.Snapshot, group, r.Topic); requirement.Required() {
		r.Reason = unread.InUse
	} else if requirement.Exempt() {
		r.Reason = unread.Exempt
	}
	if peak, at := r.Peak(); peak-rs.habits.Delay > threshold.NoisePolls*p.Interval {
		r.LargestLag, r.LargestLagAt = peak-rs.habits.Delay, at
	}
	return r
}

// reasonOn returns the strongest reason that a group has on any partition. One that has read up to possible markers is in use.
func reasonOn(group unread.Group, pairs []forecast.Pair) unread.Reason {
	strongest := unread.Unassigned
	for i := range pairs {
		reason := group.Records(&pairs[i]).Reason
		if reason == unread.Markers || reason == unread.MayBeMarkers {
			return unread.InUse
		}
		strongest = min(strongest, reason)
	}
	return strongest
}

// addLag sets the present lag. A few offsets at the end of an idle log count only if nothing suggests that they are markers.
func (r *Reader) addLag(p *lowering.Poll, pairs []forecast.Pair, delay model.Millis) {
	r.Lag = verdict.LagOn(p.Verdicts, pairs[0].Key.Reader())
	if r.Lag.Age == model.Known[model.Millis](0) {
		r.Lag.Margin = 0
	}
	for i := range pairs {
		f := &pairs[i]
		r.Unread += f.Backlog.Offsets.Or(0)
		mayBeRecords := f.Status == forecast.StatusRemainder && f.Backlog.Markers == forecast.NoMarkers
		keepsUpElsewhere := !r.Lag.IsBehind(p.Interval)
		if mayBeRecords && keepsUpElsewhere && f.Backlog.AgeMargin > r.Lag.Age.Or(0)+r.Lag.Margin {
			r.Lag.Age, r.Lag.Margin = f.Backlog.Age, f.Backlog.AgeMargin
		}
	}
	waited, noise := r.Lag.Age.Or(0), threshold.NoisePolls*p.Interval
	if waited-r.Lag.Margin > max(noise, r.LargestLag-noise) {
		r.LargestLag, r.LargestLagAt = waited-r.Lag.Margin, p.Report.At
	}
	if age := max(r.Backlog.Age, waited+delay); age > waited+r.Lag.Margin+max(noise, waited/10) {
		r.RecordAge = age
	}
}
