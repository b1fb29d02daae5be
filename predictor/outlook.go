package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/traffic"
)

func (fc *forecaster) outlook() Outlook {
	l, s := fc.log, fc.estimator.Schedule()
	out := Outlook{
		Lifetime: fc.inputs.Lifetime, Basis: fc.basis, FailoverLogStart: fc.failoverStart,
		Rose: model.MaybeOf(l.Ends().Rose()), ByteRate: perSecond(history.LongRunByteRate(l)),
	}
	out.Surge = surgeOf(fc.part)
	if lo, hi := l.Times().Newest(l.End() - 1); lo.IsKnown() && hi.IsKnown() {
		out.Newest = model.Known(hi.Or(0) - 1)
	} else if lo.Or(0) >= fc.now {
		out.Newest = lo
	}
	if r, ok := l.Times().FirstSince(fc.now); ok && retention.Timed(l.Settings()) && retention.Blocks(r.Stamp, l.Settings().RetentionMs, fc.now) {
		out.Blocker = model.Known(r)
		_, out.Behind = fc.part.Bases().Around(r.Offset)
	}
	if bases := fc.part.Bases().All(); len(bases) > 0 && fc.part.Bases().Complete(l) {
		n, ok := l.BytesFrom(bases[len(bases)-1])
		out.Active = model.MaybeOf(max(0, n), ok)
	}
	if check, ok := s.NextDeletion(); ok {
		out.NextDeletion, out.Overdue = model.Known(check), model.MaybeOf(s.Overdue())
		if check != model.Forever {
			out.NextBytes = model.MaybeOf(s.BytesDeleted(check))
		}
	}
	return out
}

// groupOutlooks covers the groups that have offsets that can expire.
func groupOutlooks(groups *expiry.Groups, x *index) map[string]GroupOutlook {
	entries := x.entries
	out := make(map[string]GroupOutlook, len(x.groups))
	var commits []expiry.Commit
	for i, e := range entries {
		if e.pair != nil && e.pair.LastCommit().Seen() && !e.pair.Offset().Removed {
			commits = append(commits, e.pair.LastCommit().On(e.part.key.Topic))
		}
		if i+1 == len(entries) || entries[i+1].group != e.group {
			if at, ok := groups.Expires(e.group.Name, commits); ok {
				out[e.group.Name] = GroupOutlook{OffsetsExpire: at, OffsetsRetention: groups.Retention()}
			}
			commits = commits[:0]
		}
	}
	return out
}

// Comes estimates when a partition will have received amount more bytes. ok is false if its size is unknown.
func (p *Predictor) Comes(key model.PartitionKey, amount model.Bytes, now model.Instant) (at model.Instant, ok bool) {
	if part := p.partitions.Get(key); part != nil {
		l := part.state.Log()
		if _, _, ok = l.Volume().Last(); ok {
			at = part.state.Traffic().When(l, float64(amount), history.PriorByteRate(l, now), traffic.AsLongAgain)
		}
	}
	return at, ok
}
