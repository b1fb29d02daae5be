package protect

import (
	"cmp"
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
	// reads is set if it is expected to, and atRisk if it may need a raise.
	reads, atRisk bool
	// stopped is set if it does not commit, and seenReading if it did or is required.
	stopped, seenReading bool
	fresh                bool
	// committed are its offsets by partition. expired has, for those that have expired, the first offset that is left.
	committed, expired map[int32]model.Offset
	// expires is the earliest expiry of the committed offsets, and lastRead when the expired ones were last seen.
	expires, lastRead model.Instant
}

// readersOf returns the readers of a poll, sorted by group and topic.
func readersOf(p *rollback.Poll, rules *policy.Policy) (readers []reader) {
	var r reader
	finish := func() {
		if len(r.committed)+len(r.expired) > 0 || r.answer.Exempt() {
			readers = append(readers, r)
		}
	}
	for i := range p.Report.Len() {
		if key := p.Report.Key(i); key.Group != r.group || key.Topic != r.topic {
			finish()
			r = reader{group: key.Group, topic: key.Topic, fresh: true}
			if rules.Names(key.Topic) {
				r.rule = rules.For(key.Group, key.Topic)
			}
			if r.rule != nil {
				r.answer, r.committed, r.expired = p.Readers.Of(p.Snapshot, key.Group, key.Topic), map[int32]model.Offset{}, map[int32]model.Offset{}
			}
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

func (r *reader) add(p *rollback.Poll, f *predictor.Forecast) {
	if offset, committed := f.Position.Get(); committed {
		r.committed[f.Key.Partition] = offset
		if at := f.OffsetExpires.Or(model.Forever); at != model.Forever {
			r.expires = min(at, cmp.Or(r.expires, at))
		}
	} else if offset, expired := f.ExpiredOffset.Get(); expired {
		r.expired[f.Key.Partition], r.lastRead = offset, max(r.lastRead, f.OffsetExpires.Or(0))
	} else {
		r.fresh = r.fresh && f.Reason != model.Known(predictor.ExpiredPosition)
		return
	}
	r.reads = r.reads || !verdict.StatusOf(f).Retired()
	r.atRisk = r.atRisk || mayNeedRaise(f)
	r.stopped = r.stopped || f.Status == predictor.StatusStopped || f.State == model.Known(predictor.Batch) || f.State == model.Known(predictor.Empty)
	r.seenReading, r.fresh = r.seenReading || f.SeenReading, r.fresh && p.Fresh(f)
}

// mayNeedRaise takes a pair under the original retention. An expired offset has no used ratio.
func mayNeedRaise(f *predictor.Forecast) bool {
	return verdict.Reads(f) && (rollback.HalfUsed(f).Or(false) || f.ExpiredUnread.Or(0) > 0 && f.SeenReading)
}

// unread reports whether a group may have offsets that a poll lacks.
func unread(p *rollback.Poll, group string) bool {
	reason, unknown := p.Report.UnknownGroups[group]
	return unknown && reason != predictor.NoCommit ||
		slices.ContainsFunc(p.Snapshot.Problems, func(p model.Problem) bool { return p.Stage == model.StageGroups && p.Group == "" })
}
