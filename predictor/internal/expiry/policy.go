package expiry

import (
	"cmp"

	"kafka-retention-exporter/model"
)

// policy is how the coordinators expire offsets.
type policy struct {
	retention model.Millis // the shortest offsets.retention.minutes; 0 if unknown
	check     model.Millis // the longest offsets.retention.check.interval.ms
	byCommit  bool         // before Kafka 2.1, only commit times count (KIP-211)
}

func policyOf(s *model.Snapshot) (p policy) {
	for _, b := range s.Brokers {
		if set, _ := b.Settings.Get(); set.OffsetsRetention > 0 {
			p.retention = min(set.OffsetsRetention, cmp.Or(p.retention, set.OffsetsRetention))
			p.check = max(p.check, set.OffsetsCheck)
		}
		r := b.Release()
		p.byCommit = p.byCommit || r.Known() && r.Before(2, 1)
	}
	return p
}

// expires returns the earliest instant at which one of a group's offsets may expire: model.Forever while none can,
// unknown if the start of its retention period was not seen. busy is when the group last had members.
// An inferred commit time counts as unknown.
func (p policy) expires(g *model.Group, busy model.Maybe[model.Instant], commits []Commit) model.Maybe[model.Instant] {
	committed := func(c Commit) model.Maybe[model.Instant] {
		return model.MaybeOf(c.after.Or(0), c.after.IsKnown() && !c.inferred)
	}
	switch classic := g.Kind == model.KindClassic; {
	case p.byCommit, classic && g.ProtocolType == "":
		return p.earliest(commits, nil, committed)
	case g.HasMembers() && classic && (g.ProtocolType != "consumer" || g.State != "Stable"): // it has no subscriptions to go by
		return model.Known(model.Forever)
	case g.HasMembers() && g.Subscribed == nil: // not described yet
		return model.Maybe[model.Instant]{}
	case g.HasMembers():
		return p.earliest(commits, g.Subscribed, committed)
	case classic && len(commits) == 0:
		return model.MaybeOf(busy.Or(0).Add(p.retention), busy.IsKnown())
	case classic:
		return p.earliest(commits, nil, func(Commit) model.Maybe[model.Instant] { return busy })
	}
	// Empty consumer and streams groups expire by commit, but kept their offsets for as long as they had members.
	at, ok := p.earliest(commits, nil, committed).Get()
	return model.MaybeOf(max(at, busy.Or(at)), ok)
}

// earliest returns the first expiry on the topics that are not kept. One unknown expiry may be the first.
func (p policy) earliest(commits []Commit, kept map[string]bool, start func(Commit) model.Maybe[model.Instant]) model.Maybe[model.Instant] {
	first, known := model.Forever, true
	for _, c := range commits {
		if from, ok := start(c).Get(); !kept[c.topic] {
			first, known = min(first, c.expires.Or(from.Add(p.retention))), known && (ok || c.expires.IsKnown())
		}
	}
	return model.MaybeOf(first, known)
}
