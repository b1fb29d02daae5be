package protect

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// This file tells an offset that protect saw expire from one that an operator may have deleted. A rule without
// restore_offsets commits only the former again.

// Watch says how far polls have followed a saved offset towards its expiry. It is empty if they cannot date the expiry,
// as for a group that was found stopped, or if the offset has vanished in a way that a deletion explains too.
type Watch string

const (
	// Waiting means that the expiry is dated, and still far.
	Waiting Watch = "waiting"
	// Due means that a poll saw the offset close to its expiry.
	Due Watch = "due"
	// DueAtStop means that the offset was due as soon as the group stopped, which is also when operators delete groups.
	DueAtStop Watch = "due_at_stop"
	// Expired means that the offset vanished when it was due. Only such an offset is committed again by default.
	Expired Watch = "expired"
)

// An expiry is close within maxExpiryMargin, or within offsets.retention.minutes / expiryMarginDivisor if that is less.
// The margin lets protect restart around the expiry. A longer absence could hide a deletion.
const (
	maxExpiryMargin     = model.Millis(3_600_000)
	expiryMarginDivisor = 4
)

func (in *Input) expiryMargin() model.Millis {
	return min(maxExpiryMargin, in.offsetsRetention/expiryMarginDivisor)
}

// isLongAfter reports whether Kafka should long since have removed an offset that was due at that time. A move of the
// coordinator can skip one of its checks.
func (in *Input) isLongAfter(due model.Instant) bool {
	var checkInterval model.Millis
	for _, broker := range in.Snapshot.Brokers {
		settings, _ := broker.Settings.Get()
		checkInterval = max(checkInterval, settings.OffsetsCheck)
	}
	return in.Now.Sub(due) > in.expiryMargin()+2*checkInterval
}

// watched returns a saved offset with Due and Watch updated from the group's position in this poll.
func (r *reader) watched(in *Input, p position, saved SavedOffset) SavedOffset {
	switch {
	case !r.restoresByDefault():
		saved.Watch = ""
	case p.kind == forecast.Expired:
		saved.Watch = r.watchOfMissing(in, saved)
	default:
		saved.Due = p.due(in, saved.Due)
		saved.Watch = watchOfPresent(in, saved)
	}
	if saved.Watch == "" {
		saved.Due = 0
	}
	return saved
}

// due returns when a committed offset is expected to expire, or 0. known is the time that was saved so far.
func (p position) due(in *Input, known model.Instant) model.Instant {
	expires := p.expires.Or(known)
	if expires == model.Forever {
		return 0
	}
	// An estimate moves with each commit on another partition, which must not cause a write at every poll.
	movedLittle := p.keepsCommitting && expires >= known && expires.Sub(known) < in.expiryMargin()
	if isFar := known.Sub(in.Now) > in.expiryMargin(); movedLittle && isFar {
		return known
	}
	return expires
}

// watchOfPresent returns the next Watch of an offset that Kafka still has.
func watchOfPresent(in *Input, saved SavedOffset) Watch {
	switch {
	case saved.Due == 0, in.isLongAfter(saved.Due):
		return ""
	case saved.Due.Sub(in.Now) > in.expiryMargin():
		return Waiting
	case saved.Watch == Waiting, saved.Watch == Due:
		return Due
	}
	return DueAtStop
}

// watchOfMissing returns Expired if an offset that Kafka no longer has was seen to expire, and otherwise "".
func (r *reader) watchOfMissing(in *Input, saved SavedOffset) Watch {
	// Deleting the group, or its offsets on the topic, would have left none.
	othersRemain := slices.ContainsFunc(r.positions, func(p position) bool { return p.kind == forecast.Committed })
	wasSeenDue := saved.Watch == Due || saved.Watch == DueAtStop && othersRemain
	vanishedOnTime := in.Now >= saved.Due && !in.isLongAfter(saved.Due)
	if saved.Watch == Expired || wasSeenDue && vanishedOnTime {
		return Expired
	}
	return ""
}
