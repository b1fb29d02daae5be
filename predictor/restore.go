package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
)

// restoreWithoutOffsets restores the saved pairs whose partition exists and whose committed offset is known
// to be gone. Call it after observeGroups, which restores those that still have one.
func (p *Predictor) restoreWithoutOffsets(s *model.Snapshot) {
	for key, m := range p.recalled.pairs {
		part := p.partitions[key.PartitionKey]
		if part == nil {
			p.recordRemovedPartition(key, m)
			continue
		}
		recreated := part.replaces(m.ID) && !m.Expired
		if !recreated && part.id != m.ID || !offsetsAreKnown(s, key.Group) {
			continue
		}
		if p.tenures[key.Group] == nil && !p.restoreRemovedGroup(m, recreated) {
			continue
		}
		q := p.pair(key)
		q.seen, q.absent = q.hasOffset(), q.hasOffset()
		if recreated {
			p.countRecreation(key, &p.tenures[key.Group].group, q, part)
		}
	}
}

// offsetsAreKnown reports whether the poll has read all offsets of a group, or shows that it does not exist.
func offsetsAreKnown(s *model.Snapshot, group string) bool {
	if g, listed := s.Groups[group]; listed {
		_, fresh := g.OffsetsRead.FreshSince(s.Started)
		return fresh
	}
	if _, filtered := slices.BinarySearch(s.GroupsUnwatched, group); filtered || !s.Portion.Owns(group) {
		return false
	}
	return !slices.ContainsFunc(s.Problems, func(p model.Problem) bool { return p.Stage == model.StageGroups && p.Group == "" })
}

// restoreRemovedGroup restores the group of a saved pair if its coordinator may have removed it for having no
// offsets left: they expired, or were deleted with a topic. It returns false if someone deleted the group, or
// if it has been reported for long enough.
func (p *Predictor) restoreRemovedGroup(of PairMemory, recreated bool) bool {
	m, now := p.recalled.groups[of.Group], p.snapshot.At
	clock, known := p.expiryClock()
	switch {
	case of.Share != nil || m.Expires == model.Forever:
		return false
	case m.Gone != 0:
		if now.Sub(m.Gone) > ghostLife {
			return false
		}
	case recreated || known && m.earliestExpiry(clock) <= now:
		m.Gone = now
	case known:
		m.Group, m.Expires = of.Group, model.Forever // or it would count as expired later
		p.recalled.groups[of.Group] = m
		return false
	default:
		return false
	}
	delete(p.recalled.groups, of.Group)
	p.tenures[of.Group] = &tenure{group: model.Group{Name: of.Group, State: "Empty"}, gone: model.Known(m.Gone)}
	return true
}

func (m GroupMemory) earliestExpiry(clock expiryClock) model.Instant {
	if m.Expires == 0 && m.Busy != 0 {
		return m.Busy.Add(clock.retention)
	}
	return m.Expires
}

// groupMemories returns the saved form of the groups of which anything is known.
func (p *Predictor) groupMemories() (out []GroupMemory) {
	clock, known := p.expiryClock()
	commits := p.commitsByGroup()
	for name, t := range p.tenures {
		m := GroupMemory{Group: name, Busy: valueOr(t.busy, 0), Gone: valueOr(t.gone, 0)}
		switch {
		case t.group.Kind == model.KindShare || t.group.Kind == model.KindExternal:
			m.Expires = model.Forever
		case known && len(commits[name]) > 0:
			emptied := *t
			emptied.group.State = "Empty"
			m.Expires = valueOr(clock.expires(&emptied, commits[name]), 0)
		}
		if m != (GroupMemory{Group: name}) {
			out = append(out, m)
		}
	}
	return out
}
