package protect

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// recoveredUsed is the used ratio of the original retention below which a group has recovered.
const recoveredUsed = 0.25

// byGroup yields each group's pairs, and the index of the first.
func byGroup(r *predictor.Report) iter.Seq2[int, []predictor.Forecast] {
	return func(yield func(int, []predictor.Forecast) bool) {
		for from, to := 0, 0; from < len(r.Pairs); from = to {
			for to < len(r.Pairs) && r.Pairs[to].Key.Group == r.Pairs[from].Key.Group {
				to++
			}
			if !yield(from, r.Pairs[from:to]) {
				return
			}
		}
	}
}

func pairsOf(r *predictor.Report, group string) []predictor.Forecast {
	from, _ := slices.BinarySearchFunc(r.Pairs, group, func(f predictor.Forecast, name string) int { return strings.Compare(f.Key.Group, name) })
	to := from
	for to < len(r.Pairs) && r.Pairs[to].Key.Group == group {
		to++
	}
	return r.Pairs[from:to]
}

// watchGroups finds the needs, judges a restore, and updates the groups and the end of the record.
func (t *topic) watchGroups() {
	t.out.Memory = t.in.Memory[t.name]
	if !t.forecastable() {
		t.out.Safety.Unknown = []string{"the topic has no current forecast"}
		return
	}
	for from, pairs := range byGroup(t.under(t.restored)) {
		t.addNeed(from, pairs)
	}
	r := &t.record
	for i, g := range r.Groups {
		r.Groups[i].Suspended = g.Suspended && t.staysSuspended(g)
	}
	r.Groups = slices.DeleteFunc(r.Groups, t.isDone)
	r.Yielded = r.Yielded && r.suspended()
	if !t.extended {
		return
	}
	s := &t.out.Safety
	*s = t.in.Judge(t.name, t.under(t.restored))
	t.noteGroups(r)
	for _, g := range r.Groups {
		switch {
		case !slices.ContainsFunc(pairsOf(t.under(t.restored), g.Name), hasOffset):
			s.Unknown = append(s.Unknown, "group "+g.Name+" has no committed offsets")
			t.addNeedOfWholeLog(g.Name)
		case len(g.Skipped) > 0:
			s.Unknown = append(s.Unknown, "group "+g.Name+" seems to have skipped records that it can still read")
			t.addNeedOfWholeLog(g.Name)
		}
	}
}

// staysSuspended reports whether a suspended group has yet to recover, by the retention that it had at first.
func (t *topic) staysSuspended(g Group) bool {
	original := t.present
	for _, l := range t.record.Limits {
		original = original.With(l.Key, l.Original.Value)
	}
	return unread(&t.in.Poll, g.Name) || !t.recovered(pairsOf(t.under(original), g.Name))
}

// isDone reports whether a group can leave the record. It stays during the page for the end, which is addressed to it.
func (t *topic) isDone(g Group) bool {
	if !t.extended {
		return !g.Suspended && !t.record.endedUnsafely(t.in.Now)
	}
	if t.in.Readers.Of(t.in.Snapshot, g.Name, t.name).Exempt() {
		return true
	}
	// The predictor keeps expired offsets, so those that vanish from one poll to the next were deleted.
	_, wasSaved := savedOffsets(t.in.State.Offsets).of(g.Name, t.name)
	_, isSaved := t.in.saved.of(g.Name, t.name)
	hadOffsets := t.in.Memory[t.name].committed[g.Name] || wasSaved && !isSaved
	return hadOffsets && t.in.hasNoOffsets(g.Name, t.name)
}

func hasOffset(f predictor.Forecast) bool { return f.Position.IsKnown() || f.ExpiredUnread.IsKnown() }

// recovered takes a group's pairs under the original retention.
func (t *topic) recovered(pairs []predictor.Forecast) bool {
	return !slices.ContainsFunc(pairs, func(f predictor.Forecast) bool {
		return verdict.Reads(&f) && (!t.in.Fresh(&f) || f.Used.Or(1) >= recoveredUsed && f.ExpiredUnread != model.Known[model.Offset](0))
	})
}

// noteGroups adds the named groups that depend on the extension, notes what they have skipped and sets the end by their rules.
func (t *topic) noteGroups(r *Record) {
	names := slices.Clone(t.out.Safety.Losing)
	for _, n := range t.needs {
		names = append(names, n.group)
	}
	for _, loss := range t.skips() {
		if !t.in.Readers.Of(t.in.Snapshot, loss.Group, t.name).Exempt() {
			names = append(names, loss.Group)
		}
	}
	for _, name := range names {
		if r.group(name) == nil && t.in.Policy.For(name, t.name) != nil {
			r.Groups = append(r.Groups, Group{Name: name})
		}
	}
	slices.SortFunc(r.Groups, func(a, b Group) int { return strings.Compare(a.Name, b.Name) })
	m := &t.out.Memory
	m.committed, m.expired = map[string]bool{}, map[string]bool{}
	var duration model.Millis
	for i := range r.Groups {
		g, pairs := &r.Groups[i], pairsOf(t.under(t.restored), r.Groups[i].Name)
		if rule := t.in.Policy.For(g.Name, t.name); rule != nil {
			duration = max(duration, rule.MaxDuration)
		}
		g.Skipped = t.stillSkipped(g, pairs)
		m.committed[g.Name] = slices.ContainsFunc(pairs, func(f predictor.Forecast) bool { return f.Position.IsKnown() })
		m.expired[g.Name] = slices.ContainsFunc(pairs, func(f predictor.Forecast) bool { return f.Reason == model.Known(predictor.ExpiredPosition) })
	}
	if duration > 0 {
		r.End = r.Start.Add(duration)
	}
}

// skips returns the topic's loss records with skipped records that can still be read.
func (t *topic) skips() []predictor.LossRecord {
	return slices.DeleteFunc(slices.Clone(t.in.Report.Losses), func(r predictor.LossRecord) bool { return r.Topic != t.name || !verdict.CanRewind(r) })
}

// stillSkipped returns the next value of g.Skipped. It takes the group's pairs under the original retention.
func (t *topic) stillSkipped(g *Group, pairs []predictor.Forecast) map[int32]model.Offset {
	skipped := map[int32]model.Offset{}
	maps.Copy(skipped, g.Skipped)
	for _, loss := range t.skips() {
		if loss.Group == g.Name {
			skipped[loss.Partition] = max(skipped[loss.Partition], loss.Skipped.To)
		}
	}
	// A predictor that did not know the expired offsets records no loss. In doubt, a group that is back and caught up has skipped.
	saved, _ := savedOffsets(t.in.State.Offsets).of(g.Name, t.name)
	returnedUnseen := saved.Missing && !t.in.Memory[t.name].expired[g.Name]
	for _, f := range pairs {
		partition := f.Key.Partition
		offset, committed := f.Position.Get()
		if returnedUnseen && committed && offset > max(saved.Offsets[partition].Offset, f.Inputs.LogStart.Or(0)) && f.Used.Or(0) < recoveredUsed {
			skipped[partition] = offset
		}
		if end := skipped[partition]; committed && offset < end || f.Inputs.LogStart.Or(0) >= end {
			delete(skipped, partition)
		}
	}
	return skipped
}
