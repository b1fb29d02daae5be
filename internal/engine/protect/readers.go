package protect

import (
	"slices"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// reader is a group with offsets on a topic, where a rule matches both.
type reader struct {
	group, topic string
	rule         *policy.Rule
	answer       verdict.Requirement
	positions    []position

	reads       bool // The group is expected to read this topic.
	seenReading bool // It was seen reading the topic, or is required.
	atRisk      bool // It may need a raise.
	hasMembers  bool // It has members, on this topic or another.
	subscribed  bool // A member keeps its offsets on this topic from expiring.
	fresh       bool // The poll has read all that its positions rest on.
	unsaved     bool // The state topic has no room for its offsets.
}

// position is what the predictor says of a reader on one partition.
type position struct {
	partition int32
	source    source
	offset    model.Offset
	logStart  model.Offset
	// firstUnread leaves out the transaction markers that follow offset. It is known only for a required group.
	firstUnread model.Maybe[model.Offset]
	// expires is the earliest expiry of a committed offset, and when an expired one was last seen.
	expires model.Maybe[model.Instant]
	renewed bool // expires is only an estimate.
	unread  bool // Records follow the position.
	stopped bool // The group does not advance here.
}

// source says where a position comes from.
type source uint8

const (
	committed source = iota
	expired          // the last known offset
	assumed          // the group never committed here
)

// readersOf returns the readers of a poll, sorted by group and topic.
func readersOf(p *rollback.Poll, rules *policy.Policy) (readers []reader) {
	var r reader
	finish := func() {
		if len(r.positions) > 0 || r.answer.Exempt() {
			readers = append(readers, r)
		}
	}
	for i := range p.Report.Len() {
		if key := p.Report.Key(i); key.Group != r.group || key.Topic != r.topic {
			finish()
			r = newReader(p, rules, key.Group, key.Topic)
		}
		if r.rule != nil {
			f := p.Report.Pair(i)
			r.answer.Apply(&f)
			r.add(p, &f)
		}
	}
	finish()
	return readers
}

// newReader returns a reader without a rule unless the policy matches the group and the topic.
func newReader(p *rollback.Poll, rules *policy.Policy, group, topic string) reader {
	r := reader{group: group, topic: topic, fresh: true}
	if rules.Names(topic) {
		r.rule = rules.For(group, topic)
	}
	if r.rule != nil {
		g := p.Snapshot.Groups[group]
		r.answer, r.hasMembers = p.Readers.Of(p.Snapshot, group, topic), g.HasMembers()
		r.subscribed = r.hasMembers && (g.Subscribed == nil || g.Subscribed[topic])
	}
	return r
}

func (r *reader) add(p *rollback.Poll, f *predictor.Forecast) {
	at, hasPosition := positionOf(f)
	if !hasPosition {
		r.fresh = r.fresh && f.Reason != model.Known(predictor.ExpiredPosition)
		return
	}
	r.positions = append(r.positions, at)
	r.reads = r.reads || !verdict.StatusOf(f).Retired()
	r.atRisk = r.atRisk || mayNeedRaise(f)
	r.seenReading = r.seenReading || f.SeenReading
	r.fresh = r.fresh && p.Fresh(f)
}

func positionOf(f *predictor.Forecast) (p position, ok bool) {
	p = position{
		partition: f.Key.Partition, logStart: f.Inputs.LogStart.Or(0), firstUnread: f.FirstUnread, expires: f.OffsetExpires, renewed: f.OffsetRenewed,
		unread: f.Lag.Or(0)+f.ExpiredUnread.Or(0) > 0, stopped: f.Status == predictor.StatusStopped,
	}
	switch {
	case f.Position.IsKnown():
		p.source, p.offset = committed, f.Position.Or(0)
	case f.ExpiredOffset.IsKnown():
		p.source, p.offset = expired, f.ExpiredOffset.Or(0)
	case f.FirstUnread.IsKnown() && f.Lag.IsKnown():
		p.source, p.offset = assumed, f.FirstUnread.Or(0)
	default:
		return p, false
	}
	return p, true
}

// mayNeedRaise takes a pair under the original retention. An expired offset has no used ratio.
func mayNeedRaise(f *predictor.Forecast) bool {
	return verdict.Reads(f) && (rollback.HalfUsed(f).Or(false) || f.ExpiredUnread.Or(0) > 0 && f.SeenReading)
}

// unread reports whether a group may have offsets that a poll lacks.
func unread(p *rollback.Poll, group string) bool {
	if reason, unknown := p.Report.UnknownGroups[group]; unknown && reason != predictor.NoCommit {
		return true
	}
	// A group whose offsets were not read still has pairs: from earlier polls, and where its members are assigned.
	g, listed := p.Snapshot.Groups[group]
	if _, read := g.OffsetsRead.FreshSince(p.Snapshot.Started); listed && !read {
		return true
	}
	return slices.ContainsFunc(p.Snapshot.Problems, func(p model.Problem) bool { return p.Stage == model.StageGroups && p.Group == "" })
}
